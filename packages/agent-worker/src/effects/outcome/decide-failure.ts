/**
 * Decides what follows the last failed try of a call. These functions have no side effects:
 * journal/call-results.ts carries their decisions out. call-outcome.ts describes the states.
 */
import type { Defaults } from "@triad/protocol";
import { wasFormerlyRetried } from "../compat/unretried-asks.ts";
import { type EffectCall, getCallKind, needsApprovalAfterCrash } from "../effect-call.ts";
import { type CallFailure, lacksProof } from "./call-outcome.ts";

/**
 * - `askPerson`: the step gets nothing. It starts again, and asks whether the call has happened.
 * - `approveAgain`: the step starts again, and asks for the approval of another try. This is for an
 *   effect inside an approved tool. If the model got the error and repeated the whole tool, the
 *   tool's earlier effects would run twice.
 * - `hold`: the step gets the error, which is recorded only later (retry/held-failures.ts).
 * - `record`: the error is recorded, and the step gets it.
 */
export type FailureDecision = "askPerson" | "approveAgain" | "hold" | "record";

/** @param hasCodeEnded the step's code has already returned, thrown or been suspended */
export function decideFailure(
  call: EffectCall,
  failure: CallFailure,
  hasCodeEnded: boolean,
  defaults: Defaults,
): FailureDecision {
  // An MCP tool has "ask" by default, and an error of its server is a result for the model.
  const asksForProof = call.onDoubt === "ask" && call.isServerCall !== true;
  if (asksForProof && lacksProof(failure) && defaults.handlesUnknownErrors) return "askPerson";
  if (asksForProof && wasFormerlyRetried(call, failure)) return "askPerson";
  if (failure.state !== "unknown") return "record";

  if (failure.shownBy === "requests") {
    // A model might repeat the call at once. A step's own code can get the error, because a person
    // is asked before its next attempt.
    const isOfTool = call.kind === "tool" || call.equality !== undefined;
    return call.onDoubt === "ask" && isOfTool ? "askPerson" : "record";
  }

  if (call.onDoubt === "ask") return "askPerson";
  const isInApprovedTool = needsApprovalAfterCrash(call) && call.kind === "effect";
  if (isInApprovedTool && !hasCodeEnded) return "approveAgain";
  return call.onDoubt === "repeat" ? "hold" : "record";
}

/** Whether the call can be repeated after an outage of its service without doing anything twice. */
export function canWaitForService(call: EffectCall, { state }: CallFailure): boolean {
  if (state === "unknown" && call.onDoubt !== "sameKey") return false;
  return getCallKind(call).work === "model" || call.readOnly === true || call.isServerCall === true;
}
