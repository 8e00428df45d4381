/**
 * Estimates with intervals. The intervals are percentile bootstraps, corrected for small samples
 * (small-samples.ts). They resample whole seeds, because runs of the same seed share their random
 * numbers and are not independent. The resampling has a fixed seed, so the same rows always give
 * the same digits.
 */
import { SeededRandom } from "@triad/testkit";
import { mean, quantileOfSorted } from "../../bench/shared/statistics.ts";
import { tailOf } from "./small-samples.ts";

export interface Estimate {
  readonly value: number;
  /** The ends of the 95 % interval. */
  readonly low: number;
  readonly high: number;
}

const RESAMPLES = 2_000;
const RESAMPLING_SEED = 20_260_101;

/**
 * Calculates a statistic of the units (one per seed) and its interval from resampling the units.
 */
export function bootstrap<Unit>(
  units: readonly Unit[],
  statistic: (sample: readonly Unit[]) => number,
): Estimate {
  const random = new SeededRandom(RESAMPLING_SEED);
  const found: number[] = [];
  // Filled again for each resample, because a new array for each would take most of the time.
  const sample = [...units];
  for (let i = 0; i < RESAMPLES; i++) {
    for (let at = 0; at < sample.length; at++)
      sample[at] = units[random.integer(0, units.length - 1)]!;
    const value = statistic(sample);
    // Skips resamples for which the statistic is undefined, such as a slope if all points have the
    // same x.
    if (Number.isFinite(value)) found.push(value);
  }
  const tail = tailOf(units.length);
  const sorted = Float64Array.from(found).sort();
  return {
    value: statistic(units),
    low: quantileOfSorted(sorted, tail),
    high: quantileOfSorted(sorted, 1 - tail),
  };
}

/**
 * Compares two arms that had the same random numbers. Resamples the seeds in pairs, so that a
 * seed's effect on both arms cancels out. Default: the difference of means, first minus second.
 */
export function pairedBootstrap(
  first: readonly number[],
  second: readonly number[],
  compare: (first: readonly number[], second: readonly number[]) => number = (a, b) =>
    mean(a) - mean(b),
): Estimate {
  if (first.length !== second.length)
    throw new Error(`pairs of ${first.length} and ${second.length} values`);
  const pairs = first.map((value, i) => [value, second[i]!] as const);
  return bootstrap(pairs, (sample) =>
    compare(
      sample.map(([a]) => a),
      sample.map(([, b]) => b),
    ),
  );
}

/** How much smaller the first arm's mean is, as a share of the second's. 0.42 means 42 % less. */
export function reduction(first: readonly number[], second: readonly number[]): number {
  return 1 - mean(first) / mean(second);
}

export interface Line {
  readonly slope: Estimate;
  readonly intercept: Estimate;
  readonly rSquare: number;
}

export interface PlanePoint {
  readonly x: number;
  readonly y: number;
}

/** Fits a line by least squares. The intervals come from resampling the points. */
export function fitLine(points: readonly PlanePoint[]): Line {
  return {
    slope: bootstrap(points, (sample) => leastSquares(sample).slope),
    intercept: bootstrap(points, (sample) => leastSquares(sample).intercept),
    rSquare: rSquareOf(points),
  };
}

/** The share of y's variance that a line explains. NaN if y does not vary. */
export function rSquareOf(points: readonly PlanePoint[]): number {
  const { slope, intercept } = leastSquares(points);
  const meanY = mean(points.map(({ y }) => y));
  const total = points.reduce((sum, { y }) => sum + (y - meanY) ** 2, 0);
  const left = points.reduce((sum, { x, y }) => sum + (y - intercept - slope * x) ** 2, 0);
  return total === 0 ? Number.NaN : 1 - left / total;
}

/** The line without intervals. NaN if all points have the same x. */
export function leastSquares(points: readonly PlanePoint[]): {
  readonly slope: number;
  readonly intercept: number;
} {
  const meanX = mean(points.map(({ x }) => x));
  const meanY = mean(points.map(({ y }) => y));
  const spread = points.reduce((sum, { x }) => sum + (x - meanX) ** 2, 0);
  const slope =
    spread === 0
      ? Number.NaN
      : points.reduce((sum, { x, y }) => sum + (x - meanX) * (y - meanY), 0) / spread;
  return { slope, intercept: meanY - slope * meanX };
}

/** Formats an estimate as "12.3 [11.8, 12.9]" with the given number of decimals. */
export function shown({ value, low, high }: Estimate, digits: number, unit = ""): string {
  return `${value.toFixed(digits)}${unit} [${low.toFixed(digits)}, ${high.toFixed(digits)}]`;
}
