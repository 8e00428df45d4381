/** The tables of `experiment memory`. */
import { mean } from "../../../bench/shared/statistics.ts";
import { type Estimate, type Line, shown } from "../../shared/estimates.ts";
import type { Table } from "../harness/experiment.ts";
import { efficiencyOf } from "./linearity.ts";
import { type Crowd, isAlone, registeredIn } from "./rows.ts";

export const KIB_PER_MIB = 1_024;

export interface Lines {
  /** Memory over the number of agents in the team. No agent is active while the cluster is idle. */
  readonly idle: Line;
  /** Memory over the number of active agents, for clusters without idle agents. */
  readonly peak: Line;
}

/** One cluster is not enough for a line. */
const stated = (estimate: Estimate, unit: string): string =>
  Number.isFinite(estimate.value) ? shown(estimate, 0, unit) : "not known";

export const kib = ({ value, low, high }: Estimate): string =>
  stated({ value: value * KIB_PER_MIB, low: low * KIB_PER_MIB, high: high * KIB_PER_MIB }, " KiB");

/** Slopes in KiB per agent and intercepts in MiB, with intervals from resampling whole clusters. */
export function regressionTable(crowds: readonly Crowd[], lines: Lines): Table {
  const rowOf = (
    what: string,
    { slope, intercept, rSquare }: Line,
    clusters: number,
  ): readonly string[] => [
    ...[
      what,
      kib(slope),
      stated(intercept, " MiB"),
      Number.isFinite(rSquare) ? rSquare.toFixed(3) : "not known",
      String(clusters),
    ],
  ];
  return {
    title:
      "Regression of the resident memory of all processes on agents: one point per cluster, intervals by resampling clusters; models simulated by waiting",
    columns: [
      "memory",
      "one more agent [95 %]",
      "no agents, by the regression [95 %]",
      "R²",
      "clusters",
    ],
    rows: [
      rowOf("idle, on registered agents", lines.idle, crowds.length),
      rowOf("at the peak under load, on active agents", lines.peak, crowds.filter(isAlone).length),
    ],
  };
}

type Column = readonly [title: string, read: (crowd: Crowd) => number | undefined, digits: number];

const MEMORY: readonly Column[] = [
  ["state, bytes per registered agent", (crowd) => crowd.stateBytes / registeredIn(crowd), 0],
  ["idle, MiB", ({ idleMib }) => idleMib, 0],
  ["peak under load, MiB", ({ peakMib }) => peakMib, 0],
  ["afterwards, MiB", ({ afterMib }) => afterMib, 0],
];
const PACE: readonly Column[] = [
  ["steps per second", ({ stepsPerSecond }) => stepsPerSecond, 1],
  ["if hand-offs took no time", ({ waitingPerSecond }) => waitingPerSecond, 0],
  ["efficiency", efficiencyOf, 2],
  ["processor ms per step, whole cluster", ({ processorMsPerStep }) => processorMsPerStep, 2],
  ["steps", ({ steps }) => steps, 0],
  ["processors idle before", ({ processorsIdle }) => processorsIdle, 2],
  ["other work under load", ({ processorsOther }) => processorsOther, 2],
];

/** One row of means per group of clusters. Leaves out columns that are missing in some rows. */
function meansTable(
  title: string,
  columns: readonly Column[],
  groups: readonly (readonly Crowd[])[],
): Table {
  const known = columns.filter(([, read]) =>
    groups.flat().every((crowd) => read(crowd) !== undefined),
  );
  return {
    title,
    columns: [...known.map(([name]) => name), "clusters"],
    rows: groups.map((same) => [
      ...known.map(([, read, digits]) =>
        mean(same.map((crowd) => read(crowd) ?? Number.NaN)).toFixed(digits),
      ),
      String(same.length),
    ]),
  };
}

export function crowdTable(alone: readonly Crowd[], counts: readonly number[]): Table {
  const columns: readonly Column[] = [
    ["agents, all active", ({ agents }) => agents, 0],
    ["triples registered", ({ triples }) => triples, 0],
    ...MEMORY,
    ["MiB per agent under load", ({ peakMib, agents }) => peakMib / agents, 2],
    ...PACE,
  ];
  const groups = counts.map((agents) => alone.filter((crowd) => crowd.agents === agents));
  return meansTable(
    `Memory of all processes, and throughput: ${alone.length} live clusters, one per seed; models simulated by waiting`,
    columns,
    groups,
  );
}

export function tabulateInstructed(crowds: readonly Crowd[]): Table {
  return meansTable(
    "Agents with `instructions`; a simulated model in the workers waits, and then hands off",
    [["agents, all active", ({ agents }) => agents, 0], ...MEMORY, ...PACE],
    crowds.map((crowd) => [crowd]),
  );
}

/**
 * Clusters of a large team, each above the same number of active agents alone if that was measured.
 */
export function registeredTable(crowds: readonly Crowd[]): Table | undefined {
  const among = crowds.filter((crowd) => !isAlone(crowd));
  if (among.length === 0) return undefined;
  const active = [...new Set(among.map(({ agents }) => agents))].sort((a, b) => a - b);
  const teams = [...new Set(among.map(registeredIn))].sort((a, b) => b - a);
  const groups = active.flatMap((agents) => [
    ...teams.map((team) =>
      among.filter((crowd) => crowd.agents === agents && registeredIn(crowd) === team),
    ),
    crowds.filter((crowd) => crowd.agents === agents && isAlone(crowd)),
  ]);
  return meansTable(
    "Registered but inactive agents: the same active agents in a large team and alone; models simulated by waiting",
    [
      ["agents registered", registeredIn, 0],
      ["of them active", ({ agents }) => agents, 0],
      ...MEMORY,
      ...PACE,
    ],
    groups.filter((group) => group.length > 0),
  );
}

/**
 * Sums memory by kind of process, because the names of leaders and followers differ between
 * clusters.
 */
export function processTable(crowds: readonly Crowd[]): Table {
  const kinds = ["supervisor", "nats-server", "leader", "follower", "worker"] as const;
  const sumOf = (byProcess: Crowd["idle"], kind: string): number =>
    Object.entries(byProcess).reduce(
      (sum, [name, mib]) => (name.startsWith(kind) ? sum + mib : sum),
      0,
    );
  return {
    title: `Resident memory by process at ${crowds[0]!.agents} agents, MiB: ${crowds.length === 1 ? "one cluster" : `means of ${crowds.length} clusters`}; models simulated by waiting`,
    columns: ["process", "idle", "at the peak"],
    rows: kinds.map((kind) => [
      kind === "follower" || kind === "worker" ? `${kind}s, two` : kind,
      ...[
        mean(crowds.map(({ idle }) => sumOf(idle, kind))).toFixed(0),
        mean(crowds.map(({ peak }) => sumOf(peak, kind))).toFixed(0),
      ],
    ]),
  };
}
