/** Chooses the rules by which a team's capability matrix learns. The experiments use this too. */
import { getDefaults, type TeamManifest } from "@triad/protocol";
import { learnAttempt, learnRating } from "./matrix-learning.ts";
import { ANONYMOUS, type MatrixRow } from "./matrix-row.ts";
import { observeCommitted, observeFailed, observeQuality, type StepMeasure } from "./statistics.ts";

/** `share` in (0, 1] is the skill's part of the task. */
export interface RowLearner {
  readonly observeCommitted: (row: MatrixRow, share: number, measure: StepMeasure) => MatrixRow;
  readonly observeFailed: (row: MatrixRow, share: number) => MatrixRow;
  readonly observeQuality: (row: MatrixRow, share: number, quality: number) => MatrixRow;
}

export function getRowLearner(
  team: Pick<TeamManifest, "defaults"> | undefined,
  at: number,
  customer: number = ANONYMOUS,
): RowLearner {
  if (!getDefaults(team).followsMatrix) return { observeCommitted, observeFailed, observeQuality };
  return {
    observeCommitted: (row, share, measure) => learnAttempt(row, { at, customer, share }, measure),
    observeFailed: (row, share) => learnAttempt(row, { at, customer, share }),
    observeQuality: (row, share, quality) => learnRating(row, { at, customer, share }, quality),
  };
}
