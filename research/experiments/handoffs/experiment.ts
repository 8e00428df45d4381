/**
 * `experiment handoffs`: how many of a conversation's facts survive many hand-offs, for several
 * ways to pass them on? And what makes the other ways forget?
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
import {
  CAUSE_BUDGET,
  CAUSE_FACTS,
  CAUSE_KEEP,
  CAUSE_ROUTING_ERROR,
  PIPELINES,
  pipelineRecall,
} from "./causes.ts";
import { BUDGETS, chainMeasurements, SUMMARY_KEEP } from "./chains.ts";
import { addInstructedChains, measureInstructedChain } from "./instructed.ts";
import { LiveRelay, type Negotiation } from "./live.ts";
import { CHECKPOINTS, loadCorpus, TRANSITIONS } from "./sessions.ts";
import { stitchedMeasurements } from "./stitched.ts";
import { summariseHandoffs } from "./summary.ts";

interface Amounts {
  readonly facts: readonly number[];
  readonly checkpoints: readonly number[];
  readonly causeHops: number;
  /** Stitched sessions per seed. */
  readonly sessions: number;
  readonly liveFacts: readonly number[];
  readonly standstillFacts: readonly number[];
  /** Chains that run through the cluster at once, for each number of facts. */
  readonly liveSeedsMax: number;
}

const HOPS = [1, 2, 4, 8, 10, 12, 16, 24, 32, 48, 64] as const;

const AMOUNTS: Readonly<Record<Profile, Amounts>> = {
  quick: {
    facts: [10, 20, 500],
    checkpoints: [1, 4, 10, 16, 32, 64],
    causeHops: 32,
    sessions: 1,
    liveFacts: [20, 500],
    standstillFacts: [],
    liveSeedsMax: 2,
  },
  default: {
    facts: [10, 20, 50, 100, 200, 500],
    checkpoints: HOPS,
    causeHops: 32,
    sessions: 8,
    liveFacts: [20, 50, 200, 500],
    standstillFacts: [50],
    liveSeedsMax: 10,
  },
  full: {
    facts: [10, 15, 20, 30, 40, 50, 75, 100, 150, 200, 300, 500],
    checkpoints: HOPS,
    causeHops: 64,
    sessions: 40,
    liveFacts: [10, 20, 50, 100, 200, 500],
    standstillFacts: [20, 50, 500],
    liveSeedsMax: 20,
  },
};

function plan({ profile, seeds, flags }: PlanOptions): Plan {
  const amounts = AMOUNTS[profile];
  const numbers = Array.from({ length: seeds }, (_, i) => i + 1);
  const { kind, dataHash } = loadCorpus();
  const liveSeeds = numbers.slice(0, amounts.liveSeedsMax);
  const { checkpoints } = amounts;
  // The relative cost: roughly milliseconds on two idle cores.
  const live = (negotiation: Negotiation, facts: number): Cell => ({
    id: `live ${negotiation} ${facts} ${liveSeeds.join(",")}`,
    seed: liveSeeds[0] ?? 0,
    parameters: { part: "live", negotiation, facts, seeds: liveSeeds, checkpoints },
    weight: 1_500 + 3 * facts,
  });
  return {
    configuration: {
      ...amounts,
      budgets: BUDGETS,
      summaryKeep: SUMMARY_KEEP,
      stitchedTransitions: TRANSITIONS,
      stitchedAt: CHECKPOINTS,
      data: kind,
      causes: {
        facts: CAUSE_FACTS,
        budget: CAUSE_BUDGET,
        keep: CAUSE_KEEP,
        routingError: CAUSE_ROUTING_ERROR,
      },
      version: 2,
    },
    dataHash,
    cells: [
      ...amounts.facts.flatMap((facts) =>
        numbers.map(
          (seed): Cell => ({
            id: `chain ${facts} ${seed}`,
            seed,
            parameters: { part: "chain", facts, checkpoints },
            weight: 60 + facts,
          }),
        ),
      ),
      ...numbers.map(
        (seed): Cell => ({
          id: `causes ${seed}`,
          seed,
          parameters: { part: "causes" },
          weight: 60,
        }),
      ),
      ...numbers.map(
        (seed): Cell => ({
          id: `stitched ${seed}`,
          seed,
          parameters: { part: "stitched" },
          weight: 400 * amounts.sessions,
        }),
      ),
      ...(flags["instructions"] === true ? amounts.liveFacts : []).flatMap((facts) =>
        liveSeeds.map(
          (seed): Cell => ({
            id: `instructed ${facts} ${seed}`,
            seed,
            parameters: { part: "instructed", facts },
            weight: 500,
          }),
        ),
      ),
      ...amounts.liveFacts.map((facts) => live("on", facts)),
      ...amounts.standstillFacts.map((facts) => live("standstill", facts)),
    ],
  };
}

/** Keeps a cluster running until a cell needs another team. */
class HandoffsRunner implements CellRunner {
  readonly #context: RunContext;
  readonly #amounts: Amounts;
  #relay: { readonly negotiation: Negotiation; readonly live: LiveRelay } | undefined;

  constructor(context: RunContext) {
    this.#context = context;
    this.#amounts = AMOUNTS[context.profile];
  }

  async run({ id, seed, parameters }: Cell): Promise<readonly Measurement[]> {
    const { checkpoints, causeHops, sessions } = this.#amounts;
    this.#context.say(id);
    const facts = Number(parameters["facts"]);
    switch (parameters["part"]) {
      case "chain":
        return chainMeasurements(seed, facts, checkpoints);
      case "causes":
        return [causes(seed, causeHops)];
      case "stitched":
        return stitchedMeasurements(seed, sessions);
      case "instructed":
        return [await measureInstructedChain(seed, facts, Math.max(...checkpoints))];
      default: {
        const live = await this.#liveRelay(parameters["negotiation"] as Negotiation);
        return [
          await live.run(
            parameters["seeds"] as readonly number[],
            facts,
            checkpoints,
            this.#context.signal,
          ),
        ];
      }
    }
  }

  async #liveRelay(negotiation: Negotiation): Promise<LiveRelay> {
    if (this.#relay?.negotiation !== negotiation) {
      await this[Symbol.asyncDispose]();
      this.#context.say(`starting a cluster, negotiation ${negotiation}`);
      this.#relay = { negotiation, live: await LiveRelay.begin(negotiation) };
    }
    return this.#relay.live;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const relay = this.#relay;
    this.#relay = undefined;
    await relay?.live[Symbol.asyncDispose]();
  }
}

function causes(seed: number, hops: number): Measurement {
  const recall = Object.fromEntries(
    Object.entries(PIPELINES).map(([name, on]) => [
      name,
      pipelineRecall(seed, on, hops).map((value) => Math.round(value * 1e4) / 1e4),
    ]),
  );
  return { clock: "virtual", model: "simulated", where: "simulator", values: { recall } };
}

export const experiment: Experiment = {
  name: "handoffs",
  title: "What remains after many hand-offs",
  asks: "What share of a conversation's facts does the last agent of a chain see after 1 … 64 hand-offs, with different token budgets, and what makes chains forget?",
  paperSays:
    "performance degrades beyond 10 agent transitions; 89 % success “for task completion without context loss across agent transitions”; context decays fast after 7 hand-offs (section 6). It measures context as ROUGE-L of the outputs before and after a hand-off",
  nullHypothesis: "H0: recall at the last hop does not depend on the number of hops.",
  negativeControl:
    "Negative control: the whole transcript and a pipeline without any cause of loss must have recall 1 at every hop; our view must fall below 1 if the facts exceed its budget.",
  flags: { instructions: { type: "boolean", help: "also measure agents with instructions" } },
  seeds: { quick: 10, default: 10, full: 20 },
  plan,
  begin: async (context) => new HandoffsRunner(context),
  summarise: (rows) => addInstructedChains(summariseHandoffs(rows), rows),
};
