/**
 * Remembers the ids of the tasks that were removed lately. A coordinator that has missed the
 * leader's reply repeats `OpenTask` for some seconds, which must not run a deleted task again.
 * The ids are kept only in memory, because a deletion leaves nothing in the state.
 */
import type { Command, CommandResult } from "@triad/protocol";
import { CACHE_SWEEP_MS, ExpiringMap } from "@triad/protocol/internal";
import { refuseCommand } from "../../rules/state/store/application.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** Enough for some 30,000 ids. */
const BYTES_MAX: number = 1024 * 1024;

export class RemovedTasks {
  /** An id stays for at least one whole interval between sweeps. */
  private readonly ids = new ExpiringMap<true>(BYTES_MAX, 2 * CACHE_SWEEP_MS);

  add(id: string): void {
    this.ids.set(id, true, id.length);
  }

  /**
   * Returns a rejection if the command has opened one of these tasks again, or one whose removal is
   * not committed yet.
   */
  check(
    command: Command,
    result: CommandResult,
    committed: StateReader,
  ): CommandResult | undefined {
    const isOpened = command.type === "OpenTask" && result.outcome === "ok";
    if (!isOpened || !(this.ids.get(command.task) || committed.task(command.task)))
      return undefined;
    return refuseCommand("TRIAD_TASK_NOT_FOUND", `task ${command.task} has been deleted`);
  }
}
