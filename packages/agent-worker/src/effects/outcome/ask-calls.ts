/**
 * What a call with `onDoubt: "ask"` needs if its step does not wait for the operator: a digest by
 * which the cluster blocks equal calls, and the errors that the code gets meanwhile.
 */
import { type Defaults, messageOf } from "@triad/protocol";
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import type { EffectCall } from "../effect-call.ts";
import { hashJson, serializeInput } from "../replay/input-digest.ts";
import { isAtMostOnce } from "./at-most-once.ts";
import type { CallFailure } from "./call-outcome.ts";
import { rewordError } from "./thrown-error.ts";
import { OutcomeUnknown, prefixUnknownOutcome } from "./unknown-outcome.ts";

export const BLOCKED_CALL =
  "This call was not made. An equal call in this conversation may have happened, and an operator is deciding whether it did. Do not try again until then.";
const OPERATOR_NOTE = "An operator has been asked to check it. Do not repeat the call.";

/** The digest does not depend on the tool or the agent in which the call is made. */
export function digestAskCall(call: EffectCall, defaults: Defaults): string | undefined {
  const { kind, name, input, id, onDoubt, question } = call;
  const isAskWrite = onDoubt === "ask" && question === undefined && isAtMostOnce(call);
  if (!defaults.unifiesCallRules || !isAskWrite) return undefined;
  // A tool's `id` may differ for each call of the model.
  const authorsId = kind === "effect" ? id : undefined;
  return hashJson([name, authorsId ?? null, serializeInput(name, input).value]);
}

export function createBlockedFailure(): CallFailure {
  const error = new NonRetryableError(BLOCKED_CALL);
  return {
    state: "failed",
    error,
    serviceMs: 0,
    followsUnknownTry: false,
    keyReport: {},
    ifUncaught: "final",
  };
}

/** The failure with which a chat agent continues while an operator is asked. */
export function toUndecidedFailure(failure: CallFailure): CallFailure {
  const { ownError = failure.error } = failure;
  const prefixed = ownError instanceof OutcomeUnknown ? ownError : prefixUnknownOutcome(ownError);
  const error = rewordError(`${messageOf(prefixed)}\n${OPERATOR_NOTE}`, ownError);
  return {
    ...failure,
    error,
    state: "unknown",
    shownBy: "error",
    proof: "missing",
    ifUncaught: "final",
  };
}
