/** `experiment matrix`: does the work follow the agent that is best now? */
import type { Experiment, Measurement } from "../harness/experiment.ts";
import { runPhases } from "./run-phases.ts";
import { MODELS, PHASE_TASKS } from "./scenario.ts";
import { summariseMatrix } from "./summary.ts";
import { VIRTUAL_SCENARIOS, VIRTUAL_SEEDS } from "./virtual.ts";

const VIRTUAL = "virtual time";

function runInVirtualTime(): Measurement {
  const shares = Object.entries(VIRTUAL_SCENARIOS).map(([name, { run }]) => [
    name,
    VIRTUAL_SEEDS.map(run),
  ]);
  return {
    clock: "virtual",
    model: "simulated",
    where: "core",
    values: Object.fromEntries(shares),
  };
}

export const experiment: Experiment = {
  name: "matrix",
  title: "How the capability matrix follows a change",
  asks: "When the best of three agents fails, gets slow and recovers, how soon does the work follow, and what does that cost?",
  paperSays: "tasks are routed by capability scores and load, which adapt to the agents' results",
  nullHypothesis: "H0: the router does no better than round robin or a fixed first choice.",
  negativeControl: "Negative control: with the best possible choice, no task may fail.",
  seeds: { quick: 1, default: 3, full: 10 },
  plan: ({ profile, seeds }) => ({
    configuration: { profile, models: MODELS, tasks: PHASE_TASKS },
    dataHash: null,
    cells: [
      ...Array.from({ length: seeds }, (_, i) => ({
        id: `run ${i + 1}`,
        seed: i + 1,
        parameters: {},
      })),
      { id: VIRTUAL, seed: 1, parameters: { part: "virtual" } },
    ],
  }),
  begin: async (context) => ({
    run: async ({ id, seed }) => (id === VIRTUAL ? [runInVirtualTime()] : runPhases(seed, context)),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  }),
  summarise: summariseMatrix,
};
