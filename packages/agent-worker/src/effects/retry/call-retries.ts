/**
 * Decides what follows a failed try of a call, before anybody gets its error.
 *
 * - R1: A call with its own `retry` is retried after any error but a final one.
 * - R2: With `defaults: "0.9"`, a step's effect is retried if its error is known to be transient and
 *   the repeat is safe (passing-errors.ts). So is an undo, and the call of a remote agent.
 * - R3: A call that is made at most once is retried only by its own `retry`, and only with proof
 *   (at-most-once.ts). A call that would get a new key is retried only if it has done nothing.
 * - R4: With `defaults: "1.0"`, the code gets any other error of an effect at once. If the step
 *   throws it, the step gets a minute of attempts, unless the error is known to be permanent.
 * - R5: An undo gets three tries for any other error. Once an undo or a remote call has used up the
 *   retries of R2, the next ones of that name get none until one succeeds.
 * - R6: No retry begins after the call's `retryForMs`.
 */
import { limits } from "@triad/protocol";
import type { RetryOptions } from "../../authoring/retry-options.ts";
import type { EffectCall, JournalPorts } from "../effect-call.ts";
import { isAtMostOnce } from "../outcome/at-most-once.ts";
import { type CallFailure, isProvenRepeatable, needsProof } from "../outcome/call-outcome.ts";
import { neverArrived } from "../outcome/unknown-outcome.ts";
import { toStepFailure } from "../step-failure.ts";

const JITTER = 0.25;
/** A backoff keeps the step's slot. Only a call's own `retry` waits longer for `Retry-After`. */
const DEFAULT_BACKOFF_MS_MAX = 60_000;
export const UNDO_TRIES = 3;
export const UNDO_BACKOFF_MS = 500;

/** The backoff before the next try. `spent`: it had its tries. `none`: this error gets none. */
type RetryDecision = number | "exhausted" | "none";

export class CallRetries {
  /** Undefined for an older team. */
  private readonly defaultOptions: RetryOptions | undefined;
  private readonly retriesUnrecognizedErrors: boolean;
  private readonly exhaustedServices = new Set<string>();

  constructor({ defaults, agentRetry = {} }: JournalPorts) {
    const defaultRetry = defaults.retriesInPlace ? agentRetry : undefined;
    const { attempts = limits.OUTAGE_ATTEMPTS, backoffMs = 0 } = defaultRetry ?? {};
    // An agent's `retry` only adds patience, unless it asks for fewer attempts than a step has anyway.
    const wantsFewer = attempts < limits.RETRY_ATTEMPTS_DEFAULT;
    const raised = {
      attempts: Math.max(attempts, limits.OUTAGE_ATTEMPTS),
      backoffMs: Math.max(backoffMs, limits.OUTAGE_BACKOFF_MS),
    };
    this.defaultOptions = defaultRetry && (wantsFewer ? defaultRetry : raised);
    this.retriesUnrecognizedErrors = defaults.handlesUnknownErrors && !wantsFewer;
  }

  appliesTo({ retry, defaultRetries }: EffectCall): boolean {
    return retry !== undefined || (defaultRetries !== undefined && this.defaultOptions !== undefined);
  }

  /** Whether these tries take the place of the single repeat of a call without an answer. */
  replacesRepeat(call: EffectCall, failure: CallFailure): boolean {
    if (call.retry !== undefined) return true;
    return this.hasDefaultRetries(call, failure) && this.defaultOptions?.attempts !== 1;
  }

  noteSuccess(call: EffectCall): void {
    this.exhaustedServices.delete(getServiceName(call));
  }

  /**
   * @param tries how many have failed, with this one
   * @param until the end of the call's `retryForMs`
   */
  decide(call: EffectCall, failure: CallFailure, tries: number, until?: number): RetryDecision {
    const decision = this.decideByError(call, failure, tries);
    const nextAt = Date.now() + (typeof decision === "number" ? decision : 0);
    const end = until ?? call.defaultRetries?.until ?? Number.POSITIVE_INFINITY;
    const isLimited = typeof decision === "number" || until !== undefined;
    return isLimited && nextAt >= end ? "exhausted" : decision;
  }

  /** R4 */
  isUnrecognized(call: EffectCall, { assessment }: CallFailure): boolean {
    return this.retriesUnrecognizedErrors && hasOnlyDefaultRetries(call) && assessment?.mayBeTransient === true;
  }

  /** Says which request has kept an effect from its default retries, if one has. */
  explainMissingRetries(call: EffectCall, failure: CallFailure): string | undefined {
    const { unsafeWrite } = failure.assessment ?? {};
    if (unsafeWrite === undefined || !hasOnlyDefaultRetries(call) || call.onDoubt !== "sameKey")
      return undefined;
    return `"${call.name}" got no default retries, because ${unsafeWrite} did not have its idempotency key; ${RETRY_ADVICE}`;
  }

  private decideByError(call: EffectCall, failure: CallFailure, tries: number): RetryDecision {
    if (!this.appliesTo(call) || !mayRepeat(call, failure)) return "none";
    if (call.retry !== undefined) {
      const askedMs = Math.min(failure.assessment?.retryAfterMs ?? 0, limits.RETRY_AFTER_MS_MAX);
      return computeBackoff(call.retry, tries, askedMs);
    }

    const decision = this.decideByDefault(call, failure, tries);
    const hasUndoRetries = call.defaultRetries?.of === "undo" && tries < UNDO_TRIES;
    return typeof decision !== "number" && hasUndoRetries ? UNDO_BACKOFF_MS : decision;
  }

  private decideByDefault(call: EffectCall, failure: CallFailure, tries: number): RetryDecision {
    if (!this.hasDefaultRetries(call, failure)) return "none";
    const name = getServiceName(call);
    const { of } = call.defaultRetries ?? {};
    if (of !== "effect" && this.exhaustedServices.has(name) && (tries === 1 || of === "undo"))
      return "exhausted";

    const askedMs = Math.min(failure.assessment?.retryAfterMs ?? 0, DEFAULT_BACKOFF_MS_MAX);
    const backoff = computeBackoff(this.defaultOptions ?? {}, tries, askedMs);
    if (backoff === "exhausted" && of !== "effect") this.exhaustedServices.add(name);
    return backoff;
  }

  private hasDefaultRetries(call: EffectCall, { assessment }: CallFailure): boolean {
    if (!this.appliesTo(call) || isAtMostOnce(call)) return false;
    return assessment?.isTransient === true && assessment.unsafeWrite === undefined;
  }
}

export const RETRY_ADVICE = "if a repeat is safe, give the effect `retry`";

/** Whether the call is an effect of a step that could have `retry`, and has only the default retries. */
export const hasOnlyDefaultRetries = (call: EffectCall): boolean =>
  call.defaultRetries?.of === "effect" && call.retry === undefined && !isAtMostOnce(call);

const getServiceName = ({ name, defaultRetries }: EffectCall): string =>
  defaultRetries?.address ?? name;

/** R1, R3 */
function mayRepeat(call: EffectCall, failure: CallFailure): boolean {
  const { error, keyReport } = failure;
  if (toStepFailure(error).terminal) return false;
  if (needsProof(failure)) return isProvenRepeatable(failure);
  if (call.onDoubt === "sameKey" && call.approval !== "oneTry") return true;
  if (failure.state === "unknown") return false;
  if (keyReport.keyUse === undefined) return call.readOnly === true || neverArrived(error);
  return keyReport.keyUse !== "used";
}

function computeBackoff(retry: RetryOptions, tries: number, askedMs: number): number | "exhausted" {
  const { attempts = limits.OUTAGE_ATTEMPTS, backoffMs = limits.OUTAGE_BACKOFF_MS } = retry;
  if (tries >= attempts) return "exhausted";
  const exponentialMs = Math.min(limits.RETRY_BACKOFF_MS_MAX, backoffMs * 2 ** (tries - 1));
  // A draw of `Math.random` would count as one of the step's (replay/changed-input/random-values.ts).
  return Math.round(Math.max(exponentialMs, askedMs) * (1 + JITTER * (performance.now() % 1)));
}
