/**
 * Remembers the ids of the tasks that were removed lately. A coordinator that has missed the
 * leader's reply repeats `OpenTask` for some seconds, which must not run a deleted task again.
 * The ids are kept only in memory, because a deletion leaves nothing in the state.
 */
import type { Command, CommandResult } from "@triad/protocol";
import { CACHE_SWEEP_MS, ExpiringMap } from "@triad/protocol/internal";
import { refuseCommand } from "../../rules/state/store/application.ts";

/** Enough for some 30,000 ids. */
const BYTES_MAX: number = 1024 * 1024;

export class RemovedTasks {
  /** An id stays for at least one whole interval between sweeps. */
  private readonly ids = new ExpiringMap<true>(BYTES_MAX, 2 * CACHE_SWEEP_MS);

  add(id: string): void {
    this.ids.set(id, true, id.length);
  }

  /** Returns a rejection if the command would open one of these tasks again. */
  check(command: Command): CommandResult | undefined {
    if (command.type !== "OpenTask" || this.ids.get(command.task) === undefined) return undefined;
    return refuseCommand("TRIAD_TASK_NOT_FOUND", `task ${command.task} has been deleted`);
  }
}
