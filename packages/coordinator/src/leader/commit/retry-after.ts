/**
 * An overloaded model endpoint says when to try again, and the failed step's error carries that as
 * `retryAfterMs` in its details. Returns this delay, or 0 if there is none.
 */
import { type Json, limits } from "@triad/protocol";

export function readRetryAfterMs(details: Json | undefined): number {
  if (typeof details !== "object" || details === null || !("retryAfterMs" in details)) return 0;
  const asked = details["retryAfterMs"];
  return typeof asked === "number" && asked > 0 ? Math.min(limits.RETRY_AFTER_MS_MAX, asked) : 0;
}
