/** Summarises the rows of `experiment alpha`. Pure. */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, shown } from "../../shared/estimates.ts";
import type { Row, Summary } from "../harness/experiment.ts";
import { checksOf } from "./checks.ts";
import { BETA } from "./graphs.ts";
import { DRAWN_SEEDS, growthPanel, roundsPanel, shrinkingPanel, stalePanel } from "./panels.ts";
import {
  type AtAlpha,
  boundariesOf,
  type Counter,
  growthErrorOf,
  type Policy,
  partOf,
  roundsToOnePercent,
  type Stale,
  type UnsafeRun,
  valuesOf,
} from "./rows.ts";
import { boundaryTable, growthTable, policyTable } from "./tables.ts";

/** The paper's limit 1/(2L), as α·L. */
const PAPER_ALPHA_L = 0.5;

export function summariseAlpha(rows: readonly Row[]): Summary {
  const runs = partOf(rows, "unsafe").flatMap(({ values, parameters }) =>
    (values["runs"] as unknown as readonly UnsafeRun[]).map(
      (run): AtAlpha => ({
        ...run,
        seed: Number(values["seed"]),
        alphaL: Number(parameters["alphaL"]),
      }),
    ),
  );
  const boundaries = {
    together: boundariesOf(runs, "together"),
    one: boundariesOf(runs, "one"),
    turns: boundariesOf(runs, "turns"),
  };
  const counters = valuesOf<Counter>(rows, "counter-examples");
  const policies = valuesOf<Policy>(rows, "policies");
  const stale = valuesOf<Stale>(rows, "stale");
  const rounds = roundsToOnePercent(runs);
  const graphs = new Set(
    runs.filter(({ schedule }) => schedule === "together").map(({ graph }) => graph),
  ).size;
  const checks = checksOf(runs, boundaries, counters, policies, stale, graphs);
  const at = (staleness: number): readonly number[] =>
    stale.filter((one) => one.staleness === staleness).map(({ boundary }) => boundary);
  const together = bootstrap(boundaries.together, mean);
  const best = rounds.reduce((least, one) => (one.value < least.value ? one : least));
  const cautious = rounds.find(({ alphaL }) => alphaL === PAPER_ALPHA_L)!;
  return {
    sentence:
      `On ${graphs} team graphs (the product's step function, no model), teams whose agents all step at once converge up to α·L = ${shown(together, 3)}, ` +
      `${(together.value / PAPER_ALPHA_L).toFixed(1)} times the paper's 1/(2L); their distance from the fixed point changes by the factor |1 − α·L| per round, with an error of at most ${growthErrorOf(runs).toExponential(0)}. If agents step in turn, the limit is α(λ + β) = ${shown(bootstrap(boundaries.turns, mean), 3)}. ` +
      `In these cases, 1/(2L) is only cautious, and needs ${(cautious.value / best.value).toFixed(1)} times as many rounds as the best measured step size (with β/L = ${BETA}). It protects agents that use a state ` +
      `that is up to two rounds old (limit ${mean(at(2)).toFixed(3)}). It does not protect them at three rounds (${mean(at(3)).toFixed(3)}), nor on critique cycles and f(x) = −x, which diverge at every tested α·L (${triedOf(counters)}).`,
    tables: [
      boundaryTable(boundaries, stale, sizesOf(runs, "turns")),
      growthTable(runs),
      policyTable(policies),
    ],
    checks,
    picture: {
      description:
        "Growth per round against α·L: the measured points lie on |1 − α·L| and cross 1 at 2, not at one half. Share of runs that converge against α·L, by schedule. " +
        "The boundary falls with the age of the state that agents read. Rounds to 1 % against α·L.",
      caption: `The product's step function, no cluster, no model: ${runs.length} runs, ${graphs} graphs of ${sizesOf(runs, "together")} agents, seeds 1 … ${Math.max(...runs.map(({ seed }) => seed))}; of ${sizesOf(runs, "turns")} for agents in turn. Dots of growth: seeds 1 … ${DRAWN_SEEDS}. Rounds to 1 % are calculated from the measured growth.`,
      panels: [growthPanel(runs), shrinkingPanel(runs), stalePanel(stale), roundsPanel(rounds)],
    },
    figures: {
      graphs,
      boundaryTogether: mean(boundaries.together),
      boundaryOne: mean(boundaries.one),
      boundaryTurns: mean(boundaries.turns),
      growthErrorMax: growthErrorOf(runs),
      roundsAtHalf: cautious.value,
      roundsAtBest: best.value,
      bestAlphaL: best.alphaL,
      ...Object.fromEntries(
        [0, 1, 2, 3, 4].map((staleness) => [`boundaryStale${staleness}`, mean(at(staleness))]),
      ),
    },
    caveats: [
      "L is the Lipschitz constant of the quadratic field that the product uses. For other losses, the boundary depends on their curvature.",
      "Contexts are float32, with an error of 6e-8 of a component per round. So growth is measured only while the distance from the fixed point is at least a tenth of its start, and with a tolerance of 1e-6.",
      `Moving all agents at once, declared edges and one round per step exist only in the experiment. The product moves the finisher and the receiver, four rounds each, with uniform or trust weights.`,
      "In the product, the negotiation never reads a stale state. Staleness exists only in the experiment.",
    ],
  };
}

/** The range of team sizes in a schedule, as text. */
function sizesOf(runs: readonly AtAlpha[], schedule: string): string {
  const sizes = runs.filter((run) => run.schedule === schedule).map(({ n }) => n);
  return `${Math.min(...sizes)} to ${Math.max(...sizes)}`;
}

function triedOf(counters: readonly Counter[]): string {
  const alphaLs = counters.map(({ alphaL }) => alphaL);
  return `${Math.min(...alphaLs)} … ${Math.max(...alphaLs)}`;
}
