/** Draws the charts of `experiment handoffs`. */
import type { Axis, LinePanel, Panel, Point, Series } from "../../../bench/shared/picture/panel.ts";
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate } from "../../shared/estimates.ts";
import type { Row } from "../harness/experiment.ts";
import { CAUSE_BUDGET, CAUSE_FACTS } from "./causes.ts";
import { CHAIN_ARMS, WHOLE } from "./chains.ts";
import { meanCurve } from "./loss.ts";
import {
  at,
  BUDGET_SHOWN,
  type CellOfChain,
  chainCells,
  FACTS_SHOWN,
  factTokens,
  hopsOf,
  isReplayed,
  type LiveRun,
  lastHopOf,
  liveRuns,
  pipelineCurves,
  type Stitched,
  stitchedAt,
  stitchedOf,
} from "./rows.ts";
import { CHECKPOINTS } from "./sessions.ts";
import { STITCHED_ARMS } from "./stitched.ts";
import { split } from "./views.ts";

const RECALL: Axis = {
  label: "share of the required facts",
  from: 0,
  to: 1.15,
  ticks: [0, 0.25, 0.5, 0.75, 1],
};

const pointOf = (x: number, estimate: Estimate | undefined): readonly Point[] =>
  estimate === undefined ? [] : [{ x, y: estimate.value, low: estimate.low, high: estimate.high }];
const budgetOf = (arm: string): number => (arm === WHOLE ? 0 : BUDGET_SHOWN);
/** One line per arm. The arm without a budget is dashed. */
const seriesOf = (arm: string, points: readonly Point[]): Series => ({
  name: arm,
  points,
  ...(arm === WHOLE ? { as: "dashes" } : {}),
});

export function allPanels(rows: readonly Row[]): readonly Panel[] {
  const cells = chainCells(rows);
  return [
    hopsPanel(cells, liveRuns(rows)),
    factsPanel(cells, factTokens(rows)),
    causesPanel(rows),
    stitchedPanel(stitchedOf(rows)),
  ];
}

function hopsPanel(cells: readonly CellOfChain[], runs: readonly LiveRun[]): LinePanel {
  const arms = CHAIN_ARMS.map((arm) =>
    seriesOf(
      arm,
      hopsOf(cells).flatMap((hop) => pointOf(hop, at(cells, FACTS_SHOWN, arm, budgetOf(arm), hop))),
    ),
  );
  const live = runs.find(({ facts, negotiation }) => facts === FACTS_SHOWN && negotiation === "on");
  const dots = (live?.checkpoints ?? []).flatMap((hop, i) =>
    pointOf(
      hop,
      bootstrap(
        live!.chains.map(({ view }) => view[String(BUDGET_SHOWN)]![i]!),
        mean,
      ),
    ),
  );
  return {
    kind: "lines",
    title: `Seen at hop h: ${FACTS_SHOWN} facts, ${BUDGET_SHOWN} tokens`,
    x: { label: "hand-offs", scale: "log", ticks: [1, 2, 4, 8, 16, 32, 64] },
    y: RECALL,
    series: [...arms, { name: "ours, live cluster", points: dots, as: "dots" }],
    marks: [{ at: 10, axis: "x", text: "the paper's 10" }],
  };
}

function factsPanel(cells: readonly CellOfChain[], costs: ReadonlyMap<number, number>): LinePanel {
  const counts = [...costs.keys()].sort((a, b) => a - b);
  const last = lastHopOf(cells);
  const [few = 1] = counts;
  // How many facts fit, if all facts cost the same. Ignores the braces.
  const fit = Math.floor(split(BUDGET_SHOWN).factTokens / ((costs.get(few) ?? 1) / few));
  return {
    kind: "lines",
    title: `Seen at hop ${last}, by facts: ${BUDGET_SHOWN} tokens`,
    x: { label: "required facts", scale: "log", ticks: [10, 20, 50, 100, 200, 500] },
    y: RECALL,
    series: CHAIN_ARMS.map((arm) =>
      seriesOf(
        arm,
        counts.flatMap((facts) => pointOf(facts, at(cells, facts, arm, budgetOf(arm), last))),
      ),
    ),
    marks: [{ at: fit, axis: "x", text: "our facts fill their share" }],
  };
}

function causesPanel(rows: readonly Row[]): LinePanel {
  const series = [
    "all",
    "all − summary",
    "all − routing",
    "summary alone",
    "view alone",
    "routing alone",
    "none",
  ].map((name): Series => {
    const points = meanCurve(pipelineCurves(rows, name)).map((y, i) => ({ x: i + 1, y }));
    return { name, points, ...(name === "none" ? { as: "dashes" } : {}) };
  });
  return {
    kind: "lines",
    title: `What makes a chain forget (simulated, ${CAUSE_FACTS} facts, ${CAUSE_BUDGET} tokens)`,
    x: { label: "hand-offs" },
    y: RECALL,
    series,
  };
}

function stitchedPanel(stitched: Stitched): LinePanel {
  return {
    kind: "lines",
    title: `${isReplayed(stitched) ? "MultiWOZ, replayed" : "Simulated users"}, stitched: ${BUDGET_SHOWN} tokens`,
    x: { label: "transitions since the guest left" },
    y: { ...RECALL, label: "share of the guest's wishes" },
    series: STITCHED_ARMS.map((arm) =>
      seriesOf(
        arm,
        CHECKPOINTS.flatMap((since) =>
          pointOf(since, stitchedAt(stitched, arm, budgetOf(arm), since)),
        ),
      ),
    ),
  };
}
