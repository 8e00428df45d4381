/**
 * Updates an agent's statistics for one skill, which are a row of the capability matrix: its
 * success rate (`done`), judged quality, latency and cost. They are moving averages over about 200
 * steps. Every coordinator must get the same bits when it applies the log, so this uses only + − ×
 * ÷ and comparisons.
 *
 * - `done` changes only when an attempt was committed, threw or timed out. Lost, cancelled and
 *   expired attempts teach nothing.
 * - `quality` changes only by a judgement.
 * - 0 ≤ quality, done ≤ 1. Weights stay in (0, max(PRIOR_WEIGHT, 1 / (1 − γ))].
 * - `latencyMs`, `costUsd` and `samples` only include committed steps. All three are 0 before the
 *   first.
 */
import type { Requirements, SkillStatistics } from "@triad/protocol";

/** How many judged steps a team's declared quality counts for. */
export const PRIOR_WEIGHT = 8;

/**
 * γ^(j/16) for γ = 0.995 (a memory of about 200 outcomes) and shares of j sixteenths. Written as
 * literals, because Math.pow may differ between engines. Changing this table changes the state of
 * every coordinator, so all must change together.
 */
const DISCOUNT_BY_SIXTEENTHS: readonly number[] = [
  1, 0.999686765204294, 0.9993736285246252, 0.9990605899302603, 0.9987476493904754,
  0.9984348068745568, 0.9981220623517997, 0.9978094157915092, 0.9974968671630001, 0.997184416435597,
  0.9968720635786334, 0.9965598085614534, 0.9962476513534098, 0.9959355919238655,
  0.9956236302421928, 0.9953117662777738, 0.995,
];

/** The number of committed steps that the means of time and cost remember: 1 / (1 − γ). */
export const MEMORY_STEPS = 200;

/** A skill's share in a task. The shares of a task add up to 1. */
export interface SkillShare {
  readonly skill: string;
  readonly share: number;
}

/** Measurements of a committed step. */
export interface StepMeasure {
  readonly serviceMs: number;
  readonly costUsd: number;
}

/** The row before any observation: quality as declared, and every step assumed to be committed. */
export function createStatistics(declared: number): SkillStatistics {
  return {
    quality: clampToUnit(declared),
    qualityWeight: PRIOR_WEIGHT,
    done: 1,
    doneWeight: PRIOR_WEIGHT,
    latencyMs: 0,
    costUsd: 0,
    samples: 0,
  };
}

/** Converts requirements to shares, sorted by skill name. Omits weights that are not positive. */
export function toSkillShares(requires: Requirements | undefined): readonly SkillShare[] {
  const wanted: SkillShare[] = [];
  for (const skill in requires) {
    const weight = requires[skill]!;
    if (weight > 0 && weight <= Number.MAX_VALUE) wanted.push({ skill, share: weight });
  }
  if (wanted.length === 1) return [{ skill: wanted[0]!.skill, share: 1 }];
  // The sum must use this order too. An object that was stored and read again may have another
  // order, and the last digit of the sum would differ.
  wanted.sort((a, b) => (a.skill < b.skill ? -1 : a.skill > b.skill ? 1 : 0));
  let total = 0;
  for (const { share } of wanted) total += share;
  return wanted.map(({ skill, share }) => ({ skill, share: share / total }));
}

/** Records a committed step. `share` in (0, 1] is the skill's part of the task. */
export function observeCommitted(
  stats: SkillStatistics,
  share: number,
  measure: StepMeasure,
): SkillStatistics {
  const done = updateDiscountedMean(stats.done, stats.doneWeight, share, 1);
  const samples = stats.samples + 1;
  // Time and price belong to the whole step, whatever the share. Weighting them by the share would
  // pull the first means towards zero.
  const memory = Math.min(samples, MEMORY_STEPS);
  return {
    ...stats,
    done: done.mean,
    doneWeight: done.weight,
    latencyMs:
      stats.latencyMs +
      (sanitizeMeasurement(measure.serviceMs, stats.latencyMs) - stats.latencyMs) / memory,
    costUsd:
      stats.costUsd +
      (sanitizeMeasurement(measure.costUsd, stats.costUsd) - stats.costUsd) / memory,
    samples,
  };
}

/** Records an attempt that threw or timed out. */
export function observeFailed(stats: SkillStatistics, share: number): SkillStatistics {
  const done = updateDiscountedMean(stats.done, stats.doneWeight, share, 0);
  return { ...stats, done: done.mean, doneWeight: done.weight };
}

/**
 * Records a judgement of a committed step: by the agent's `finish`, the team's judge, or feedback.
 */
export function observeQuality(
  stats: SkillStatistics,
  share: number,
  quality: number,
): SkillStatistics {
  const judged = updateDiscountedMean(
    stats.quality,
    stats.qualityWeight,
    share,
    clampToUnit(quality),
  );
  return { ...stats, quality: judged.mean, qualityWeight: judged.weight };
}

/** n ← γ^r n + r;  mean ← mean + (r / n)(y − mean), with r in sixteenths, at least one. */
function updateDiscountedMean(
  mean: number,
  weight: number,
  share: number,
  outcome: number,
): { mean: number; weight: number } {
  const sixteenths = share >= 1 ? 16 : share > 1 / 16 ? Math.floor(share * 16 + 0.5) : 1;
  const r = sixteenths / 16;
  const newWeight = (DISCOUNT_BY_SIXTEENTHS[sixteenths] ?? 1) * weight + r;
  return { mean: clampToUnit(mean + (r / newWeight) * (outcome - mean)), weight: newWeight };
}

/** NaN counts as 0, so that no input can spread NaN through the state. */
function clampToUnit(value: number): number {
  return value > 0 ? Math.min(value, 1) : 0;
}

/** Ignores an invalid measurement by returning the current mean. */
function sanitizeMeasurement(value: number, otherwise: number): number {
  return value >= 0 && value <= Number.MAX_VALUE ? value : otherwise;
}
