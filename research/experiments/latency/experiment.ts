/**
 * `experiment latency`: how much faster is a chain of agents if our router chooses each agent,
 * compared with simple rules?
 */

import { createHash } from "node:crypto";
import { createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { LOCAL_MODEL_HELP, type ModelChoice, modelChoice } from "../../shared/model-choice.ts";
import { UsageError } from "../../shared/usage-error.ts";
import type {
  Cell,
  CellRunner,
  Experiment,
  Json,
  Measurement,
  Plan,
  PlanOptions,
  Profile,
  RunContext,
} from "../harness/experiment.ts";
import { recordedLengths } from "./answer-lengths.ts";
import { measureBestChoice, TEAM_SIZES } from "./best-choice.ts";
import { type LiveSetting, measureLive } from "./live.ts";
import { type HopCosts, measurePolicy, policiesOf } from "./measure.ts";
import { ANSWER_TOKENS, CONTEXT_TOKENS, MODELS, PREFILL_MS_PER_TOKEN } from "./models.ts";
import { RealChains } from "./real.ts";
import { OUTPUT_TOKENS_MAX, POOL, type RealShape } from "./real-order.ts";
import { REFERENCE, type Shape, TRACE } from "./rows.ts";
import { ATTEMPTS_MAX } from "./simulate.ts";
import { summariseLatency } from "./summary.ts";
import { CAPACITY, type Setting, SKILLS, type Spread, worldOf } from "./world.ts";

interface Amounts {
  readonly shapes: readonly Shape[];
  readonly tasks: number;
  readonly live: readonly Omit<LiveSetting, "seed">[];
  /** Chains with a real model, if one is given, and the most seeds to run them with. */
  readonly real: readonly RealShape[];
  readonly realSeedsMax: number;
}

const SIZES = [2, 4, 6, 8, 10] as const;
const CROSS: readonly Shape[] = [
  ...SIZES.map((pool): Shape => [pool, REFERENCE[1]]),
  ...SIZES.filter((chain) => chain !== REFERENCE[1]).map((chain): Shape => [REFERENCE[0], chain]),
];
const LOADS = [0.3, 0.6, 0.8] as const;
const SPREADS: readonly Spread[] = ["equal", "mixed"];

const live = (
  speeds: Spread,
  skills: Spread,
  load: number,
  tasks: number,
  timeScale: number,
): Omit<LiveSetting, "seed"> => ({
  pool: 4,
  chain: 4,
  load,
  speeds,
  skills,
  tasks,
  timeScale,
});

const alone = (steps: number): RealShape => ({ steps, atOnce: 1 });

const AMOUNTS: Readonly<Record<Profile, Amounts>> = {
  quick: {
    shapes: [[2, 6], REFERENCE, [6, 2]],
    tasks: 100,
    live: [],
    real: [alone(2), { steps: 2, atOnce: 3 }],
    realSeedsMax: 2,
  },
  default: {
    shapes: CROSS,
    tasks: 200,
    live: [
      live("equal", "mixed", 0.6, 80, 50),
      live("equal", "mixed", 0.6, 80, 10),
      live("mixed", "equal", 0.8, 80, 10),
    ],
    real: [alone(2), alone(4), alone(6), { steps: 2, atOnce: 3 }],
    realSeedsMax: 10,
  },
  full: {
    shapes: SIZES.flatMap((pool) => SIZES.map((chain): Shape => [pool, chain])),
    tasks: 1_000,
    live: LOADS.flatMap((load) =>
      SPREADS.flatMap((speeds) => SPREADS.map((skills) => live(speeds, skills, load, 300, 10))),
    ),
    real: [...SIZES.map(alone), { steps: 4, atOnce: 3 }, { steps: 10, atOnce: 3 }],
    realSeedsMax: 20,
  },
};
const CHOICE_TASKS: Readonly<Record<Profile, number>> = { quick: 40, default: 1_000, full: 4_000 };
const LIVE_WEIGHT = 25_000;
const REAL_STEP_WEIGHT = 2_000;

/**
 * From the committed benchmark results: the time of a hand-off on an idle cluster, and of one
 * message over NATS.
 */
function hopCosts(): HopCosts {
  const bench = JSON.parse(
    readFileSync(join(import.meta.dirname, "../../../docs/results/bench-path.json"), "utf8"),
  ) as {
    readonly handOff: { readonly p50Ms: number };
    readonly floors: { readonly nats: { readonly p50Ms: number } };
  };
  return { oursMs: bench.handOff.p50Ms, dispatchMs: bench.floors.nats.p50Ms };
}

/** The model that the flag names, if any. */
function modelOf({ model }: PlanOptions["flags"]): ReturnType<typeof modelChoice> | undefined {
  return typeof model === "string" ? modelChoice(model) : undefined;
}

/** SHA-256 of a local model's weights, whatever the file's name; null for a hosted model. */
async function weightsHash({ declared, isLocal }: ModelChoice): Promise<string | null> {
  if (!isLocal) return null;
  const sum = createHash("sha256");
  for await (const chunk of createReadStream(declared.slice("local:".length)))
    sum.update(chunk as Buffer);
  return sum.digest("hex");
}

/**
 * The configuration and the cells of chains with a real model. A missing model is no error here but
 * in the runner: this also runs to make a page from published rows, when the model file may be
 * gone.
 */
async function realPlan(
  { real, realSeedsMax }: Amounts,
  numbers: readonly number[],
  flags: PlanOptions["flags"],
) {
  const model = modelOf(flags);
  if (model === undefined) return { configuration: {}, cells: [] };
  const isThere = !("problem" in model);
  const steps = real.reduce((sum, shape) => sum + shape.steps * shape.atOnce, 0);
  const label = isThere ? model.label : "unknown";
  return {
    configuration: {
      model: label,
      weights: isThere ? await weightsHash(model) : null,
      real: real as unknown as Json,
      realPool: POOL,
      outputTokensMax: OUTPUT_TOKENS_MAX,
    },
    cells: numbers.slice(0, realSeedsMax).map(
      (seed): Cell => ({
        id: `real seed ${seed}`,
        seed,
        parameters: { part: "real", model: label },
        weight: 2 * steps * REAL_STEP_WEIGHT,
      }),
    ),
  };
}

async function plan({ profile, seeds, flags }: PlanOptions): Promise<Plan> {
  const { shapes, tasks, live } = AMOUNTS[profile];
  const numbers = Array.from({ length: seeds }, (_, i) => i + 1);
  const work = (some: readonly Shape[]): number =>
    some.reduce((sum, [pool, chain]) => sum + (tasks * chain * (4 + pool)) / 150, 0);
  const grid = SPREADS.flatMap((speeds) =>
    SPREADS.flatMap((skills) =>
      LOADS.flatMap((load) =>
        numbers.map(
          (seed): Cell => ({
            id: `virtual speeds ${speeds} skills ${skills} load ${load} seed ${seed}`,
            seed,
            parameters: { part: "virtual", speeds, skills, load },
            weight: work(shapes),
          }),
        ),
      ),
    ),
  );
  const lengths = numbers.map(
    (seed): Cell => ({
      id: `lengths seed ${seed}`,
      seed,
      parameters: { part: "lengths" },
      weight: work([REFERENCE, REFERENCE, REFERENCE]),
    }),
  );
  const lives = live.map((setting): Cell => {
    const { speeds, skills, load, timeScale } = setting;
    return {
      id: `live speeds ${speeds} skills ${skills} load ${load} scale ${timeScale}`,
      seed: 1,
      parameters: { part: "live", ...setting },
      weight: LIVE_WEIGHT,
    };
  });
  const choices = TEAM_SIZES.flatMap((agents) =>
    numbers.map(
      (seed): Cell => ({
        id: `choice agents ${agents} seed ${seed}`,
        seed,
        parameters: { part: "choice", agents, tasks: CHOICE_TASKS[profile] },
        weight: work([REFERENCE]),
      }),
    ),
  );
  const real = await realPlan(AMOUNTS[profile], numbers, flags);
  const recorded = recordedLengths();
  return {
    configuration: {
      ...real.configuration,
      shapes,
      tasks,
      live: live as unknown as Json,
      models: MODELS as unknown as Json,
      hopCosts: hopCosts() as unknown as Json,
      contextTokens: CONTEXT_TOKENS,
      answerTokens: ANSWER_TOKENS,
      prefillMsPerToken: PREFILL_MS_PER_TOKEN,
      skills: SKILLS,
      capacity: CAPACITY,
      attemptsMax: ATTEMPTS_MAX,
      version: 2,
    },
    dataHash: recorded?.dataHash ?? null,
    cells: [...grid, ...lengths, ...choices, ...lives, ...real.cells],
  };
}

class LatencyRunner implements CellRunner {
  readonly #amounts: Amounts;
  readonly #costs = hopCosts();
  readonly #signal: AbortSignal;
  readonly #model: ModelChoice | undefined;
  #real: RealChains | undefined;

  /** @throws UsageError if there is no such model, or if it is a recording */
  constructor({ profile, signal, flags }: RunContext) {
    this.#amounts = AMOUNTS[profile];
    this.#signal = signal;
    const model = modelOf(flags);
    if (model !== undefined && "problem" in model) throw new UsageError(model.problem);
    if (model?.declared.startsWith("replay:") === true)
      throw new UsageError(
        "--model: recorded answers can't be used, because their time can't be measured",
      );
    this.#model = model;
  }

  async run({ seed, parameters }: Cell): Promise<readonly Measurement[]> {
    if (parameters["part"] === "live") {
      return [
        await measureLive(
          { ...(parameters as unknown as LiveSetting), seed },
          this.#costs,
          this.#signal,
        ),
      ];
    }
    if (parameters["part"] === "real") {
      this.#real ??= await RealChains.start(this.#model!.declared);
      return [await this.#real.run(this.#amounts.real, seed, this.#signal)];
    }
    if (parameters["part"] === "choice")
      return [measureBestChoice(Number(parameters["agents"]), Number(parameters["tasks"]), seed)];
    if (parameters["part"] === "lengths")
      return SPREADS.map((speeds) => this.#recorded(seed, speeds));
    const { speeds, skills, load } = parameters as unknown as Pick<
      Setting,
      "speeds" | "skills" | "load"
    >;
    const { tasks, shapes } = this.#amounts;
    const runs = shapes.map((shape) => {
      const [pool, chain] = shape;
      const setting: Setting = { pool, chain, load, speeds, skills, seed, tasks };
      const isReference = pool === REFERENCE[0] && chain === REFERENCE[1];
      return { pool, chain, policies: this.#all(setting, policiesOf(setting, isReference)) };
    });
    return [{ clock: "virtual", model: "simulated", where: "simulator", values: { runs } }];
  }

  #all(
    setting: Setting,
    policies: readonly string[],
    lengths?: readonly number[],
  ): Record<string, readonly number[]> {
    const world = worldOf(setting, lengths);
    return Object.fromEntries(
      policies.map((name) => [name, measurePolicy(name, world, this.#costs)]),
    );
  }

  #recorded(seed: number, speeds: Spread): Measurement {
    const recorded = recordedLengths();
    const [pool, chain] = REFERENCE;
    const setting: Setting = {
      pool,
      chain,
      load: 0.6,
      speeds,
      skills: "mixed",
      seed,
      tasks: this.#amounts.tasks,
    };
    const runs = [
      { pool, chain, policies: this.#all(setting, policiesOf(setting, false), recorded?.tokens) },
    ];
    const lengths = recorded === undefined ? TRACE : "gsm8k_recorded";
    return {
      clock: "virtual",
      model: "simulated",
      where: "simulator",
      values: { speeds, lengths, runs },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Live cells stop their own cluster. Only the chains with a real model share one.
    await this.#real?.[Symbol.asyncDispose]();
  }
}

export const experiment: Experiment = {
  name: "latency",
  title: "What the choice of the agent gains",
  asks: "How much faster does a chain of 2 … 10 agents finish with our router than with simple rules, in pools of 2 … 10 agents, and where does the gain come from?",
  paperSays:
    "42 % lower latency: 142 ms against 245 ms for agents that take turns without coordination (table 1). The best agent is chosen 94 times of 100 among few agents, and 61 times among 500 (section 6)",
  nullHypothesis:
    "H0: the mean time to the end of a task does not depend on how the agents are chosen.",
  negativeControl:
    "Negative control: with identical agents, nothing can be gained over the least loaded one, so the reduction must be 0 within its interval if our hop is not charged.",
  flags: {
    model: {
      type: "string",
      help: `also measure chains that ask a real model in every step: local:FILE.gguf, openai:NAME, openai-compatible:URL#NAME, or local for the only file in ./models.\n${LOCAL_MODEL_HELP}`,
    },
  },
  seeds: { quick: 10, default: 10, full: 20 },
  plan,
  begin: async (context) => new LatencyRunner(context),
  summarise: summariseLatency,
};
