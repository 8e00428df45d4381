/**
 * Computes how confident the router is in its choice of an agent. The confidence is low if the best
 * agent's affinity (affinity.ts) is hardly above the others, or if the text hardly fits even the
 * best agent. It is a probability.
 */
import { scaleToUnit } from "./vectors.ts";

/** The confidence that a text can reach by chance. Below it, no agent fits. */
export const CONFIDENCE_OF_CHANCE = 0.5;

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
