/**
 * Lets readers wait until an entry of the log is applied here. A follower may lag behind the
 * leader. Without waiting, a client could open a task and then be told that it does not exist.
 */
import { TriadError } from "@triad/protocol";
import type { Clock } from "../../ports.ts";

/**
 * After this long, this coordinator is probably cut off from the leader. The reader should ask
 * another one.
 */
const APPLY_WAIT_MS = 10_000;

interface IndexWaiter {
  readonly index: number;
  /** False: the entry will not be applied here in time. */
  readonly settle: (applied: boolean) => void;
}

export class IndexWaiters {
  private readonly clock: Clock;
  private readonly appliedIndex: () => number;
  private readonly waiters = new Set<IndexWaiter>();

  constructor(clock: Clock, appliedIndex: () => number) {
    this.clock = clock;
    this.appliedIndex = appliedIndex;
  }

  /**
   * Resolves when this index has been applied here. Rejects with TRIAD_NO_LEADER if that takes too
   * long or this coordinator stops, because a read without it may be stale.
   */
  whenApplied(index: number): Promise<void> {
    if (this.appliedIndex() >= index) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const settle = (applied: boolean): void => {
        cancel();
        this.waiters.delete(waiter);
        if (applied) resolve();
        else
          reject(
            new TriadError(
              "TRIAD_NO_LEADER",
              "this coordinator did not receive what the leader has committed in time",
            ),
          );
      };
      const waiter: IndexWaiter = { index, settle };
      const cancel = this.clock.schedule(APPLY_WAIT_MS, () => settle(false));
      this.waiters.add(waiter);
    });
  }

  /** Call this after entries were applied. */
  wake(): void {
    const index = this.appliedIndex();
    for (const waiter of this.waiters) if (waiter.index <= index) waiter.settle(true);
  }

  stop(): void {
    for (const waiter of this.waiters) waiter.settle(false);
  }
}
