/**
 * Decides when followers learn of a commit that no append has told them of. If a client may wait at
 * a follower, the news leaves in the next iteration. Otherwise it leaves a little later, because
 * the hand-off that follows a commit usually causes an append soon, which carries the news. On few
 * cores, a follower that applies at once would take CPU time from the worker that the user waits
 * for.
 */
import type { Clock } from "../../ports.ts";
import type { Outbox } from "./outbox.ts";

/** A few hops of a conversation, and a fifth of a heartbeat interval. */
export const COMMIT_NOTIFY_MS = 10;

export class CommitNotifier {
  readonly #clock: Clock;
  readonly #outbox: Outbox;
  #soon = false;
  #cancel: (() => void) | undefined;
  #stopped = false;

  constructor(clock: Clock, outbox: Outbox) {
    this.#clock = clock;
    this.#outbox = outbox;
  }

  /**
   * Call this at the end of an iteration. Schedules what the outbox still holds. `mayWait` is about
   * the entries committed in this iteration; undefined if there were none.
   */
  arrange(mayWait: boolean | undefined): void {
    if (!this.#outbox.holdsNotification) {
      this.#cancelTimer();
      return;
    }
    if (this.#soon) return;
    if (mayWait ?? this.#cancel !== undefined) {
      this.#cancel ??= this.#clock.schedule(COMMIT_NOTIFY_MS, () => this.#leave());
      return;
    }
    this.#soon = true;
    this.#clock.soon(() => {
      this.#soon = false;
      this.#leave();
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTimer();
  }

  #leave(): void {
    this.#cancelTimer();
    if (!this.#stopped) this.#outbox.flushAll();
  }

  #cancelTimer(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
