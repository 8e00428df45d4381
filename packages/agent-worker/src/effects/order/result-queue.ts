/**
 * Delivers results to a step's code one at a time. After each result, the code gets one iteration
 * of the event loop to run until it waits again. ResultOrder decides the order, so that a replay
 * takes the same path as the original run.
 */

import {
  advanceSeq,
  type Dispatch,
  type EffectDone,
  type EffectKind,
  seqOfOwn,
} from "@triad/protocol";
import { CLOCK } from "../../clock.ts";
import { type DueResult, type RecordedEffect, ResultOrder } from "../../core/index.ts";
import { getTimeRule } from "../../stored/unpinned-steps.ts";

/** How long a result waits for the code to reach the calls that originally came before it. */
const LATE_CALL_MS = 100;

interface PendingResult extends DueResult {
  /** A stored result is loaded before it is delivered. */
  isReady: boolean;
  readonly deliver: () => void;
  readonly delivery: Promise<void>;
}

export class ResultQueue {
  /** Undefined in a run without records. */
  private readonly order: ResultOrder | undefined;
  private readonly waiting: PendingResult[] = [];
  private readonly onDelivery: (isNew: boolean) => void;
  private isRunning = false;
  private isOver = false;
  private nextIteration: Promise<void> | undefined;
  /** Wakes `deliverAll` if it is waiting for a change. */
  private wake: () => void = () => undefined;

  /** @param onDelivery called whenever the code gets a result */
  constructor(records: readonly RecordedEffect[], onDelivery: (isNew: boolean) => void) {
    this.order = records.length === 0 ? undefined : new ResultOrder(records);
    this.onDelivery = onDelivery;
  }

  /** Whether the code is about to get a result. */
  get isDelivering(): boolean {
    return this.waiting.length > 0;
  }

  /** See ResultOrder. */
  hasCallsAfter(seq: number): boolean {
    return this.order?.hasCallsAfter(seq) === true;
  }

  /** This run has reached a recorded call. */
  noteReached(n: number): void {
    this.order?.made(n);
    this.wake();
  }

  /**
   * Resolves when this result is next, or at once if the code has ended.
   * @param ready settles when a recorded result is loaded
   */
  async awaitDelivery(n: number, isNew: boolean, ready?: Promise<unknown>): Promise<void> {
    if (this.isOver) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const result: PendingResult = {
      n,
      isNew,
      isReady: ready === undefined,
      deliver: resolve,
      delivery: promise,
    };
    // Even without records, the results that a suspended step gets from the cluster come first.
    const position =
      this.order?.findPosition(this.waiting, result) ??
      (isNew ? this.waiting.length : this.waiting.findLastIndex((one) => !one.isNew) + 1);
    this.waiting.splice(position, 0, result);
    const markReady = (): void => {
      result.isReady = true;
      this.wake();
    };
    ready?.then(markReady, markReady);
    this.wake();
    if (!this.isRunning) void this.deliverAll();
    await promise;
  }

  /** Resolves when the code has got the recorded results that it can reach by now. */
  async awaitRecordedResults(): Promise<void> {
    for (;;) {
      const recorded = this.waiting.find(({ isNew }) => !isNew);
      if (recorded === undefined) return;
      await recorded.delivery;
      // With that result, the code may reach another recorded call.
      await CLOCK.nextIteration();
    }
  }

  /**
   * Call this when the code has ended. Resolves when all callers of `awaitDelivery` have continued.
   */
  async end(): Promise<void> {
    this.isOver = true;
    for (const { deliver } of this.waiting.splice(0)) deliver();
    this.wake();
    await (this.nextIteration ?? CLOCK.nextIteration());
  }

  /**
   * Starts the wait of `end` early, before a result is recorded. If that result is the last one,
   * the step ends before the record leaves the thread, so both share one message and one commit.
   */
  private prepareEnd(): void {
    this.nextIteration = new Promise((resolve) => {
      CLOCK.immediate(() => {
        this.nextIteration = undefined;
        resolve();
      });
    });
  }

  private async deliverAll(): Promise<void> {
    this.isRunning = true;
    while (this.waiting.length > 0) {
      await CLOCK.nextIteration();
      const next = (this.order ? this.order.next(this.waiting) : this.waiting[0]) as
        | PendingResult
        | undefined;
      if (next?.isReady === true) {
        this.waiting.shift();
        this.order?.told(next.n);
        this.onDelivery(next.isNew);
        this.prepareEnd();
        next.deliver();
      } else if (this.waiting.length > 0 && !(await this.awaitChange(next === undefined)))
        // The code has not reached the earlier recorded calls in time, so stop waiting for them.
        this.order?.leaveOut();
    }
    this.isRunning = false;
  }

  /** Waits until something changes. With `hasTimeout`, it returns false if nothing does in time. */
  private async awaitChange(hasTimeout: boolean): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancelTimer = hasTimeout ? CLOCK.schedule(LATE_CALL_MS, () => resolve(false)) : undefined;
    this.wake = () => resolve(true);
    const hasChanged = await promise;
    cancelTimer?.();
    return hasChanged;
  }
}

export type Delivery = Pick<EffectDone, "seq" | "at">;

/**
 * Gives each new result of a run its sequence number `seq` (result-order.ts of the protocol). It
 * also tracks what the step's code has received so far and when, which `turn.now()` is based on.
 */
export class DeliveredResults {
  /** `seq` of the last result that the code got. */
  lastSeq = 0;
  /** The time of that result. */
  latestAt: number | undefined;
  /** The time of the last sleep, answer or called agent that the code has waited for. */
  waitedAt: number | undefined;
  /** How many answers of models the code has got, and how many results of tools. */
  answers = 0;
  toolResults = 0;
  /** How often the code has read `turn.now()`. */
  timeReads = 0;
  private seq: number;
  private readonly dispatch: Dispatch;

  constructor(dispatch: Dispatch) {
    this.seq = seqOfOwn(dispatch.start);
    this.dispatch = dispatch;
  }

  /** The value of `turn.now()`, if a result has advanced it. */
  get movedTo(): number | undefined {
    const times = { waits: this.waitedAt, all: this.latestAt, none: undefined };
    return times[getTimeRule(this.dispatch)];
  }

  /** Suspended code that was kept in memory continues as the run with this number. */
  resume(start: number): void {
    this.seq = seqOfOwn(start);
  }

  /** The code gets a result. */
  deliver({ seq = 0, at = 0 }: Delivery, { operation, endedBy }: EffectKind): void {
    this.lastSeq = Math.max(this.lastSeq, seq);
    if (operation === "chat") this.answers++;
    if (operation === "execute_tool") this.toolResults++;
    if (at === 0) return;
    this.latestAt = Math.max(this.latestAt ?? 0, at);
    if (endedBy !== "worker") this.waitedAt = Math.max(this.waitedAt ?? 0, at);
  }

  /**
   * The `seq` for a failed try that is retried. A run has only enough numbers for one result per
   * call.
   */
  get newestSeq(): number {
    return this.seq;
  }

  /** Returns the sequence number and the time for a new result. */
  next(): Required<Delivery> {
    this.seq = advanceSeq(this.seq);
    return { seq: this.seq, at: Math.max(this.latestAt ?? 0, CLOCK.wallMs()) };
  }
}
