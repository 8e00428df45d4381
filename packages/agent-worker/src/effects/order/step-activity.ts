/**
 * Detects when a step is idle: no call is running, and every branch of its code has come as far as
 * it can. The waiters for that moment are released one at a time, because each of them may let
 * other branches continue.
 *
 * A call in its backoff counts as running, so the step keeps its worker. But only a new run can
 * get a person's answer. So once a question is open, the step is also suspended during a backoff.
 */

import { pause } from "@triad/protocol";
import { CLOCK } from "../../clock.ts";

/**
 * Why something waits for the step to be idle. Waiters are released in this order:
 *
 * - `match`: a call looks for its record among those that no other call has claimed.
 * - `write`: a new write of changed code is held (match/write-guard.ts).
 * - `facts`: a tool waits for the `match` and `write` calls, so that it sees their changes of facts.
 * - `outage`: the step will be suspended until a service is back.
 * - `unknownOutcome`: a person will be asked whether a call has happened.
 * - `question`: the step will be suspended for an answer or a sleep.
 * - `subagent`: the step will be suspended for a subagent.
 */
const RELEASE_ORDER = [
  "match",
  "write",
  "facts",
  "outage",
  "unknownOutcome",
  "question",
  "subagent",
] as const;
export type IdleReason = (typeof RELEASE_ORDER)[number];
type Waiter = { readonly reason: IdleReason; readonly release: () => void };

/**
 * The step is idle after this many iterations of the event loop without a call. By then, pending
 * promises and streams have done their work.
 */
const ITERATIONS = 4;
/**
 * A branch may pause briefly between two calls, so the step waits for a person only after this
 * time.
 */
const ASK_AFTER_MS = 50;
/** How long a replay waits for a tool to reach its records (match/unrecorded-tools.ts). */
const SLOW_TOOL_MS = 5_000;
const POLL_MS = 20;

export class StepActivity {
  /** Whether the step's code is about to get a result. */
  private readonly isDelivering: () => boolean;
  private runningCalls = 0;
  private readonly backoffs = new Set<{ readonly endsAt: number }>();
  private ignoresBackoffs = false;
  /** Grows whenever anything happens. If it stays the same for a while, the step is idle. */
  private activityCount = 0;
  /** The waiters pause in turn, so each of them also counts the pauses of the others. */
  private waitedForToolsMs = 0;
  private isReleasing = false;
  private readonly waiting: Waiter[] = [];
  private readonly sharedWaits = new Map<IdleReason, Promise<void>>();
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
    this.wakeIfNotBusy();
  }

  private get isBusy(): boolean {
    return this.runningCalls > 0 || (this.backoffs.size > 0 && !this.ignoresBackoffs);
  }

  private wakeIfNotBusy(): void {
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
      this.wakeIfNotBusy();
    });
  }

  /** Sets whether the step can be idle during a backoff. */
  ignoreBackoffs(isIgnored = true): void {
    this.ignoresBackoffs = isIgnored;
    this.wakeIfNotBusy();
  }

  /** The time until the first backoff ends. Undefined if there is none. */
  getBackoffLeftMs(): number | undefined {
    if (this.backoffs.size === 0) return undefined;
    const first = [...this.backoffs].reduce((at, { endsAt }) => Math.min(at, endsAt), Infinity);
    return Math.max(1, Math.ceil(first - CLOCK.wallMs()));
  }

  /** The step is not idle until the promise is settled. */
  during<T>(promise: Promise<T>): Promise<T> {
    this.beginCall();
    return promise.finally(() => this.endCall());
  }

  /** Notes that the step's code has made a call or received a result. */
  noteActivity(): void {
    this.activityCount++;
  }

  /** Resolves when no call is running. */
  async untilNoCalls(): Promise<void> {
    while (this.isBusy) await new Promise<void>((release) => this.awaitingNoCalls.push(release));
  }

  /**
   * Resolves when no call is running, nothing has happened for a while, and no waiter comes before
   * this one.
   */
  untilIdle(reason: IdleReason): Promise<void> {
    this.activityCount++;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.waiting.push({ reason, release: resolve });
    if (!this.isReleasing) void this.releaseWaiters();
    return promise;
  }

  /**
   * Like `untilIdle`, but also waits a limited time for tools with `effect: false`. Their own code
   * does not count as a running call, so the step looks idle while it runs.
   */
  async untilIdleAfterTools(reason: IdleReason, isToolBehind: () => boolean): Promise<void> {
    await this.untilIdle(reason);
    const limitMs = this.waitedForToolsMs + SLOW_TOOL_MS;
    while (this.waitedForToolsMs < limitMs && isToolBehind()) {
      this.waitedForToolsMs += POLL_MS;
      await this.during(pause(CLOCK, POLL_MS));
      await this.untilIdle(reason);
    }
  }

  /** Whether a call waits to learn if it has a record. */
  get hasUnmatchedCalls(): boolean {
    return this.waiting.some(({ reason }) => reason === "match" || reason === "write");
  }

  /** Like `untilIdle`, but all callers with this reason are released together, and run in parallel. */
  untilIdleTogether(reason: IdleReason): Promise<void> {
    const idle =
      this.sharedWaits.get(reason) ??
      this.untilIdle(reason).then(() => void this.sharedWaits.delete(reason));
    this.sharedWaits.set(reason, idle);
    return idle;
  }

  private async releaseWaiters(): Promise<void> {
    this.isReleasing = true;
    while (this.waiting.length > 0) {
      await this.untilNoCalls();
      const { activityCount } = this;
      for (let i = 0; i < ITERATIONS; i++) await CLOCK.nextIteration();
      const next = this.findNextWaiter();
      if (
        (next?.reason === "unknownOutcome" || next?.reason === "question") &&
        this.activityCount === activityCount
      )
        await pause(CLOCK, ASK_AFTER_MS);
      // The branch that was released last may have begun a call before `activityCount` was read.
      if (this.activityCount !== activityCount || this.isBusy || next === undefined) continue;
      if (next.reason !== "match" && this.isDelivering()) continue;
      this.waiting.splice(this.waiting.indexOf(next), 1);
      this.activityCount++;
      next.release();
    }
    this.isReleasing = false;
  }

  private findNextWaiter(): Waiter | undefined {
    return RELEASE_ORDER.flatMap(
      (first) => this.waiting.find((one) => one.reason === first) ?? [],
    )[0];
  }
}
