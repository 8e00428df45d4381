/**
 * Decides when the leader sends a new commit index to its followers. Usually it waits a little,
 * because the next append follows soon, and the index can piggyback on it. Waiting also helps on
 * few cores, where a follower that applies at once takes CPU time from the worker. But if a client
 * may be waiting at a follower, the index is sent in the next iteration of the event loop.
 */
import type { Clock } from "../../ports.ts";
import type { Outbox } from "./outbox.ts";

/** A few hops of a conversation, and a small part of a heartbeat interval. */
export const COMMIT_NOTIFY_MS = 10;

export class CommitNotifier {
  readonly #clock: Clock;
  readonly #outbox: Outbox;
  #isFlushQueued = false;
  #cancelDelayedFlush: (() => void) | undefined;
  #stopped = false;

  constructor(clock: Clock, outbox: Outbox) {
    this.#clock = clock;
    this.#outbox = outbox;
  }

  /**
   * Call this at the end of an iteration. Schedules the commit index, if no append has carried it.
   * @param mayDefer whether the followers may learn late of this iteration's commits. Undefined if
   * there were none
   */
  arrange(mayDefer: boolean | undefined): void {
    if (!this.#outbox.holdsNotification) {
      this.#cancelTimer();
      return;
    }
    if (this.#isFlushQueued) return;
    // Without a new commit, an earlier decision to defer still holds.
    if (mayDefer ?? this.#cancelDelayedFlush !== undefined) {
      this.#cancelDelayedFlush ??= this.#clock.schedule(COMMIT_NOTIFY_MS, () => this.#flush());
      return;
    }
    this.#isFlushQueued = true;
    this.#clock.soon(() => {
      this.#isFlushQueued = false;
      this.#flush();
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTimer();
  }

  #flush(): void {
    this.#cancelTimer();
    if (!this.#stopped) this.#outbox.flushAll();
  }

  #cancelTimer(): void {
    this.#cancelDelayedFlush?.();
    this.#cancelDelayedFlush = undefined;
  }
}
