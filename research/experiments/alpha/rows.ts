/** The values in the rows of `experiment alpha`, and calculations that several parts need. Pure. */
import type { Row } from "../harness/experiment.ts";
import { boundaryOf } from "./growth.ts";

export interface UnsafeRun {
  readonly schedule: string;
  readonly graph: string;
  readonly n: number;
  readonly growth: number;
  readonly theory: number;
  readonly error: number;
}

export interface AtAlpha extends UnsafeRun {
  readonly seed: number;
  readonly alphaL: number;
}

export interface Counter {
  readonly field: string;
  readonly alphaL: number;
  readonly growth: number;
  readonly error: number;
}

export interface Policy {
  readonly policy: string;
  readonly alphaL: number;
  readonly refused: string | null;
  readonly steps: number;
  readonly finite: boolean;
  readonly normMax: number;
}

export interface Stale {
  readonly seed: number;
  readonly staleness: number;
  readonly theory: number;
  readonly boundary: number;
  readonly growthAtHalf: number;
}

/** The remaining share of the distance for "1 %". */
const LEFT = 0.01;

export const partOf = (rows: readonly Row[], part: string): readonly Row[] =>
  rows.filter(({ parameters }) => parameters["part"] === part);
export const valuesOf = <T>(
  rows: readonly Row[],
  part: string,
): readonly (T & { readonly seed: number })[] =>
  partOf(rows, part).map(({ values, seed }) => ({ ...(values as T), seed }));

/** For each graph, the α·L at which growth crosses 1. */
export function boundariesOf(runs: readonly AtAlpha[], schedule: string): readonly number[] {
  const byGraph = Map.groupBy(
    runs.filter((run) => run.schedule === schedule),
    ({ graph, seed }) => `${graph} ${seed}`,
  );
  return [...byGraph.values()].map((points) => boundaryOf(points) ?? Number.NaN);
}

export const growthErrorOf = (runs: readonly AtAlpha[]): number =>
  Math.max(...runs.filter(({ schedule }) => schedule !== "turns").map(({ error }) => error));

/** The slowest direction decides: the mean moves by α β per round, the fastest direction by α L. */
export function roundsToOnePercent(
  runs: readonly AtAlpha[],
): readonly { readonly alphaL: number; readonly value: number }[] {
  const growthsAt = Map.groupBy(
    runs.filter(({ schedule }) => schedule === "together" || schedule === "mean"),
    ({ alphaL }) => alphaL,
  );
  return [...growthsAt]
    .map(([alphaL, all]) => ({
      alphaL,
      value: Math.log(LEFT) / Math.log(Math.max(...all.map(({ growth }) => growth))),
    }))
    .filter(({ value }) => value > 0 && Number.isFinite(value))
    .sort((a, b) => a.alphaL - b.alphaL);
}

export type Boundaries = Readonly<Record<"together" | "one" | "turns", readonly number[]>>;
