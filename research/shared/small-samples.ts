/**
 * Corrects bootstrap intervals for small samples. A percentile bootstrap of n units is too narrow:
 * resampled units vary less than new ones by (n − 1)/n, and the uncertainty of that variance is
 * ignored. With ten units, a "95 %" interval contains the true value in only about 90 % of cases.
 * So this uses the tails of Student's t distribution (the "expanded percentile" interval; T.
 * Hesterberg, What Teachers Should Know About the Bootstrap, 2015). An interval can't be wider than
 * its resamples, so with three units it is still too narrow.
 */

const NORMAL_975 = 1.959964;

/**
 * The share of resamples to leave out at each end for a 95 % interval. Close to 0 for two or three
 * units.
 */
export function tailOf(units: number): number {
  if (units < 2) return 0;
  return normalTail(Math.sqrt(units / (units - 1)) * studentQuantile975(units - 1));
}

/**
 * Uses the first terms of the expansion in 1/degrees (Abramowitz and Stegun 26.7.5). The error is a
 * quarter for one degree of freedom, 3 % for two and 1 % for three.
 */
export function studentQuantile975(degrees: number): number {
  const z = NORMAL_975;
  const first = (z ** 3 + z) / 4;
  const second = (5 * z ** 5 + 16 * z ** 3 + 3 * z) / 96;
  const third = (3 * z ** 7 + 19 * z ** 5 + 17 * z ** 3 - 15 * z) / 384;
  return z + first / degrees + second / degrees ** 2 + third / degrees ** 3;
}

/**
 * The standard normal distribution's probability above z, for z ≥ 0. Accurate to 1e-7 (Abramowitz
 * and Stegun 26.2.17).
 */
export function normalTail(z: number): number {
  const t = 1 / (1 + 0.2316419 * z);
  const sum =
    t *
    (0.31938153 + t * (-0.356563782 + t * (1.781477937 + t * (-1.821255978 + t * 1.330274429))));
  return (Math.exp((-z * z) / 2) / Math.sqrt(2 * Math.PI)) * sum;
}
