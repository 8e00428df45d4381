/** The shares of new conversations that variants keep, whatever their scores are. */
import { expect, it } from "vitest";
import { type Belief, sharesOf } from "../../src/rules/variants/beliefs.ts";
import { NO_EVIDENCE } from "../../src/rules/variants/evidence.ts";

function belief(count: number, mean: number): Belief {
  const evidence = { ...NO_EVIDENCE, count, sum: count * mean, squares: count * mean };
  return { evidence, gain: mean - 0.5, isStopped: false, neighbours: [0, 0] };
}

it("the prompt as written and the variant with the fewest scores each keep one conversation in twenty", () => {
  const shares = sharesOf([belief(1_000, 0), belief(1_000, 1), belief(500, 0), belief(800, 0)]);
  expect(shares).toEqual([0.05, 0.9, 0.05, 0].map((share) => expect.closeTo(share, 3)));
});
