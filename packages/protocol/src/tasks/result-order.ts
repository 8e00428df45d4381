/**
 * The order in which the results of its calls are delivered to a step's code. Each result has a
 * number, `seq`. Every replay delivers them in this order, so the code takes the same way.
 *
 * Others can write results too: people, timers and called tasks. Such a result waits for the next
 * start, and is delivered there before anything new. So the worker never has to ask the log what
 * came first.
 */

/**
 * The numbers of one start: first those for results of others, then those for its own. Each part
 * has more numbers than a step has effects of its own. If more called tasks answer, the late ones
 * share the last number, and come in the order of their times.
 */
export const SEQS_APART = 512;

/** The number before those of the results that this start delivers for the first time. */
export function seqOfOwn(start: number): number {
  return (2 * start + 1) * SEQS_APART;
}

/** The number before those of results that others write while this start is the latest one. */
export function seqOfOthers(start: number): number {
  return 2 * (start + 1) * SEQS_APART;
}
