/**
 * Decides whether a model request keeps failing because of the service, or because of the request
 * itself. A task should wait for a service that is down, but waiting does not help a request that
 * the service will never accept. Pure.
 *
 * A *probe* (`control` in the code) is another request to the same service with the same API key.
 * If a request fails while its probe succeeds, the request gets a *strike*. After enough strikes,
 * the request is *blamed*: it counts as the cause of the failure.
 */
import { STRIKES_TO_BLAME, type Suspicion } from "@triad/protocol/internal";
import type { Failure } from "./classify.ts";

export type ProbeResult = "answered" | "failed";

/**
 * The strikes that are needed if the error is an overload. With the cluster's backoff they take
 * about three minutes, so several windows of a rate limit have passed.
 */
const OVERLOAD_STRIKES_TO_BLAME = 2 * STRIKES_TO_BLAME;
/** If the service asks for a backoff of at least this length, fewer strikes are needed. */
const LONG_BACKOFF_MS = 20_000;

/**
 * Counts the result of a probe. A failed probe shows that other requests fail too, so it resets the
 * strikes.
 */
export function addProbe(
  before: Suspicion,
  control: ProbeResult,
  { isOverload = false }: Pick<Failure, "isOverload">,
): Suspicion {
  if (control === "failed") return { ...before, strikes: 0, paidUsd: 0 };
  // The strikes from a long wait for a rate limit must not let a single error of another kind end
  // the task, so the count starts again.
  const strikes = before.isOverload && !isOverload ? 1 : before.strikes + 1;
  return { ...before, strikes, isOverload };
}

/**
 * Whether a request has enough strikes to be blamed for its failure.
 * @param isLarge a large request is never blamed for an overload. Under a shared token limit, it
 * may be unlucky for any length of time
 */
export function isRequestsFault(
  strikes: number,
  { isOverload, retryAfterMs = 0 }: Pick<Failure, "isOverload" | "retryAfterMs">,
  isLarge = false,
): boolean {
  if (isOverload !== true) return strikes >= STRIKES_TO_BLAME;
  const needed = retryAfterMs >= LONG_BACKOFF_MS ? STRIKES_TO_BLAME : OVERLOAD_STRIKES_TO_BLAME;
  return !isLarge && strikes >= needed;
}

/**
 * Whether a request seems too large for a rate limit. Its history is then summarized, but nothing
 * else is cut.
 */
export function needsSummary(strikes: number, { isOverload, retryAfterMs = 0 }: Failure): boolean {
  const hasPausedLong = strikes >= 2 && strikes * retryAfterMs >= LONG_BACKOFF_MS;
  return isOverload === true && (strikes >= STRIKES_TO_BLAME || hasPausedLong);
}
