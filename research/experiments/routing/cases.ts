/**
 * Teams and sentences from public data sets, which are read in place. The router's settings
 * were chosen on other sentences than those tested here: on CLINC150's `train`, and on every other
 * row of Banking77. Of Schema-Guided Dialogue, every eighth dialogue was used for the bonus of the
 * last agent.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import type { StepAgentOptions } from "@triad/agent-worker";
import { SeededRandom } from "@triad/testkit";
import { parse } from "csv-parse/sync";
import { dataFile } from "../../shared/data-file.ts";

export interface Sentence {
  readonly text: string;
  /** Null if it is out of scope. */
  readonly agent: string | null;
  /** The conversation's last turn, with the agent that settled it. */
  readonly before?: { readonly text: string; readonly agent: string };
}

export interface Trial {
  readonly agents: readonly StepAgentOptions[];
  /** Sentences that are routed and get feedback before the test. */
  readonly taught?: {
    readonly by: "agent" | "quality";
    readonly sentences: readonly Sentence[];
    /** One in so many ratings says the opposite of the truth. */
    readonly wrongEvery?: number;
  };
  readonly tested: readonly Sentence[];
  readonly outOfScope?: readonly Sentence[];
  /**
   * `tested` holds whole conversations in their order. The agent before is then the one that was
   * chosen, right or wrong.
   */
  readonly keepsOwnChoices?: boolean;
}

/** The test sentences are dealt into this many parts, one for each seed. */
export const PARTS = 6;
const PART_MAX = 500;
const DIALOGUES_MAX = 60;
const TAUGHT = 1_000;
export const FILES = {
  clinc: "clinc150/dev/clinc_dev.json",
  domains: "clinc150/domains.json",
  prompts: "clinc150/agents.json",
  banking: "banking77/dev/train.csv",
  services: "sgd/dev/schema.json",
  dialogues: "sgd/dev/multi_domain.jsonl",
  requests: "massive/massive.tsv",
  scenarios: "massive/agents.json",
} as const;

export const read = (file: string): string => readFileSync(dataFile(file), "utf8");
export const missingFiles = (): readonly string[] =>
  Object.values(FILES)
    .map(dataFile)
    .filter((file) => !existsSync(file));
export const hashOfData = (): string | null =>
  missingFiles().length > 0
    ? null
    : hash("sha256", Object.values(FILES).map(read).join("\n"), "hex");

export function shuffled<T>(items: readonly T[], seed: number): readonly T[] {
  const random = new SeededRandom(seed);
  const placed = items.map((item) => ({ item, place: random.integer(0, 2 ** 30) }));
  return placed.sort((a, b) => a.place - b.place).map(({ item }) => item);
}

const partOf = <T>(all: readonly T[], seed: number): readonly T[] =>
  shuffled(all, 0)
    .filter((_, i) => i % PARTS === seed - 1)
    .slice(0, PART_MAX);

export function agentOf(
  name: string,
  prompt: string,
  more: Partial<StepAgentOptions> = {},
): StepAgentOptions {
  return {
    name,
    prompt: { template: `${prompt}\n{{input:text}}` },
    step: (turn) => turn.finish(),
    ...more,
  };
}

/** Agents that have nothing but examples. Even their names are numbers. */
function byExamples(
  pool: readonly Sentence[],
  tested: readonly Sentence[],
  count: number,
  seed: number,
): Trial {
  const groups = Map.groupBy(shuffled(pool, seed), ({ agent }) => agent);
  const labels = [...groups.keys()].sort();
  const examplesOf = (label: string | null): string[] =>
    groups
      .get(label)!
      .slice(0, count)
      .map(({ text }) => text);
  return {
    agents: labels.map((label, n) => agentOf(`a${n}`, "", { examples: examplesOf(label) })),
    tested: partOf(tested, seed).map(({ text, agent }) => ({
      text,
      agent: `a${labels.indexOf(agent)}`,
    })),
  };
}

function clinc(split: "train" | "val" | "oos_val"): readonly Sentence[] {
  const domains = Object.entries(JSON.parse(read(FILES.domains)) as Record<string, string[]>);
  const rows = JSON.parse(read(FILES.clinc))[split] as [string, string][];
  return rows.map(([text, intent]) => ({
    text,
    agent: domains.find(([, intents]) => intents.includes(intent))?.[0] ?? null,
  }));
}

function clincByPrompts(seed: number, by?: "agent" | "quality"): Trial {
  const prompts = Object.entries(JSON.parse(read(FILES.prompts)) as Record<string, string>);
  return {
    agents: prompts.map(([name, prompt]) => agentOf(name, prompt)),
    ...(by && { taught: { by, sentences: shuffled(clinc("train"), seed).slice(0, TAUGHT) } }),
    tested: partOf(clinc("val"), seed),
    outOfScope: partOf(clinc("oos_val"), seed),
  };
}

function banking(half: 0 | 1): readonly Sentence[] {
  const rows = parse<{ text: string; category: string }>(read(FILES.banking), { columns: true });
  return rows
    .filter((_, i) => i % 2 === half)
    .map(({ text, category }) => ({ text, agent: category }));
}

interface Service {
  readonly service_name: string;
  readonly description: string;
  readonly intents: readonly { readonly name: string; readonly description: string }[];
}
interface Dialogue {
  readonly turns: readonly {
    readonly s: string;
    readonly t: string;
    readonly f: readonly { readonly sv: string }[];
  }[];
}

/** Hotels_1 and Hotels_4 do the same, so they are one agent. */
const domainOf = (service: string): string => service.replace(/_\d+$/, "");

/** A service's description is the agent's prompt, and its intents are the tools. */
function sgd(seed: number, turns: "first" | "own" | "corrected"): Trial {
  const domains = Map.groupBy(JSON.parse(read(FILES.services)) as Service[], (service) =>
    domainOf(service.service_name),
  );
  const agents = [...domains].map(([domain, services]) => {
    const tools = services
      .flatMap(({ intents }) => intents)
      .map(({ name, description }) => [
        name,
        { description, inputSchema: {}, execute: () => null },
      ]);
    return agentOf(domain, services.map(({ description }) => description).join("\n"), {
      tools: Object.fromEntries(tools),
    });
  });
  const dialogues = read(FILES.dialogues)
    .trim()
    .split("\n")
    .map((line) => userTurns(JSON.parse(line) as Dialogue));
  if (turns === "first")
    return { agents, tested: partOf(dialogues, seed).map(([first]) => first!) };
  const unseen = dialogues.filter((_, i) => i % 8 !== 0);
  return {
    agents,
    tested: partOf(unseen, seed).slice(0, DIALOGUES_MAX).flat(),
    keepsOwnChoices: turns === "own",
  };
}

function userTurns({ turns }: Dialogue): readonly Sentence[] {
  let before: Sentence["before"];
  return turns
    .filter(({ s }) => s === "U")
    .map(({ t: text, f: frames }) => {
      // A turn that ends one subject and begins another belongs to the new one.
      const domains = frames.map(({ sv }) => domainOf(sv));
      const agent = domains.find((domain) => domain !== before?.agent) ?? domains[0]!;
      const sentence = { text, agent, ...(before && { before }) };
      before = { text, agent };
      return sentence;
    });
}

export const PROMPTS = "CLINC150, prompts";
export const CORRECTED = "CLINC150, prompts, 1,000 corrections";
const SERVICES = "SGD, first turns";
export const CONVERSATIONS = "SGD, conversations";
const HANDED_OFF = "SGD, corrected conversations";
/** The cases in which a message has one before it. */
export const WITH_TURNS: readonly string[] = [CONVERSATIONS, HANDED_OFF];
/** The cases in which embedding models take part. */
export const WITH_EMBEDDING: readonly string[] = [PROMPTS, CORRECTED, CONVERSATIONS];
/** The cases in which language models take part. */
export const WITH_MODELS: readonly string[] = [
  PROMPTS,
  CORRECTED,
  "Banking77, names, 3 examples",
  SERVICES,
];

function bankingByNames(seed: number): Trial {
  const nameOf = ({ agent }: Sentence): string => agent!.replace(/\W/g, "").slice(0, 40);
  const groups = [...Map.groupBy(shuffled(banking(0), 0), nameOf)];
  return {
    agents: groups.map(([name, own]) =>
      agentOf(name, "", { examples: own.slice(0, 3).map(({ text }) => text) }),
    ),
    tested: partOf(banking(1), seed).map((sentence) => ({ ...sentence, agent: nameOf(sentence) })),
  };
}

type Case = readonly [name: string, trialOf: (seed: number) => Trial];

export const CASES: ReadonlyMap<string, Case[1]> = new Map([
  ...[3, 10, 30].map(
    (n): Case => [
      `CLINC150, ${n} examples`,
      (seed) => ({
        ...byExamples(clinc("train"), clinc("val"), n, seed),
        outOfScope: partOf(clinc("oos_val"), seed),
      }),
    ],
  ),
  [PROMPTS, (seed) => clincByPrompts(seed)],
  ["CLINC150, prompts, 1,000 ratings", (seed) => clincByPrompts(seed, "quality")],
  [CORRECTED, (seed) => clincByPrompts(seed, "agent")],
  ...[3, 10, 25].map(
    (n): Case => [
      `Banking77, ${n} examples`,
      (seed) => byExamples(banking(0), banking(1), n, seed),
    ],
  ),
  ["Banking77, names, 3 examples", bankingByNames],
  [SERVICES, (seed) => sgd(seed, "first")],
  [CONVERSATIONS, (seed) => sgd(seed, "own")],
  [HANDED_OFF, (seed) => sgd(seed, "corrected")],
]);

/** The same trial with at most so many sentences of each kind. */
export function shortenTrial(trial: Trial, most: number): Trial {
  const { tested, outOfScope = [], taught } = trial;
  return {
    ...trial,
    tested: tested.slice(0, most),
    outOfScope: outOfScope.slice(0, most),
    ...(taught && { taught: { ...taught, sentences: taught.sentences.slice(0, most) } }),
  };
}
