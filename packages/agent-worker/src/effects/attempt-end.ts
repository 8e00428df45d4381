/**
 * Tracks which effects ended an attempt, so that the next attempt calls those again and no others.
 *
 * - A1: A failure ended the attempt if the step threw it, directly, as a `cause` or in an
 *   AggregateError, and if the step called nothing after it.
 * - A2: If no failure did, a model's answer after which nothing was called ended it: the answer was
 *   unusable.
 * - A3: A failure is final if the step undid earlier work because of it. Otherwise the next attempt
 *   could pay for a room that was already given back. A call counts as an undo if something had
 *   been done before, the failure was the last result that the step got, and no call of that name
 *   came earlier. An agent can both do and undo. So a call of any other agent counts too, until
 *   what had failed is called again, as in a loop.
 */

import type { RecordedEffect } from "../core/index.ts";
import { KEPT_ANSWER_NOTE, standstillNote } from "./doubt-question.ts";
import { type EffectCall, getCallKind } from "./effect-call.ts";

/** Maximum depth of nested causes. */
const DEPTH_MAX = 16;
const AGENT = "the agent ";

export class AttemptEnd {
  /** Error as thrown into the step's code → its effect. */
  private readonly failures = new Map<unknown, number>();
  private readonly failedLast = new Set<number>();
  private readonly answeredLast = new Set<number>();
  /** Failures that came after the step's code had ended. */
  private readonly late = new Set<number>();
  /** Failure → the call that undid the step's work. */
  private readonly undoneBy = new Map<number, string>();
  /** Failure → what was called. */
  private readonly failedActions = new Map<number, string | undefined>();
  /**
   * Questions, sleeps and model calls with which the step met a failure. What it calls after their
   * results still follows that failure.
   */
  private readonly afterFailure = new WeakMap<EffectCall, number>();
  private readonly undoes = new Set<string>();
  private readonly does = new Set<string>();
  private hasDone = false;
  private hasAnswers = false;
  /** Whether this start has made a call that no earlier start made. */
  hasCalled = false;
  /** The failure that the step's code got last, unless it has got a result since. */
  private lastFailure: number | undefined;

  /** The step's code makes another call, so it has gone on after everything it was given. */
  wentOn(call: EffectCall): void {
    this.failedLast.clear();
    this.answeredLast.clear();
    const action = identifyAction(call);
    if (action === undefined) {
      if (this.lastFailure !== undefined) this.afterFailure.set(call, this.lastFailure);
      return;
    }
    for (const [n, undo] of this.undoneBy)
      if (undo.startsWith(AGENT) && this.failedActions.get(n) === action) this.undoneBy.delete(n);
    const { lastFailure } = this;
    const isOther = action.startsWith(AGENT)
      ? action !== this.failedActions.get(lastFailure ?? 0)
      : !this.does.has(action);
    if (lastFailure !== undefined && this.hasDone && isOther) {
      this.undoneBy.set(lastFailure, action);
      this.undoes.add(action);
    } else if (!this.undoes.has(action)) this.does.add(action);
  }

  /**
   * Text for the error message of an attempt that repeated the previous one: it called nothing new
   * and threw an error of its own.
   */
  standstill(thrown: unknown): string | undefined {
    const [first] = this.failures.keys();
    if (!this.hasCalled && this.failures.size === 0 && this.hasAnswers) return KEPT_ANSWER_NOTE;
    return this.hasCalled || this.failures.size === 0 || this.finalOnes(thrown).size > 0
      ? undefined
      : standstillNote(first);
  }

  failed(n: number, error: unknown, call: EffectCall): void {
    this.failedActions.set(n, identifyAction(call));
    this.failures.set(error, n);
    this.failedLast.add(n);
  }

  failedLate(n: number): void {
    this.late.add(n);
  }

  /** The step's code is about to get this error. */
  deliversError(error: unknown): void {
    this.lastFailure = this.failures.get(error);
  }

  /** The step's code is about to get a result. */
  deliversResult(n: number, call: EffectCall): void {
    const { work } = getCallKind(call);
    this.lastFailure = this.afterFailure.get(call);
    this.hasDone ||= identifyAction(call) !== undefined;
    if (work !== "model") return;
    this.hasAnswers = true;
    this.answeredLast.add(n);
  }

  /**
   * Failure → the call that undid the step's work, for failures that the step threw in the end
   * (A3).
   */
  finalOnes(thrown: unknown): ReadonlyMap<number, string> {
    const places = new Set<number>();
    this.collect(thrown, places, DEPTH_MAX);
    return new Map([...this.undoneBy].filter(([n]) => places.has(n)));
  }

  endedBy(thrown: unknown): readonly number[] {
    const places = new Set<number>();
    this.collect(thrown, places, DEPTH_MAX);
    for (const n of this.undoneBy.keys()) places.delete(n);
    for (const n of this.failedLast) places.add(n);
    if (places.size === 0) for (const n of this.answeredLast) places.add(n);
    return [...new Set([...places, ...this.late])].sort((a, b) => a - b);
  }

  private collect(thrown: unknown, places: Set<number>, depth: number): void {
    const n = this.failures.get(thrown);
    if (n !== undefined) places.add(n);
    if (!(thrown instanceof Error) || depth === 0) return;
    this.collect(thrown.cause, places, depth - 1);
    if ("errors" in thrown && Array.isArray(thrown.errors))
      for (const error of thrown.errors) this.collect(error, places, depth - 1);
  }
}

/**
 * What a call does outside: the name of an effect, or the called agent. Undefined if it changes
 * nothing.
 */
function identifyAction(call: EffectCall): string | undefined {
  const { order, name } = call;
  if (order !== undefined)
    return AGENT + (order.to ?? `for ${Object.keys(order.requires ?? {}).sort()}`);
  return getCallKind(call).work === "deed" ? name : undefined;
}

/**
 * Whether the call ended its attempt. Records of the first release do not say which call did, so
 * there every failure of an earlier attempt counts.
 */
export function isCalledAgain(
  { again, like, attempt, outcome }: RecordedEffect,
  now: number,
): boolean {
  return again === true || (like === undefined && outcome?.kind === "threw" && attempt < now);
}
