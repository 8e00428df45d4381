/**
 * Reads recorded answers of real models: GSM8K (the answers published with it, and those of
 * RouteLLM) and BIG-Bench Hard. The files are read in place and never copied.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { dataFile } from "../../shared/data-file.ts";
import { finalNumber } from "../../solver/team/questions/final-number.ts";
import { wordsOf } from "./rouge.ts";

export interface Said {
  readonly agent: string;
  /** The answer that votes compare. Empty if none could be read. */
  readonly final: string;
  /** The words of the whole answer. */
  readonly words: readonly string[];
}

export interface Item {
  /** The kind of question. Agents can be better at some kinds than at others. */
  readonly kind: string;
  readonly gold: string;
  readonly reference: readonly string[];
  readonly said: readonly Said[];
}

export const SETS = ["gsm8k", "bbh"] as const;
export type SetName = (typeof SETS)[number];

const FILES: Readonly<Record<SetName, string>> = {
  gsm8k: join("gsm8k_recorded", "dev", "recorded.jsonl"),
  bbh: join("bbh", "dev", "bbh.jsonl"),
};

const pathOf = (set: SetName): string => dataFile(FILES[set]);

/** Names of the missing files. */
export const missingFiles = (): readonly string[] =>
  SETS.flatMap((set) => (existsSync(pathOf(set)) ? [] : [FILES[set]]));

/** SHA-256 of all recordings; null if a file is missing. */
export function hashOfRecordings(): string | null {
  return missingFiles().length > 0
    ? null
    : hash("sha256", SETS.map((set) => readFileSync(pathOf(set), "utf8")).join("\n"), "hex");
}

interface Gsm8kLine {
  readonly ground_truth: string;
  readonly answers: Readonly<Record<string, { readonly text: string }>>;
}
interface BbhLine {
  readonly task: string;
  readonly target: string;
  readonly recorded: Readonly<Record<string, { readonly answer: string }>>;
}

export function readItems(set: SetName): readonly Item[] {
  const lines = readFileSync(pathOf(set), "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line): unknown => JSON.parse(line));
  return set === "gsm8k"
    ? (lines as readonly Gsm8kLine[]).map(gsm8kItem)
    : (lines as readonly BbhLine[]).map(bbhItem);
}

function gsm8kItem({ ground_truth: truth, answers }: Gsm8kLine): Item {
  const said = Object.entries(answers).map(([agent, { text }]) => ({
    agent,
    final: finalNumber(text) ?? "",
    words: wordsOf(text),
  }));
  return { kind: "word problems", gold: finalNumber(truth) ?? "", reference: wordsOf(truth), said };
}

function bbhItem({ task, target, recorded }: BbhLine): Item {
  const said = Object.entries(recorded).map(([agent, { answer }]) => ({
    agent,
    final: answer.trim(),
    words: wordsOf(answer),
  }));
  return { kind: task, gold: target.trim(), reference: wordsOf(target), said };
}
