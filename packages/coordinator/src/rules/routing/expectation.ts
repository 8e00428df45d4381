/**
 * Estimates how long a step takes and what it costs at an agent, even from few measurements. If a
 * new agent's only step took 10 s and the other candidates (the pool) take 1 s, its estimate stays
 * well below 10 s until more steps confirm that.
 *
 * A skill's mean is pulled towards the agent's mean over its other skills, and that towards the
 * pool's mean. Each upper level counts like `poolWeight` additional measurements. That weight is
 * the variance of a single step divided by the variance between agents (empirical Bayes). By the
 * same argument, an agent with n steps counts n / (n + weight) in the pool's mean. Weighted by
 * their steps, the fast agents that get most work would determine the estimate for unknown ones.
 *
 * This does not run while the log is applied.
 */
import type { SkillStatistics } from "@triad/protocol";
import type { RoutingCandidate } from "./candidate.ts";
import { MEMORY_STEPS, type SkillShare } from "./statistics.ts";

/** Means per step. */
export interface Expectation {
  readonly serviceMs: number;
  readonly costUsd: number;
}

interface Measurements extends Expectation {
  /** The number of measured steps. */
  readonly steps: number;
}

const NOTHING: Measurements = { steps: 0, serviceMs: 0, costUsd: 0 };

/**
 * Cached by an agent's statistics, which are immutable, because each decision needs those of the
 * whole pool.
 */
const totalsCache = new WeakMap<RoutingCandidate["skills"], Measurements>();

/** All measurements of the agent, over all skills. */
function sumMeasurements({ skills }: RoutingCandidate): Measurements {
  const cached = totalsCache.get(skills);
  if (cached !== undefined) return cached;
  let [steps, serviceMs, costUsd] = [0, 0, 0];
  for (const skill in skills) {
    const row = toMeasurements(skills[skill]);
    steps += row.steps;
    serviceMs += row.steps * row.serviceMs;
    costUsd += row.steps * row.costUsd;
  }
  const totals =
    steps === 0 ? NOTHING : { steps, serviceMs: serviceMs / steps, costUsd: costUsd / steps };
  totalsCache.set(skills, totals);
  return totals;
}

function toMeasurements(row: SkillStatistics | undefined): Measurements {
  if (row === undefined) return NOTHING;
  return {
    steps: Math.min(row.samples, MEMORY_STEPS),
    serviceMs: row.latencyMs,
    costUsd: row.costUsd,
  };
}

/** The measurements from the agent's other skills, so that the row itself does not count twice. */
function subtractMeasurements(all: Measurements, row: Measurements): Measurements {
  const steps = all.steps - row.steps;
  if (steps <= 0) return NOTHING;
  return {
    steps,
    serviceMs: (all.steps * all.serviceMs - row.steps * row.serviceMs) / steps,
    costUsd: (all.steps * all.costUsd - row.steps * row.costUsd) / steps,
  };
}

/** Combines `own` with the mean of the level above, which counts as `weight` steps. */
function shrinkTowards(own: Measurements, above: Expectation, weight: number): Expectation {
  const steps = own.steps + weight;
  if (steps === 0) return above;
  return {
    serviceMs: (own.steps * own.serviceMs + weight * above.serviceMs) / steps,
    costUsd: (own.steps * own.costUsd + weight * above.costUsd) / steps,
  };
}

/** The mean over all candidates, or undefined if none was measured. */
export function computePoolMean(
  candidates: readonly RoutingCandidate[],
  poolWeight: number,
): Expectation | undefined {
  let [totalWeight, serviceMs, costUsd] = [0, 0, 0];
  for (const candidate of candidates) {
    const own = sumMeasurements(candidate);
    if (own.steps === 0) continue;
    const weight = own.steps / (own.steps + poolWeight);
    totalWeight += weight;
    serviceMs += weight * own.serviceMs;
    costUsd += weight * own.costUsd;
  }
  return totalWeight === 0
    ? undefined
    : { serviceMs: serviceMs / totalWeight, costUsd: costUsd / totalWeight };
}

/**
 * The estimate for a step that needs these skills. Without skills, uses the agent's overall mean.
 */
export function estimateStep(
  candidate: RoutingCandidate,
  shares: readonly SkillShare[],
  pool: Expectation,
  poolWeight: number,
): Expectation {
  const all = sumMeasurements(candidate);
  if (shares.length === 0) return shrinkTowards(all, pool, poolWeight);
  let [serviceMs, costUsd] = [0, 0];
  for (const { skill, share } of shares) {
    const row = toMeasurements(candidate.skills[skill]);
    const expected = shrinkTowards(
      row,
      shrinkTowards(subtractMeasurements(all, row), pool, poolWeight),
      poolWeight,
    );
    serviceMs += share * expected.serviceMs;
    costUsd += share * expected.costUsd;
  }
  return { serviceMs, costUsd };
}
