/** Adds the outcome of a step, or a rating, to a row of the capability matrix. */
import { learnAttempt, learnRating } from "./matrix-learning.ts";
import { ANONYMOUS, type MatrixRow } from "./matrix-row.ts";
import type { StepMeasure } from "./statistics.ts";

/** `share` in (0, 1] is the skill's part of the task. */
export interface RowLearner {
  readonly observeCommitted: (row: MatrixRow, share: number, measure: StepMeasure) => MatrixRow;
  readonly observeFailed: (row: MatrixRow, share: number) => MatrixRow;
  readonly observeQuality: (row: MatrixRow, share: number, quality: number) => MatrixRow;
}

/** @param customer the hash of the tenant or user whose step or rating it is */
export function createRowLearner(at: number, customer: number = ANONYMOUS): RowLearner {
  return {
    observeCommitted: (row, share, measure) => learnAttempt(row, { at, customer, share }, measure),
    observeFailed: (row, share) => learnAttempt(row, { at, customer, share }),
    observeQuality: (row, share, quality) => learnRating(row, { at, customer, share }, quality),
  };
}
