/**
 * The part of the policy that says whose fault a failure is. A control is another request to the
 * same service with the same key. A strike is a failure whose control was answered. Pure.
 */
import { STRIKES_TO_BLAME, type Suspicion } from "@triad/protocol/internal";
import type { Failure } from "./classify.ts";

export type ProbeResult = "answered" | "failed";

/** With the cluster's pauses, about three minutes. So several windows of a rate limit have passed. */
const OVERLOAD_STRIKES_TO_BLAME = 2 * STRIKES_TO_BLAME;
/** After so long a pause that the service has asked for, fewer strikes are needed. */
const LONG_BACKOFF_MS = 20_000;

/** A failed control shows that others fail too, so the count begins anew. */
export function addProbe(
  before: Suspicion,
  control: ProbeResult,
  { isOverload = false }: Pick<Failure, "isOverload">,
): Suspicion {
  if (control === "failed") return { ...before, strikes: 0, paidUsd: 0 };
  // A long wait for a rate limit must not let one other error end the task.
  const strikes = before.isOverload && !isOverload ? 1 : before.strikes + 1;
  return { ...before, strikes, isOverload };
}

/** @param isLarge under a shared limit of tokens, it may be unlucky for any length of time */
export function isRequestsFault(
  strikes: number,
  { isOverload, retryAfterMs = 0 }: Pick<Failure, "isOverload" | "retryAfterMs">,
  isLarge = false,
): boolean {
  if (isOverload !== true) return strikes >= STRIKES_TO_BLAME;
  const needed = retryAfterMs >= LONG_BACKOFF_MS ? STRIKES_TO_BLAME : OVERLOAD_STRIKES_TO_BLAME;
  return !isLarge && strikes >= needed;
}

/** Whether a request seems too large for a rate limit. It then gets a summary, and no other cut. */
export function needsSummary(strikes: number, { isOverload, retryAfterMs = 0 }: Failure): boolean {
  const hasPausedLong = strikes >= 2 && strikes * retryAfterMs >= LONG_BACKOFF_MS;
  return isOverload === true && (strikes >= STRIKES_TO_BLAME || hasPausedLong);
}
