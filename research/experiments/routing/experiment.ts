/**
 * `experiment routing`: how many sentences of real people reach the right agent, and what does that
 * cost beside a triage agent?
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { MockEmbeddingModelV4 } from "ai/test";
import { createModel } from "../../../packages/agent-worker/src/adapters/models/create-model.ts";
import type { Model } from "../../../packages/agent-worker/src/model.ts";
import { requireEmbedder } from "../../../packages/agent-worker/src/models/embed.ts";
import { TeamVectors } from "../../../packages/agent-worker/src/models/team-vectors.ts";
import { UsageError } from "../../shared/usage-error.ts";
import type {
  Cell,
  CellRunner,
  Experiment,
  Measurement,
  Plan,
  PlanOptions,
} from "../harness/experiment.ts";
import { withoutPlace } from "../harness/run-experiment.ts";
import {
  type Arm,
  byChance,
  byLetters,
  byMeaning,
  byStaying,
  byTriage,
  byWholeTeam,
  Chooser,
} from "./arms.ts";
import {
  CASES,
  hashOfData,
  missingFiles,
  PARTS,
  PROMPTS,
  type Sentence,
  shortenTrial,
  type Trial,
  WITH_EMBEDDING,
  WITH_MODELS,
  WITH_TURNS,
} from "./cases.ts";
import { LANGUAGE_WAYS, measureLanguages } from "./languages.ts";
import type { EmbeddingModel } from "./routed-team.ts";
import { type Counts, RECORDED, type Setup, summariseRouting } from "./summary.ts";

/** Language models get only the first sentences of each part. A tenth as many are out of scope. */
const SAMPLE = { prompts: 50, others: 15, real: 4 } as const;
/** The sentences of each kind in a quick run. */
const QUICK_SENTENCES = 20;
const RECORDINGS = `replay:${new URL("recorded-answers.jsonl", import.meta.url)}`;

/** Without the folder of a local model, which published results leave out. */
const nameOf = (setup: Setup): string =>
  Object.values(setup)
    .join(" ")
    .replace(/local:.*\//, "local:");

function plan({ profile, seeds, flags }: PlanOptions): Plan {
  if (seeds > PARTS)
    throw new UsageError(
      `--seeds: the sentences are dealt into ${PARTS} parts, and each seed is one of them`,
    );
  const listOf = (flag: string): readonly string[] =>
    String(flags[flag] ?? "")
      .split(",")
      .filter(Boolean);
  const sideBySide = (name: string, model: string, sample: number): readonly Setup[] => [
    { case: name, way: "built-in", model: "", sample },
    { case: name, way: "choice", model, sample },
    { case: name, way: "triage", model, sample },
  ];
  const setups: readonly Setup[] = [
    ...[...CASES.keys()].flatMap((name) => [
      ...(["chance", "hashing", "built-in"] as const).map((way) => ({
        case: name,
        way,
        model: "",
        sample: 0,
      })),
      ...(WITH_EMBEDDING.includes(name) ? listOf("embedding") : []).map(
        (model): Setup => ({ case: name, way: "embedding", model, sample: 0 }),
      ),
    ]),
    ...WITH_TURNS.map(
      (name): Setup => ({ case: name, way: "never switching", model: "", sample: 0 }),
    ),
    ...(profile === "quick" ? [] : WITH_MODELS).flatMap((name) =>
      sideBySide(name, RECORDED, name.startsWith(PROMPTS) ? SAMPLE.prompts : SAMPLE.others),
    ),
    ...listOf("model").flatMap((model, i) =>
      sideBySide(PROMPTS, model, SAMPLE.real).slice(i === 0 ? 0 : 1),
    ),
  ];
  return {
    configuration: { parts: PARTS, version: 2, isQuick: profile === "quick" },
    dataHash: hashOfData(),
    cells: [
      ...planLanguages(String(flags["multilingual"] ?? "")),
      ...setups.flatMap((setup) =>
        Array.from(
          { length: seeds },
          (_, i): Cell => ({
            id: `${nameOf(setup)} ${i + 1}`,
            seed: i + 1,
            parameters: { ...setup },
          }),
        ),
      ),
    ],
  };
}

/** These cells have all test sentences, so they need no further seeds. */
function planLanguages(embedding: string): readonly Cell[] {
  return Object.entries(LANGUAGE_WAYS)
    .filter(([, way]) => way.model !== "embedding" || embedding !== "")
    .map(([languages, way]) => {
      const model = way.model === "embedding" ? withoutPlace(embedding) : "";
      return {
        id: `MASSIVE ${languages} ${model}`.trim(),
        seed: 1,
        weight: 10,
        parameters: { languages, model },
      };
    });
}

class RoutingRunner implements CellRunner {
  readonly #models = new Map<string, { readonly model: Model; readonly vectors: TeamVectors }>();

  readonly #most: number;
  readonly #multilingual: string;

  constructor({ profile, flags }: Pick<PlanOptions, "profile" | "flags">) {
    this.#most = profile === "quick" ? QUICK_SENTENCES : Number.POSITIVE_INFINITY;
    this.#multilingual = String(flags["multilingual"] ?? "");
  }

  async run({ seed, parameters }: Cell): Promise<readonly Measurement[]> {
    if ("languages" in parameters) return this.#runLanguages(String(parameters["languages"]));
    const setup = parameters as unknown as Setup;
    const { way, sample, model } = setup;
    const trial = shortenTrial(CASES.get(setup.case)!(seed), this.#most);
    const chooser =
      way === "choice" || way === "triage"
        ? new Chooser((await this.#model(model)).model)
        : undefined;
    const arm = await this.#armOf(setup, trial, seed, chooser);
    const { tested, outOfScope = [] } = trial;
    const sentences =
      sample === 0
        ? [...tested, ...outOfScope]
        : [...tested.slice(0, sample), ...outOfScope.slice(0, sample / 10)];
    try {
      const values: Counts = {
        ...(await count(arm, sentences, trial)),
        agents: trial.agents.length,
        calls: chooser?.calls ?? 0,
        tokens: chooser?.tokens ?? 0,
      };
      return [
        {
          clock: "wall",
          model: model === "" ? "none" : model === RECORDED ? "replayed" : "real",
          where: "core",
          values,
        },
      ];
    } finally {
      await arm[Symbol.asyncDispose]?.();
    }
  }

  async #runLanguages(name: string): Promise<readonly Measurement[]> {
    const way = LANGUAGE_WAYS[name]!;
    const model = way.model === "embedding" ? "real" : (way.model ?? "none");
    const embedding = model === "real" ? await this.#loadEmbedding(this.#multilingual) : undefined;
    const results = await measureLanguages(way, embedding, this.#most);
    return results.map((values) => ({ clock: "wall", model, where: "core", values }));
  }

  /** As a model of the AI SDK, which keeps its vectors from cell to cell. */
  async #loadEmbedding(name: string): Promise<EmbeddingModel> {
    const { model, vectors } = await this.#model(name);
    return new MockEmbeddingModelV4({
      maxEmbeddingsPerCall: Number.POSITIVE_INFINITY,
      doEmbed: async ({ values }) => {
        const getVector = await vectors.of(values, requireEmbedder(model));
        return { embeddings: values.map((text) => [...getVector(text)]), warnings: [] };
      },
    });
  }

  async #armOf(
    { way, model }: Setup,
    trial: Trial,
    seed: number,
    chooser: Chooser | undefined,
  ): Promise<Arm> {
    if (chooser !== undefined)
      return way === "triage"
        ? byTriage(trial, chooser)
        : byWholeTeam(trial, { choose: (prompt) => chooser.ask(prompt) });
    if (way === "chance") return byChance(trial, seed);
    if (way === "never switching") return byStaying(trial);
    if (way === "embedding")
      return byWholeTeam(trial, { embedding: await this.#loadEmbedding(model), minConfidence: 0 });
    const arm = way === "hashing" ? byLetters(trial) : byMeaning(trial);
    // The first text makes the vectors of the team.
    await arm.route({ text: "hello", agent: null });
    return arm;
  }

  async #model(name: string): Promise<{ readonly model: Model; readonly vectors: TeamVectors }> {
    const dependencies = {
      teamUrl: pathToFileURL(join(process.cwd(), "team.ts")).href,
      env: process.env,
    };
    const known = this.#models.get(name) ?? {
      model: await createModel(name === RECORDED ? RECORDINGS : name, dependencies),
      vectors: new TeamVectors(),
    };
    this.#models.set(name, known);
    return known;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#models.clear();
  }
}

async function count(
  arm: Arm,
  sentences: readonly Sentence[],
  { keepsOwnChoices }: Trial,
): Promise<Omit<Counts, "agents" | "calls" | "tokens">> {
  const counts = {
    tested: 0,
    first: 0,
    inThree: 0,
    right: 0,
    asked: 0,
    outOfScope: 0,
    noticed: 0,
    changes: 0,
    followed: 0,
  };
  const started = { cpu: process.cpuUsage(), ms: performance.now() };
  let chosen = "";
  for (const sentence of sentences) {
    const { before } = sentence;
    const { ranked, agent } = await arm.route(
      keepsOwnChoices && before ? { ...sentence, before: { ...before, agent: chosen } } : sentence,
    );
    chosen = ranked[0] ?? "";
    if (sentence.agent === null) {
      counts.outOfScope++;
      counts.noticed += Number(agent === undefined);
      continue;
    }
    counts.tested++;
    counts.first += Number(ranked[0] === sentence.agent);
    counts.inThree += Number(ranked.slice(0, 3).includes(sentence.agent));
    counts.right += Number(agent === sentence.agent);
    counts.asked += Number(agent === undefined);
    if (before === undefined || before.agent === sentence.agent) continue;
    counts.changes++;
    counts.followed += Number(chosen === sentence.agent);
  }
  const { user, system } = process.cpuUsage(started.cpu);
  return {
    ...counts,
    processorMs: Math.round((user + system) / 1_000),
    wallMs: Math.round(performance.now() - started.ms),
  };
}

export const experiment: Experiment = {
  name: "routing",
  title: "Which agent gets a sentence",
  asks: "How many sentences of real people reach the right agent, and what does the choice cost beside a triage agent that reads every message?",
  paperSays:
    "tasks are routed to agents by their capabilities and their load (section 3.4). It has no rule for texts",
  nullHypothesis: "H0: the built-in vectors choose no better than hashed letters.",
  negativeControl:
    "Negative control: an agent drawn by lot must be right as often as one divided by the number of agents.",
  seeds: { quick: 1, default: PARTS, full: PARTS },
  flags: {
    embedding: {
      type: "string",
      help: "embedding models for the English sets, with commas between them, such as local:models/NAME.onnx",
    },
    multilingual: {
      type: "string",
      help: "the embedding model for the tables by language",
    },
    model: {
      type: "string",
      help: "real language models that choose for a few sentences, such as local:models/NAME.gguf",
    },
  },
  plan,
  begin: async (context) => {
    const missing = missingFiles();
    if (missing.length > 0)
      throw new UsageError(
        `the data sets are missing (TRIAD_DATA_DIR names their folder): ${missing.join(", ")}`,
      );
    return new RoutingRunner(context);
  },
  summarise: summariseRouting,
};
