/**
 * The runs of `experiment variants` and the paper's rule, on teams whose right answers are known.
 * They need no data.
 */
import { expect, it } from "vitest";
import { measureBestChoice } from "../latency/best-choice.ts";
import { PAPERS, OURS as ROUTER } from "../latency/measure.ts";
import { paperScore } from "../latency/policies.ts";
import {
  ALONE,
  AS_WRITTEN,
  alarmsOf,
  fallOf,
  gainsOf,
  OURS,
  SPLIT,
  WAYS,
} from "../variants/runs.ts";

it("every way scores the same among equal variants, and the product leads the A/B test where one is far better", () => {
  const equal = gainsOf(
    [
      [0.5, 0.5],
      [0.7, 0.7],
    ],
    [10],
    1,
  );
  expect(WAYS.map((way) => equal[way])).toEqual(WAYS.map(() => [0.6]));
  const gains = gainsOf(
    [
      [0.2, 0.9],
      [0.3, 1],
    ],
    [100],
    1,
  );
  expect(gains[AS_WRITTEN]).toEqual([0.25]);
  for (const way of [OURS, ALONE]) expect(gains[way]?.[0]).toBeGreaterThan(gains[SPLIT]?.[0] ?? 1);
});

it("a variant that falls is stopped, and one that is better is found", async () => {
  expect(await fallOf(1)).toMatchObject({ isStopped: true });
  expect(await alarmsOf([[0.2, 0.9]], 400, 1)).toEqual({ better: 1, stopped: 0, of: 1 });
});

it("the paper's rule gives a full agent nothing, and both rules beat a random agent among ten", () => {
  expect([paperScore(0.9, 0, 0, 0), paperScore(0.9, 10, 50, 0.8)]).toEqual([0.9, 0]);
  const shares = measureBestChoice(10, 200, 1).values["true values"] as Readonly<
    Record<string, readonly number[]>
  >;
  for (const rule of [ROUTER, PAPERS]) expect(shares[rule]?.[2]).toBeGreaterThan((0.35 + 0.95) / 2);
});
