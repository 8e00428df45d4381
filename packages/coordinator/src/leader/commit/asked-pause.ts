/**
 * Returns how long to wait before retrying a failed step: `retryAfterMs` from its error's details,
 * as an overloaded model endpoint sends it, or 0.
 */
import { type Json, limits } from "@triad/protocol";

export function readRetryAfterMs(details: Json | undefined): number {
  if (typeof details !== "object" || details === null || !("retryAfterMs" in details)) return 0;
  const asked = details["retryAfterMs"];
  return typeof asked === "number" && asked > 0 ? Math.min(limits.RETRY_AFTER_MS_MAX, asked) : 0;
}
