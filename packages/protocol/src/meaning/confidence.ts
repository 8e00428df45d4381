/**
 * Computes how confident the router is in its choice of an agent. The confidence is low if the best
 * agent's affinity (affinity.ts) is hardly above the others, or if the text hardly fits even the
 * best agent. Teams without `defaults` use `confidenceOf`, and the others use a probability.
 */
import { scaleToUnit } from "./vectors.ts";

/** The confidence that a text can reach by chance. Below it, no agent fits. */
export const CONFIDENCE_OF_CHANCE = 0.5;

/**
 * The more texts a team has, the nearer one of them is to any message by chance. So the threshold
 * (`bar`) rises with the square root of their number, within these bounds.
 */
const BAR_PER_ROOT = 0.0094;
const TEXTS_MIN = 60;
const TEXTS_MAX = 2_000;
/**
 * The most that a good fit adds, as a multiple of the threshold. Two agents that fit equally well
 * thus give a confidence of 0.6.
 */
const FIT_BARS_MAX = 1.5;

/**
 * The confidence of a team without `defaults`.
 * @param texts the number of the team's texts, including those of routing feedback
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
 * "No agent fits" competes with the agents, and has the affinity that a text can reach by chance.
 * That affinity grows from 0 to this value with the number of the team's declared texts. Routing
 * feedback is not counted, so that learning never raises the threshold.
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
