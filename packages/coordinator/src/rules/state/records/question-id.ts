/**
 * Identifies a question to a person, so that a late answer is not taken for a newer question.
 */
import type { EffectRecord } from "./effect-records.ts";

/**
 * A step may ask again under the same effect number: after a failed attempt (a new `startedAt`), or
 * after a repeated call whose outcome is unknown again (a new `round`). The id then differs.
 */
export const formatQuestionId = ({ startedAt = 0, round }: EffectRecord): string =>
  `${startedAt}-${round}`;

/** The id under which clients get the question among a task's parts. */
export const formatQuestionPartId = (
  { task, step, member }: { readonly task: string; readonly step: number; readonly member: number },
  effect: EffectRecord,
): string => `question-${task}-${step}-${member}-${effect.n}-${formatQuestionId(effect)}`;

/** The log time at which the question with this id began. */
export const parseQuestionTime = (questionId: string): number => Number.parseInt(questionId, 10);
