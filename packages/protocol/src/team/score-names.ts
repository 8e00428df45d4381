/** The reserved names and the limits of scores and variants, and how a score is displayed. */
import type { ScoreView } from "../api/api-types.ts";

/**
 * The agent that `defineTeam` adds to a team with scores. Each of its tasks computes one score of
 * one ended task.
 */
export const SCORING_AGENT = "triad-scorer";
/** The score that people's ratings make. */
export const RATING_SCORE = "quality";
/** The name of an agent's own prompt and model among its variants. */
export const AS_WRITTEN = "as-written";

export const SCORES_MAX = 16;
/** The most variants of one agent, including its team's, and not counting the prompt as written. */
export const VARIANTS_MAX = 16;
/** Longer reasons and errors of a score are cut. */
export const REASON_LENGTH_MAX = 2_000;
/**
 * Scores that wait for a worker. Further ones are skipped, so that a judge that is down can't fill
 * the memory.
 */
export const SCORINGS_OPEN_MAX = 10_000;
/** The latest calls of a task that its scores see. */
export const SCORED_CALLS_MAX = 256;

/** A task's score for people, with its reason or its error. */
export function scoreWords({ score, reason, error, pending }: ScoreView): string {
  if (pending === true) return "being computed";
  if (error !== undefined) return `failed: ${error}`;
  return (
    (score === null ? "does not apply" : String(Number(score.toFixed(3)))) +
    (reason === undefined ? "" : ` (${reason})`)
  );
}
