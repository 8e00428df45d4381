/**
 * Confidence intervals for mean scores and their differences, by which variants and versions are
 * compared. The intervals stay valid however often somebody looks at them, because each is a
 * confidence sequence: a normal mixture (Robbins 1970) with an estimated variance. Everything is a
 * pure function of sums.
 */

/** The sums of independent values, such as one score for each conversation. */
export interface ScoreSums {
  readonly count: number;
  readonly sum: number;
  readonly squares: number;
}

export interface Interval {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

export const COMPARISONS = ["learning", "better", "worse", "no difference"] as const;
export type Comparison = (typeof COMPARISONS)[number];

/** The chance that any of the intervals that are shown together ever misses its true value. */
const SIGNIFICANCE_LEVEL = 0.05;
/** The square of the difference for which the intervals are tuned. */
const MIXTURE = 0.04;
/**
 * A few equal scores don't show that all are equal. So the spread starts with that of one 0 and
 * one 1.
 */
const PRIOR_SPREAD = 0.5;
/** A difference below this counts as none. */
const NEGLIGIBLE_DIFFERENCE = 0.05;
/** With fewer values, the estimate of the variance is too weak. */
const COUNT_MIN = 10;

export function sumsOf(values: readonly number[]): ScoreSums {
  let [sum, squares] = [0, 0];
  for (const value of values) {
    sum += value;
    squares += value * value;
  }
  return { count: values.length, sum, squares };
}

const sumSquaredDeviations = ({ count, sum, squares }: ScoreSums): number =>
  Math.max(0, squares - (sum * sum) / count) + PRIOR_SPREAD;

/** This and the next function use only + − × ÷, so they may run when a log entry is applied. */
export function varianceOfMean(sums: ScoreSums): number {
  return sumSquaredDeviations(sums) / sums.count / sums.count;
}

/**
 * A small sample may lack the rare values that the other one has. So the pooled variance counts if
 * it is larger.
 */
export function varianceOfDifference(a: ScoreSums, b: ScoreSums): number {
  const pooled =
    ((sumSquaredDeviations(a) + sumSquaredDeviations(b)) / (a.count + b.count)) *
    (1 / a.count + 1 / b.count);
  return Math.max(pooled, varianceOfMean(a) + varianceOfMean(b));
}

/** `intervalCount` is the Bonferroni correction. With infinity, the interval is the whole range. */
function buildInterval(
  mean: number,
  variance: number,
  intervalCount: number,
  lowest: number,
): Interval {
  const ratio = (variance + MIXTURE) / variance;
  const halfWidth = Math.sqrt(
    ((variance * (variance + MIXTURE)) / MIXTURE) *
      (2 * Math.log(intervalCount / SIGNIFICANCE_LEVEL) + Math.log(ratio)),
  );
  return { mean, low: Math.max(lowest, mean - halfWidth), high: Math.min(1, mean + halfWidth) };
}

/**
 * Undefined without values.
 * @param together how many intervals are read together. All of them hold at once
 * @param lowest −1 for values that are differences of paired scores
 */
export function meanInterval(
  sums: ScoreSums,
  together = 1,
  lowest: 0 | -1 = 0,
): Interval | undefined {
  if (sums.count === 0) return undefined;
  const mean = Math.min(1, Math.max(lowest, sums.sum / sums.count));
  return buildInterval(
    mean,
    varianceOfMean(sums),
    sums.count < COUNT_MIN ? Number.POSITIVE_INFINITY : together,
    lowest,
  );
}

/** The mean of `a` minus that of `b`. Undefined if one has no values. */
export function differenceInterval(a: ScoreSums, b: ScoreSums, together = 1): Interval | undefined {
  if (a.count === 0 || b.count === 0) return undefined;
  const isFew = Math.min(a.count, b.count) < COUNT_MIN;
  return buildInterval(
    a.sum / a.count - b.sum / b.count,
    varianceOfDifference(a, b),
    isFew ? Number.POSITIVE_INFINITY : together,
    -1,
  );
}

/** What the interval of a difference shows. */
export function comparisonOf(difference: Interval | undefined): Comparison {
  if (difference === undefined) return "learning";
  if (difference.low > 0) return "better";
  if (difference.high < 0) return "worse";
  return difference.low > -NEGLIGIBLE_DIFFERENCE && difference.high < NEGLIGIBLE_DIFFERENCE
    ? "no difference"
    : "learning";
}

/** Such as `0.81 (0.74 to 0.88)`, or with signs `+0.12 (+0.03 to +0.21)`. */
export function intervalWords({ mean, low, high }: Interval, hasSigns = false): string {
  const format = (value: number): string =>
    `${hasSigns && value >= 0 ? "+" : ""}${value.toFixed(2)}`;
  return `${format(mean)} (${format(low)} to ${format(high)})`;
}
