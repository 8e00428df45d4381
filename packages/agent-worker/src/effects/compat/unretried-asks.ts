/**
 * Before `defaults: "1.0"`, `catch` gets the errors of a call with `onDoubt: "ask"`. But it does not
 * expect the errors that release 0.9.0 retried, such as a 429, and would drop the call. A retry
 * could repeat a write that Triad can't see, so an operator is asked about these errors.
 */
import type { EffectCall } from "../effect-call.ts";
import type { CallFailure } from "../outcome/call-outcome.ts";

export function wasFormerlyRetried({ retry }: EffectCall, failure: CallFailure): boolean {
  const { state, ifUncaught, keyReport, assessment } = failure;
  if (state !== "unproven" || ifUncaught !== "askFirst" || keyReport.keyUse === "used")
    return false;
  return (
    retry !== undefined ||
    (assessment?.isTransient === true && assessment.unsafeWrite === undefined)
  );
}
