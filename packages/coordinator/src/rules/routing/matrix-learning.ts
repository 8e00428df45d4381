/**
 * Updates a row of the capability matrix (matrix-row.ts) after an attempt or a rating. The plain
 * moving means of statistics.ts remember about 200 steps, and treat all results alike. This file
 * adds two rules to them:
 *
 * - Reset after a sudden change. A mean would need dozens of steps to show that an agent has
 *   broken. So it starts again if the latest results are all far on one side of it, for example
 *   after four failures in a row. The drifts in the row's `trend` measure that.
 * - Limit each customer's influence. One customer whose tasks all fail must not take an agent away
 *   from the others. So the harm that their results do to a mean is limited (influence.ts), where
 *   harm is how much worse a result is than the mean.
 *
 * This runs while the log is applied, and every coordinator must compute the same bits. So it uses
 * only + − × ÷, and changing the order of these operations changes the stored state.
 */
import { addHarm, computeHarmMax } from "./influence.ts";
import {
  ANONYMOUS,
  findLastUseByOthers,
  isOnlyCustomer,
  type MatrixRow,
  type Measure,
  type Trend,
} from "./matrix-row.ts";
import {
  MEMORY_STEPS,
  observeCommitted,
  observeFailed,
  observeQuality,
  type StepMeasure,
} from "./statistics.ts";

/** When a result came in, and for whom. */
export interface ResultContext {
  /** Log time. */
  readonly at: number;
  /** A hash of the user or the tenant, or ANONYMOUS. */
  readonly customer: number;
  /** How much of the task needed this row's skill, in (0, 1]. */
  readonly share: number;
}

type RowWithTrend = MatrixRow & { readonly trend: Trend };

/** The weight of the newest result in a drift. */
const DRIFT_GAIN = 0.25;
/** A larger drift resets the mean. Five steps in a row that take three times as long reach it. */
const DRIFT_MAX = 0.35;
/**
 * The higher threshold for failures and for fast steps, because both often come in runs by chance.
 * Four failures in a row reach it.
 */
const NOISY_DRIFT_MAX = 0.65;

/**
 * How much more harm one customer may do than all others together: three failures or bad ratings,
 * or the time or cost of three more steps. That is too little to cause a reset.
 */
const ALLOWANCE_MAX = 3;
/** A customer may add one failure or bad rating for each so many results in the mean. */
const RESULTS_PER_ALLOWANCE = 16;
/** With fewer steps, a mean can't tell which latency or cost is unusual, so none is limited. */
const STEPS_BEFORE_LIMITS = 5;

/** @param step the latency and cost of a successful attempt. Absent if the attempt has failed */
export function learnAttempt(
  before: MatrixRow,
  context: ResultContext,
  step?: StepMeasure,
): MatrixRow {
  const hasFailed = step === undefined;
  // A failure does the harm 1. A success does negative harm, just so much that the two cancel out
  // for a customer who has the row's usual success rate.
  const fullHarm = hasFailed ? 1 : (before.done - 1) / Math.max(before.done, 1 / MEMORY_STEPS);
  const limited = limitHarm(before, "failures", context, fullHarm);
  const noted = { ...limited.row, trend: noteAttempt(before, context) };
  if (limited.harm === undefined) return noted;

  const row = updateSuccessDrift(noted, hasFailed ? 0 : 1);
  if (hasFailed) return observeFailed(row, context.share);

  const time = limitAmount(row, "time", context, step.serviceMs);
  const cost = limitAmount(time.row, "cost", context, step.costUsd);
  const counted = { serviceMs: time.amount, costUsd: cost.amount };
  return {
    ...observeCommitted(cost.row, context.share, counted),
    // This replaces the latency that `observeCommitted` has computed, which is never reset.
    ...updateLatency(row, counted.serviceMs),
  };
}

/** @param quality the rating, from 0 to 1 */
export function learnRating(before: MatrixRow, context: ResultContext, quality: number): MatrixRow {
  const { row, harm } = limitHarm(before, "ratings", context, before.quality - quality);
  return harm === undefined ? row : observeQuality(row, context.share, quality);
}

/** Returns the row's trend with the time and the customer of this attempt. */
function noteAttempt({ trend, samples }: MatrixRow, { at, customer }: ResultContext): Trend {
  if (trend !== undefined) {
    const otherCustomerAt = findLastUseByOthers(trend, customer);
    return { ...trend, triedAt: at, customer, otherCustomerAt };
  }
  return {
    triedAt: at,
    customer,
    // Steps from before the team had these rules count as those of other customers.
    otherCustomerAt: samples > 0 ? at : null,
    successDrift: 0,
    speedDrift: 0,
    timedSteps: samples,
    hasFallen: false,
  };
}

/**
 * Limits the harm of one result, and records it in the row's `outliers`. Returns the harm that
 * counts, or undefined if the result must be ignored.
 */
function limitHarm(
  row: MatrixRow,
  measure: Measure,
  { at, customer }: ResultContext,
  harm: number,
): { readonly row: MatrixRow; readonly harm: number | undefined } {
  const outlier = row.outliers?.[measure];
  if (outlier === undefined && (customer === ANONYMOUS || harm <= 0)) return { row, harm };

  // If the agent has only one customer, there is nobody else to protect.
  const isExempt = customer === ANONYMOUS || isOnlyCustomer(row.trend, customer, at);
  const harmMax = computeHarmMax(outlier, customer, computeAllowance(row, measure));
  const isLimited = !isExempt && harm > harmMax;
  // A latency or a cost can count in part. A failure or a rating counts fully or not at all.
  const limitedHarm = measure === "time" || measure === "cost" ? harmMax : undefined;
  const counted = isLimited ? limitedHarm : harm;

  const nextOutlier = addHarm(outlier, customer, Math.min(harmMax, counted ?? 0), isLimited);
  return { row: { ...row, outliers: { ...row.outliers, [measure]: nextOutlier } }, harm: counted };
}

/**
 * A mean of few results moves easily, so it gets a smaller allowance. But that is at least 1, so
 * that anybody's first failure or bad rating counts.
 */
function computeAllowance(row: MatrixRow, measure: Measure): number {
  if (measure === "time" || measure === "cost") return ALLOWANCE_MAX;
  const results = measure === "failures" ? row.doneWeight : row.qualityWeight;
  return Math.max(1, Math.min(ALLOWANCE_MAX, results / RESULTS_PER_ALLOWANCE));
}

/**
 * Returns how much of a step's latency or cost counts. Their harm is measured in multiples of the
 * mean: a step that takes three times as long as usual does the harm 2.
 */
function limitAmount(
  before: MatrixRow,
  measure: "time" | "cost",
  context: ResultContext,
  amount: number,
): { readonly row: MatrixRow; readonly amount: number } {
  const mean = measure === "time" ? before.latencyMs : before.costUsd;
  if (mean === 0 || before.samples < STEPS_BEFORE_LIMITS) return { row: before, amount };
  const fullHarm = amount / mean - 1;
  const { row, harm = 0 } = limitHarm(before, measure, context, fullHarm);
  return { row, amount: harm === fullHarm ? amount : mean * (1 + harm) };
}

/**
 * Updates the drift of the success rate, and resets the rate if the drift is too large. A reset
 * sets the rate's weight to 0, so that the outcome which the caller adds next becomes the new rate.
 * @param outcome 1 for a success, 0 for a failure
 */
function updateSuccessDrift(row: RowWithTrend, outcome: 0 | 1): RowWithTrend {
  const successDrift = moveDrift(row.trend.successDrift, outcome - row.done);
  // After a failure, earlier fast steps are no sign of a recovery.
  const speedDrift = outcome === 1 ? row.trend.speedDrift : Math.min(0, row.trend.speedDrift);
  const trend = { ...row.trend, successDrift, speedDrift };
  if (successDrift >= -NOISY_DRIFT_MAX && successDrift <= DRIFT_MAX) return { ...row, trend };
  return { ...row, doneWeight: 0, trend: { ...trend, successDrift: 0, hasFallen: outcome === 0 } };
}

/** Adds a step to the mean latency. If the drift gets too large, the mean restarts at this step. */
function updateLatency(
  { latencyMs, trend }: RowWithTrend,
  serviceMs: number,
): Pick<RowWithTrend, "latencyMs" | "trend"> {
  // This lies between −1 and 1, so that no single step can cause a reset.
  const deviation = (latencyMs - serviceMs) / (latencyMs + serviceMs + 1);
  const speedDrift = trend.timedSteps === 0 ? 0 : moveDrift(trend.speedDrift, deviation);
  // An agent that got worse is expected to recover, so fewer fast steps are enough to show that.
  const speedUpMax = trend.hasFallen ? DRIFT_MAX : NOISY_DRIFT_MAX;
  if (speedDrift < -DRIFT_MAX || speedDrift > speedUpMax) {
    return {
      latencyMs: serviceMs,
      trend: { ...trend, speedDrift: 0, timedSteps: 1, hasFallen: speedDrift < 0 },
    };
  }
  const timedSteps = Math.min(MEMORY_STEPS, trend.timedSteps + 1);
  return {
    latencyMs: latencyMs + (serviceMs - latencyMs) / timedSteps,
    trend: { ...trend, speedDrift, timedSteps },
  };
}

function moveDrift(drift: number, deviation: number): number {
  return drift + DRIFT_GAIN * (deviation - drift);
}
