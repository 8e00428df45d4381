/**
 * Decides whether a call is replayed, made or repeated, given the record that was found for it.
 * These functions only decide, and journal/effect-journal.ts acts on the decision.
 */
import type { EffectOutcome } from "@triad/protocol";
import type { EffectMatcher, RecordedEffect, SoughtEffect } from "../../core/index.ts";
import { isUnmarkedFailure } from "../compat/old-records.ts";
import type { EffectCall } from "../effect-call.ts";
import { wasMade } from "../outcome/effect-outcome.ts";

/**
 * The record of a call. `new`: no start has made it. `unsure`: it may be a record with another
 * input.
 */
export type Match = RecordedEffect | "new" | "unsure";

export type CallDecision =
  /** The code gets the recorded outcome, and nothing is called. */
  | { readonly kind: "replay"; readonly record: RecordedEffect; readonly outcome: EffectOutcome }
  /** The call gets a new record, and with it a new key. */
  | { readonly kind: "call"; readonly because: "new" | "harmless" | "reworded" }
  /** The call was interrupted, or its failure has ended an attempt. It keeps its record. */
  | { readonly kind: "callAgain"; readonly record: RecordedEffect }
  /** Only a person can say whether the call is one of these. */
  | { readonly kind: "askPerson"; readonly candidates: readonly RecordedEffect[] };

interface CallSituation {
  readonly sought: SoughtEffect;
  readonly matcher: Pick<EffectMatcher, "find" | "left">;
  readonly attempt: number;
  /** The step starts only to undo what it did. */
  readonly isUndoing: boolean;
}

export function decideCall(
  call: EffectCall,
  match: Match,
  { sought, matcher, attempt, isUndoing }: CallSituation,
): CallDecision {
  if (match === "new") return { kind: "call", because: "new" };
  if (match === "unsure") {
    // It does no harm to read or to wait twice, so nobody is asked.
    if (call.readOnly === true || call.signal !== undefined)
      return { kind: "call", because: "harmless" };
    if (sought.isWorded) return { kind: "call", because: "reworded" };
    return { kind: "askPerson", candidates: matcher.left };
  }

  const { outcome } = match;
  const isInBackoff = match.retryAt !== undefined;
  if (outcome === undefined || isInBackoff) return { kind: "callAgain", record: match };
  if (isUndoing) return { kind: "replay", record: match, outcome };
  const hasEndedAttempt = match.again === true || isUnmarkedFailure(match, attempt);
  if (hasEndedAttempt) return { kind: "callAgain", record: match };
  const hasLostResult = wasMade(outcome) && match.attempt < attempt;
  if (!hasLostResult) return { kind: "replay", record: match, outcome };

  // The call was made, but its result could not be stored. A person gives the result, and that
  // question is the next record with this input.
  const question = matcher.find(sought);
  if (typeof question === "string") return { kind: "askPerson", candidates: [match] };
  if (question.outcome === undefined) return { kind: "callAgain", record: question };
  return { kind: "replay", record: question, outcome: question.outcome };
}

/**
 * Decides what must happen before a call is repeated, because one approval allows only one try.
 *
 * - `call`: it is simply made again.
 * - `approveAgain`: a person must approve it again first.
 * - `failAsUnknown`: it is not made, and fails with an unknown outcome.
 */
export function decideRepeat(
  call: EffectCall,
  { outcome, doubt, isWatchDoubt, question, isUndoneElsewhere }: RecordedEffect,
): "call" | "approveAgain" | "failAsUnknown" {
  // If there was a question, a person has said that the call must be made.
  if (call.approveAgain === undefined || question !== undefined) return "call";
  if (outcome === undefined && call.repeatsAfterCrash === true) return "call";
  // A call that `once` had prevented has not begun.
  const wasPrevented = isUndoneElsewhere === true && doubt !== true;
  if (outcome === undefined && !wasPrevented) return "failAsUnknown";
  return doubt || isWatchDoubt ? "approveAgain" : "call";
}

// These two stored flags say that the failed try may have happened.
