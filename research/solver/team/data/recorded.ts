/**
 * Reads recordings: BIG-Bench Hard with the direct and the chain-of-thought answers of
 * code-davinci-002, and GSM8K with the answers of six systems. Each recorded system becomes an
 * agent whose name says that it is replayed.
 */
import { UsageError } from "../../../shared/usage-error.ts";
import { finalNumber } from "../questions/final-number.ts";
import { kindOfTask } from "../questions/kinds.ts";
import type { Question } from "../questions/question.ts";

export class DataFormatError extends UsageError {
  override readonly name = "DataFormatError";
}

/** The name of the agent that replays a system: `codex-cot-replayed`. Names can't contain dots. */
export const replayingAgent = (system: string): string =>
  `${system.replace(/[^A-Za-z0-9_-]/g, "-")}-replayed`;

export const BBH_SYSTEMS: readonly string[] = ["codex-direct", "codex-cot"];
export const GSM8K_SYSTEMS: readonly string[] = [
  "gpt3-6b_finetuning",
  "gpt3-6b_verification",
  "gpt3-175b_finetuning",
  "gpt3-175b_verification",
  "mixtral-8x7b-instruct",
  "gpt-4-1106-preview",
];

type Row = Readonly<Record<string, unknown>>;

const isRow = (value: unknown): value is Row =>
  typeof value === "object" && value !== null && !Array.isArray(value);

function textIn(row: Row, field: string): string {
  const value = row[field];
  if (typeof value !== "string") throw new DataFormatError(`"${field}" is not a text`);
  return value;
}

/** What each system said, by system name, from one field of its record. */
function saidIn(
  row: Row,
  systems: string,
  field: string,
): readonly (readonly [system: string, said: string])[] {
  const records = row[systems];
  if (!isRow(records)) throw new DataFormatError(`"${systems}" is not an object`);
  return Object.entries(records).map(([system, record]) => {
    if (!isRow(record)) throw new DataFormatError(`"${systems}.${system}" is not an object`);
    return [system, textIn(record, field)];
  });
}

/** Parses one JSON object per line. Errors name the line's number. */
function parseLines(
  text: string,
  name: string,
  parse: (row: Row) => Question,
): readonly Question[] {
  return text.split("\n").flatMap((line, i): readonly Question[] => {
    if (line.trim() === "") return [];
    try {
      const row: unknown = JSON.parse(line);
      if (!isRow(row)) throw new DataFormatError("not an object");
      return [parse(row)];
    } catch (error) {
      throw new DataFormatError(
        `${name}, line ${i + 1}: ${error instanceof Error ? error.message : String(error)}`,
        { cause: error },
      );
    }
  });
}

/** Drops empty answers, because they count as none. */
function answersBy(
  entries: readonly (readonly [system: string, answer: string | undefined])[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    entries.flatMap(([system, answer]) =>
      answer === undefined || answer.trim() === "" ? [] : [[replayingAgent(system), answer]],
    ),
  );
}

export function parseBbh(text: string, name: string): readonly Question[] {
  return parseLines(text, name, (row) => ({
    id: textIn(row, "id"),
    text: textIn(row, "input"),
    kind: kindOfTask(textIn(row, "task")),
    gold: textIn(row, "target"),
    recorded: answersBy(saidIn(row, "recorded", "answer")),
  }));
}

export function parseGsm8k(text: string, name: string): readonly Question[] {
  return parseLines(text, name, (row) => {
    const gold = finalNumber(textIn(row, "ground_truth"));
    if (gold === undefined) throw new DataFormatError("the ground truth has no number");
    return {
      id: `gsm8k/${String(row["id"])}`,
      text: textIn(row, "question"),
      kind: "word_problem",
      gold,
      recorded: answersBy(
        saidIn(row, "answers", "text").map(([system, said]) => [system, finalNumber(said)]),
      ),
    };
  });
}
