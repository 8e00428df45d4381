/**
 * Computes when one start of a step times out. With `defaults: "0.8"`, the time counts from the
 * step's latest result, and is paused while a tool or an effect runs. With older `defaults`, it
 * counts from the beginning of the start. A model call never gets more than the agent's timeout.
 */
import { getDefaults } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import { WholeStepTimeout } from "../effects/compat/whole-step-timeout.ts";
import type { StepTurn } from "./turn/turn.ts";

/** The least time in which a step can record that its tool was cut off, and go on. */
const AFTER_CUT_MS_MIN = 1_000;

export class StepDeadline {
  readonly timeoutMs: number;
  private readonly turn: StepTurn;
  private readonly timesEachCall: boolean;
  /** Excludes the pauses of the step's clock, like all times that the turn reports. */
  private countsFromMs: number;
  private extensionMs = 0;

  constructor(turn: StepTurn, agent: AgentDefinition, nowMs: number, isUndo: boolean) {
    this.turn = turn;
    // An undo has no overall timeout, because each of its calls has the timeout to itself.
    this.timeoutMs = isUndo ? Number.POSITIVE_INFINITY : agent.timeoutMs;
    this.timesEachCall = getDefaults(agent).timesEachCall;
    this.countsFromMs = nowMs - turn.pausedMs;
  }

  get atMs(): number {
    const fromMs = this.timesEachCall
      ? Math.max(this.countsFromMs, this.progressAtMs)
      : this.countsFromMs;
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
    if (this.timesEachCall)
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
    if (this.timesEachCall) return calls?.hasRunningCalls === true;
    const ranMs = calls instanceof WholeStepTimeout ? calls.cutOffTools() : undefined;
    if (ranMs !== undefined) this.countsFromMs += Math.max(ranMs, AFTER_CUT_MS_MIN);
    return ranMs !== undefined;
  }
}
