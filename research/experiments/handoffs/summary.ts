/** Turns the rows of `experiment handoffs` into its summary. */
import { shown } from "../../shared/estimates.ts";
import type { Check, Row, Summary } from "../harness/experiment.ts";
import { BUDGETS, SUMMARY_KEEP } from "./chains.ts";
import type { LiveChain } from "./live.ts";
import { lossOf, meanCurve } from "./loss.ts";
import { allPanels } from "./panels.ts";
import {
  at,
  BUDGET_SHOWN,
  type CellOfChain,
  chainCells,
  FACTS_SHOWN,
  factTokens,
  isReplayed,
  type LiveRun,
  lastHopOf,
  liveRuns,
  pipelineCurves,
  type Stitched,
  shareText,
  stitchedAt,
  stitchedOf,
} from "./rows.ts";
import { TRANSITIONS } from "./sessions.ts";
import { allTables } from "./tables.ts";
import { split } from "./views.ts";

const MANY_FACTS = 500;
const PAPER_HOPS = 10;

const share = (value: number | undefined): string => shareText(value, 2);

export function summariseHandoffs(rows: readonly Row[]): Summary {
  const cells = chainCells(rows);
  const costs = factTokens(rows);
  const runs = liveRuns(rows);
  const stitched = stitchedOf(rows);
  const last = lastHopOf(cells);
  const seen = (arm: string, hop: number, facts = FACTS_SHOWN, budget = BUDGET_SHOWN): number =>
    at(cells, facts, arm, budget, hop)?.value ?? Number.NaN;
  const chains = runs.flatMap((run) => run.chains);
  const summaryLoss = lossOf(pipelineCurves(rows, "summary alone"));
  const causeHops = pipelineCurves(rows, "none")[0]?.length ?? 0;
  const pipelineAt = (name: string, hop: number): number =>
    meanCurve(pipelineCurves(rows, name))[hop - 1] ?? Number.NaN;
  const routingAtEnd = pipelineAt("routing alone", causeHops);
  const returning = (arm: string, budget: number): number =>
    stitchedAt(stitched, arm, budget, "end")?.value ?? Number.NaN;
  const drift = negotiationDifference(runs);
  return {
    sentence:
      `Over ${last} committed hops on a live cluster (${chains.length} chains, scripted agents), ${lostOf(chains)} facts were lost. In the core, where rules read the views, our view within its budget (${FACTS_SHOWN} facts, ${BUDGET_SHOWN} tokens) shows ${share(seen("ours", last))} of them at hop ${last}, ` +
      `a window ${share(seen("window", PAPER_HOPS))} at hop ${PAPER_HOPS} and ${share(seen("window", last))} at ${last}, and a simulated rolling summary, which keeps ${share(SUMMARY_KEEP)} of its notes per rewriting, ${share(seen("rolling summary", PAPER_HOPS))} and ${share(seen("rolling summary", last))}. ` +
      `Beyond its budget, our view is incomplete, and its recall changes by at most ${share(oursMovesBy(cells))} over the hops: it shows ${share(seen("ours", last, MANY_FACTS))} of ${MANY_FACTS} facts (the simulated summary ${share(seen("rolling summary", last, MANY_FACTS))}). At the end of ${TRANSITIONS} transitions in stitched ${isReplayed(stitched) ? "MultiWOZ dialogues (replayed)" : "simulated dialogues"}, it shows ${share(returning("ours", BUDGET_SHOWN))} of a returning guest's wishes, against ${share(returning("text by the turn", BUDGET_SHOWN))} with plain retrieval (with 2,048 tokens ${share(returning("ours", 2048))} and ${share(returning("text by the turn", 2048))}). ` +
      `In a simulated pipeline of ${causeHops} hops, these shares remain if there is a single cause of loss: rewriting ${share(pipelineAt("summary alone", causeHops))} (it loses ${shown(summaryLoss.perHop, 3)} per hop), a view that cuts the oldest facts ${share(pipelineAt("view alone", causeHops))}, wrong routing ${share(routingAtEnd)}, negotiation ${share(pipelineAt("negotiation alone", causeHops))}; ` +
      `if negotiation decides what the view cuts, ${share(pipelineAt("view + negotiation", PAPER_HOPS))} remain at hop ${PAPER_HOPS}, against ${share(pipelineAt("view alone", PAPER_HOPS))} with the view alone.`,
    tables: allTables(rows),
    checks: checksOf(rows, cells, costs, runs),
    picture: {
      description:
        `Four panels. View recall against hand-offs, with one line per arm and dots for the live cluster. View recall at the last hop against the number of facts, with a mark where our facts fill their share of the budget. ` +
        `Recall of a simulated pipeline against hand-offs, with single causes of loss switched on or off. Recall of a returning guest's wishes in stitched dialogues against the transitions since they left.`,
      caption:
        `In every panel, readers are rules and summarisers are simulated. The live cluster's agents follow a script. Dialogues: ${isReplayed(stitched) ? "MultiWOZ 2.1, replayed" : "simulated users"}. ` +
        `Bands: 95 %, over seeds. A terse and perfect summary would hold twice as many facts as our JSON in the same budget.`,
      panels: allPanels(rows),
    },
    figures: {
      liveChains: chains.length,
      liveHandoffs: chains.reduce((sum, { handoffs }) => sum + handoffs, 0),
      liveLostFacts: lostOf(chains),
      oursAtLast: seen("ours", last),
      windowAt10: seen("window", PAPER_HOPS),
      summaryAt10: seen("rolling summary", PAPER_HOPS),

      windowAtLast: seen("window", last),
      summaryAtLast: seen("rolling summary", last),
      oursOfManyFacts: seen("ours", last, MANY_FACTS),
      summaryLossPerHop: summaryLoss.perHop.value,
      oursMovesBy: oursMovesBy(cells),
      routingAloneAtEnd: routingAtEnd,
      ...Object.fromEntries(
        BUDGETS.map((budget) => [`oursReturning${budget}`, returning("ours", budget)]),
      ),
      ...(drift === undefined ? {} : { negotiationDifference: drift }),
    },
    caveats: caveatsOf(stitched, returning, drift),
  };
}

function isWhole({ status, asSaid, lostFacts, chainVerified }: LiveChain): boolean {
  return status === "completed" && asSaid && lostFacts === 0 && chainVerified;
}

/**
 * The largest change of our view's recall over the hops, for any number of facts and any budget.
 */
function oursMovesBy(cells: readonly CellOfChain[]): number {
  const groups = Map.groupBy(
    cells.filter(({ arm }) => arm === "ours"),
    ({ facts, budget }) => `${facts} ${budget}`,
  );
  const moves = [...groups.values()].map((ofSeeds) => {
    const byHop = meanCurve(ofSeeds.map(({ curve }) => curve.view));
    return Math.max(...byHop) - Math.min(...byHop);
  });
  return Math.max(...moves);
}

function lostOf(chains: LiveRun["chains"]): number {
  return chains.reduce((sum, { lostFacts }) => sum + lostFacts, 0);
}

/**
 * The largest difference in view recall between chains with and without negotiation; undefined if
 * only one kind was run.
 */
function negotiationDifference(runs: readonly LiveRun[]): number | undefined {
  const differences = runs
    .filter(({ negotiation }) => negotiation === "standstill")
    .flatMap(({ facts, chains }) => {
      const twins =
        runs.find((run) => run.facts === facts && run.negotiation === "on")?.chains ?? [];
      return chains.flatMap(({ seed, view }) => {
        const twin = twins.find((one) => one.seed === seed);
        if (twin === undefined) return [];
        return BUDGETS.flatMap((budget) =>
          view[String(budget)]!.map((value, i) => Math.abs(value - twin.view[String(budget)]![i]!)),
        );
      });
    });
  return differences.length === 0 ? undefined : Math.max(...differences);
}

function checksOf(
  rows: readonly Row[],
  cells: readonly CellOfChain[],
  costs: ReadonlyMap<number, number>,
  runs: readonly LiveRun[],
): readonly Check[] {
  const least = (values: readonly number[]): string =>
    values.length === 0 ? "nothing" : Math.min(...values).toFixed(3);
  const allOne = (what: string, values: readonly number[]): Check => ({
    what,
    expected: "1 everywhere",
    measured: `lowest ${least(values)} of ${values.length}`,
    holds: values.length > 0 && values.every((value) => value === 1),
  });
  const fits = (facts: number, budget: number): boolean =>
    (costs.get(facts) ?? Number.POSITIVE_INFINITY) <= split(budget).factTokens;
  const ours = cells.filter(({ arm }) => arm === "ours");
  const tooMany = ours
    .filter(({ facts, budget }) => facts === MANY_FACTS && budget === BUDGET_SHOWN)
    .flatMap(({ curve }) => curve.view);
  const chains = runs.flatMap((run) => run.chains);
  const live = (facts: number, budget: number): readonly number[] =>
    runs
      .filter((run) => run.facts === facts)
      .flatMap((run) => run.chains.flatMap(({ view }) => view[String(budget)]!));
  const liveFitting = [...costs.keys()].flatMap((facts) =>
    BUDGETS.flatMap((budget) => (fits(facts, budget) ? live(facts, budget) : [])),
  );
  return [
    allOne(
      "control: a pipeline without any cause of loss, recall at every hop",
      pipelineCurves(rows, "none").flat(),
    ),
    allOne(
      "control: the whole transcript, recall at every hop",
      cells.filter(({ arm }) => arm === "whole transcript").flatMap(({ curve }) => curve.view),
    ),
    allOne(
      "ours, if the facts fit into their share of the budget: view recall at every hop",
      ours.filter(({ facts, budget }) => fits(facts, budget)).flatMap(({ curve }) => curve.view),
    ),
    {
      what: `ours, ${MANY_FACTS} facts in ${BUDGET_SHOWN} tokens: view recall`,
      expected: "below 1 everywhere",
      measured: `highest ${Math.max(...tooMany).toFixed(3)} of ${tooMany.length}`,
      holds: tooMany.length > 0 && tooMany.every((value) => value < 1),
    },
    allOne("live: view recall if the facts fit", liveFitting),
    allOne(
      "live: slot recall of the facts that a step gets as turn.facts",
      chains.flatMap(({ slotRecall }) => slotRecall),
    ),
    {
      what: "live: every chain completes as scripted, every prompt has every fact, and the hash chain is verified outside the cluster",
      expected: `${chains.length} of ${chains.length}`,
      measured: String(chains.filter(isWhole).length),
      holds: chains.length > 0 && chains.every(isWhole),
    },
    {
      what: "control: changing a word in the middle of a transcript breaks its hash chain",
      expected: `${chains.length} of ${chains.length}`,
      measured: String(chains.filter(({ tamperingSeen }) => tamperingSeen).length),
      holds: chains.length > 0 && chains.every(({ tamperingSeen }) => tamperingSeen),
    },
  ];
}

function caveatsOf(
  stitched: Stitched,
  returning: (arm: string, budget: number) => number,
  drift: number | undefined,
): readonly string[] {
  return [
    "Readers are rules that never make mistakes: how well a model uses what it is shown is not measured. Recall counts what is shown, so it is an upper bound of the success.",
    `The summariser is simulated: at each rewriting, it keeps each old note and adds each new one with probability ${SUMMARY_KEEP}. This number is an assumption. A real summariser also distorts facts.`,
    "The facts come from our script, and hops, talk and budgets were chosen before the run. They determine where the window's recall drops: at the budget divided by the length of one hop's text.",
    "Beyond its budget, our view keeps the newest facts and, in up to half of the space, those whose name or value the turn mentions. It counts and names the others. An agent's code has all facts as turn.facts, and recall() finds the text. Terse notes hold twice as many facts in the same number of tokens.",
    `In stitched sessions, facts are correct belief states, named by guest, and those of other guests accumulate. With ${BUDGET_SHOWN} tokens, our view shows ${share(returning("ours", BUDGET_SHOWN))} of the wishes of a guest who returns at the end, ` +
      `and ${share(returning("text by the turn", BUDGET_SHOWN))} are in the text that is retrieved for the turn; with 2048 tokens it is ${share(returning("ours", 2048))} and ${share(returning("text by the turn", 2048))}. Texts are scored generously: a value counts no matter who said it.`,
    isReplayed(stitched)
      ? "Dialogues are MultiWOZ 2.1 validation recordings, replayed."
      : "No recordings were found: users are the concierge's simulator.",
    drift === undefined
      ? "This profile did not run the live chains without negotiation."
      : `On the live cluster, negotiation was switched off with a step size that changes nothing. View recall differs by at most ${drift.toFixed(3)}, because our views do not use C.`,
  ];
}
