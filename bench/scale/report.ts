/** The tables and the picture of `bench scale`. */

import { drawPicture } from "../shared/picture/draw-picture.ts";
import { median, medianAndRange } from "../shared/statistics.ts";
import { renderTable } from "../shared/table.ts";
import { CURVES, type CurvePoint } from "./curves.ts";
import type { LeaderPoint } from "./leaders.ts";
import { type LoadResult, listShares } from "./load.ts";
import type { MessageCosts } from "./messages.ts";
import type { ScaleOptions } from "./options.ts";

/** The points of each run. All runs have the same points, in the same order. */
export type Runs<Point> = readonly (readonly Point[])[];

/** One point in all runs. */
interface Summary<Point> {
  /** From the run with the median rate. */
  readonly typical: Point;
  readonly points: readonly Point[];
  readonly rates: readonly number[];
  /** Each rate divided by that of the first point of the same run. */
  readonly ratios: readonly number[];
}

const ROLES = ["worker", "leader", "follower", "NATS", "users and model"];

const percent = (share: number): string => (100 * share).toFixed(1);

function summarize<Point extends LoadResult>(runs: Runs<Point>): readonly Summary<Point>[] {
  return (runs[0] ?? []).map((first, at) => {
    const points = runs.map((run) => run[at] ?? first);
    const rates = points.map(({ answersPerSecond }) => answersPerSecond);
    const sorted = points.toSorted((a, b) => a.answersPerSecond - b.answersPerSecond);
    return {
      typical: sorted[Math.floor(sorted.length / 2)] ?? first,
      points,
      rates,
      ratios: rates.map((rate, n) => rate / Number(runs[n]?.[0]?.answersPerSecond)),
    };
  });
}

const summarizeCurve = (
  runs: Runs<CurvePoint>,
  curve: CurvePoint["throttled"],
): readonly Summary<CurvePoint>[] =>
  summarize(runs.map((run) => run.filter(({ throttled }) => throttled === curve)));

const listRoleShares = (result: LoadResult): readonly string[] =>
  ROLES.map((role) => listShares(result, role).map(percent).join(", "));

const describeSetup = ({ share, seconds, repeats, ...options }: ScaleOptions): string =>
  `A worker gets ${percent(share)} % of a core, and a throttled coordinator ${percent(options["coordinator-share"])} %. ` +
  `The model is simulated. Each point is ${repeats === 1 ? "one run" : `the median of ${repeats} runs`} of ${seconds} s.`;

export function renderCurves(runs: Runs<CurvePoint>, options: ScaleOptions): string {
  const rows = CURVES.flatMap((curve) =>
    summarizeCurve(runs, curve).map(({ typical, points, rates, ratios }) => [
      curve,
      typical.workers,
      medianAndRange(rates, 1),
      medianAndRange(ratios, 2),
      [...new Set(points.map(({ limit }) => limit))].sort().join(" or "),
      ...listRoleShares(typical),
    ]),
  );
  const head = ["throttled", "workers", "answers a second", "against the fewest", "limit"];
  return `${renderTable([...head, ...ROLES.map((role) => `${role}, %`)], rows)}\n\n${describeSetup(options)}`;
}

export function drawCurves(runs: Runs<CurvePoint>, options: ScaleOptions): string {
  const to = 1.1 * Math.max(...runs.flat().map(({ answersPerSecond }) => answersPerSecond));
  return drawPicture({
    title: "Answers by the number of workers",
    description:
      "The answers a second with throttled workers, and with throttled coordinators too.",
    caption: `${describeSetup(options)} The band is the range of the runs.`,
    panels: CURVES.map((curve) => ({
      kind: "lines",
      title: `Throttled ${curve}`,
      x: { label: "workers", ticks: options.workers },
      y: { label: "answers a second", to },
      series: [
        {
          name: "measured",
          points: summarizeCurve(runs, curve).map(({ typical, rates }) => ({
            x: typical.workers,
            y: median(rates),
            low: Math.min(...rates),
            high: Math.max(...rates),
          })),
        },
      ],
    })),
  });
}

const formatLeaderShares = (point: LeaderPoint): string =>
  listShares(point, "leader").map(percent).join(", ");

/** Later points also get their ratio to the first. */
export function renderLeaders(runs: Runs<LeaderPoint>): string {
  return renderTable(
    ["cells", "users", "answers a second", "against the first row", "leader, % of a core"],
    summarize(runs).map(({ typical, rates, ratios }) => [
      typical.cells,
      typical.users,
      medianAndRange(rates, 1),
      medianAndRange(ratios, 2),
      formatLeaderShares(typical),
    ]),
  );
}

export function renderCeiling(runs: Runs<LeaderPoint>): string {
  return renderTable(
    ["", "leader, % of a core", "answers a second", "the same for a whole core"],
    summarize(runs).map(({ typical, points, rates }) => [
      typical.callsTool ? "an answer with a tool call (two rounds)" : "an answer",
      formatLeaderShares(typical),
      medianAndRange(rates, 1),
      medianAndRange(
        points.map((point) => point.answersPerSecond / Number(listShares(point, "leader")[0])),
      ),
    ]),
  );
}

/** Later releases also get their ratio to the first. */
export function renderMessages(costs: readonly MessageCosts[]): string {
  const rows = Object.entries(costs[0]?.figures ?? {}).map(([figure, first]) => [
    figure,
    first.toFixed(1),
    ...costs.slice(1).map(({ figures }) => {
      const value = Number(figures[figure]);
      return `${value.toFixed(1)} (${(value / first).toFixed(2)})`;
    }),
  ]);
  return renderTable(["", ...costs.map(({ release }) => release)], rows);
}
