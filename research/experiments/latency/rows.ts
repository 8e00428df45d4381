/** Reads the rows of `experiment latency` as runs, for its tables, checks and charts. */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, pairedBootstrap, reduction } from "../../shared/estimates.ts";
import type { Row } from "../harness/experiment.ts";
import { METRICS, type Metric, OURS } from "./measure.ts";
import { SIMPLE } from "./policies.ts";
import type { RealChain } from "./real.ts";
import type { Spread } from "./world.ts";

export interface Group {
  readonly speeds: Spread;
  readonly skills: Spread;
  readonly load: number;
  readonly pool: number;
  readonly chain: number;
  /** The numbers of each policy: one list per seed, in the order of METRICS. */
  readonly policies: Readonly<Record<string, readonly (readonly number[])[]>>;
}

interface Run {
  readonly pool: number;
  readonly chain: number;
  readonly policies: Readonly<Record<string, readonly number[]>>;
}

const runsOf = (row: Row): readonly Run[] => row.values["runs"] as unknown as readonly Run[];

function merged(runs: readonly Run[]): Group["policies"] {
  const names = Object.keys(runs[0]?.policies ?? {});
  return Object.fromEntries(
    names.map((name) => [name, runs.map(({ policies }) => policies[name]!)]),
  );
}

export function groupsOf(rows: readonly Row[]): readonly Group[] {
  const virtual = rows.filter(({ parameters }) => parameters["part"] === "virtual");
  const settings = Map.groupBy(
    virtual,
    ({ parameters: { speeds, skills, load } }) => `${speeds} ${skills} ${load}`,
  );
  return [...settings.values()].flatMap((ofSetting) => {
    const { speeds, skills, load } = ofSetting[0]!.parameters as unknown as Pick<
      Group,
      "speeds" | "skills" | "load"
    >;
    return runsOf(ofSetting[0]!).map(({ pool, chain }): Group => {
      const runs = ofSetting.map(
        (row) => runsOf(row).find((run) => run.pool === pool && run.chain === chain)!,
      );
      return { speeds, skills, load, pool, chain, policies: merged(runs) };
    });
  });
}

/** The source of the answer lengths if no recordings were found. */
export const TRACE = "trace";

export interface LengthsGroup extends Group {
  readonly lengths: string;
}

export function lengthsOf(rows: readonly Row[]): readonly LengthsGroup[] {
  const all = rows.filter(({ parameters }) => parameters["part"] === "lengths");
  return [...Map.groupBy(all, ({ values }) => String(values["speeds"])).values()].map(
    (same): LengthsGroup => {
      const runs = same.map((row) => runsOf(row)[0]!);
      const { pool, chain } = runs[0]!;
      const { speeds, lengths } = same[0]!.values as unknown as {
        readonly speeds: Spread;
        readonly lengths: string;
      };
      return { speeds, skills: "mixed", load: 0.6, pool, chain, lengths, policies: merged(runs) };
    },
  );
}

export interface LiveRun {
  readonly name: string;
  readonly tasks: number;
  readonly timeScale: number;
  readonly loneHopMs: number;
  readonly benchHopMs: number;
  /** Real sleep time divided by the intended time. Above 1 if timers fire late. */
  readonly sleptOverAsked: number;
  /** The whole machine's load average, including other work. */
  readonly loadAverage: number;
  readonly live: readonly number[];
  readonly virtualAtMeasuredHop: readonly number[];
  readonly virtualAtBenchHop: readonly number[];
  readonly virtualLeastLoaded: readonly number[];
}

export function liveRunsOf(rows: readonly Row[]): readonly LiveRun[] {
  return rows
    .filter(({ parameters }) => parameters["part"] === "live")
    .map(({ parameters: { speeds, skills, load, pool, chain, tasks, timeScale }, values }) => ({
      ...(values as unknown as Omit<LiveRun, "name" | "tasks" | "timeScale">),

      name: `pool ${pool}, chain ${chain}, speeds ${speeds}, skills ${skills}, load ${load}, 1/${timeScale}`,
      tasks: Number(tasks),
      timeScale: Number(timeScale),
    }));
}

export interface RealRuns {
  readonly model: string;
  /** The chains of each seed. */
  readonly seeds: readonly (readonly RealChain[])[];
}

/** Undefined if no real model was used. */
export function realRunsOf(rows: readonly Row[]): RealRuns | undefined {
  const real = rows.filter(({ parameters }) => parameters["part"] === "real");
  if (real.length === 0) return undefined;
  return {
    model: String(real[0]!.parameters["model"]),
    seeds: real.map(({ values }) => values["chains"] as unknown as readonly RealChain[]),
  };
}

export const metricOf = (numbers: readonly number[], metric: Metric): number =>
  numbers[METRICS.indexOf(metric)]!;

/** One value per seed. */
export function seedsOf(
  { policies }: Group,
  policy: string,
  metric: Metric = "meanMs",
): readonly number[] {
  return policies[policy]!.map((numbers) => metricOf(numbers, metric));
}

export const meanOf = (group: Group, policy: string, metric: Metric = "meanMs"): number =>
  mean(seedsOf(group, policy, metric));
export const estimateOf = (group: Group, policy: string): Estimate =>
  bootstrap(seedsOf(group, policy), mean);

/** How much a policy reduces the mean latency of a baseline. Negative if it takes longer. */
export function reductionOf(group: Group, baseline: string, policy: string = OURS): Estimate {
  return pairedBootstrap(seedsOf(group, policy), seedsOf(group, baseline), reduction);
}

/** The simple rule with the lowest mean latency in this setting. */
export function bestSimple(group: Group): string {
  return SIMPLE.reduce<string>(
    (best, name) => (meanOf(group, name) < meanOf(group, best) ? name : best),
    SIMPLE[0],
  );
}

/**
 * The causes of a difference in mean latency, as shares of the baseline's mean. They add up to the
 * reduction.
 */
export interface Decomposition {
  readonly retries: number;
  readonly queueing: number;
  readonly models: number;
  readonly hops: number;
}

/**
 * Service time is attempts × time per attempt. To split the difference of the two products, each
 * factor's difference is multiplied by the mean of the other factor.
 */
export function decomposed(group: Group, baseline: string, policy: string = OURS): Decomposition {
  const of = (name: string, metric: Metric): number => meanOf(group, name, metric);
  const whole = of(baseline, "meanMs");
  const lost = (metric: Metric): number => of(baseline, metric) - of(policy, metric);
  const perAttempt = (name: string): number => of(name, "serviceMs") / of(name, "attempts");
  return {
    retries:
      (lost("attempts") * ((perAttempt(baseline) + perAttempt(policy)) / 2) + lost("backoffMs")) /
      whole,
    queueing: lost("waitingMs") / whole,
    models:
      ((perAttempt(baseline) - perAttempt(policy)) *
        ((of(baseline, "attempts") + of(policy, "attempts")) / 2)) /
      whole,
    hops: lost("hopMs") / whole,
  };
}

/** The sizes of a pool and a chain. */
export type Shape = readonly [pool: number, chain: number];
/**
 * The size at which the other sizes are compared, and at which parts of the router are disabled.
 */
export const REFERENCE: Shape = [6, 6];

/** Describes the range of chain and pool sizes in words. */
export function sizesOf(groups: readonly Group[]): string {
  const range = (read: (group: Group) => number): string => {
    const [least, most] = [Math.min(...groups.map(read)), Math.max(...groups.map(read))];
    return least === most ? String(least) : `${least} to ${most}`;
  };
  return `chains of ${range(({ chain }) => chain)}, pools of ${range(({ pool }) => pool)}`;
}

export const isAt = (group: Group, [pool, chain]: Shape): boolean =>
  group.pool === pool && group.chain === chain;
export const nameOf = ({ speeds, skills, load }: Group): string =>
  `speeds ${speeds}, skills ${skills}, load ${load}`;
