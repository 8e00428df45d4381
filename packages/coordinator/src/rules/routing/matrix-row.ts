/**
 * Learns a row of the capability matrix: one agent at one skill. statistics.ts has its means, which
 * remember about 200 steps. This file adds two rules.
 *
 * - M1: A mean starts anew if the latest results are all far on one side of it, as after four
 *   failures in a row. The drift measures that: it is a moving mean of the results' deviations.
 * - M2: While an agent has several customers, none of them alone can bring it down (influence.ts).
 *
 * This runs while the log is applied, so it uses only + − × ÷.
 */
import type { SkillStatistics } from "@triad/protocol";
import { DAY_MS } from "../variants/evidence.ts";
import { addHarm, computeHarmMax, type Outlier } from "./influence.ts";
import {
  MEMORY_STEPS,
  observeCommitted,
  observeFailed,
  observeQuality,
  type StepMeasure,
} from "./statistics.ts";

type Measure = "failures" | "time" | "cost" | "ratings";

interface Trend {
  /** The latest attempt, and the time of the latest one for any other customer. */
  readonly triedAt: number;
  readonly customer: number;
  readonly otherCustomerAt: number | null;
  /** Above 0, the latest results are better than the mean. */
  readonly successDrift: number;
  readonly speedDrift: number;
  /** The steps in the mean of the time. */
  readonly timedSteps: number;
  /** The latest new start of a mean was for the worse. */
  readonly hasFallen: boolean;
}

/** Both fields exist from level 7 on, in teams with `followsMatrix`. */
export interface MatrixRow extends SkillStatistics {
  readonly trend?: Trend;
  readonly outliers?: { readonly [Name in Measure]?: Outlier };
}

export interface Occasion {
  readonly at: number;
  /** A hash of the user or the space, or ANONYMOUS. */
  readonly customer: number;
  /** The skill's part of the task, in (0, 1]. */
  readonly share: number;
}

/** Tasks without a user or a space may be anybody's, so they have no limit. */
export const ANONYMOUS = 0;
/** The newest result's part in a drift. */
const DRIFT_GAIN = 0.25;
/** Five steps in a row that take three times as long reach this drift. */
const DRIFT_MAX = 0.35;
/** For failures and quick steps, which often come in runs by chance. Four failures reach it. */
const CHANCE_DRIFT_MAX = 0.65;
const RECOVERING_FROM = 0.1;
/** Three failures or bad ratings, or the time or cost of three more steps. M1 needs more. */
const ALLOWANCE_MAX = 3;
const RESULTS_PER_ALLOWANCE = 16;
/** With fewer steps, the mean does not tell which time or cost is unusual. */
const USUAL_FROM_STEPS = 5;
/** So many limited results lower an agent's chance with their own customer. */
const LIMITED_RESULTS_MAX = 8;

/** @param measure absent if the attempt has failed */
export function learnAttempt(
  before: MatrixRow,
  occasion: Occasion,
  measure?: StepMeasure,
): MatrixRow {
  const outcome = measure === undefined ? 0 : 1;
  // A failure does the harm 1. At the usual rate of success, successes make up for that.
  const fullHarm = outcome === 0 ? 1 : (before.done - 1) / Math.max(before.done, 1 / MEMORY_STEPS);
  const { row, harm } = limitHarm(before, "failures", occasion, fullHarm);
  const trend = noteAttempt(before, occasion);
  if (harm === undefined) return { ...row, trend };
  const followed = followSuccess({ ...row, trend }, outcome);
  if (measure === undefined) return observeFailed(followed, occasion.share);

  const time = limitAmount(followed, "time", occasion, measure.serviceMs);
  const cost = limitAmount(time.row, "cost", occasion, measure.costUsd);
  const counted = { serviceMs: time.amount, costUsd: cost.amount };
  return {
    ...observeCommitted(cost.row, occasion.share, counted),
    ...followTime(followed, counted.serviceMs),
  };
}

export function learnRating(before: MatrixRow, occasion: Occasion, quality: number): MatrixRow {
  const { row, harm } = limitHarm(before, "ratings", occasion, before.quality - quality);
  return harm === undefined ? row : observeQuality(row, occasion.share, quality);
}

/** It has suddenly got worse. But its latest results are better, or were all one other customer's. */
export function mayHaveRecovered({ trend }: MatrixRow, customer: number): boolean {
  if (trend?.hasFallen !== true) return false;
  const isUnconfirmed =
    trend.customer !== customer && isOnlyCustomer(trend, trend.customer, trend.triedAt);
  return isUnconfirmed || Math.max(trend.successDrift, trend.speedDrift) > RECOVERING_FROM;
}

/**
 * The row for one customer's next task. What M2 keeps from the others still counts for itself. So a
 * nightly batch leaves an agent that breaks while nobody else is there to confirm it.
 */
export function adaptToCustomer(row: MatrixRow, customer: number): MatrixRow {
  let limitedResults = 0;
  for (const outlier of [row.outliers?.failures, row.outliers?.time])
    if (outlier?.customer === customer) limitedResults += outlier.limitedResults;
  if (limitedResults === 0) return row;
  return { ...row, done: row.done / (1 + Math.min(LIMITED_RESULTS_MAX, limitedResults)) };
}

/** Ratings are rare, so one can outweigh all else. It counts for others once somebody shares it. */
export function estimateQuality(
  { quality, qualityWeight, outliers }: MatrixRow,
  customer: number,
): number {
  const { customer: rater = ANONYMOUS, excess = 0 } = outliers?.ratings ?? {};
  const isOthersOpinion = rater !== ANONYMOUS && rater !== customer;
  return isOthersOpinion ? Math.min(1, quality + excess / qualityWeight) : quality;
}

function noteAttempt({ trend, samples }: MatrixRow, { at, customer }: Occasion): Trend {
  if (trend !== undefined)
    return { ...trend, triedAt: at, customer, otherCustomerAt: findOthersTime(trend, customer) };
  return {
    triedAt: at,
    customer,
    // Steps from before the team had these rules count as those of others.
    otherCustomerAt: samples > 0 ? at : null,
    successDrift: 0,
    speedDrift: 0,
    timedSteps: samples,
    hasFallen: false,
  };
}

const findOthersTime = (trend: Trend, customer: number): number | null =>
  trend.customer === customer ? trend.otherCustomerAt : trend.triedAt;

/** Nobody else has used the agent for a week, so there is nobody to protect. */
function isOnlyCustomer(trend: Trend | undefined, customer: number, at: number): boolean {
  const othersAt = trend === undefined ? null : findOthersTime(trend, customer);
  return customer !== ANONYMOUS && (othersAt === null || at - othersAt > 7 * DAY_MS);
}

/** Follows M2. Returns the harm that counts, or undefined if the result does not count at all. */
function limitHarm(
  row: MatrixRow,
  measure: Measure,
  { at, customer }: Occasion,
  harm: number,
): { readonly row: MatrixRow; readonly harm: number | undefined } {
  const outlier = row.outliers?.[measure];
  const isExempt = customer === ANONYMOUS || isOnlyCustomer(row.trend, customer, at);
  if (outlier === undefined && (customer === ANONYMOUS || harm <= 0)) return { row, harm };
  const harmMax = computeHarmMax(outlier, customer, computeAllowance(row, measure));
  const isLimited = !isExempt && harm > harmMax;
  // A time or a cost can count in part. A failure or a rating can't.
  const limited = measure === "time" || measure === "cost" ? harmMax : undefined;
  const counted = isLimited ? limited : harm;
  const next = addHarm(outlier, customer, Math.min(harmMax, counted ?? 0), isLimited);
  return { row: { ...row, outliers: { ...row.outliers, [measure]: next } }, harm: counted };
}

/** A mean of few results moves easily. But anybody's first failure or bad rating counts. */
function computeAllowance(row: MatrixRow, measure: Measure): number {
  if (measure === "time" || measure === "cost") return ALLOWANCE_MAX;
  const results = measure === "failures" ? row.doneWeight : row.qualityWeight;
  return Math.max(1, Math.min(ALLOWANCE_MAX, results / RESULTS_PER_ALLOWANCE));
}

/** The harm of a time or a cost is in multiples of its mean. */
function limitAmount(
  before: MatrixRow,
  measure: "time" | "cost",
  occasion: Occasion,
  amount: number,
): { readonly row: MatrixRow; readonly amount: number } {
  const mean = measure === "time" ? before.latencyMs : before.costUsd;
  if (mean === 0 || before.samples < USUAL_FROM_STEPS) return { row: before, amount };
  const fullHarm = amount / mean - 1;
  const { row, harm = 0 } = limitHarm(before, measure, occasion, fullHarm);
  return { row, amount: harm === fullHarm ? amount : mean * (1 + harm) };
}

type TrendingRow = MatrixRow & { readonly trend: Trend };

/** Follows M1. A mean without weight becomes the next outcome. */
function followSuccess(row: TrendingRow, outcome: 0 | 1): TrendingRow {
  const successDrift = moveDrift(row.trend.successDrift, outcome - row.done);
  // After a failure, earlier quick steps are no sign of a recovery.
  const speedDrift = outcome === 1 ? row.trend.speedDrift : Math.min(0, row.trend.speedDrift);
  const trend = { ...row.trend, successDrift, speedDrift };
  if (successDrift >= -CHANCE_DRIFT_MAX && successDrift <= DRIFT_MAX) return { ...row, trend };
  return { ...row, doneWeight: 0, trend: { ...trend, successDrift: 0, hasFallen: outcome === 0 } };
}

/** Follows M1. */
function followTime(
  { latencyMs, trend }: TrendingRow,
  serviceMs: number,
): Pick<TrendingRow, "latencyMs" | "trend"> {
  // Between −1 and 1, so that no single step can reach a limit.
  const deviation = (latencyMs - serviceMs) / (latencyMs + serviceMs + 1);
  const speedDrift = trend.timedSteps === 0 ? 0 : moveDrift(trend.speedDrift, deviation);
  const riseMax = trend.hasFallen ? DRIFT_MAX : CHANCE_DRIFT_MAX;
  if (speedDrift < -DRIFT_MAX || speedDrift > riseMax)
    return {
      latencyMs: serviceMs,
      trend: { ...trend, speedDrift: 0, timedSteps: 1, hasFallen: speedDrift < 0 },
    };
  const timedSteps = Math.min(MEMORY_STEPS, trend.timedSteps + 1);
  return {
    latencyMs: latencyMs + (serviceMs - latencyMs) / timedSteps,
    trend: { ...trend, speedDrift, timedSteps },
  };
}

const moveDrift = (drift: number, deviation: number): number =>
  drift + DRIFT_GAIN * (deviation - drift);
