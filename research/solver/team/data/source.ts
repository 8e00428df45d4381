/**
 * Finds the questions and splits them into a half to learn from and a half to use. They come from
 * `TRIAD_DATA_DIR`, else from the shared data folder beside the project, else from the project's
 * own few questions. If a set has both folders, `dev` is for learning and `test` for use. With only
 * one folder, the questions of each kind alternate between the halves.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Question } from "../questions/question.ts";
import { OWN_QUESTIONS } from "./own-questions.ts";
import { parseBbh, parseGsm8k } from "./recorded.ts";

export interface Halves {
  readonly learn: readonly Question[];
  readonly use: readonly Question[];
}

export interface QuestionSource {
  readonly kind: "recorded" | "own";
  /**
   * Describes the source in the run's summary:
   * `bbh dev + gsm8k_recorded dev, every second question`.
   */
  readonly name: string;
  readonly halves: Halves;
}

const SETS: readonly {
  readonly folder: string;
  readonly parse: (text: string, name: string) => readonly Question[];
}[] = [
  { folder: "bbh", parse: parseBbh },
  { folder: "gsm8k_recorded", parse: parseGsm8k },
];
const PARTS: readonly string[] = ["dev", "test"];

const projectRoot: string = join(import.meta.dirname, "..", "..", "..", "..");

/** If `TRIAD_DATA_DIR` is set, no other recordings are used: a silent fallback would mislead. */
function dataFolder(env: Readonly<Record<string, string | undefined>>): string {
  const explicit = env["TRIAD_DATA_DIR"];
  return explicit === undefined || explicit === ""
    ? join(projectRoot, "..", "shared", "data")
    : explicit;
}

function readPart(
  folder: string,
  { folder: set, parse }: (typeof SETS)[number],
  part: string,
): readonly Question[] {
  const path = join(folder, set, part);
  if (!existsSync(path)) return [];
  const files = readdirSync(path)
    .filter((file) => file.endsWith(".jsonl"))
    .sort();
  return files.flatMap((file) =>
    parse(readFileSync(join(path, file), "utf8"), `${set}/${part}/${file}`),
  );
}

/**
 * Alternates the questions of each kind: the first is for learning, the second for use, and so on.
 */
export function alternate(questions: readonly Question[]): Halves {
  const seen = new Map<string, number>();
  const learn: Question[] = [];
  const use: Question[] = [];
  for (const question of questions) {
    const place = seen.get(question.kind) ?? 0;
    seen.set(question.kind, place + 1);
    (place % 2 === 0 ? learn : use).push(question);
  }
  return { learn, use };
}

export function findQuestions(
  env: Readonly<Record<string, string | undefined>> = process.env,
): QuestionSource {
  const folder = dataFolder(env);
  const names: string[] = [];
  const learn: Question[] = [];
  const use: Question[] = [];
  for (const set of SETS) {
    const [dev = [], test = []] = PARTS.map((part) => readPart(folder, set, part));
    if (dev.length + test.length === 0) continue;
    const halves =
      dev.length > 0 && test.length > 0 ? { learn: dev, use: test } : alternate([...dev, ...test]);
    const parts =
      dev.length > 0 && test.length > 0
        ? "dev, then test"
        : `${dev.length > 0 ? "dev" : "test"}, cut in halves`;
    names.push(`${set.folder} (${parts})`);
    learn.push(...halves.learn);
    use.push(...halves.use);
  }
  if (names.length > 0)
    return { kind: "recorded", name: names.join(" + "), halves: { learn, use } };
  return { kind: "own", name: "own questions, tools only", halves: alternate(OWN_QUESTIONS) };
}
