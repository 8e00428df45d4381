/**
 * The rules of a feature level: how a log entry changes the state, and when a checkpoint is due.
 * The rules here belong to the newest level and may still change. Those of released levels are
 * frozen in `released/`.
 */
import type { Command, CommandResult } from "@triad/protocol";
import { type ApplyResult, applyCommand, applyEntry } from "./apply.ts";
import type { Sha256, StateEvent } from "./store/application.ts";
import { isCheckpointDue, type SinceCheckpoint } from "./store/checkpoint.ts";
import type { StateSource } from "./store/state-reader.ts";
import { Transaction } from "./store/transaction.ts";

/** The result of a rehearsed command, and the state after it. */
export interface Rehearsal {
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
   * Used by the leader before it routes and appends. Skips everything that neither its answer nor
   * its routing reads.
   */
  readonly rehearse: (
    state: StateSource,
    command: Command,
    at: number,
    sha256: Sha256,
  ) => Rehearsal;
  readonly isCheckpointDue: (since: SinceCheckpoint) => boolean;
}

export const rules: Rules = {
  applyEntry,
  rehearse(state, command, at, sha256) {
    const tx = new Transaction(state);
    return { ...applyCommand(tx, command, at, sha256, true), after: tx };
  },
  isCheckpointDue,
};
