/** Tests estimates and confidence intervals on numbers with known properties. */
import { SeededRandom } from "@triad/testkit";
import { describe, expect, it } from "vitest";
import { mean, median, quantile } from "../../../bench/shared/statistics.ts";
import { bootstrap, fitLine, pairedBootstrap, reduction, shown } from "../../shared/estimates.ts";
import { normalTail, studentQuantile975, tailOf } from "../small-samples.ts";

/** The sum of twelve uniform values is approximately normal, with deviation 1. */
const normal = (random: SeededRandom): number =>
  Array.from({ length: 12 }, () => random.unit()).reduce((a, b) => a + b, -6);

/** In how many of 200 random samples of this size the interval contains the true value. */
function held(
  units: number,
  intervalOf: (values: readonly number[]) => { readonly low: number; readonly high: number },
  truth: number,
): number {
  const random = new SeededRandom(1);
  let count = 0;
  for (let world = 0; world < 200; world++) {
    const { low, high } = intervalOf(Array.from({ length: units }, () => normal(random)));
    if (low <= truth && truth <= high) count++;
  }
  return count;
}

describe("confidence intervals", () => {
  it("of means and slopes contain the true value in about 95 % of the samples", () => {
    const meanOf = (values: readonly number[]) => bootstrap(values, mean);
    const slopeOf = (values: readonly number[]) =>
      fitLine(values.map((y, x) => ({ x, y: y + 2 * x }))).slope;
    // 190 are expected, with a deviation of 3.
    for (const count of [held(10, meanOf, 0), held(30, meanOf, 0), held(10, slopeOf, 2)]) {
      expect(count).toBeGreaterThanOrEqual(183);
      expect(count).toBeLessThanOrEqual(198);
    }
  });

  it("use the quantiles of Student's t distribution for small samples", () => {
    expect(normalTail(1.959964)).toBeCloseTo(0.025, 6);
    expect(studentQuantile975(9)).toBeCloseTo(2.262, 2);
    expect(studentQuantile975(3)).toBeCloseTo(3.182, 1);
    const tails = [2, 3, 5, 10, 30, 1_000].map(tailOf);
    expect(tails).toEqual(tails.toSorted((a, b) => a - b));
    expect(tails.at(-1)).toBeCloseTo(0.025, 3);
    expect(tailOf(1)).toBe(0);
  });

  it("of paired samples depend only on the differences", () => {
    const random = new SeededRandom(2);
    const worlds = Array.from({ length: 12 }, () => 100 * random.unit());
    const [a, b] = [worlds.map((x) => x + 1 + 0.01 * normal(random)), worlds];
    const paired = pairedBootstrap(a, b);
    expect(paired.value).toBeCloseTo(1, 1);
    expect(paired.high - paired.low).toBeLessThan(0.1);
    const nothing = pairedBootstrap(b, b, reduction);
    expect([nothing.value, nothing.low, nothing.high]).toEqual([0, 0, 0]);
    expect(() => pairedBootstrap([1], [1, 2])).toThrow("pairs");
  });

  it("are the same each time", () => {
    expect(bootstrap([1, 2, 3, 4, 9], median)).toEqual(bootstrap([1, 2, 3, 4, 9], median));
  });
});

it("the interval of a fitted slope contains the true slope", () => {
  const random = new SeededRandom(3);
  const points = Array.from({ length: 40 }, (_, i) => ({ x: i, y: 7 + 2.5 * i + normal(random) }));
  const { slope, intercept, rSquare } = fitLine(points);
  expect(slope.low).toBeLessThan(2.5);
  expect(slope.high).toBeGreaterThan(2.5);
  expect(slope.high - slope.low).toBeLessThan(0.1);
  expect(intercept.value).toBeCloseTo(7, 0);
  expect(rSquare).toBeGreaterThan(0.99);
});

it("quantiles are interpolated, and the median of no values is NaN", () => {
  expect(quantile([4, 1, 3, 2], 0.5)).toBe(2.5);
  expect(quantile([5], 0.99)).toBe(5);
  expect(median([])).toBeNaN();
  expect(reduction([58], [100])).toBeCloseTo(0.42, 12);
  expect(shown({ value: 0.4213, low: 0.4, high: 0.443 }, 2)).toBe("0.42 [0.40, 0.44]");
});
