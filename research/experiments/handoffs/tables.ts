/** The tables of `experiment handoffs`. Every title must say who reads and who speaks. */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, shown } from "../../shared/estimates.ts";
import type { Row, Table } from "../harness/experiment.ts";
import { CAUSE_BUDGET, CAUSE_FACTS, CAUSE_KEEP, CAUSE_ROUTING_ERROR, PIPELINES } from "./causes.ts";
import { BUDGETS, CHAIN_ARMS, SUMMARY_KEEP } from "./chains.ts";
import { lossOf, meanCurve } from "./loss.ts";
import {
  at,
  budgetsOf,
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
  shareText,
  stitchedAt,
  stitchedOf,
  stitchedTokens,
} from "./rows.ts";
import { STITCHED_ARMS } from "./stitched.ts";
import { DEFAULT_VIEWS, split } from "./views.ts";

const DIGITS = 3;
const share = (value: number | undefined): string => shareText(value, DIGITS);
const point = (estimate: Estimate | undefined): string => share(estimate?.value);
const spread = (estimate: Estimate | undefined): string =>
  estimate === undefined ? "–" : shown(estimate, 2);

function armRows(
  arms: readonly string[],
): readonly { readonly arm: string; readonly budget: number; readonly names: readonly string[] }[] {
  return arms.flatMap((arm) =>
    budgetsOf(arm).map((budget) => ({
      arm,
      budget,
      names: [arm, budget === 0 ? "all" : String(budget)],
    })),
  );
}

export function allTables(rows: readonly Row[]): readonly Table[] {
  const cells = chainCells(rows);
  return [
    byHops(cells),
    byFacts(cells, factTokens(rows)),
    causesTable(rows),
    stitchedTable(stitchedOf(rows)),
    liveTable(liveRuns(rows)),
  ];
}

function byHops(cells: readonly CellOfChain[]): Table {
  const hops = hopsOf(cells);
  const last = hops.at(-1)!;
  return {
    title: `View recall by hops: ${FACTS_SHOWN} facts given at the start, one changed every second hop (core; reader: rules; rolling summary: simulated, keeps ${SUMMARY_KEEP} of its notes per rewriting)`,
    columns: [
      "view",
      "tokens",
      ...hops.map((hop) => `hop ${hop}`),
      "stale",
      "requested detail",
      "tokens used",
    ],
    rows: armRows(CHAIN_ARMS).map(({ arm, budget, names }) => [
      ...names,
      ...hops.map((hop) => point(at(cells, FACTS_SHOWN, arm, budget, hop))),
      ...[
        point(at(cells, FACTS_SHOWN, arm, budget, last, "wrong")),
        point(at(cells, FACTS_SHOWN, arm, budget, last, "detail")),
      ],
      (at(cells, FACTS_SHOWN, arm, budget, last, "tokens")?.value ?? Number.NaN).toFixed(0),
    ]),
  };
}

function byFacts(cells: readonly CellOfChain[], costs: ReadonlyMap<number, number>): Table {
  const counts = [...costs.keys()].sort((a, b) => a - b);
  const last = lastHopOf(cells);
  return {
    title: `View recall at hop ${last} by the number of facts; (x): the facts as JSON exceed their share, ${BUDGETS.map((budget) => split(budget).factTokens).join(", ")} tokens (core; reader: rules; rolling summary: simulated)`,
    columns: [
      "view",
      "tokens",
      ...counts.map((facts) => `${facts} facts, ${costs.get(facts)} tokens`),
    ],
    rows: armRows(CHAIN_ARMS).map(({ arm, budget, names }) => [
      ...names,
      ...counts.map((facts) => {
        const exceeds = arm === "ours" && (costs.get(facts) ?? 0) > split(budget).factTokens;
        return `${point(at(cells, facts, arm, budget, last))}${exceeds ? " (x)" : ""}`;
      }),
    ]),
  };
}

function causesTable(rows: readonly Row[]): Table {
  const hops = pipelineCurves(rows, "none")[0]?.length ?? 0;
  const shownHops = [1, 5, 10, 15, 20, 25, 32].filter((hop) => hop <= hops);
  return {
    title: `What makes a chain forget: a simulated pipeline that passes its context on (${CAUSE_FACTS} facts; view: ${CAUSE_BUDGET} tokens; summary: keeps ${CAUSE_KEEP}; routing: wrong at ${CAUSE_ROUTING_ERROR} of hops; negotiation: C decides what is cut); reader: rules`,
    columns: [
      "causes of loss",
      ...shownHops.map((hop) => `hop ${hop}`),
      "loss per hop, fitted",
      "R² of the fit",
    ],
    rows: Object.keys(PIPELINES).map((name) => {
      const curves = pipelineCurves(rows, name);
      const { perHop, rSquare } = lossOf(curves);
      const means = meanCurve(curves);
      const byHop = shownHops.map((hop) => share(means[hop - 1]));
      return [name, ...byHop, shown(perHop, 4), share(rSquare)];
    }),
  };
}

function stitchedTable(stitched: Stitched): Table {
  const since = [0, 4, 8, 12] as const;
  const { sessions, utterances, transitions } = stitched;
  const speakers = isReplayed(stitched)
    ? "MultiWOZ 2.1, replayed"
    : "the concierge's simulated users: no recordings were found";
  return {
    title: `Recall of a returning guest's wishes in stitched sessions of ${Math.round(transitions / sessions)} transitions (${speakers}; ${sessions} sessions, ${utterances} utterances; facts: gold states; reader: rules; rolling summary: simulated)`,
    columns: [
      "view",
      "tokens",
      ...since.map((n) => `${n} transitions after`),
      "at the end",
      "tokens used",
    ],
    rows: armRows([...STITCHED_ARMS, ...Object.keys(DEFAULT_VIEWS)]).map(
      ({ arm, budget, names }) => [
        ...names,
        ...since.map((n) => point(stitchedAt(stitched, arm, budget, n))),
        ...[
          spread(stitchedAt(stitched, arm, budget, "end")),
          stitchedTokens(stitched, arm, budget).toFixed(0),
        ],
      ],
    ),
  };
}

function liveTable(runs: readonly LiveRun[]): Table {
  return {
    title:
      "Through a live cluster: 3 coordinators, 2 workers, each hop committed by Raft, one step in nine by an unrelated agent that only hands off (agents: a script; reader: rules)",
    columns: [
      ...[
        "facts",
        "negotiation",
        "chains",
        "hand-offs per chain",
        "facts lost",
        "valid hash chains",
        "lowest slot recall",
      ],
      ...BUDGETS.map((budget) => `view, ${budget} tokens, first → last hop`),
      "details found by recall()",
    ],
    rows: runs.map(({ facts, negotiation, chains }) => [
      ...[
        String(facts),
        negotiation,
        String(chains.length),
        mean(chains.map(({ handoffs }) => handoffs)).toFixed(0),
      ],
      String(chains.reduce((sum, { lostFacts }) => sum + lostFacts, 0)),
      String(chains.filter(({ chainVerified }) => chainVerified).length),
      share(Math.min(...chains.flatMap(({ slotRecall }) => slotRecall))),
      ...BUDGETS.map((budget) => {
        const curves = chains.map(({ view }) => view[String(budget)]!);
        const means = meanCurve(curves);
        return `${share(means[0])} → ${share(means.at(-1))}`;
      }),
      spread(
        bootstrap(
          chains.map(({ recalled }) => recalled),
          mean,
        ),
      ),
    ]),
  };
}
