/**
 * Decides whether a failed call is retried, and after which backoff. The step's code gets the error
 * only after the last try. policy.ts chooses which of these rules apply to a call.
 *
 * 1. A call with its own `retry` option is retried after any error that is not terminal.
 * 2. Without that option, a step's effect, an undo and the call of a remote agent get the default
 *    retries, if the error is known to be transient and a repeat is safe (transient-errors.ts).
 * 3. An at-most-once call is retried only by its own `retry`, and only with proof that the try did
 *    nothing (observe/at-most-once.ts). A call whose retry would get a new key also must have done
 *    nothing.
 * 4. The code gets any other error of an effect at once. If the step does not catch it, the step
 *    gets about a minute of attempts, unless the error is known to be permanent.
 * 5. An undo gets three tries for any other error. Once an undo or a remote call has used up its
 *    default retries, later ones of that name or URL get none until one of them succeeds.
 * 6. No retry begins after the call's `retryForMs`. That time also replaces the default number of
 *    tries.
 * 7. A read in a tool or a chat agent is retried for ten seconds after a transient error
 *    (short-retries.ts).
 */

import { limits } from "@triad/protocol";
import { OUTAGE_ATTEMPTS, OUTAGE_BACKOFF_MS } from "@triad/protocol/internal";
import { CLOCK } from "../../clock.ts";
import {
  type CallFailure,
  isProvenRepeatable,
  isUnrecognized,
  needsProof,
} from "../call-outcome.ts";
import { toStepFailure } from "../errors/step-failure.ts";
import { neverArrived } from "../errors/unknown-outcome.ts";
import type { RetryDecision } from "../machine.ts";
import type { CallPolicy, CallWithPolicy, RetryPolicy } from "../policy.ts";
import { type FailedReads, ShortRetries } from "./short-retries.ts";

const JITTER = 0.25;
/**
 * The limit for `Retry-After` in default retries, because the step occupies its worker during a
 * backoff. A call's own `retry` may wait longer.
 */
const DEFAULT_BACKOFF_MS_MAX = 60_000;
const UNDO_TRIES = 3;
const UNDO_BACKOFF_MS = 500;
export const RETRY_ADVICE = "if a repeat is safe, give the effect `retry`";

export class CallRetries {
  private readonly exhaustedServices = new Set<string>();
  private readonly shortRetries: ShortRetries | undefined;

  constructor(failedReads?: FailedReads) {
    this.shortRetries = failedReads && new ShortRetries(failedReads);
  }

  noteSuccess({ call, policy: { retry } }: CallWithPolicy): void {
    this.exhaustedServices.delete(retry?.service ?? call.name);
    if (retry?.defaultsOf === "read") this.shortRetries?.noteSuccess(call);
  }

  /**
   * @param tries the number of failed tries, including this one
   * @param until the time at which the call's `retryForMs` ends
   * @param uncaught the previous failure, if the call has already ended an attempt of its step
   */
  decide(
    retried: CallWithPolicy,
    failure: CallFailure,
    tries: number,
    until?: number,
    uncaught?: { readonly error: unknown },
  ): RetryDecision {
    const { policy } = retried;
    const { retry } = policy;
    let decision: RetryDecision = "none";
    if (retry !== undefined && mayRepeat(policy, failure)) {
      // A step's attempts end after a minute, which may be less than `retryForMs`. So once the step
      // has shown that it does not catch an unrecognized error, that error is retried here.
      const isUncaught =
        uncaught !== undefined && Object(uncaught.error).code === Object(failure.error).code;
      const isTimed = retry.unrecognized === "retries" && until !== undefined;
      decision =
        isTimed && isUncaught && !isTransient(retry, failure) && isUnrecognized(policy, failure)
          ? // `tries` does not include the try of the first attempt.
            computeBackoff(retry, tries + 1, 0)
          : this.decideByError(retried, retry, failure, tries);
    }
    const nextAt = CLOCK.wallMs() + (typeof decision === "number" ? decision : 0);
    const end = until ?? retry?.until ?? Number.POSITIVE_INFINITY;
    const isLimited = typeof decision === "number" || until !== undefined;
    return isLimited && nextAt >= end ? "exhausted" : decision;
  }

  private decideByError(
    retried: CallWithPolicy,
    retry: RetryPolicy,
    failure: CallFailure,
    tries: number,
  ): RetryDecision {
    const requestedMs = failure.assessment?.retryAfterMs ?? 0;
    if (retry.isOwn)
      return computeBackoff(retry, tries, Math.min(requestedMs, limits.RETRY_AFTER_MS_MAX));

    const decision = isTransient(retry, failure)
      ? this.decideByDefault(retried, retry, failure, tries)
      : "none";
    const hasUndoRetries = retry.defaultsOf === "undo" && tries < UNDO_TRIES;
    return typeof decision !== "number" && hasUndoRetries ? UNDO_BACKOFF_MS : decision;
  }

  private decideByDefault(
    { call, policy }: CallWithPolicy,
    retry: RetryPolicy,
    failure: CallFailure,
    tries: number,
  ): RetryDecision {
    const { defaultsOf, service } = retry;
    const requestedMs = Math.min(failure.assessment?.retryAfterMs ?? 0, DEFAULT_BACKOFF_MS_MAX);
    const backoff = computeBackoff(retry, tries, requestedMs);
    if (defaultsOf === "read" && policy.retryForMs === undefined)
      return this.shortRetries?.limit(call, backoff, { ...failure, requestedMs }) ?? backoff;
    if (defaultsOf === "read" || defaultsOf === "effect") return backoff;

    if (this.exhaustedServices.has(service) && (tries === 1 || defaultsOf === "undo"))
      return "exhausted";
    if (backoff === "exhausted") this.exhaustedServices.add(service);
    return backoff;
  }
}

/** Whether the call's retries replace the immediate repeat of a try that got no response. */
export function replacesRepeat({ retry }: CallPolicy, failure: CallFailure): boolean {
  if (retry === undefined) return false;
  return retry.isOwn || (isTransient(retry, failure) && retry.options.attempts !== 1);
}

/** Whether the call is a step's effect for which the option `retry` could be suggested. */
export const hasOnlyDefaultRetries = ({ retry, access }: CallPolicy): boolean =>
  retry?.defaultsOf === "effect" && !retry.isOwn && access !== "atMostOnce";

/** If a write without the idempotency key has prevented the default retries, this says which one. */
export function explainMissingRetries(
  { call, policy }: CallWithPolicy,
  failure: CallFailure,
): string | undefined {
  const { unsafeWrite } = failure.assessment ?? {};
  const keepsKey = policy.onUnknown.onDoubt === "sameKey";
  if (unsafeWrite === undefined || !hasOnlyDefaultRetries(policy) || !keepsKey) return undefined;
  return `"${call.name}" got no default retries, because ${unsafeWrite} did not have its idempotency key; ${RETRY_ADVICE}, or \`readOnly\` if it only reads`;
}

/** Whether the default retries apply to this error. */
function isTransient({ transientErrors }: RetryPolicy, { assessment }: CallFailure): boolean {
  if (transientErrors === "none" || assessment === undefined) return false;
  if (transientErrors === "ofRead") return assessment.isTransientForRead;
  return assessment.isTransient && assessment.unsafeWrite === undefined;
}

/** Whether it is safe to repeat the call after this failure (rules 1 and 3). */
function mayRepeat({ access, onUnknown }: CallPolicy, failure: CallFailure): boolean {
  const { error, keyReport } = failure;
  if (toStepFailure(error).terminal || failure.isKeyless) return false;
  if (needsProof(failure)) return isProvenRepeatable(failure);
  if (onUnknown.onDoubt === "sameKey" && access !== "atMostOnce") return true;
  if (failure.state === "unknown") return false;
  if (keyReport.keyUse === undefined) return access === "read" || neverArrived(error);
  return keyReport.keyUse !== "used";
}

function computeBackoff(
  { options }: RetryPolicy,
  tries: number,
  requestedMs: number,
): number | "exhausted" {
  const { attempts = OUTAGE_ATTEMPTS, backoffMs = OUTAGE_BACKOFF_MS } = options;
  if (tries >= attempts) return "exhausted";
  const exponentialMs = Math.min(limits.RETRY_BACKOFF_MS_MAX, backoffMs * 2 ** (tries - 1));
  // The jitter avoids `Math.random`, whose value would be taken for one that the step's code has
  // drawn (input/random-values.ts).
  return Math.round(
    Math.max(exponentialMs, requestedMs) * (1 + JITTER * (CLOCK.monotonicMs() % 1)),
  );
}
