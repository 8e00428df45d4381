/**
 * Decides whether a call is replayed, made or repeated, given the record that was found for it.
 * journal/call-runner.ts acts on the decision.
 */

import type { EffectOutcome } from "@triad/protocol";
import type { EffectMatcher, RecordedEffect, SoughtEffect } from "../../core/index.ts";
import { isUnmarkedFailure } from "../../stored/unmarked-records.ts";
import { wasMade } from "../errors/thrown-error.ts";
import type { CallTraits } from "./call-traits.ts";

/**
 * The record of a call. `new`: no run has made it. `unsure`: it may be a record with another
 * input.
 */
export type Match = RecordedEffect | "new" | "unsure";

export type CallDecision =
  /** The code gets the recorded outcome, and nothing is called. */
  | { readonly kind: "replay"; readonly record: RecordedEffect; readonly outcome: EffectOutcome }
  /** The call gets a new record, and with it a new key. */
  | { readonly kind: "call"; readonly because: "new" | "harmless" | "changed" }
  /** The call was interrupted, or its failure has ended an attempt. It keeps its record. */
  | { readonly kind: "callAgain"; readonly record: RecordedEffect }
  /** Only a person can say whether the call is one of these. */
  | { readonly kind: "askPerson"; readonly candidates: readonly RecordedEffect[] };

export const NEW_CALL: CallDecision = { kind: "call", because: "new" };

interface CallSituation {
  readonly sought: SoughtEffect;
  readonly matcher: Pick<EffectMatcher, "find" | "left">;
  readonly attempt: number;
  /** The step runs only to undo what it did. */
  readonly isUndoing: boolean;
}

export function decideCall(
  call: CallTraits,
  match: Match,
  { sought, matcher, attempt, isUndoing }: CallSituation,
): CallDecision {
  if (match === "new") return NEW_CALL;
  if (match === "unsure") {
    // It does no harm to read or to wait twice, so nobody is asked.
    if (call.readOnly || call.waitsFor === "signal") return { kind: "call", because: "harmless" };
    if (sought.isWorded) return { kind: "call", because: "changed" };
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
