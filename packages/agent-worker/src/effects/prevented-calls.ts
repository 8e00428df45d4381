/**
 * The errors of a call that is not made because of an equal one, that an operator must check, or
 * whose changes of facts are rejected.
 */
import { messageOf, type TriadError } from "@triad/protocol";
import { NonRetryableError } from "../authoring/non-retryable-error.ts";
import type { CallFailure, CallSuccess } from "./call-outcome.ts";
import { rewordError } from "./errors/thrown-error.ts";
import { OutcomeUnknown, prefixUnknownOutcome } from "./errors/unknown-outcome.ts";
import type { CallPolicy } from "./policy.ts";

/** Don't reword this. tools/tool-call.ts recognizes the error by its text, also in old records. */
export const ALREADY_BEGUN =
  "The same call has already begun in this task, so it was not made again.";
export const BLOCKED_CALL =
  "This call was not made. An equal call in this conversation may have happened, and an operator is deciding whether it did. Do not try again until then.";
export const UNKNOWN_REPEAT =
  "This call was not made. An equal call of this answer may have happened, and this one would not have its idempotency key. To repeat an effect, give it an `id` and send its key.";
const OPERATOR_NOTE = "An operator has been asked to check it. Do not repeat the call.";

/**
 * For a call that `once` forbids. With `mayRetry`, it is tried again when the equal call has ended.
 * `attempt` is the attempt of the step in which it was forbidden.
 */
export const createDuplicateError = (attempt: number): Error =>
  Object.assign(new Error(ALREADY_BEGUN), { mayRetry: true, attempt });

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

/**
 * The failure of a tool whose changes of facts conflict with another task's. Its repeat gets the same
 * key, because Triad sees only the writes that use HTTP. If the tool has written, the outcome counts
 * as unknown, so that the write is still undone.
 */
export function toConflictFailure(
  error: TriadError,
  { serviceMs, keyReport, isKeyless }: CallSuccess,
  { access, onUnknown }: CallPolicy,
): CallFailure {
  const { hasReturned } = error.details as { readonly hasReturned: boolean };
  const mayHaveWritten =
    access !== "read" &&
    (hasReturned || isKeyless || keyReport?.keyUse !== undefined || onUnknown.blocksEqualCalls);
  return {
    ...(mayHaveWritten
      ? { state: "unknown", shownBy: "error", proof: "notNeeded" }
      : { state: "failed" }),
    error,
    serviceMs,
    followsUnknownTry: false,
    keyReport: { ...keyReport, keyUse: "used" },
    ifUncaught: "final",
  };
}
