/** Reads the rows of `experiment handoffs` as curves, for its tables, checks and charts. */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate } from "../../shared/estimates.ts";
import type { Row } from "../harness/experiment.ts";
import { BUDGETS, WHOLE } from "./chains.ts";
import type { LiveChain, Negotiation } from "./live.ts";
import { sumKey } from "./stitched.ts";
import { DEFAULT_VIEWS } from "./views.ts";

export type Metric = "view" | "wrong" | "detail" | "tokens";

export interface CellOfChain {
  readonly seed: number;
  readonly facts: number;
  readonly arm: string;
  readonly budget: number;
  readonly checkpoints: readonly number[];
  readonly curve: Readonly<Record<Metric, readonly number[]>>;
}

export interface LiveRun {
  readonly facts: number;
  readonly negotiation: Negotiation;
  readonly checkpoints: readonly number[];
  readonly chains: readonly LiveChain[];
}

interface Sum {
  readonly found: number;
  readonly wanted: number;
  readonly tokens: number;
  readonly views: number;
}

export interface Stitched {
  readonly data: string;
  readonly sessions: number;
  readonly utterances: number;
  readonly transitions: number;
  /** One entry per seed. */
  readonly units: readonly Readonly<Record<string, Sum>>[];
}

export const partOf = (rows: readonly Row[], part: string): readonly Row[] =>
  rows.filter(({ parameters }) => parameters["part"] === part);

/**
 * The number of facts that tables, charts and the summary show. They fit the facts' share of 512
 * tokens, but not of 128.
 */
export const FACTS_SHOWN = 20;
export const BUDGET_SHOWN = 512;

/** Formats a share: ".82", "1.00", or a dash if nothing was measured. */
export function shareText(value: number | undefined, digits: number): string {
  return value === undefined || Number.isNaN(value)
    ? "–"
    : value.toFixed(digits).replace(/^0\./, ".");
}

/** An arm's budgets. The whole transcript has none; its rows say 0. */
export function budgetsOf(arm: string): readonly number[] {
  const own = DEFAULT_VIEWS[arm]?.budget;
  return arm === WHOLE ? [0] : own === undefined ? BUDGETS : [own];
}

export function hopsOf(cells: readonly CellOfChain[]): readonly number[] {
  return [...new Set(cells.flatMap(({ checkpoints }) => checkpoints))].sort((a, b) => a - b);
}

export const lastHopOf = (cells: readonly CellOfChain[]): number => Math.max(...hopsOf(cells));

export function chainCells(rows: readonly Row[]): readonly CellOfChain[] {
  return partOf(rows, "chain").flatMap(({ seed, parameters, values }) =>
    Object.entries(
      values["arms"] as unknown as Record<string, Record<string, CellOfChain["curve"]>>,
    ).flatMap(([arm, byBudget]) =>
      Object.entries(byBudget).map(([budget, curve]) => ({
        seed,
        facts: Number(parameters["facts"]),
        arm,
        budget: Number(budget),
        curve,
        checkpoints: parameters["checkpoints"] as readonly number[],
      })),
    ),
  );
}

/** The most tokens that the facts take as JSON over all hops and seeds, by number of facts. */
export function factTokens(rows: readonly Row[]): ReadonlyMap<number, number> {
  const costs = new Map<number, number>();
  for (const { parameters, values } of partOf(rows, "chain")) {
    const tokens = values["factJsonTokens"] as readonly number[] | undefined;
    const facts = Number(parameters["facts"]);
    if (tokens !== undefined) costs.set(facts, Math.max(costs.get(facts) ?? 0, ...tokens));
  }
  return costs;
}

/** A metric of an arm at one hop, estimated over seeds; undefined if nothing was measured. */
export function at(
  cells: readonly CellOfChain[],
  facts: number,
  arm: string,
  budget: number,
  hop: number,
  metric: Metric = "view",
): Estimate | undefined {
  const values = cells
    .filter((cell) => cell.facts === facts && cell.arm === arm && cell.budget === budget)
    .flatMap(({ checkpoints, curve }) => curve[metric][checkpoints.indexOf(hop)] ?? []);
  return values.length === 0 ? undefined : bootstrap(values, mean);
}

/** One pipeline's recall by hop, one list per seed. */
export function pipelineCurves(
  rows: readonly Row[],
  pipeline: string,
): readonly (readonly number[])[] {
  return partOf(rows, "causes").map(
    ({ values }) => (values["recall"] as unknown as Record<string, readonly number[]>)[pipeline]!,
  );
}

export function liveRuns(rows: readonly Row[]): readonly LiveRun[] {
  return partOf(rows, "live").map(({ parameters, values }) => ({
    facts: Number(parameters["facts"]),
    negotiation: parameters["negotiation"] as Negotiation,
    checkpoints: parameters["checkpoints"] as readonly number[],
    chains: values["chains"] as unknown as readonly LiveChain[],
  }));
}

export function stitchedOf(rows: readonly Row[]): Stitched {
  const parts = partOf(rows, "stitched");
  const units = [...Map.groupBy(parts, ({ seed }) => seed).values()].map(
    (ofSeed) =>
      Object.assign({}, ...ofSeed.map(({ values }) => values["sums"])) as Readonly<
        Record<string, Sum>
      >,
  );
  const exact = parts.filter(({ row }) => row === 1);
  const total = (name: string): number =>
    exact.reduce((sum, { values }) => sum + Number(values[name]), 0);
  return {
    data: [...new Set(exact.map(({ values }) => String(values["data"])))].join(", "),
    sessions: total("sessions"),
    utterances: total("utterances"),
    transitions: total("transitions"),
    units,
  };
}

/** Whether the dialogues are recordings rather than simulated. */
export const isReplayed = ({ data }: Stitched): boolean => data === "multiwoz21";

/**
 * The share of wanted values that were found, over all sessions; undefined if no session got this
 * far.
 */
export function stitchedAt(
  { units }: Stitched,
  arm: string,
  budget: number,
  since: number | "end",
): Estimate | undefined {
  const sums = units.flatMap((unit) => unit[sumKey(arm, budget, since)] ?? []);
  if (sums.length === 0) return undefined;
  return bootstrap(
    sums,
    (sample) =>
      sample.reduce((sum, { found }) => sum + found, 0) /
      sample.reduce((sum, { wanted }) => sum + wanted, 0),
  );
}

export function stitchedTokens({ units }: Stitched, arm: string, budget: number): number {
  const sums = units.flatMap((unit) => unit[sumKey(arm, budget, "end")] ?? []);
  return (
    sums.reduce((sum, { tokens }) => sum + tokens, 0) /
    sums.reduce((sum, { views }) => sum + views, 0)
  );
}
