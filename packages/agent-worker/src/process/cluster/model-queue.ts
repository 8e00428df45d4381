/**
 * Queues a worker's model calls until the leader lets them begin. The leader decides, so that a
 * model's rate limits hold for the whole cluster. Each model or API key has its own queue (a
 * `Line`).
 *
 * - Q1: If a model has no limits and its endpoint has rejected nothing lately, calls begin at once,
 *   without asking the leader.
 * - Q2: Each request to the leader holds everything that this worker knows about the model. So the
 *   next request makes up for a lost one.
 */
import {
  type Attempt,
  type GateReply,
  type GateRequest,
  limits,
  type ModelLimits,
  pause,
  untilAnswered,
} from "@triad/protocol";
import type { CallEnd, CallQueueKey, Clock, ModelTurns } from "../../ports.ts";
import type { CoordinatorDirectory } from "./coordinator-directory.ts";

const MINUTE_MS = 60_000;
/** Longer than the leader holds back its reply while no slot is free. */
const LONG_POLL_MS = 2_500;
/**
 * Interval of requests while calls run and none waits. Shorter than the silence after which the
 * leader forgets this worker.
 */
const REPORT_INTERVAL_MS = 2_000;
/** After an endpoint has rejected a call, the leader is asked before each call for this long. */
const WATCHED_MS = 10 * MINUTE_MS;

interface Line {
  readonly model: string;
  limits: ModelLimits;
  /** The ids of the running calls. */
  readonly calls: Set<number>;
  /** In order. `begin` lets the call begin. */
  readonly waiting: Map<number, { readonly begin: () => void; readonly queueKey: CallQueueKey }>;
  /** The estimated tokens of the calls that wait or run, if the model has a limit for them. */
  readonly estimates: Map<number, number>;
  /** The tokens that were used since the last report to the leader. */
  tokens: number;
  /**
   * The backoff that all calls should make after a rejection, until it is reported to the leader.
   */
  pauseMs: number;
  /** The calls that have ended in the last minute. */
  readonly lately: { readonly atMs: number; readonly tokens: number }[];
  /** Until this time, each call needs the leader's permission, even if the model has no limits. */
  watchedUntilMs: number;
  /** Number of the latest request. Only that one is repeated. */
  asked: number;
  /** A report to the leader is scheduled. */
  isDue: boolean;
}

export interface ModelQueueOptions {
  readonly clock: Clock;
  readonly directory: CoordinatorDirectory;
  readonly worker: string;
  /** Runs a function at the end of this iteration of the event loop. */
  soon(run: () => void): void;
}

export class ModelQueue implements ModelTurns {
  private readonly options: ModelQueueOptions;
  private readonly lines = new Map<string, Line>();
  private lastCallId = 0;
  private sweptAtMs = 0;
  private closed = false;

  constructor(options: ModelQueueOptions) {
    this.options = options;
  }

  /**
   * Queues a call. Returns its id for `leave`, and a promise that resolves when it may begin.
   * @param queueKey the numbers that stand for the call's tenant and user
   */
  enter(
    model: string,
    modelLimits: ModelLimits,
    queueKey: CallQueueKey = [0, 0],
    estimatedTokens?: number,
  ): { readonly call: number; readonly begun: Promise<void> } {
    const line = this.getOrCreateLine(model);
    line.limits = modelLimits;
    const call = ++this.lastCallId;
    if (estimatedTokens !== undefined) line.estimates.set(call, Math.ceil(estimatedTokens));
    const begun = new Promise<void>((begin) => line.waiting.set(call, { begin, queueKey }));
    if (this.isUnlimited(line)) this.begin(line, [call]);
    else this.reportSoon(line);
    return { call, begun };
  }

  leave(model: string, call: number, { tokens: reported, pauseMs = 0 }: CallEnd): void {
    const line = this.getOrCreateLine(model);
    const tokens = (reported === 0 ? line.estimates.get(call) : reported) ?? 0;
    line.estimates.delete(call);
    line.calls.delete(call);
    line.waiting.delete(call);
    line.tokens += tokens;
    line.lately.push({ atMs: this.options.clock.monotonicMs(), tokens });
    this.pruneRecentCalls(line);
    if (pauseMs > 0) {
      line.pauseMs = Math.max(line.pauseMs, Math.min(pauseMs, limits.PAUSE_MS_MAX));
      line.watchedUntilMs = this.options.clock.monotonicMs() + WATCHED_MS;
    }
    if (!this.isUnlimited(line)) this.reportSoon(line);
  }

  close(): void {
    this.closed = true;
  }

  private getOrCreateLine(model: string): Line {
    let line = this.lines.get(model);
    if (line === undefined) {
      this.sweep();
      const counts = { tokens: 0, pauseMs: 0, watchedUntilMs: 0, asked: 0, isDue: false };
      line = {
        model,
        limits: {},
        calls: new Set(),
        waiting: new Map(),
        estimates: new Map(),
        lately: [],
        ...counts,
      };
      this.lines.set(model, line);
    }
    return line;
  }

  /**
   * Removes the queues that have no calls and no recent history. There may be one for each user.
   */
  private sweep(): void {
    const nowMs = this.options.clock.monotonicMs();
    if (nowMs - this.sweptAtMs < MINUTE_MS) return;
    this.sweptAtMs = nowMs;
    for (const line of this.lines.values()) {
      this.pruneRecentCalls(line);
      if (
        line.calls.size + line.waiting.size + line.lately.length === 0 &&
        nowMs >= line.watchedUntilMs
      )
        this.lines.delete(line.model);
    }
  }

  /** Whether calls may begin without asking the leader (rule Q1). */
  private isUnlimited({
    limits: { concurrency, perMinute, tokensPerMinute },
    watchedUntilMs,
  }: Line): boolean {
    const hasLimits =
      concurrency !== undefined || perMinute !== undefined || tokensPerMinute !== undefined;
    return !hasLimits && this.options.clock.monotonicMs() >= watchedUntilMs;
  }

  private begin(line: Line, calls: readonly number[]): void {
    for (const call of calls) {
      const waiter = line.waiting.get(call);
      if (waiter === undefined) continue;
      line.waiting.delete(call);
      line.calls.add(call);
      waiter.begin();
    }
  }

  /** Sends one request for everything that happens in one iteration of the event loop. */
  private reportSoon(line: Line): void {
    if (line.isDue) return;
    line.isDue = true;
    this.options.soon(() => {
      line.isDue = false;
      void this.report(line);
    });
  }

  private async report(line: Line): Promise<void> {
    const { clock, directory } = this.options;
    const requestNumber = ++line.asked;
    const isObsolete = (): boolean => this.closed || requestNumber !== line.asked;
    while (!isObsolete()) {
      const reply = await untilAnswered<GateReply | undefined>({
        clock,
        whom: (pauses) => directory.leader(pauses),
        silence: directory.silenceOfLeader(clock, LONG_POLL_MS),
        ask: async (coordinator) =>
          isObsolete() ? { kind: "answer", value: undefined } : this.ask(line, coordinator),
      });
      if (reply === undefined) return;
      this.begin(line, reply.begin);
      if (line.waiting.size > 0) continue;
      if (line.calls.size === 0) return;
      await pause(clock, REPORT_INTERVAL_MS);
    }
  }

  private async ask(line: Line, coordinator: string): Promise<Attempt<GateReply>> {
    const { tokens, pauseMs } = line;
    const request = this.buildRequest(line);
    line.tokens = 0;
    line.pauseMs = 0;
    const attempt = await this.options.directory.askLeader(coordinator, request);
    if (attempt.kind === "again") {
      line.tokens += tokens;
      line.pauseMs = Math.max(line.pauseMs, pauseMs);
      return attempt;
    }
    // Coordinators of the first release do not know this request. Then all waiting calls begin.
    const isKnown = attempt.value.kind === "gateIs";
    return {
      kind: "answer",
      value: isKnown ? attempt.value : { kind: "gateIs", begin: request.waiting, waiting: 0 },
    };
  }

  /** Keeps the calls of the last minute. */
  private pruneRecentCalls({ lately }: Line): void {
    const sinceMs = this.options.clock.monotonicMs() - MINUTE_MS;
    while (lately[0] !== undefined && lately[0].atMs < sinceMs) lately.shift();
  }

  /** Builds a request with everything that this worker knows about the queue (rule Q2). */
  private buildRequest(line: Line): GateRequest {
    const { model, limits: modelLimits, calls, waiting, tokens, pauseMs, lately } = line;
    this.pruneRecentCalls(line);
    const waitingCalls = [...waiting.keys()].slice(0, limits.GATE_CALLS_MAX);
    const getEstimate = (call: number): number => line.estimates.get(call) ?? 0;
    const queueKeys = [...waiting.values()]
      .slice(0, limits.GATE_CALLS_MAX)
      .map(({ queueKey }) => queueKey);
    return {
      kind: "gate",
      worker: this.options.worker,
      model,
      limits: modelLimits,
      tokens,
      pauseMs,
      calls: [...calls].slice(0, limits.GATE_CALLS_MAX),
      waiting: waitingCalls,
      ...(line.estimates.size > 0 && {
        estimates: waitingCalls.map(getEstimate),
        runningTokens: [...calls].reduce((sum, call) => sum + getEstimate(call), 0),
      }),
      ...(queueKeys.some(([space]) => space !== 0)
        ? { spaces: queueKeys.map(([space]) => space) }
        : {}),
      ...(queueKeys.some(([, user]) => user !== 0)
        ? { users: queueKeys.map(([, user]) => user) }
        : {}),
      lately: { calls: lately.length, tokens: lately.reduce((sum, one) => sum + one.tokens, 0) },
    };
  }
}
