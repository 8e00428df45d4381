/**
 * The timeouts of a step's tools and effects. A call that times out throws a CallTimeout, so its
 * outcome is unknown. Unlike a call that a crash has interrupted, it has a recorded failure.
 *
 * - A call may run for its own `timeoutMs`, or else for its agent's. The step's timeout is paused
 *   meanwhile, and counts from the step's last result (steps/step-deadline.ts).
 * - Code may ignore its abort signal, and still run after its timeout. Such a call is overdue. A
 *   repeat waits until it has ended, but at most for one more timeout.
 */

import { CLOCK } from "../../clock.ts";
import { StepStorage } from "../../step-storage.ts";
import { never } from "../order/phase.ts";
import { createCallController } from "./call-controller.ts";

export class CallTimeout extends Error {
  override readonly name = "TimeoutError";
}

export interface TimedCall {
  readonly kind: "tool" | "effect";
  readonly name: string;
  readonly timeoutMs: number | undefined;
  /**
   * Lists the texts by which a repeat is recognized: the call's key, and its task with its input.
   */
  listIdentities(): readonly string[];
  /** The abort signal of the step, or of a framework's loop. */
  readonly signal: AbortSignal;
  /** Resolves if the call's code has asked a person. That run of the code never continues. */
  readonly asked?: Promise<unknown> | undefined;
}

/** Shows the deadlines of the running calls to the watchdog, which ends a blocked thread. */
export interface DeadlineBoard {
  begin<T>(call: CallTimer, runUntilAwait: () => T): T;
  end(call: CallTimer): void;
}

export interface TimeoutPorts {
  readonly agentTimeoutMs: number;
  /**
   * The overdue calls of this thread, by their identities. Each promise resolves at the call's end.
   */
  readonly overdue: Map<string, Promise<unknown>>;
  readonly deadlines: DeadlineBoard | undefined;
  /** The current time, minus the time for which the step's timeout has been paused. */
  ownMs(): number;
}

/** A timer that is this late shows that the thread was blocked. */
export const BLOCKED_MS = 1_000;

/** The timer of the call whose code runs in this async context. */
export const callTimer: StepStorage<CallTimer> = new StepStorage();

export class CallTimeouts {
  /** The step's `ownMs` at its last result. */
  progressAtMs: number = Number.NEGATIVE_INFINITY;
  private readonly ports: TimeoutPorts;
  private readonly running: Set<CallTimer> = new Set();
  private readonly abortedTimers = new WeakSet<CallTimer>();
  /** The controllers of the running tools that have no timeout. */
  private readonly untimed = new Set<AbortController>();
  private isAbandoned = false;
  private isShutDown = false;

  constructor(ports: TimeoutPorts) {
    this.ports = ports;
  }

  get hasRunningCalls(): boolean {
    return this.running.size > 0;
  }

  /** The signal of the call whose code runs in this async context, if it belongs to this step. */
  findSignal(): AbortSignal | undefined {
    const timer = callTimer.getStore();
    const isOwn = timer !== undefined && (this.running.has(timer) || this.abortedTimers.has(timer));
    return isOwn ? timer.signal : undefined;
  }

  noteProgress(): void {
    this.progressAtMs = this.ports.ownMs();
  }

  /** Stops the timers of the running calls, and gives later calls none. */
  abandon(): void {
    this.isAbandoned = true;
    for (const timer of this.running) timer.stop();
  }

  /**
   * Aborts the running calls, so that they can release what they hold. They never return, because
   * an aborted call must be neither recorded nor retried here. Returns whether there were any.
   */
  shutDown(reason: unknown): boolean {
    const calls = [...this.running, ...this.untimed];
    this.isShutDown = true;
    for (const call of calls) call.abort(reason);
    return calls.length > 0;
  }

  /** Runs a tool without a timeout. Its signal also fires at `shutDown`. */
  runUntimed(
    signal: AbortSignal,
    code: (signal: AbortSignal) => Promise<unknown>,
  ): Promise<unknown> {
    const controller = createCallController(signal);
    this.untimed.add(controller);
    return code(controller.signal).finally(() => this.untimed.delete(controller));
  }

  /** @throws CallTimeout, or what the code throws */
  run(call: TimedCall, code: (signal: AbortSignal) => unknown): Promise<unknown> {
    if (this.isShutDown) return never();
    const { overdue } = this.ports;
    const earlier =
      overdue.size === 0 ? [] : call.listIdentities().flatMap((id) => overdue.get(id) ?? []);
    const runCode = (): Promise<unknown> =>
      this.runTimed(call, (timer) => {
        const running = (async () => code(timer.signal))();
        timer.onAbort = () => this.keepOverdue(call, running);
        return running;
      });
    if (earlier.length === 0) return runCode();
    // The wait for the earlier calls has a timer too, so that it doesn't use up the step's time. If
    // that timer fires, only the wait ends.
    return Promise.allSettled([this.runTimed(call, () => Promise.all(earlier))]).then(() => {
      call.signal.throwIfAborted();
      return runCode();
    });
  }

  private async runTimed(
    call: TimedCall,
    work: (timer: CallTimer) => Promise<unknown>,
  ): Promise<unknown> {
    const { deadlines, agentTimeoutMs } = this.ports;
    const timer = new CallTimer(
      call,
      this.isAbandoned ? undefined : (call.timeoutMs ?? agentTimeoutMs),
    );
    const stop = (): void => {
      timer.stop();
      deadlines?.end(timer);
      this.running.delete(timer);
      if (timer.signal.aborted) this.abortedTimers.add(timer);
      this.noteProgress();
    };
    this.running.add(timer);
    void call.asked?.then(stop);
    const stopForwarding = followSignal(call.signal, timer);
    try {
      const begin = (): Promise<unknown> => callTimer.run(timer, work, timer);
      return await Promise.race([timer.timeout, deadlines?.begin(timer, begin) ?? begin()]);
    } finally {
      stop();
      stopForwarding();
      if (this.isShutDown) await never();
    }
  }

  /** Makes repeats wait for an aborted call. After one more timeout, the call counts as ended. */
  private keepOverdue(call: TimedCall, running: Promise<unknown>): void {
    const { overdue } = this.ports;
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const identities = call.listIdentities();
    const release = (): void => {
      cancelTimer();
      for (const id of identities) if (overdue.get(id) === ended) overdue.delete(id);
      resolve();
    };
    const cancelTimer = CLOCK.scheduleUnref(call.timeoutMs ?? this.ports.agentTimeoutMs, release);
    for (const id of identities) overdue.set(id, ended);
    // A late result or error is ignored, because the call already has a recorded outcome.
    Promise.race([running, call.asked ?? running]).then(release, release);
  }
}

/**
 * One listener serves all calls of a signal. Node scans a signal's listeners whenever one is added,
 * which would be slow with 10,000 calls.
 */
const timersBySignal = new WeakMap<AbortSignal, Set<CallTimer>>();

/** Passes an abort of the step on to the call, until the returned function is called. */
function followSignal(signal: AbortSignal, timer: CallTimer): () => void {
  const timers = timersBySignal.get(signal) ?? new Set();
  if (!timersBySignal.has(signal))
    signal.addEventListener("abort", () => {
      for (const one of timers) one.abort(signal.reason);
    });
  timersBySignal.set(signal, timers.add(timer));
  if (signal.aborted) timer.abort(signal.reason);
  return () => timers.delete(timer);
}

/**
 * The timeout and the abort signal of one running call. Without a limit, it never fires by itself.
 */
export class CallTimer {
  readonly call: TimedCall;
  onAbort: (() => void) | undefined;
  private readonly controller = new AbortController();
  private readonly expiry = Promise.withResolvers<never>();
  private readonly limitMs: number | undefined;
  private dueAtMs = 0;
  private cancelTimer: (() => void) | undefined;
  private pauses = 0;
  private leftAtPauseMs = 0;
  private wasBlocked = false;

  constructor(call: TimedCall, limitMs: number | undefined) {
    this.call = call;
    this.limitMs = limitMs;
    this.startTimer(limitMs ?? 0);
  }

  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Rejects with a CallTimeout when the time is over. */
  get timeout(): Promise<never> {
    return this.expiry.promise;
  }

  get leftMs(): number {
    return this.pauses > 0 ? this.leftAtPauseMs : this.dueAtMs - CLOCK.monotonicMs();
  }

  /** Pauses the timer until the returned function is called, for example during a rate limit. */
  pause(): () => void {
    this.leftAtPauseMs = this.leftMs;
    this.pauses++;
    this.cancelTimer?.();
    return () => {
      if (--this.pauses === 0) this.startTimer(this.leftAtPauseMs);
    };
  }

  stop(): void {
    this.pause();
    this.onAbort = undefined;
  }

  private expire(): void {
    const problem = `did not end within ${this.limitMs} ms`;
    // A model reads the error of a tool, and an author that of an effect.
    const error = new CallTimeout(
      this.call.kind === "tool"
        ? `the tool ${problem}`
        : `the effect "${this.call.name}" ${problem}; to allow more time, raise its \`timeoutMs\``,
    );
    this.expiry.reject(error);
    this.abort(error);
  }

  abort(reason: unknown): void {
    if (this.signal.aborted) return;
    this.onAbort?.();
    this.controller.abort(reason);
  }

  private startTimer(leftMs: number): void {
    const { limitMs } = this;
    if (limitMs === undefined) return;
    this.dueAtMs = CLOCK.monotonicMs() + leftMs;
    this.cancelTimer = CLOCK.schedule(Math.max(0, leftMs), () => {
      // If another call has blocked the thread, this call's response may be waiting to be read.
      // So the call gets the lost time back, but only once.
      const lateMs = -this.leftMs;
      if (lateMs < BLOCKED_MS || this.wasBlocked) this.expire();
      else this.startTimer(Math.min(lateMs, limitMs));
      this.wasBlocked = true;
    });
  }
}
