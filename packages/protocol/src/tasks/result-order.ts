/**
 * The order in which the results of its calls are delivered to a step's code. Each result has a
 * number, `seq`. Every replay delivers them in this order, so the code takes the same way.
 *
 * Others can write results too: people, timers and called tasks. Such a result waits for the next
 * start, and is delivered there before anything new. So the worker never has to ask the log what
 * came first.
 */

import { z } from "zod";

/**
 * The numbers of one start: first a range for the results of others, then one for its own. If more
 * results of others come, the late ones share the last number, and come in the order of their times.
 */
export const SEQS_APART = 512;

/** A power of two, so that sums are exact. One unit has room for all effects of a step. */
const FINE_STEP = 2 ** -16;

export const seqSchema = z.number().min(0).max(Number.MAX_SAFE_INTEGER);

/**
 * The number of a start's next own result. Stored journals fix the size of a range, so a long start
 * goes on in fractions of its last number: 510, 511, 511.00002, 511.00003.
 */
export function advanceSeq(seq: number): number {
  return seq + (seq % SEQS_APART < SEQS_APART - 1 ? 1 : FINE_STEP);
}

/** The number before those of the results that this start delivers for the first time. */
export function seqOfOwn(start: number): number {
  return (2 * start + 1) * SEQS_APART;
}

/** The number before those of results that others write while this start is the latest one. */
export function seqOfOthers(start: number): number {
  return 2 * (start + 1) * SEQS_APART;
}
