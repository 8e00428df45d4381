/** Computes the backoff before the next try of a request. The random number is passed in. */

/** The first wait. An election takes longer than a round trip, and a restart much longer. */
const BACK_OFF_MIN_MS = 50;
/** The longest wait. A coordinator that comes back is found within a second. */
const BACK_OFF_MAX_MS = 1_000;

/**
 * The backoff doubles with each full round over the addresses, not with each try, because the next
 * coordinator may answer at once. `random` in [0, 1) is the jitter, which spreads out clients that
 * were rejected together.
 */
export function backOffMs(tries: number, addresses: number, random: number): number {
  const round = Math.floor(tries / Math.max(1, addresses));
  const ceiling = Math.min(BACK_OFF_MAX_MS, BACK_OFF_MIN_MS * 2 ** Math.min(round, 16));
  return ceiling * (0.5 + random / 2);
}
