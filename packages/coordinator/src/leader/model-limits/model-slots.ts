/**
 * A rate limiter for one model, over the whole cluster. Workers report their waiting calls, and
 * this decides which may begin within the endpoint's limits on concurrency, calls and tokens. A
 * slot is the permission for one call. Pure: time is an argument.
 *
 * - T1: Tenants (`space`) and their users take turns. The calls of one user begin in the order in
 *   which they were first heard of.
 * - T2: A worker that is silent for SILENT_MS counts as gone, and so do its calls.
 * - T3: A new leader has not seen the calls of the last minute, so each worker's first report
 *   includes how many of them were its own.
 * - T4: A call's estimated tokens are reserved when it begins. Its real ones replace them at its
 *   end.
 */
import type { GateRequest, ModelLimits } from "@triad/protocol";
import { FairQueue } from "../live/fair-queue.ts";

/** Workers report every two seconds while they have a running or waiting call. */
const SILENT_MS = 8_000;
const MINUTE_MS = 60_000;
/**
 * After an endpoint has rejected a call, fewer run at a time. More are tried each time the endpoint
 * has rejected nothing for this long: 1, 4, 16 and so on. So a real limit is passed by only one
 * call, and a chance rejection is forgotten within half a minute.
 */
const INCREASE_INTERVAL_MS = 5_000;
const INCREASE_FACTOR = 4;

interface WorkerCalls {
  /** The running calls, by the numbers that the worker has given them. */
  calls: ReadonlySet<number>;
  /** Calls that may begin but have not been reported as running yet. */
  readonly begun: Set<number>;
  /** The estimated tokens of each call that waits. */
  waiting: ReadonlyMap<number, number>;
  runningTokens: number;
  heardAtMs: number;
}

/** A token bucket. It refills evenly over a minute and holds at most one minute's worth. */
class TokenBucket {
  /** Below 0 if more was used than allowed. */
  left: number = Number.POSITIVE_INFINITY;
  private atMs: number;

  constructor(nowMs: number) {
    this.atMs = nowMs;
  }

  /** @param reserved the part of `left` that is given away already, and so takes no room */
  refill(perMinute: number = Number.POSITIVE_INFINITY, nowMs: number, reserved = 0): void {
    const refilled =
      perMinute === Number.POSITIVE_INFINITY
        ? perMinute
        : ((nowMs - this.atMs) * perMinute) / MINUTE_MS;
    this.left = Math.min(perMinute + reserved, this.left + refilled);
    this.atMs = nowMs;
  }

  /** Milliseconds until so much is available. */
  waitMs(perMinute: number = Number.POSITIVE_INFINITY, needed = 1): number {
    return this.left >= needed ? 0 : Math.ceil(((needed - this.left) * MINUTE_MS) / perMinute);
  }
}

export interface ModelLoad {
  /** Running and waiting. */
  readonly calls: number;
  /** How many may run at once now. */
  readonly places: number;
}

export class ModelSlots {
  private readonly workers = new Map<string, WorkerCalls>();
  /** The waiting calls. An item is a worker's id and its number for the call, such as "w1 17". */
  private readonly waitingCalls = new FairQueue();
  /** Workers that have reported before (T3). */
  private readonly knownWorkers = new Set<string>();
  private readonly callBucket: TokenBucket;
  private readonly tokenBucket: TokenBucket;
  private limits: ModelLimits = {};
  private heardAtMs: number;
  private pausedUntilMs = 0;
  /**
   * The number of concurrent calls that the endpoint accepts, learned from rejections. Undefined if
   * it has rejected nothing.
   */
  private adaptiveLimit: number | undefined;
  /** When `adaptiveLimit` last changed. 0 after a rejection, until the limit has been lowered. */
  private limitChangedAtMs = 0;
  private nextIncrease = 1;
  /** Calls that ended since the endpoint last rejected one. */
  private endedSincePause = 0;

  constructor(nowMs: number) {
    this.heardAtMs = nowMs;
    this.callBucket = new TokenBucket(nowMs);
    this.tokenBucket = new TokenBucket(nowMs);
  }

  get waiting(): number {
    return this.waitingCalls.size;
  }

  get load(): ModelLoad {
    const { concurrency = Number.POSITIVE_INFINITY } = this.limits;
    const { underWay, waiting, adaptiveLimit = concurrency } = this;
    // If calls wait, some limit is reached, perhaps that of a minute.
    const places = waiting > 0 ? underWay : Math.min(concurrency, adaptiveLimit);
    return { calls: underWay + waiting, places };
  }

  /** Whether the model was unused for so long that none of its calls counts any more. */
  isForgotten(nowMs: number): boolean {
    return nowMs - this.heardAtMs > MINUTE_MS;
  }

  /**
   * Takes a worker's report of all its running and waiting calls. `spaces`, `users` and `estimates`
   * are parallel to `waiting`. `pauseMs` is the backoff after a rejection by the endpoint.
   */
  hear(request: GateRequest, nowMs: number): void {
    const {
      worker,
      limits,
      calls,
      waiting,
      spaces,
      users,
      tokens: newlyUsedTokens,
      lately: lastMinute,
      pauseMs,
    } = request;
    this.limits = limits;
    this.heardAtMs = nowMs;
    this.refill(nowMs);
    this.dropSilentWorkers(nowMs);
    const workerCalls: WorkerCalls = this.workers.get(worker) ?? {
      calls: new Set(),
      begun: new Set(),
      waiting: new Map(),
      runningTokens: 0,
      heardAtMs: nowMs,
    };
    const running = new Set(calls);
    const waits = new Set(waiting);
    for (const call of workerCalls.calls)
      if (!running.has(call) && !waits.has(call)) this.endedSincePause++;
    // A call that began but neither runs nor waits any more was given up.
    for (const call of workerCalls.begun) if (!waits.has(call)) workerCalls.begun.delete(call);
    for (const call of workerCalls.waiting.keys())
      if (!waits.has(call)) this.waitingCalls.delete(`${worker} ${call}`);
    for (const [i, call] of waiting.entries())
      if (!workerCalls.begun.has(call))
        this.waitingCalls.add(`${worker} ${call}`, {
          space: String(spaces?.[i] ?? 0),
          user: String(users?.[i] ?? 0),
        });
    workerCalls.calls = running;
    workerCalls.waiting = new Map(waiting.map((call, i) => [call, request.estimates?.[i] ?? 0]));
    workerCalls.runningTokens = request.runningTokens ?? 0;
    workerCalls.heardAtMs = nowMs;
    if (running.size + waits.size === 0) this.workers.delete(worker);
    else this.workers.set(worker, workerCalls);
    const isFirstReport = !this.knownWorkers.has(worker);
    this.knownWorkers.add(worker);
    this.callBucket.left -= isFirstReport ? lastMinute.calls : 0;
    this.tokenBucket.left -= isFirstReport ? lastMinute.tokens : newlyUsedTokens;
    if (pauseMs > 0) this.backOff(pauseMs, nowMs);
  }

  /**
   * Returns the calls of this worker that may begin now. Further calls return the same ones until
   * the worker reports them as running.
   */
  begin(worker: string, nowMs: number): readonly number[] {
    this.refill(nowMs);
    this.adaptConcurrency(nowMs);
    let reserved = this.reservedTokens;
    for (let free = this.countFreeSlots(nowMs); free > 0; free--) {
      const next = this.waitingCalls.next();
      if (next === undefined) break;
      const { item, queueKey } = next;
      const { owner, call, tokens } = this.findCall(item);
      if (this.tokenBucket.left < reserved + this.countRequiredTokens(tokens)) break;
      reserved += tokens;
      this.waitingCalls.delete(item);
      this.waitingCalls.markServed(queueKey);
      // If the call is another worker's, that worker will ask soon.
      owner?.begun.add(call);
      this.callBucket.left--;
    }
    return [...(this.workers.get(worker)?.begun ?? [])];
  }

  /** Milliseconds until the next call may begin, or Infinity if another one must end first. */
  computeWaitMs(nowMs: number): number {
    if (nowMs < this.pausedUntilMs) return this.pausedUntilMs - nowMs;
    const { perMinute, tokensPerMinute } = this.limits;
    const next = this.waitingCalls.next();
    const needed =
      this.reservedTokens + this.countRequiredTokens(next && this.findCall(next.item).tokens);
    return (
      Math.max(
        this.callBucket.waitMs(perMinute),
        this.tokenBucket.waitMs(tokensPerMinute, needed),
      ) || Number.POSITIVE_INFINITY
    );
  }

  get underWay(): number {
    let sum = 0;
    for (const { calls, begun } of this.workers.values()) sum += calls.size + begun.size;
    return sum;
  }

  /** The estimated tokens of all calls that have begun and not ended (T4). */
  private get reservedTokens(): number {
    let sum = 0;
    for (const { runningTokens, begun, waiting } of this.workers.values()) {
      sum += runningTokens;
      for (const call of begun) sum += waiting.get(call) ?? 0;
    }
    return sum;
  }

  /** A call that is larger than the limit begins when a whole minute's tokens are free. */
  private countRequiredTokens(estimate = 0): number {
    return Math.max(1, Math.min(estimate, this.limits.tokensPerMinute ?? 0));
  }

  private findCall(item: string): { owner: WorkerCalls | undefined; call: number; tokens: number } {
    const gap = item.lastIndexOf(" ");
    const owner = this.workers.get(item.slice(0, gap));
    const call = Number(item.slice(gap + 1));
    return { owner, call, tokens: owner?.waiting.get(call) ?? 0 };
  }

  private countFreeSlots(nowMs: number): number {
    if (nowMs < this.pausedUntilMs) return 0;
    const { concurrency = Number.POSITIVE_INFINITY } = this.limits;
    return Math.min(
      Math.min(concurrency, this.adaptiveLimit ?? concurrency) - this.underWay,
      Math.floor(this.callBucket.left),
    );
  }

  private refill(nowMs: number): void {
    this.callBucket.refill(this.limits.perMinute, nowMs);
    this.tokenBucket.refill(this.limits.tokensPerMinute, nowMs, this.reservedTokens);
  }

  /** Calls that were sent together are rejected together. That counts as one rejection. */
  private backOff(pauseMs: number, nowMs: number): void {
    if (nowMs >= this.pausedUntilMs) this.endedSincePause = 0;
    this.pausedUntilMs = Math.max(this.pausedUntilMs, nowMs + pauseMs);
    this.adaptiveLimit ??= Number.POSITIVE_INFINITY;
    this.limitChangedAtMs = 0;
    this.nextIncrease = 1;
  }

  /**
   * After a backoff, sets the limit to the number of calls that the endpoint accepted during it.
   */
  private adaptConcurrency(nowMs: number): void {
    if (this.adaptiveLimit === undefined || nowMs < this.pausedUntilMs) return;
    if (this.limitChangedAtMs === 0) {
      // The old limit was rejected, so the new one is lower by at least one.
      this.adaptiveLimit = Math.max(
        1,
        Math.min(this.adaptiveLimit - 1, this.underWay + this.endedSincePause),
      );
      this.limitChangedAtMs = nowMs;
    }
    // Time without calls counts too.
    while (nowMs - this.limitChangedAtMs >= INCREASE_INTERVAL_MS) {
      this.adaptiveLimit += this.nextIncrease;
      this.nextIncrease *= INCREASE_FACTOR;
      this.limitChangedAtMs += INCREASE_INTERVAL_MS;
    }
  }

  /** Frees the slots of workers that have stopped reporting (T2). */
  private dropSilentWorkers(nowMs: number): void {
    for (const [name, { waiting, heardAtMs }] of this.workers) {
      if (nowMs - heardAtMs < SILENT_MS) continue;
      for (const call of waiting.keys()) this.waitingCalls.delete(`${name} ${call}`);
      this.workers.delete(name);
    }
  }
}
