/**
 * Tests the calculations of `experiment alpha` on known numbers: the theory that it compares with,
 * and how it finds growth and boundaries in rows.
 */
import { join } from "node:path";
import { SeededRandom } from "@triad/testkit";
import { describe, expect, it } from "vitest";
import { experiment } from "../alpha/experiment.ts";
import {
  BETA,
  degreesOf,
  fieldMatrix,
  graphsOf,
  LAMBDA,
  scaledToL,
  scaledToStiffness,
} from "../alpha/graphs.ts";
import { boundaryOf, growthOf, growthOfRotation } from "../alpha/growth.ts";
import { staleGrowth, staleTheory } from "../alpha/stale.ts";
import { eigenpairs } from "../alpha/symmetric-eigen.ts";
import { readRows } from "../harness/raw-rows.ts";
import { PUBLISHED } from "../page.ts";

describe("the calculated theory", () => {
  it("has eigenpairs that fit the matrix, in ascending order, with vectors of length 1", () => {
    const random = new SeededRandom(1);
    for (let run = 0; run < 50; run++) {
      const n = random.integer(1, 8);
      const matrix = Array.from({ length: n }, () => new Array<number>(n).fill(0));
      for (let i = 0; i < n; i++)
        for (let j = 0; j <= i; j++) matrix[i]![j] = matrix[j]![i] = random.between(-1, 1);
      const pairs = eigenpairs(matrix);
      expect(pairs.map(({ value }) => value)).toEqual(
        pairs.map(({ value }) => value).toSorted((a, b) => a - b),
      );
      for (const { value, vector } of pairs) {
        expect(Math.hypot(...vector)).toBeCloseTo(1, 12);
        for (const [i, row] of matrix.entries())
          expect(row.reduce((sum, x, j) => sum + x * vector[j]!, 0)).toBeCloseTo(
            value * vector[i]!,
            10,
          );
      }
    }
  });

  it("has as many graphs as requested, all connected, symmetric and correctly scaled", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const graphs = graphsOf(seed, 3);
      expect(graphs).toHaveLength(3);
      expect(graphsOf(seed, 2)).toEqual(graphs.slice(0, 2));
      for (const graph of graphs) {
        const pairs = eigenpairs(fieldMatrix(scaledToL(graph).weights));
        expect(pairs.at(-1)!.value).toBeCloseTo(1, 12);
        // Exactly one eigenvalue equals β, so the graph has one component.
        expect(pairs[0]!.value).toBeCloseTo(BETA, 12);
        expect(pairs[1]!.value).toBeGreaterThan(BETA + 1e-6);
        expect(
          LAMBDA * Math.max(...degreesOf(scaledToStiffness(graph).weights)) + BETA,
        ).toBeCloseTo(1, 12);
        for (const [i, row] of graph.weights.entries())
          for (const [j, weight] of row.entries()) expect(weight).toBe(graph.weights[j]![i]);
      }
    }
  });

  it("has the right stability limits for stale rounds, and the error grows just above each", () => {
    expect([0, 1, 2, 3, 4].map((staleness) => Number(staleTheory(staleness).toFixed(3)))).toEqual([
      2, 1, 0.618, 0.445, 0.347,
    ]);
    const { weights } = scaledToL(graphsOf(3, 1)[0]!);
    const start = weights.map((_, i) => Math.cos(3 * i));
    for (const staleness of [0, 3]) {
      expect(
        staleGrowth(weights, BETA, 0.98 * staleTheory(staleness), staleness, start),
      ).toBeLessThan(1);
      expect(
        staleGrowth(weights, BETA, 1.02 * staleTheory(staleness), staleness, start),
      ).toBeGreaterThan(1);
    }
  });
});

describe("the growth of float32 rows", () => {
  const series = (growth: number, rounds: number, fixed: number): number[] =>
    Array.from({ length: rounds + 1 }, (_, t) =>
      Math.fround(fixed - fixed * growth ** t * (growth > 1 ? 1 : (-1) ** t)),
    );

  it("is measured to 1e-6, and constant rows at the end don't change it", () => {
    for (const growth of [0, 0.05, 0.5, 0.9, 0.99, 1.01, 1.5, 3]) {
      expect(
        Math.abs(growthOf(series(growth, 30, 0.0123), Math.fround(0.0123)).perRound - growth),
        String(growth),
      ).toBeLessThan(1e-6);
    }
    const refused = series(3, 20, 0.01);
    expect(growthOf([...refused, refused.at(-1)!, refused.at(-1)!], 0.01).perRound).toBeCloseTo(
      3,
      6,
    );
  });

  it("of a rotation is the modulus of its eigenvalues", () => {
    for (const modulus of [0.9, 1.00125, 1.2]) {
      const turning = Array.from({ length: 60 }, (_, t) =>
        Math.fround(0.5 * modulus ** t * Math.cos(0.3 * t + 0.2)),
      );
      expect(Math.abs(growthOfRotation(turning).perRound - modulus)).toBeLessThan(1e-6);
    }
  });

  it("has its boundary where it crosses 1 for the last time", () => {
    const points = [0.5, 1.9, 1.99, 2.01, 3].map((alphaL) => ({
      alphaL,
      growth: Math.abs(1 - alphaL),
    }));
    expect(boundaryOf(points)).toBeCloseTo(2, 3);
    expect(boundaryOf(points.toReversed())).toBeCloseTo(2, 3);
    expect(boundaryOf(points.slice(0, 3))).toBeUndefined();
  });
});

describe("the summary of the published rows", () => {
  const rows = readRows(join(PUBLISHED, "alpha.jsonl.gz"));
  const failedWithout = (part: string): readonly string[] =>
    experiment
      .summarise(rows.filter(({ parameters }) => parameters["part"] !== part))
      .checks.filter(({ holds }) => !holds)
      .map(({ what }) => what);

  it("passes all checks, and fails the checks of a part that was not measured", () => {
    expect(failedWithout("nothing")).toEqual([]);
    expect(failedWithout("counter-examples")).toEqual([expect.stringContaining("critique cycle")]);
    expect(failedWithout("policies")).toEqual([
      expect.stringContaining("reject refuses"),
      expect.stringContaining("reject and clamp"),
    ]);
    expect(failedWithout("stale")).toHaveLength(6);
  });

  it("states the tested range, the error of the growth, and the sizes of the teams", () => {
    const { sentence, picture } = experiment.summarise(rows);
    expect(sentence).toContain("every tested α·L (0.05 … 0.49)");
    expect(sentence).toMatch(
      /by the factor \|1 − α·L\| per round, with an error of at most \de-[78]/,
    );
    expect(picture.caption).toContain("3 to 8 agents");
  });
});

it("the plan names each cell once, and keeps its cells when there are more seeds", async () => {
  for (const profile of ["quick", "default", "full"] as const) {
    const { cells } = await experiment.plan({ profile, seeds: 20, flags: {} });
    const ids = cells.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    const fewer = (await experiment.plan({ profile, seeds: 10, flags: {} })).cells.map(
      ({ id }) => id,
    );
    expect(fewer.filter((id) => !ids.includes(id))).toEqual([]);
  }
});
