/**
 * Tracks which effects ended an attempt, so that the next attempt calls those again and no others.
 *
 * - A1: A failure ended the attempt if the step threw it, directly, as a `cause` or in an
 *   AggregateError, and if the step called nothing after it.
 * - A2: If no failure did, a model's answer after which nothing was called ended it: the answer was
 *   unusable. But a NonRetryableError is the step's own decision. With `defaults: "0.9"`, so is a
 *   plain Error without a cause, unlike that of a parser.
 * - A3: A failure is not repeated if the step has compensated for it. Example: a step books a room,
 *   the payment fails, and the step gives the room back. The next attempt must not pay for it.
 * - A4: A call is a compensation if something had been done before, the failure was the last result
 *   that the step got, and no call of that name came earlier. An agent can both do and undo. So a
 *   call of any other agent counts too, until what had failed is called again, as in a loop.
 */

import type { Defaults } from "@triad/protocol";
import { isNonRetryable } from "../../authoring/non-retryable-error.ts";
import { type EffectCall, getCallKind } from "../effect-call.ts";
import { describeCaughtFailure, KEPT_ANSWER_NOTE } from "../replay/journal-messages.ts";

/** Maximum depth of nested causes. */
const DEPTH_MAX = 16;

/** A call that can change something outside. */
interface Action {
  readonly kind: "effect" | "subagent";
  /** Identifies the action, and names it in the log. */
  readonly label: string;
}

/** A failure is known by the number of its effect. */
export class AttemptEnd {
  /** Whether this start has made a call that no earlier start made. */
  hasCalled = false;
  /** By the error that was thrown into the step's code. */
  private readonly failures = new Map<unknown, number>();
  private readonly failuresSinceLastCall = new Set<number>();
  private readonly answersSinceLastCall = new Set<number>();
  /** They came after the step's code had ended. */
  private readonly lateFailures = new Set<number>();
  /** Both by the failure. */
  private readonly failedActions = new Map<number, Action | undefined>();
  private readonly compensations = new Map<number, Action>();
  /**
   * Questions, sleeps and model calls with which the step met a failure. What it calls after their
   * results still follows that failure.
   */
  private readonly failureBefore = new WeakMap<EffectCall, number>();
  /** By label: what an action was when the step first called it. */
  private readonly roles = new Map<string, "work" | "compensation">();
  private hasDoneWork = false;
  private hasModelAnswers = false;
  /** The failure that the step's code got last, unless it has got a result since. */
  private lastFailure: number | undefined;

  /** The step's code makes another call, so it has gone on after everything it was given. */
  noteNextCall(call: EffectCall): void {
    this.failuresSinceLastCall.clear();
    this.answersSinceLastCall.clear();
    const { lastFailure } = this;
    const action = identifyAction(call);
    if (action === undefined) {
      if (lastFailure !== undefined) this.failureBefore.set(call, lastFailure);
      return;
    }

    // A4: what had failed is called again, so the agents in between were no compensation.
    for (const [failure, { kind }] of this.compensations)
      if (kind === "subagent" && this.isRetryOf(failure, action))
        this.compensations.delete(failure);

    const isCompensation = lastFailure !== undefined && this.compensatesFor(lastFailure, action);
    if (isCompensation) this.compensations.set(lastFailure, action);
    if (!this.roles.has(action.label))
      this.roles.set(action.label, isCompensation ? "compensation" : "work");
  }

  /** A4 */
  private compensatesFor(failure: number, action: Action): boolean {
    if (!this.hasDoneWork) return false;
    if (action.kind === "subagent") return !this.isRetryOf(failure, action);
    return this.roles.get(action.label) !== "work";
  }

  private isRetryOf(failure: number, action: Action): boolean {
    return this.failedActions.get(failure)?.label === action.label;
  }

  noteFailure(n: number, error: unknown, call: EffectCall): void {
    this.failedActions.set(n, identifyAction(call));
    this.failures.set(error, n);
    this.failuresSinceLastCall.add(n);
  }

  /** The last result that the code has got is a failure. */
  get hasJustFailed(): boolean {
    return this.lastFailure !== undefined;
  }

  noteLateFailure(n: number): void {
    this.lateFailures.add(n);
  }

  noteDeliveredError(error: unknown): void {
    this.lastFailure = this.failures.get(error);
  }

  noteDeliveredResult(n: number, call: EffectCall): void {
    this.lastFailure = this.failureBefore.get(call);
    this.hasDoneWork ||= identifyAction(call) !== undefined;
    if (getCallKind(call).work !== "model") return;
    this.hasModelAnswers = true;
    this.answersSinceLastCall.add(n);
  }

  /** A1 to A3 */
  listCallsToRepeat(thrown: unknown, { keepsRejectedAnswer }: Defaults): readonly number[] {
    const uncompensated = this.findFailuresIn(thrown).filter((n) => !this.compensations.has(n));
    const failures = [...uncompensated, ...this.failuresSinceLastCall];
    const isDecision = isNonRetryable(thrown) || (keepsRejectedAnswer && isPlainError(thrown));
    const causes = failures.length > 0 || isDecision ? failures : this.answersSinceLastCall;
    return [...new Set([...causes, ...this.lateFailures])].sort((a, b) => a - b);
  }

  /** The failures of A3 that the step has thrown, each with the label of its compensation. */
  listCompensatedFailures(thrown: unknown): readonly (readonly [number, string])[] {
    const thrownFailures = new Set(this.findFailuresIn(thrown));
    return [...this.compensations]
      .filter(([failure]) => thrownFailures.has(failure))
      .map(([failure, { label }]) => [failure, label]);
  }

  /** The failures that the step has thrown, or else those that an attempt without progress has met. */
  listUnrepeatedFailures(thrown: unknown): readonly number[] {
    const thrownFailures = this.findFailuresIn(thrown);
    if (thrownFailures.length > 0 || this.hasCalled || isNonRetryable(thrown))
      return thrownFailures;
    return [...this.failures.values()].slice(-1);
  }

  /**
   * Text for the error message of an attempt that repeated the previous one: it called nothing new
   * and threw an error of its own.
   */
  explainLackOfProgress(thrown: unknown): string | undefined {
    if (this.hasCalled) return undefined;
    if (this.failures.size === 0) return this.hasModelAnswers ? KEPT_ANSWER_NOTE : undefined;
    if (this.listCompensatedFailures(thrown).length > 0) return undefined;
    const [firstError] = this.failures.keys();
    return describeCaughtFailure(firstError);
  }

  private findFailuresIn(thrown: unknown, depth: number = DEPTH_MAX): number[] {
    const failure = this.failures.get(thrown);
    const own = failure === undefined ? [] : [failure];
    if (!(thrown instanceof Error) || depth === 0) return own;
    const aggregated = "errors" in thrown && Array.isArray(thrown.errors) ? thrown.errors : [];
    const nested = [thrown.cause, ...aggregated];
    return [...own, ...nested.flatMap((error) => this.findFailuresIn(error, depth - 1))];
  }
}

const isPlainError = (thrown: unknown): boolean =>
  thrown instanceof Error && thrown.name === "Error" && thrown.cause === undefined;

function identifyAction(call: EffectCall): Action | undefined {
  const { order, name } = call;
  if (order === undefined)
    return getCallKind(call).work === "deed" ? { kind: "effect", label: name } : undefined;
  const agent = order.to ?? `for ${Object.keys(order.requires ?? {}).sort()}`;
  return { kind: "subagent", label: `the agent ${agent}` };
}
