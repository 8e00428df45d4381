/**
 * Reads the lengths of recorded answers from real models: GSM8K, six models per question. Without
 * the recordings, the simulation uses the trace's quantiles instead.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A common rule of thumb for English text. */
const CHARACTERS_PER_TOKEN = 4;
const FOLDER_DEFAULT = join(import.meta.dirname, "../../../../shared/data");

export interface RecordedLengths {
  /** Estimated with CHARACTERS_PER_TOKEN. */
  readonly tokens: readonly number[];
  readonly dataHash: string;
}

interface Recorded {
  readonly answers: Readonly<Record<string, { readonly text: string }>>;
}

export function recordedLengths(): RecordedLengths | undefined {
  const file = join(
    process.env["TRIAD_DATA_DIR"] ?? FOLDER_DEFAULT,
    "gsm8k_recorded",
    "dev",
    "recorded.jsonl",
  );
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, "utf8");
  const tokens = text
    .split("\n")
    .filter((line) => line !== "")
    .flatMap((line) => Object.values((JSON.parse(line) as Recorded).answers))
    .map((answer) => Math.max(1, Math.round(answer.text.length / CHARACTERS_PER_TOKEN)));
  return { tokens, dataHash: hash("sha256", text, "hex") };
}
