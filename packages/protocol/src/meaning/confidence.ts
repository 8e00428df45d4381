/**
 * How sure the choice of an agent is. It is low if the best agent hardly leads, and if the text
 * hardly fits even this one.
 */
import { scaleToUnit } from "./vectors.ts";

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
 * The confidence of a team without `defaults`.
 * @param texts the number of the team's texts, lessons included
 * @returns a number in [0, 1). It is no probability.
 */
export function confidenceOf(affinities: readonly number[], texts: number): number {
  const [best = 0, second = 0] = affinities.toSorted((a, b) => b - a);
  const bar = BAR_PER_ROOT * Math.sqrt(Math.min(TEXTS_MAX, Math.max(TEXTS_MIN, texts)));
  const clarity = Math.max(0, best - Math.max(0, second) + Math.min(best / 2, FIT_BARS_MAX * bar));
  return clarity / (clarity + bar);
}

/** An agent whose affinity is higher by this much is e times as likely. */
const TEMPERATURE = 0.08;
/**
 * "No agent fits" competes with the affinity that chance gives. That grows from 0 to this value
 * with the team's declared texts. Lessons don't count, so that learning never raises the bar.
 */
const NONE_AFFINITY_MAX = 0.2;
const LOG_TEXTS = [Math.log(8), Math.log(96)] as const;
/** Below 1, so that `modelBelow: 1` means every text. */
const PROBABILITY_MAX = 0.9999;

/** @param unrelated the agent's affinity for a text that has nothing to do with the team */
export function computeNoneAffinity(declaredTexts: number, unrelated: number): number {
  const bySize = NONE_AFFINITY_MAX * scaleToUnit(Math.log(declaredTexts), ...LOG_TEXTS);
  return Math.min(NONE_AFFINITY_MAX, Math.max(bySize, unrelated + TEMPERATURE));
}

/** A softmax. @param all the affinities of all agents, this one included, and that of "none" */
export function computeProbability(affinity: number, all: readonly number[]): number {
  let sum = 0;
  for (const other of all) sum += Math.exp((other - affinity) / TEMPERATURE);
  return Math.min(PROBABILITY_MAX, 1 / sum);
}
