/**
 * Numbers the results of a step's calls in the order in which the step's code gets them. Every
 * replay delivers the results in the order of this number, `seq`, so that the code takes the same
 * path.
 *
 * Besides the worker, *others* write results too: people, timers and subagents. Such a result waits
 * for the step's next start, and is delivered there before any new result. So the worker never has
 * to ask the log which result came first.
 */

import { z } from "zod";

/**
 * The size of a range of numbers. Each start has two ranges: first one for the results of others,
 * then one for its own. If others write more results than fit, the late ones share the range's last
 * number, and are ordered by their times.
 */
export const SEQS_APART = 512;

/** A power of two, so that sums are exact. One unit has room for all effects of a step. */
const FINE_STEP = 2 ** -16;

export const seqSchema = z.number().min(0).max(Number.MAX_SAFE_INTEGER);

/**
 * Returns the number of a start's next own result. The size of a range can't change, because stored
 * journals depend on it. So a start with many results continues in fractions after its last number:
 * 510, 511, 511.00002, 511.00003.
 */
export function advanceSeq(seq: number): number {
  return seq + (seq % SEQS_APART < SEQS_APART - 1 ? 1 : FINE_STEP);
}

/** The base of the range for the results that this start delivers for the first time. */
export function seqOfOwn(start: number): number {
  return (2 * start + 1) * SEQS_APART;
}

/** The base of the range for the results that others write while this start is the latest one. */
export function seqOfOthers(start: number): number {
  return 2 * (start + 1) * SEQS_APART;
}
