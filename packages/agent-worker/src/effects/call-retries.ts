/**
 * Decides whether a failed call is tried again in place, before anybody gets its error.
 *
 * - R1: A call with its own `retry` is tried again after any error but a final one.
 * - R2: With `defaults: "0.9"`, a step's effect is tried again if its error may pass and the repeat
 *   is safe (passing-errors.ts). So is an undo, and the call of an agent elsewhere.
 * - R3: If a repeat after a doubt needs a person or a new key, only a try that has provably done
 *   nothing is repeated.
 * - R4: Once a call has spent the tries of R2, calls of its name get one try until one succeeds.
 *   So a loop that catches each error waits for a dead service only once.
 * - R5: An undo gets three tries for any other error.
 */
import { limits } from "@triad/protocol";
import type { RetryOptions } from "../authoring/retry-options.ts";
import type { EffectCall } from "./effect-call.ts";
import type { Threw } from "./invocation.ts";
import { toStepFailure } from "./step-failure.ts";
import { neverArrived } from "./uncertain-outcome.ts";

/** The pauses come to 62 seconds. */
const ATTEMPTS_DEFAULT = 9;
const BACKOFF_MS_DEFAULT = 250;
const JITTER = 0.25;
/** A pause keeps the step's place. Only a call's own `retry` waits longer for `Retry-After`. */
const DEFAULT_PAUSE_MS_MAX = 60_000;
export const UNDO_TRIES = 3;
export const UNDO_PAUSE_MS = 500;

/** The pause before the next try. `spent`: it had its tries. `none`: this error gets none. */
type RetryDecision = number | "spent" | "none";

export class CallRetries {
  /** Undefined for an older team. */
  private readonly defaults: RetryOptions | undefined;
  private readonly spentNames = new Set<string>();

  constructor(defaults: RetryOptions | undefined) {
    this.defaults = defaults;
  }

  appliesTo({ retry, defaultTries }: EffectCall): boolean {
    return retry !== undefined || (defaultTries !== undefined && this.defaults !== undefined);
  }

  /** Whether these tries take the place of the single repeat of a call without an answer. */
  replacesRepeat(call: EffectCall, failure: Threw): boolean {
    if (call.retry !== undefined) return true;
    return this.hasDefaultTries(call, failure) && this.defaults?.attempts !== 1;
  }

  noteSuccess(call: EffectCall): void {
    this.spentNames.delete(getServiceName(call));
  }

  /** @param tries how many have failed, with this one */
  decide(call: EffectCall, failure: Threw, tries: number): RetryDecision {
    if (!this.appliesTo(call) || !mayRepeat(call, failure)) return "none";
    if (call.retry !== undefined) {
      const askedMs = Math.min(failure.outlook?.retryAfterMs ?? 0, limits.RETRY_AFTER_MS_MAX);
      return computePause(call.retry, tries, askedMs);
    }

    const decision = this.decideByDefault(call, failure, tries);
    const hasUndoTries = call.defaultTries?.of === "undo" && tries < UNDO_TRIES;
    return typeof decision !== "number" && hasUndoTries ? UNDO_PAUSE_MS : decision;
  }

  /** Says which request has kept an effect from its default tries, if one has. */
  explainMissingTries(call: EffectCall, failure: Threw): string | undefined {
    const { unsafeWrite } = failure.outlook ?? {};
    const lacksRetry = call.defaultTries?.of === "effect" && call.retry === undefined;
    if (unsafeWrite === undefined || !lacksRetry || !repeatsAfterDoubt(call)) return undefined;
    return `"${call.name}" got no default tries, because ${unsafeWrite} did not have its idempotency key; if a repeat is safe, give the effect \`retry\``;
  }

  private decideByDefault(call: EffectCall, failure: Threw, tries: number): RetryDecision {
    if (!this.hasDefaultTries(call, failure)) return "none";
    const name = getServiceName(call);
    const { of, until = Number.POSITIVE_INFINITY } = call.defaultTries ?? {};
    if (this.spentNames.has(name) && (tries === 1 || of === "undo")) return "spent";

    const askedMs = Math.min(failure.outlook?.retryAfterMs ?? 0, DEFAULT_PAUSE_MS_MAX);
    const pause = computePause(this.defaults ?? {}, tries, askedMs);
    if (pause === "spent") {
      this.spentNames.add(name);
      return pause;
    }
    return Date.now() + pause < until ? pause : "spent";
  }

  private hasDefaultTries(call: EffectCall, { outlook }: Threw): boolean {
    return this.appliesTo(call) && outlook?.mayPass === true && outlook.unsafeWrite === undefined;
  }
}

const getServiceName = ({ name, defaultTries }: EffectCall): string =>
  defaultTries?.address ?? name;

const repeatsAfterDoubt = ({ onDoubt, approval }: EffectCall): boolean =>
  onDoubt === "sameKey" && approval !== "oneTry";

/** R1, R3 */
function mayRepeat(call: EffectCall, { error, isInDoubt, keyReport }: Threw): boolean {
  if (toStepFailure(error).terminal) return false;
  if (repeatsAfterDoubt(call)) return true;
  if (isInDoubt) return false;
  if (keyReport.keyUse === undefined) return call.readOnly === true || neverArrived(error);
  return keyReport.keyUse !== "used";
}

function computePause(retry: RetryOptions, tries: number, askedMs: number): number | "spent" {
  const { attempts = ATTEMPTS_DEFAULT, backoffMs = BACKOFF_MS_DEFAULT } = retry;
  if (tries >= attempts) return "spent";
  const pauseMs = Math.min(limits.RETRY_BACKOFF_MS_MAX, backoffMs * 2 ** (tries - 1));
  // A draw of `Math.random` would count as one of the step's (guesses/randomness.ts).
  return Math.round(Math.max(pauseMs, askedMs) * (1 + JITTER * (performance.now() % 1)));
}
