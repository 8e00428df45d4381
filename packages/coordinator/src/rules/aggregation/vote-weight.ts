/**
 * The weight of a vote: the clipped log odds of an agent's judged quality, which is the optimum for
 * independent voters. Apply must not use logarithms, so the leader computes the weights and writes
 * them to the entry.
 */

/** Weights are stored as integers, with a resolution of e^(1/1024) in the odds. */
export const VOTE_WEIGHT_SCALE = 1024;
/**
 * Larger log odds count as this (p = .953). An agent that has never been wrong yet must not outvote
 * all others.
 */
export const LOG_ODDS_MAX = 3;
export const VOTE_WEIGHT_MAX: number = VOTE_WEIGHT_SCALE * LOG_ODDS_MAX;

/**
 * round(1024 · clip(ln(p / (1 − p)), 0, 3)). This is 0 for a coin flip or worse, and at most 3072.
 */
export function voteWeight(quality: number): number {
  if (!(quality > 0.5)) return 0;
  const logOdds = quality < 1 ? Math.log(quality / (1 - quality)) : LOG_ODDS_MAX;
  return Math.round(VOTE_WEIGHT_SCALE * Math.min(LOG_ODDS_MAX, logOdds));
}
