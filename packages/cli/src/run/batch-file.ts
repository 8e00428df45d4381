/**
 * Parses and checks a file of tasks with one JSON body per line. It reports the problems of all
 * lines before anything is submitted. Pure.
 *
 * - F1: A line's number counts blank lines too, so it matches the number in an editor.
 * - F2: Exactly the checked bytes are submitted: they stay in memory, and the file is not read
 *   again.
 * - F3: The hash depends only on the tasks, not on how another program has written them: spaces,
 *   empty lines, the order of fields, a list or lines.
 */
import { createHash } from "node:crypto";
import type { SubmitRequest } from "@triad/client";
import { longNumberIn, longNumberProblem, TriadError, toInputText } from "@triad/protocol/words";
import { jsonLinesOf } from "./batch-forms.ts";
import { sortedJson } from "./sorted-json.ts";

/** V8 and a small machine can hold this much. Larger files must be split. */
export const BATCH_BYTES_MAX: number = 512 * 1024 * 1024;
/** Enough problems to see what is wrong with the file, and few enough to read. */
export const PROBLEMS_SHOWN_MAX = 10;
/** Limited, because the user's id is repeated in the result. */
const OWN_ID_LENGTH_MAX = 256;

/** 96 bits. The record of a run has one for each task. */
const DIGEST_LENGTH = 16;

export type OwnId = string | number;

export interface BatchLine {
  /** F1: starts at 1. */
  readonly line: number;
  /** Its number among the tasks, from 1. */
  readonly place: number;
  readonly start: number;
  readonly end: number;
  /** Tasks of one conversation are submitted in order. */
  readonly conversation?: string;
}

/** A line, ready to be submitted. */
export interface BatchTask {
  readonly id?: OwnId;
  readonly body: SubmitRequest;
}

export interface Batch {
  /** SHA-256 of the tasks, in hex (F3). */
  readonly hash: string;
  /** SHA-256 of the tasks as they are written. The second release identified a run by this hash. */
  readonly writtenHash: string;
  /** SHA-256 of the file's bytes, which the run records of version 0.1 contain. */
  readonly fileHash: string;
  readonly lines: readonly BatchLine[];
  /** The separator between cells, if the file is a table. */
  readonly delimiter?: string;
  /**
   * Says which two lines have the same id, if any do. Both run, but their results can't be told
   * apart by it.
   */
  readonly sameId?: string;
  /** Warnings about rows that are probably not tasks. */
  readonly warnings: readonly string[];
  /** `hash` and `writtenHash` of a file that had only these lines. */
  hashesOf(lines: readonly BatchLine[]): Pick<Batch, "hash" | "writtenHash">;
  /** A digest that identifies one task, independent of its formatting like `hash`. */
  digestOf(line: BatchLine): string;
  /** Parses a line again (F2). */
  task(line: BatchLine): BatchTask;
}

/** Returns what is wrong with a body, or undefined if it is valid. */
export type BodyCheck = (body: unknown) => TriadError | undefined;

/** Throws TRIAD_USAGE with the line numbers and fields of all problems. */
export function readBatch(
  name: string,
  file: Uint8Array,
  check: BodyCheck,
  fields: readonly string[] = ["input"],
): Batch {
  const { bytes, unit, delimiter, warnings = [] } = jsonLinesOf(name, file, fields);
  const lines: BatchLine[] = [];
  const problems: string[] = [];
  const hash = createHash("sha256");
  const lineOfId = new Map<OwnId, number>();
  let sameId: string | undefined;
  let problemCount = 0;
  for (const place of listLineRanges(bytes)) {
    const found = readLine(bytes, place, check);
    if (found === undefined) continue;
    if (typeof found !== "string") {
      const { id, task, ...line } = found;
      lines.push({ ...line, place: lines.length + 1 });
      hash.update(sortedJson(task)).update("\n");
      const before = id === undefined ? undefined : lineOfId.get(id);
      if (id !== undefined && before !== undefined)
        sameId ??= `${unit}s ${before} and ${line.line} have the same id ${JSON.stringify(id)}`;
      else if (id !== undefined) lineOfId.set(id, line.line);
    } else if (++problemCount <= PROBLEMS_SHOWN_MAX)
      problems.push(`${unit} ${place.line}: ${found}`);
  }
  if (problemCount > 0) {
    const more =
      problemCount > problems.length ? `; and ${problemCount - problems.length} more ${unit}s` : "";
    throw new TriadError(
      "TRIAD_USAGE",
      `${name}: ${problems.join("; ")}${more}; nothing was submitted`,
      problems,
    );
  }
  if (lines.length === 0)
    throw new TriadError(
      "TRIAD_USAGE",
      `${name} contains no tasks; write one JSON object per line, as for POST /v1/tasks`,
    );
  const sorted = (line: BatchLine): string => `${sortedJson(JSON.parse(textOf(bytes, line)))}\n`;
  return {
    hashesOf: (some) => ({
      hash: some
        .reduce((sum, line) => sum.update(sorted(line)), createHash("sha256"))
        .digest("hex"),
      writtenHash: hashOf(bytes, some),
    }),
    digestOf: (line) =>
      createHash("sha256").update(sorted(line)).digest("base64url").slice(0, DIGEST_LENGTH),
    hash: hash.digest("hex"),
    writtenHash: hashOf(bytes, lines),
    fileHash: createHash("sha256").update(file).digest("hex"),
    lines,
    warnings,
    ...(delimiter === undefined ? {} : { delimiter }),
    ...(sameId === undefined ? {} : { sameId }),
    task: (line) => {
      const { id, ...body } = JSON.parse(textOf(bytes, line)) as { id?: OwnId } & SubmitRequest;
      return { ...(id === undefined ? {} : { id }), body: withInputText(body) };
    },
  };
}

interface LineRange {
  readonly line: number;
  readonly start: number;
  readonly end: number;
}

const NEWLINE = 0x0a;
const SPACE = 0x20;

/** For a plain JSON Lines file, this equals the hash of its bytes. */
function hashOf(bytes: Uint8Array, lines: readonly BatchLine[]): string {
  const hash = createHash("sha256");
  let at = 1;
  for (const { line, start, end } of lines) {
    let last = end;
    while (last > start && (bytes[last - 1] ?? 0) <= SPACE) last--;
    hash
      .update("\n".repeat(Math.max(0, line - at)))
      .update(bytes.subarray(start, last))
      .update("\n");
    at = line + 1;
  }
  return hash.digest("hex");
}

function* listLineRanges(bytes: Uint8Array): Generator<LineRange, void, undefined> {
  let start = 0;
  for (let line = 1; start < bytes.length; line++) {
    const found = bytes.indexOf(NEWLINE, start);
    const end = found < 0 ? bytes.length : found;
    yield { line, start, end };
    start = end + 1;
  }
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const textOf = (bytes: Uint8Array, place: Pick<LineRange, "start" | "end">): string =>
  decoder.decode(bytes.subarray(place.start, place.end));

interface ReadLine extends Omit<BatchLine, "place"> {
  readonly id?: OwnId;
  readonly task: object;
}

/** Returns the line, or a text that says what is wrong with it, or undefined if it is blank. */
function readLine(
  bytes: Uint8Array,
  place: LineRange,
  check: BodyCheck,
): ReadLine | string | undefined {
  const text = textOf(bytes, place);
  if (text.trim() === "") return undefined;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // Only this line was parsed, so the line and column in the parser's message would mislead.
    return `is not JSON (${(error instanceof Error ? error.message : String(error)).replace(/ \(line \d+ column \d+\)/, "")})`;
  }
  if (typeof value !== "object" || value === null || Array.isArray(value))
    return "is not a JSON object";
  const long = longNumberIn(text);
  if (long !== undefined) return `${long.path.join(".")}: ${longNumberProblem(long)}`;
  const { id, ...body } = value as { id?: unknown; conversation?: string };
  if (id !== undefined && !isOwnId(id))
    return `id: must be a number, or a text of at most ${OWN_ID_LENGTH_MAX} characters`;
  const refusal = check(withInputText(body));
  // More text follows.
  if (refusal !== undefined) return withTexts(refusal.message.replace(/\.$/, ""), body);
  return {
    ...place,
    task: value,
    ...(id === undefined ? {} : { id }),
    ...(body.conversation === undefined ? {} : { conversation: body.conversation }),
  };
}

/** A line may have an object as its input. */
function withInputText<Body extends object>(body: Body): Body {
  return "input" in body ? { ...body, input: toInputText(body.input as object) } : body;
}

const NOT_A_STRING = /([\w.]+)(: must be [^;]*, not a string)/g;
const SHOWN_LENGTH_MAX = 40;

/**
 * Adds the text to "must be a number, not a string". In a table, a person looks for a cell, and
 * often finds a comma: 0,5.
 */
function withTexts(message: string, body: object): string {
  return message.replaceAll(NOT_A_STRING, (all, path: string) => {
    const value = path
      .split(".")
      .reduce<unknown>(
        (at, name) => (at as Readonly<Record<string, unknown>> | undefined)?.[name],
        body,
      );
    if (typeof value !== "string") return all;
    const advice = /^-?\d+,\d+$/.test(value) ? ` (write ${value.replace(",", ".")})` : "";
    return `${all} ${JSON.stringify(value.length > SHOWN_LENGTH_MAX ? `${value.slice(0, SHOWN_LENGTH_MAX)}…` : value)}${advice}`;
  });
}

function isOwnId(value: unknown): value is OwnId {
  return (
    typeof value === "number" || (typeof value === "string" && value.length <= OWN_ID_LENGTH_MAX)
  );
}
