/**
 * `experiment alpha` measures the real limit of the negotiation's step size α, and what the paper's
 * condition α < 1/(2L) protects from.
 */
import type {
  Cell,
  CellRunner,
  Experiment,
  Measurement,
  Plan,
  PlanOptions,
  Profile,
  RunContext,
} from "../harness/experiment.ts";
import { counterExamples } from "./counter-examples.ts";
import { BETA, graphsOf, LAMBDA, scaledToL } from "./graphs.ts";
import { policyRuns } from "./policy-runs.ts";
import { staleBoundary, staleGrowth, staleTheory } from "./stale.ts";
import { summariseAlpha } from "./summary.ts";
import { type UnsafeOptions, unsafeRuns } from "./unsafe-runs.ts";

interface Amounts extends UnsafeOptions {
  readonly alphaLs: readonly number[];
  readonly policyAlphaLs: readonly number[];
  readonly policySteps: number;
  readonly staleGraphs: number;
}

const SEEDS_AT_ONCE = 10;
const STALENESS = [0, 1, 2, 3, 4] as const;
/** All below the paper's limit of 1/2. */
const COUNTER_ALPHA_LS = [0.05, 0.1, 0.25, 0.49] as const;
const COUNTER_ROUNDS = 60;
const POLICY_ALPHA_LS = [0.05, 0.25, 0.5, 0.51, 1, 1.9, 2.1, 4] as const;

const AMOUNTS: Readonly<Record<Profile, Amounts>> = {
  quick: {
    alphaLs: [0.05, 0.5, 1.75, 1.99, 2.01, 4],
    graphs: 2,
    rounds: 12,
    sweeps: 4,
    policyAlphaLs: [0.5, 4],
    policySteps: 12,
    staleGraphs: 1,
  },
  default: {
    alphaLs: [
      0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.75, 0.9, 1, 1.25, 1.5, 1.75, 1.9, 1.96, 1.99, 2.01,
      2.04, 2.1, 2.25, 2.5, 3, 3.5, 4,
    ],
    graphs: 2,
    rounds: 20,
    sweeps: 5,
    policyAlphaLs: POLICY_ALPHA_LS,
    policySteps: 24,
    staleGraphs: 2,
  },
  full: {
    alphaLs: Array.from({ length: 80 }, (_, i) => Math.round((i + 1) * 50) / 1000).concat([
      1.99, 2.01,
    ]),
    graphs: 3,
    rounds: 40,
    sweeps: 8,
    policyAlphaLs: POLICY_ALPHA_LS,
    policySteps: 60,
    staleGraphs: 3,
  },
};

function plan({ profile, seeds }: PlanOptions): Plan {
  const amounts = AMOUNTS[profile];
  const numbers = Array.from({ length: seeds }, (_, i) => i + 1);
  const cell = (part: string, seed: number, weight: number): Cell => ({
    id: `${part} ${seed}`,
    seed,
    parameters: { part },
    weight,
  });
  // Relative cost, roughly in milliseconds on two idle cores.
  const unsafeCell = (alphaL: number, seeds: readonly number[]): Cell => ({
    id: `unsafe ${alphaL} ${seeds.join(",")}`,
    seed: seeds[0] ?? 0,
    parameters: { part: "unsafe", alphaL, seeds },
    weight: 5 * seeds.length,
  });
  return {
    configuration: {
      ...amounts,
      lambda: LAMBDA,
      beta: BETA,
      staleness: STALENESS,
      counterAlphaLs: COUNTER_ALPHA_LS,
      version: 2,
    },
    dataHash: null,
    cells: [
      ...amounts.alphaLs.flatMap((alphaL) =>
        groupsOf(numbers).map((seeds) => unsafeCell(alphaL, seeds)),
      ),
      cell("counter-examples", 1, 5),
      ...numbers.map((seed) =>
        cell("policies", seed, amounts.policyAlphaLs.length * amounts.policySteps * 3),
      ),
      ...numbers.map((seed) => cell("stale", seed, 120 * amounts.staleGraphs)),
    ],
  };
}

/** The seeds of one cell. */
function groupsOf(seeds: readonly number[]): readonly (readonly number[])[] {
  return Array.from({ length: Math.ceil(seeds.length / SEEDS_AT_ONCE) }, (_, i) =>
    seeds.slice(i * SEEDS_AT_ONCE, (i + 1) * SEEDS_AT_ONCE),
  );
}

function staleRuns(seed: number, graphs: number): readonly Measurement["values"][] {
  return graphsOf(seed, graphs).flatMap((graph) => {
    const { name, weights } = scaledToL(graph);
    const start = weights.map((_, i) => Math.cos(3 * i + seed));
    return STALENESS.map((staleness) => ({
      graph: name,
      n: weights.length,
      staleness,
      theory: staleTheory(staleness),
      boundary: staleBoundary(weights, BETA, staleness, start),
      growthAtHalf: staleGrowth(weights, BETA, 0.5, staleness, start),
    }));
  });
}

function valuesOf({ parameters, seed }: Cell, amounts: Amounts): readonly Measurement["values"][] {
  switch (parameters["part"]) {
    case "unsafe":
      return unsafeRuns(
        parameters["seeds"] as readonly number[],
        Number(parameters["alphaL"]),
        amounts,
      );
    case "policies":
      return policyRuns(seed, amounts.policyAlphaLs, amounts.policySteps);
    case "stale":
      return staleRuns(seed, amounts.staleGraphs);
    default:
      return counterExamples(COUNTER_ALPHA_LS, COUNTER_ROUNDS);
  }
}

function runnerOf({ profile }: RunContext): CellRunner {
  return {
    run: async (cell) =>
      valuesOf(cell, AMOUNTS[profile]).map((values) => ({
        clock: "virtual",
        model: "none",
        where: "core",
        values,
      })),
    [Symbol.asyncDispose]: async () => undefined,
  };
}

export const experiment: Experiment = {
  name: "alpha",
  title: "The largest step size that converges",
  asks: "At which step size α does a negotiating team stop converging, and what does the paper's limit α < 1/(2L) protect against?",
  paperSays:
    "“system convergence to stable coordination patterns when step sizes satisfy α < 1/(2L)”; convergence failures at α ≥ 1/(2L) (section 3.5)",
  nullHypothesis:
    "H0: nothing changes at 1/(2L); the boundary is where the theory of the iteration predicts it.",
  negativeControl:
    "Negative control: the growth per round is compared with its formula at every α·L, so a faulty harness would fail; `reject` and `clamp` must stay finite at the same α.",
  seeds: { quick: 10, default: 10, full: 20 },
  plan,
  begin: async (context) => runnerOf(context),
  summarise: summariseAlpha,
};
