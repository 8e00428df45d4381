/**
 * Teams of eight simulated agents. An agent's chance to be right with a variant is the recorded
 * accuracy of a real model. The files are read in place.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { SeededRandom } from "@triad/testkit";
import { dataFile } from "../../shared/data-file.ts";

/** By agent and variant. Variant 0 is the prompt as written. */
export type Accuracies = readonly (readonly number[])[];

interface Wordings {
  readonly models: readonly string[];
  readonly prompts: readonly { readonly original: boolean; readonly accuracy: readonly number[] }[];
}

interface Question {
  readonly task: string;
  readonly target: string;
  readonly recorded: Readonly<Record<string, { readonly answer: string }>>;
}

export interface Recordings {
  /** For each kind of question: the accuracy of a direct answer, and of one with reasoning. */
  readonly bbh: Accuracies;
  readonly paraphrases: readonly Wordings[];
}

export const AGENTS = 8;
const WORDINGS = 8;

const filesOf = (split: string): readonly [string, string] => [
  join("bbh", split, "bbh.jsonl"),
  join("paraphrases", split, "accuracies.json"),
];

export const missingFiles = (split: string): readonly string[] =>
  filesOf(split).filter((file) => !existsSync(dataFile(file)));

export function hashOfRecordings(split: string): string | null {
  return missingFiles(split).length > 0
    ? null
    : hash(
        "sha256",
        Buffer.concat(filesOf(split).map((file) => readFileSync(dataFile(file)))),
        "hex",
      );
}

export function readRecordings(split: string): Recordings {
  const [questions = "", wordings = ""] = filesOf(split).map((file) =>
    readFileSync(dataFile(file), "utf8").trim(),
  );
  const kinds = Map.groupBy(
    questions.split("\n").map((line) => JSON.parse(line) as Question),
    ({ task }) => task,
  );
  const accuracyOf = (all: readonly Question[], way: string): number =>
    all.filter(({ recorded, target }) => recorded[way]?.answer === target).length / all.length;
  return {
    bbh: [...kinds.values()].map((all) => [
      accuracyOf(all, "codex-direct"),
      accuracyOf(all, "codex-cot"),
    ]),
    paraphrases: Object.values(JSON.parse(wordings) as Readonly<Record<string, Wordings>>),
  };
}

/** Different ones, as far as there are enough. */
function some<T>(items: readonly T[], count: number, random: SeededRandom): readonly T[] {
  const shuffled = items.map((item) => [random.unit(), item] as const).sort(([a], [b]) => a - b);
  return Array.from({ length: count }, (_, i) => shuffled[i % shuffled.length]![1]);
}

function wordingsOf({ prompts }: Wordings, random: SeededRandom): Wordings["prompts"] {
  const written = prompts.find(({ original }) => original) ?? prompts[0]!;
  const others = prompts.filter(({ original }) => !original);
  return [written, ...some(others, WORDINGS - 1, random)];
}

export const BBH = "8 kinds of question, 2 styles (BBH)";
export const ONE_TASK = "one task, 8 models, 8 wordings";
export const UNRELATED = "unrelated tasks, 8 wordings";
export const EQUAL = "4 equal variants";

export const TEAMS: Readonly<
  Record<string, (recordings: Recordings, seed: number, random: SeededRandom) => Accuracies>
> = {
  [BBH]: ({ bbh }, _seed, random) => some(bbh, AGENTS, random),
  [ONE_TASK]: ({ paraphrases }, seed, random) => {
    const task = paraphrases[seed % paraphrases.length]!;
    const wordings = wordingsOf(task, random);
    return some([...task.models.keys()], AGENTS, random).map((model) =>
      wordings.map(({ accuracy }) => accuracy[model]!),
    );
  },
  [UNRELATED]: ({ paraphrases }, _seed, random) =>
    some(paraphrases, AGENTS, random).map((task) => {
      const model = random.integer(0, task.models.length - 1);
      return wordingsOf(task, random).map(({ accuracy }) => accuracy[model]!);
    }),
  [EQUAL]: ({ bbh }, _seed, random) =>
    some(bbh, AGENTS, random).map(([direct]) => Array.from({ length: 4 }, () => direct!)),
};
