/**
 * Detects when a step is idle: no call is running, and every branch of its code has come as far as
 * it can. Whatever waits for that moment is released one at a time, because each release may set
 * other branches going.
 *
 * A call in its backoff counts as running, so the step keeps its worker. But only a new start gets a
 * person's answer. So once a question is open, the step is suspended during a backoff too.
 */

/**
 * Why something waits, in the order of release. `match`: a call looks for its record among those
 * that are left. `write`: a new write of edited code is held (replay/changed-code/write-guard.ts). `doubt`: a
 * person is to say whether a call has happened. The others suspend the step, for a service, for an
 * answer or a sleep, and for a called agent.
 */
export type IdleReason = "match" | "write" | "outage" | "unknownOutcome" | "question" | "subagent";
const RELEASE_ORDER: readonly IdleReason[] = ["match", "write", "outage", "unknownOutcome", "question", "subagent"];
/**
 * Iterations of the event loop without a call. By then, pending promises and pipes have done their
 * work.
 */
const ITERATIONS = 4;
/**
 * A branch may pause briefly between two calls. The step waits for a person only after this time.
 */
const ASK_AFTER_MS = 50;

export class StepActivity {
  /** Whether the step's code is about to get a result. */
  private readonly isDelivering: () => boolean;
  private runningCalls = 0;
  private readonly backoffs = new Set<{ readonly endsAt: number }>();
  private ignoresBackoffs = false;
  private activityCount = 0;
  private isWatched = false;
  private readonly waiting: { readonly reason: IdleReason; readonly release: () => void }[] = [];
  private readonly awaitingNoCalls: (() => void)[] = [];

  constructor(isDelivering: () => boolean = () => false) {
    this.isDelivering = isDelivering;
  }

  /** A call begins. It ends with `endCall`. */
  beginCall(): void {
    this.activityCount++;
    this.runningCalls++;
  }

  endCall(): void {
    this.runningCalls--;
    this.noteEnd();
  }

  private get isBusy(): boolean {
    return this.runningCalls > 0 || (this.backoffs.size > 0 && !this.ignoresBackoffs);
  }

  private noteEnd(): void {
    this.activityCount++;
    if (!this.isBusy) for (const release of this.awaitingNoCalls.splice(0)) release();
  }

  /** A call waits for its retry until the promise is settled, at about `endsAt`. */
  duringBackoff<T>(endsAt: number, promise: Promise<T>): Promise<T> {
    const backoff = { endsAt };
    this.activityCount++;
    this.backoffs.add(backoff);
    return promise.finally(() => {
      this.backoffs.delete(backoff);
      this.noteEnd();
    });
  }

  /** From now on, the step can be idle during a backoff. */
  ignoreBackoffs(): void {
    this.ignoresBackoffs = true;
    this.noteEnd();
  }

  /** The time until the first backoff ends. Undefined if there is none. */
  getBackoffLeftMs(): number | undefined {
    if (this.backoffs.size === 0) return undefined;
    const first = [...this.backoffs].reduce((at, { endsAt }) => Math.min(at, endsAt), Infinity);
    return Math.max(1, Math.ceil(first - Date.now()));
  }

  /** The step is not idle until the promise is settled. */
  during<T>(promise: Promise<T>): Promise<T> {
    this.beginCall();
    return promise.finally(() => this.endCall());
  }

  /** The step's code has made a call, whatever its result. */
  noteActivity(): void {
    this.activityCount++;
  }

  /** Resolves when no call is running. */
  async untilNoCalls(): Promise<void> {
    while (this.isBusy) await new Promise<void>((release) => this.awaitingNoCalls.push(release));
  }

  /**
   * Resolves when no call is running, no branch has moved for a while, and nothing of an earlier
   * rank waits.
   */
  untilIdle(reason: IdleReason): Promise<void> {
    this.activityCount++;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.waiting.push({ reason, release: resolve });
    if (!this.isWatched) void this.releaseWaiters();
    return promise;
  }

  private async releaseWaiters(): Promise<void> {
    this.isWatched = true;
    while (this.waiting.length > 0) {
      await this.untilNoCalls();
      const { activityCount } = this;
      for (let i = 0; i < ITERATIONS; i++) await new Promise((resolve) => setImmediate(resolve));
      const next = this.findNextWaiter();
      if ((next?.reason === "unknownOutcome" || next?.reason === "question") && this.activityCount === activityCount)
        await new Promise((resolve) => setTimeout(resolve, ASK_AFTER_MS));
      // The branch that was released last may have begun a call before `moves` was read.
      if (this.activityCount !== activityCount || this.isBusy || next === undefined) continue;
      if (next.reason !== "match" && this.isDelivering()) continue;
      this.waiting.splice(this.waiting.indexOf(next), 1);
      this.activityCount++;
      next.release();
    }
    this.isWatched = false;
  }

  private findNextWaiter(): { readonly reason: IdleReason; readonly release: () => void } | undefined {
    for (const reason of RELEASE_ORDER) {
      const found = this.waiting.find((one) => one.reason === reason);
      if (found !== undefined) return found;
    }
    return undefined;
  }
}
