/**
 * Computes when one start of a step times out. The time counts from the step's latest result, and
 * is paused while a tool or an effect runs. A model call never gets more than the agent's timeout.
 */
import type { AgentDefinition } from "../authoring/define.ts";
import type { StepTurn } from "./turn/turn.ts";

export class StepDeadline {
  readonly timeoutMs: number;
  private readonly turn: StepTurn;
  /** Excludes the pauses of the step's clock, like all times that the turn reports. */
  private readonly countsFromMs: number;
  private extensionMs = 0;

  constructor(turn: StepTurn, agent: AgentDefinition, nowMs: number, isUndo: boolean) {
    this.turn = turn;
    // An undo has no overall timeout, because each of its calls has the timeout to itself.
    this.timeoutMs = isUndo ? Number.POSITIVE_INFINITY : agent.timeoutMs;
    this.countsFromMs = nowMs - turn.pausedMs;
  }

  get atMs(): number {
    const fromMs = Math.max(this.countsFromMs, this.progressAtMs);
    return fromMs + this.timeoutMs + this.extensionMs + this.turn.pausedMs;
  }

  /**
   * The time of the latest result, or Infinity while a tool or an effect runs. Never later than the
   * start of a pending model request, so that this request can time out.
   */
  private get progressAtMs(): number {
    const { callTimeoutsSoFar: calls, modelsSoFar: models } = this.turn;
    const resultAtMs = calls?.hasRunningCalls ? Infinity : (calls?.progressAtMs ?? -Infinity);
    return Math.min(resultAtMs, models?.clock.waitsSinceMs ?? Infinity);
  }

  /**
   * Adds the time for which another step has blocked the thread. At most it doubles the timeout.
   */
  excuse(blockedMs: number): void {
    this.extensionMs = Math.min(this.timeoutMs, this.extensionMs + blockedMs);
  }

  /**
   * Call this at the deadline. Cuts off the calls that are late, and returns whether the step goes
   * on.
   */
  tryToContinue(): boolean {
    const { callTimeoutsSoFar: calls, modelsSoFar: models } = this.turn;
    if (models?.clock.cutSilentRequests(this.timeoutMs) === true) return true;
    // A late model must not end a tool that runs beside it.
    return calls?.hasRunningCalls === true;
  }
}
