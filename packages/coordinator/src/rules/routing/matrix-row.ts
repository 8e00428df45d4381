/**
 * A row of the capability matrix: what the router knows about one agent at one skill. It has moving
 * means of the success rate (`done`), the quality, the latency and the cost (statistics.ts).
 *
 * This file defines the stored row, and how the router reads it for one customer, which is a user
 * or a tenant. matrix-learning.ts updates the row, and explains why it has `trend` and `outliers`.
 */
import type { SkillStatistics } from "@triad/protocol";
import { DAY_MS } from "../variants/evidence.ts";
import type { Outlier } from "./influence.ts";

/** The kinds of results that a row learns from. */
export type Measure = "failures" | "time" | "cost" | "ratings";

/** What the latest attempts were like, and whose they were. */
export interface Trend {
  /** The log time of the latest attempt. */
  readonly triedAt: number;
  /** The customer of the latest attempt. */
  readonly customer: number;
  /** The log time of the latest attempt for any other customer. Null if there was none. */
  readonly otherCustomerAt: number | null;
  /**
   * A drift is a fast moving mean of how far the results deviate from the row's mean. It is above 0
   * if the latest results are better than that mean: more successful here, and faster below.
   */
  readonly successDrift: number;
  readonly speedDrift: number;
  /** How many steps the mean latency includes. */
  readonly timedSteps: number;
  /** Whether the latest reset of a mean happened because the agent got worse. */
  readonly hasFallen: boolean;
}

/** Rows lack both fields if they were stored before feature level 7. */
export interface MatrixRow extends SkillStatistics {
  readonly trend?: Trend;
  /**
   * For each measure, the customer whose results have worsened it more than those of all others.
   */
  readonly outliers?: { readonly [Name in Measure]?: Outlier };
}

/**
 * The customer of tasks that have neither a user nor a tenant. Such tasks may come from many
 * people, so their influence on a row is not limited.
 */
export const ANONYMOUS = 0;

/** A drift above this value is a sign that an agent is getting better again. */
const RECOVERY_DRIFT_MIN = 0.1;
/** At most so many limited results lower the success rate that their own customer sees. */
const LIMITED_RESULTS_MAX = 8;
/** A customer who has not used an agent for this long no longer counts as one of its customers. */
const CUSTOMER_IDLE_MS_MAX = 7 * DAY_MS;

/**
 * Whether an agent that suddenly got worse deserves another try with this customer's task. It does
 * if its latest results are better, or if only one other customer has seen the bad ones.
 */
export function mayHaveRecovered({ trend }: MatrixRow, customer: number): boolean {
  if (trend?.hasFallen !== true) return false;
  const isUnconfirmed =
    trend.customer !== customer && isOnlyCustomer(trend, trend.customer, trend.triedAt);
  return isUnconfirmed || Math.max(trend.successDrift, trend.speedDrift) > RECOVERY_DRIFT_MIN;
}

/**
 * Returns the row as it applies to this customer's next task. Failures and slow steps that were
 * kept out of the shared means still lower the success rate for the customer who had them. So a
 * nightly batch moves away from an agent that breaks while nobody else is there to confirm it.
 */
export function adaptToCustomer(row: MatrixRow, customer: number): MatrixRow {
  let limitedResults = 0;
  for (const outlier of [row.outliers?.failures, row.outliers?.time]) {
    if (outlier?.customer === customer) limitedResults += outlier.limitedResults;
  }
  if (limitedResults === 0) return row;
  return { ...row, done: row.done / (1 + Math.min(LIMITED_RESULTS_MAX, limitedResults)) };
}

/**
 * Returns the quality that this customer can expect. Ratings are rare, so a single bad one could
 * outweigh everything else. One customer's bad ratings are therefore taken out of the mean for all
 * others, until somebody else rates the agent badly too.
 */
export function estimateQuality(
  { quality, qualityWeight, outliers }: MatrixRow,
  customer: number,
): number {
  const { customer: rater = ANONYMOUS, excess = 0 } = outliers?.ratings ?? {};
  const isRatedByOther = rater !== ANONYMOUS && rater !== customer;
  return isRatedByOther ? Math.min(1, quality + excess / qualityWeight) : quality;
}

/** Whether nobody but this customer has used the agent in the week before the log time `at`. */
export function isOnlyCustomer(trend: Trend | undefined, customer: number, at: number): boolean {
  if (customer === ANONYMOUS) return false;
  const otherUseAt = trend === undefined ? null : findLastUseByOthers(trend, customer);
  return otherUseAt === null || at - otherUseAt > CUSTOMER_IDLE_MS_MAX;
}

/** The log time of the latest attempt for anybody but this customer. Null if there was none. */
export function findLastUseByOthers(trend: Trend, customer: number): number | null {
  return trend.customer === customer ? trend.otherCustomerAt : trend.triedAt;
}
