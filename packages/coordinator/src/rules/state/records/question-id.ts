/**
 * Identifies a question to a person, so that a late answer is not taken for a newer question.
 */
import type { EffectRecord } from "./effect-records.ts";

/**
 * Differs for each time that a step asks at the same place: after a failed attempt, or after a call
 * that was repeated and is in doubt again.
 */
export const formatQuestionId = ({ startedAt = 0, round }: EffectRecord): string =>
  `${startedAt}-${round}`;
