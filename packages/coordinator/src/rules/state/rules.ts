/**
 * The interface of the state machine's rules: how a log entry changes the state, and when a
 * checkpoint is due. Old entries must always give the same result, so each feature level (version
 * of the rules) has its own implementation. This is the newest. Those of releases are frozen in
 * packages/migrations.
 */
import type { Command, CommandResult } from "@triad/protocol";
import { type ApplyResult, applyCommand, applyEntry } from "./apply.ts";
import type { Sha256, StateEvent } from "./store/application.ts";
import { isCheckpointDue, type SinceCheckpoint } from "./store/checkpoint.ts";
import type { StateSource } from "./store/state-reader.ts";
import { Transaction } from "./store/transaction.ts";

/** The result of a command's dry run, and the state after it. */
export interface DryRunResult {
  readonly result: CommandResult;
  readonly events: readonly StateEvent[];
  readonly after: StateSource;
}

export interface Rules {
  readonly applyEntry: (
    state: StateSource,
    commands: readonly Command[],
    at: number,
    sha256: Sha256,
  ) => ApplyResult;
  /**
   * A dry run on a copy of the state, by which the leader sees a command's result before it appends
   * it. Skips everything that neither its answer nor its routing reads. The name can't change,
   * because the frozen rules of each release implement it.
   */
  readonly rehearse: (
    state: StateSource,
    command: Command,
    at: number,
    sha256: Sha256,
  ) => DryRunResult;
  readonly isCheckpointDue: (since: SinceCheckpoint) => boolean;
}

export const rules: Rules = {
  applyEntry,
  rehearse(state, command, at, sha256) {
    const tx = new Transaction(state);
    // `true` is `isDryRun`, which skips the work that routing does not need.
    return { ...applyCommand(tx, command, at, sha256, true), after: tx };
  },
  isCheckpointDue,
};
