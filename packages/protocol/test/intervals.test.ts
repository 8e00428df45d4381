import { expect, it } from "vitest";
import {
  comparisonOf,
  differenceInterval,
  intervalWords,
  meanInterval,
  type ScoreSums,
  sumsOf,
} from "../src/team/intervals.ts";

const shareOf = (ones: number, count: number): ScoreSums => ({ count, sum: ones, squares: ones });

it.each([0.05, 0.5, 0.9])(
  "calls one of two sides with the chance %f different in at most 5 %% of runs, with a look after each score",
  (chance) => {
    let seed = 1;
    const random = (): number => {
      seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
      return seed / 2 ** 32;
    };
    const isFooled = (): boolean => {
      const sides = [shareOf(0, 0), shareOf(0, 0)] as [ScoreSums, ScoreSums];
      for (let i = 0; i < 2_000; i++) {
        const k = random() < 0.1 ? 0 : 1;
        sides[k] = shareOf(sides[k].sum + Number(random() < chance), sides[k].count + 1);
        if (["better", "worse"].includes(comparisonOf(differenceInterval(...sides)))) return true;
      }
      return false;
    };
    expect(Array.from({ length: 300 }, isFooled).filter(Boolean).length).toBeLessThanOrEqual(15);
  },
);

it("says only what the numbers carry", () => {
  const compare = (a: ScoreSums, b: ScoreSums, together = 1) =>
    comparisonOf(differenceInterval(a, b, together));
  expect(compare(shareOf(4, 4), shareOf(0, 400))).toBe("learning");
  expect(compare(shareOf(80, 100), shareOf(55, 100))).toBe("better");
  expect(compare(shareOf(80, 100), shareOf(55, 100), 100)).toBe("learning");
  expect(compare(shareOf(55, 100), shareOf(80, 100))).toBe("worse");
  expect(compare(shareOf(4_000, 5_000), shareOf(4_010, 5_000))).toBe("no difference");
  expect(compare(shareOf(0, 0), shareOf(1, 1))).toBe("learning");
});

it("keeps an interval within what a mean can be", () => {
  expect(meanInterval(sumsOf([1, 1]))).toEqual({ mean: 1, low: 0, high: 1 });
  expect(
    intervalWords(meanInterval(sumsOf([-1, 0]), 1, -1) ?? { mean: 0, low: 0, high: 0 }, true),
  ).toBe("-0.50 (-1.00 to +1.00)");
});
