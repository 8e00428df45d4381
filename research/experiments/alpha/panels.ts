/** The data for the picture of `experiment alpha`. Pure. */
import type { Panel, Point } from "../../../bench/shared/picture/panel.ts";
import { BETA } from "./graphs.ts";
import type { AtAlpha, Stale } from "./rows.ts";

/** Only this many seeds are drawn, because more dots would overlap. */
export const DRAWN_SEEDS = 3;

const MARKS = [
  { at: 0.5, axis: "x", text: "1/(2L)" },
  { at: 2, axis: "x", text: "2/L" },
] as const;

export function growthPanel(runs: readonly AtAlpha[]): Panel {
  const measured = (schedule: string): readonly Point[] =>
    runs
      .filter((run) => run.schedule === schedule && run.seed <= DRAWN_SEEDS)
      .map(({ alphaL, growth }) => ({ x: alphaL, y: growth }));
  const theory = Array.from({ length: 80 }, (_, i) => (i + 1) / 20);
  return {
    kind: "lines",
    title: "Growth per round",
    x: { label: "α·L", from: 0, to: 4 },
    y: { label: "distance after ÷ before; below 1 it converges", from: 0, to: 3 },
    series: [
      { name: "all at once, measured", points: measured("together"), as: "dots" },
      { name: "one agent, measured", points: measured("one"), as: "dots" },
      { name: "the mean, measured", points: measured("mean"), as: "dots" },
      { name: "theory |1 − α·L|", points: theory.map((x) => ({ x, y: Math.abs(1 - x) })) },
      {
        name: "theory |1 − α·β|",
        points: theory.map((x) => ({ x, y: Math.abs(1 - x * BETA) })),
        as: "dashes",
      },
    ],
    marks: [...MARKS, { at: 1, axis: "y", text: "" }],
  };
}

export function shrinkingPanel(runs: readonly AtAlpha[]): Panel {
  const share = (schedule: string): readonly Point[] => {
    const groups = Map.groupBy(
      runs.filter((run) => run.schedule === schedule),
      ({ alphaL }) => alphaL,
    );
    return [...groups]
      .map(([x, all]) => ({ x, y: all.filter(({ growth }) => growth < 1).length / all.length }))
      .sort((a, b) => a.x - b.x);
  };
  return {
    kind: "lines",
    title: "Share of runs that converge",
    x: { label: "α·L, or α(λd + β) if one steps at a time", from: 0, to: 4 },
    y: { label: "share of graphs", from: 0, to: 1 },
    series: [
      { name: "all at once", points: share("together") },
      { name: "one agent", points: share("one"), as: "dashes" },
      { name: "agents in turn", points: share("turns"), as: "dots" },
    ],
    marks: MARKS,
  };
}

export function stalePanel(stale: readonly Stale[]): Panel {
  return {
    kind: "lines",
    title: "The limit with a stale state, core",
    x: { label: "age of the state that is read, rounds", from: 0, to: 4, ticks: [0, 1, 2, 3, 4] },
    y: { label: "largest α·L that converges", from: 0, to: 2.2 },
    series: [
      {
        name: "measured, each graph",
        points: stale.map(({ staleness, boundary }) => ({ x: staleness, y: boundary })),
        as: "dots",
      },
      {
        name: "2 cos(τπ/(2τ + 1))",
        points: [...new Map(stale.map(({ staleness, theory }) => [staleness, theory]))].map(
          ([x, y]) => ({ x, y }),
        ),
      },
    ],
    marks: [{ at: 0.5, axis: "y", text: "1/(2L)" }],
  };
}

export function roundsPanel(
  rounds: readonly { readonly alphaL: number; readonly value: number }[],
): Panel {
  return {
    kind: "lines",
    title: "Rounds to 1 % of the distance, all at once",
    x: { label: "α·L", from: 0, to: 2.2 },
    y: { label: "rounds", scale: "log" },
    series: [
      {
        name: "slowest direction of the team",
        points: rounds.map(({ alphaL, value }) => ({ x: alphaL, y: value })),
      },
    ],
    marks: MARKS,
  };
}
