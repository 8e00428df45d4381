/** Computes the exponential backoff of a step that retries a service while it keeps its worker. */

const FIRST_BACKOFF_MS = 250;
/** With a larger factor, a call would wait for long after the service has recovered. */
const GROWTH = 1.5;
const PAUSE_MS_MAX = 15_000;

/** @param pauses how many backoffs have come before this one */
export function computeBackoffMs(pauses: number): number {
  return Math.min(PAUSE_MS_MAX, Math.round(FIRST_BACKOFF_MS * GROWTH ** pauses));
}
