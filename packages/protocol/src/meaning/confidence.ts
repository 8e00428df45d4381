/**
 * How sure the choice of an agent is. It is low if the best agent hardly leads, and if the text
 * hardly fits even this one.
 */

/** The confidence of a text that is as clear as chance can make one. Below it, no agent fits. */
export const CONFIDENCE_OF_CHANCE = 0.5;

/**
 * The more texts a team has, the nearer one of them is by chance. So the bar rises with the root of
 * their number, within these bounds.
 */
const BAR_PER_ROOT = 0.0094;
const TEXTS_MIN = 60;
const TEXTS_MAX = 2_000;
/**
 * What a good fit adds at most, in bars. Two agents that fit equally well thus give a confidence of
 * 0.6.
 */
const FIT_BARS_MAX = 1.5;

/**
 * @param texts the number of the team's texts, lessons included
 * @returns a number in [0, 1). It is no probability.
 */
export function confidenceOf(affinities: readonly number[], texts: number): number {
  const [best = 0, second = 0] = affinities.toSorted((a, b) => b - a);
  const bar = BAR_PER_ROOT * Math.sqrt(Math.min(TEXTS_MAX, Math.max(TEXTS_MIN, texts)));
  const clarity = Math.max(0, best - Math.max(0, second) + Math.min(best / 2, FIT_BARS_MAX * bar));
  return clarity / (clarity + bar);
}
