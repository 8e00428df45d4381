/**
 * Chooses the first message to show of a transcript that does not fit, so that it stays the first
 * message for many turns. This keeps the provider's prompt cache valid, and cached tokens cost much
 * less.
 *
 * The cut is at the event of the older half whose number has the most trailing zeros in binary.
 * That needs no memory of earlier cuts, so every worker finds the same one.
 */

export interface SizedEvent {
  readonly seq: number;
  readonly tokens: number;
}

/**
 * Returns the number of the first event to show. At least half of the tokens remain.
 * @param fitting oldest first; the first may be incomplete
 */
export function steadyStart(fitting: readonly SizedEvent[]): number {
  let spare = fitting.reduce((sum, { tokens }) => sum + tokens, 0) / 2;
  let best = { seq: 0, roundness: 0 };
  for (const [i, dropped] of fitting.entries()) {
    const next = fitting[i + 1];
    spare -= dropped.tokens;
    if (next === undefined || spare < 0) break;
    // Numbers have gaps. The highest bit that differs belongs to the roundest number in a gap.
    const roundness = 32 - Math.clz32(dropped.seq ^ next.seq);
    if (roundness > best.roundness) best = { seq: next.seq, roundness };
  }
  return best.seq;
}
