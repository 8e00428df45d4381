/**
 * The interface of the state machine's rules: how a log entry changes the state, and when a
 * checkpoint is due. Old entries must always give the same result, so each feature level (version
 * of the rules) has its own implementation. This is the newest. Those of releases are frozen in
 * packages/migrations.
 */
import type { Command, CommandResult } from "@triad/protocol";
import { type ApplyResult, applyCommand, applyEntry, type Route } from "./apply.ts";
import type { Sha256, StateEvent } from "./store/application.ts";
import { isCheckpointDue, type SinceCheckpoint } from "./store/checkpoint.ts";
import type { StateSource } from "./store/state-reader.ts";
import { Transaction, type Writes } from "./store/transaction.ts";

/** A command that the leader has applied, and may now append to the log. */
export interface PlannedCommand {
  readonly result: CommandResult;
  readonly events: readonly StateEvent[];
  readonly writes: Writes;
}

export interface Rules {
  readonly applyEntry: (
    state: StateSource,
    commands: readonly Command[],
    at: number,
    sha256: Sha256,
  ) => ApplyResult;
  /** Gives the same as `applyEntry` would for the command with the picks of `route`. */
  readonly planCommand: (
    state: StateSource,
    command: Command,
    at: number,
    sha256: Sha256,
    route: Route,
  ) => PlannedCommand;
  readonly isCheckpointDue: (since: SinceCheckpoint) => boolean;
}

export const rules: Rules = {
  applyEntry,
  planCommand(state, command, at, sha256, route) {
    const tx = new Transaction(state);
    const { result, events } = applyCommand(tx, command, at, sha256, route);
    return { result, events, writes: tx.writes() };
  },
  isCheckpointDue,
};
