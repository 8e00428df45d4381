/**
 * `experiment memory`: how much memory do agents take, and does throughput grow with their number?
 * Measured on live clusters.
 */
import { limits } from "@triad/protocol";
import { UsageError } from "../../shared/usage-error.ts";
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
import { measureCrowd } from "./crowd.ts";
import { summariseMemory } from "./summary.ts";

interface Amounts {
  /**
   * The numbers of active agents. Each seed runs one cluster with the next size; after the last
   * size, a new round begins.
   */
  readonly agents: readonly number[];
  /** Agents per conversation. Each agent keeps a triple for this many conversations. */
  readonly hops: number;
  /** How long a simulated model takes. */
  readonly waitMs: number;
  /** The numbers of active agents in a large team. Each gets its own cluster in every round. */
  readonly amongMany: readonly number[];
  readonly settleMs: number;
}

const AMOUNTS: Readonly<Record<Profile, Amounts>> = {
  quick: { agents: [100, 25, 50], hops: 2, waitMs: 200, amongMany: [50], settleMs: 300 },
  // Large and small sizes alternate, so that a slow change of the machine does not look like an
  // effect of size.
  default: {
    agents: [100, 600, 300, 900, 500, 200, 800, 400, 1_000, 700],
    hops: 10,
    waitMs: 1_000,
    amongMany: [500],
    settleMs: 1_000,
  },
  full: {
    agents: [100, 600, 300, 900, 500, 200, 800, 400, 1_000, 700],
    hops: 10,
    waitMs: 2_000,
    amongMany: [500, 1_000],
    settleMs: 1_000,
  },
};
/**
 * Every round has all sizes. Later rounds change the order, so that a size does not always follow
 * the same other size.
 */
function sizeOf(sizes: readonly number[], run: number): number {
  const [round, place] = [Math.floor(run / sizes.length), run % sizes.length];
  const order = round % 2 === 0 ? sizes : sizes.toReversed();
  return order[(place + round) % sizes.length]!;
}

/**
 * Estimated time to start a cluster, pause twice and stop it, plus the time per agent in the team.
 */
const CLUSTER_MS = 8_000;
const AGENT_MS = 0.5;

function registeredOf({ registered = "0" }: PlanOptions["flags"], least: number): number {
  const count = Number(registered);
  if (count === 0 || (Number.isInteger(count) && count >= least && count <= limits.AGENTS_MAX))
    return count;
  throw new UsageError(
    `--registered must be 0 or a whole number from ${least} to ${limits.AGENTS_MAX}, not "${registered}"`,
  );
}

/**
 * Clusters with a large team in which most agents are idle, to compare with the same number of
 * active agents alone.
 */
function amongMany(
  { seeds, flags }: PlanOptions,
  { agents, amongMany, hops, waitMs }: Amounts,
): readonly Cell[] {
  const registered = registeredOf(flags, Math.max(...amongMany));
  if (registered === 0) return [];
  const rounds = Array.from({ length: Math.ceil(seeds / agents.length) }, (_, i) => i + 1);
  return rounds.flatMap((round) =>
    amongMany.map((active) => ({
      id: `agents ${active} of ${registered} hops ${hops} wait ${waitMs} run ${round}`,
      seed: round,
      parameters: { agents: active, registered, hops, waitMs },
      weight: CLUSTER_MS + registered * AGENT_MS + (hops + 1) * (waitMs + active),
    })),
  );
}

/** The smallest and the largest size again, with agents that have `instructions`. */
function planInstructed(
  { flags }: PlanOptions,
  { agents: sizes, hops, waitMs }: Amounts,
): readonly Cell[] {
  if (flags["instructions"] !== true) return [];
  return [Math.min(...sizes), Math.max(...sizes)].map((agents) => ({
    id: `agents ${agents} with instructions hops ${hops} wait ${waitMs}`,
    seed: 1,
    parameters: { agents, hops, waitMs, isInstructed: true },
    weight: CLUSTER_MS + (hops + 1) * (waitMs + agents),
  }));
}

function plan(options: PlanOptions): Plan {
  const { profile, seeds } = options;
  const amounts = AMOUNTS[profile];
  const { hops, waitMs } = amounts;
  const cells = Array.from({ length: seeds }, (_, i): Cell => {
    const agents = sizeOf(amounts.agents, i);
    return {
      id: `agents ${agents} hops ${hops} wait ${waitMs} run ${i + 1}`,
      seed: i + 1,
      parameters: { agents, hops, waitMs },
      weight: CLUSTER_MS + (hops + 1) * (waitMs + agents),
    };
  });
  return {
    configuration: { ...amounts, coordinators: 3, workers: 2, version: 4 },
    dataHash: null,
    cells: [...cells, ...amongMany(options, amounts), ...planInstructed(options, amounts)],
  };
}

/** Starts a new cluster for each cell, because processes do not return memory after a load. */
class MemoryRunner implements CellRunner {
  readonly #context: RunContext;

  constructor(context: RunContext) {
    this.#context = context;
  }

  async run({ parameters }: Cell): Promise<readonly Measurement[]> {
    const [agents, hops, waitMs] = [
      Number(parameters["agents"]),
      Number(parameters["hops"]),
      Number(parameters["waitMs"]),
    ];
    const registered = Number(parameters["registered"] ?? agents);
    this.#context.say(
      registered === agents ? `${agents} agents` : `${agents} of ${registered} agents`,
    );
    const isInstructed = parameters["isInstructed"] === true;
    const { settleMs } = AMOUNTS[this.#context.profile];
    return [
      await measureCrowd(
        { agents, registered, isInstructed, hops, waitMs, settleMs },
        this.#context.signal,
      ),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Nothing to do: each cell stops its own cluster.
  }
}

export const experiment: Experiment = {
  name: "memory",
  title: "How much memory an agent costs",
  asks: "How much memory does a cluster use with 100 … 1,000 active agents and with 10,000 registered ones, how much does one more agent add, and does throughput grow with the number of agents?",
  paperSays:
    "2.3, 8.7, 15.4, 42.8 and 76.5 GB for 10, 50, 100, 500 and 1,000 concurrent agents (table 2)",
  nullHypothesis:
    "H0: one more agent adds nothing to the cluster's resident memory, and throughput does not grow with agents.",
  negativeControl:
    "Negative control: throughput is compared with what the same steps could reach if hand-offs took no time, which no run may exceed; every conversation must have completed all of its steps.",
  flags: {
    instructions: { type: "boolean", help: "also measure agents with instructions" },
    registered: {
      type: "string",
      default: "10000",
      help: "number of agents in clusters where most agents are idle; 0: measure no such clusters (default 10000)",
    },
  },
  seeds: { quick: 3, default: 10, full: 40 },
  plan,
  begin: async (context) => new MemoryRunner(context),
  summarise: summariseMemory,
};
