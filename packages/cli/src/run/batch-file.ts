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
import { convertToJsonLines, type ReadOptions } from "./batch-forms.ts";
import { sortedJson } from "./sorted-json.ts";

/** V8 and a small machine can hold this much. Larger files must be split. */
export const BATCH_BYTES_MAX: number = 512 * 1024 * 1024;
/** Enough problems to see what is wrong with the file, and few enough to read. */
export const PROBLEMS_SHOWN_MAX = 10;
/** Limited, because the user's id is repeated in the result. */
const OWN_ID_LENGTH_MAX = 256;

/** 16 characters of base64url are 96 bits. A run's progress file has one digest for each task. */
const DIGEST_LENGTH = 16;

/** The `id` that the user has given a line. It is copied to the result, and not submitted. */
export type OwnId = string | number;

export interface BatchLine {
  /** F1: starts at 1. */
  readonly line: number;
  /** Its position among the tasks, from 1. Unlike `line`, this does not count blank lines. */
  readonly place: number;
  /** `start` and `end` are byte offsets into the input, after its conversion to JSON Lines. */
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

/**
 * The hashes tell whether a resumed run still has the same input. New runs use `hash`. The other
 * two only recognize runs that earlier releases began.
 */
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
  /** Warnings about how the whole file was read, such as a guessed encoding. */
  readonly notes: readonly string[];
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
  options: ReadOptions = {},
): Batch {
  const converted = convertToJsonLines(name, file, fields, options);
  const { bytes, unit, delimiter, warnings = [], notes = [] } = converted;
  const lines: BatchLine[] = [];
  const problems: string[] = [];
  const hash = createHash("sha256");
  const lineOfId = new Map<OwnId, number>();
  let sameId: string | undefined;
  let problemCount = 0;
  for (const range of listLineRanges(bytes)) {
    const lineOrProblem = readLine(bytes, range, check);
    if (lineOrProblem === undefined) continue;
    if (typeof lineOrProblem !== "string") {
      const { id, task, ...line } = lineOrProblem;
      lines.push({ ...line, place: lines.length + 1 });
      hash.update(sortedJson(task)).update("\n");
      const firstLineWithId = id === undefined ? undefined : lineOfId.get(id);
      if (id !== undefined && firstLineWithId !== undefined)
        sameId ??= `${unit}s ${firstLineWithId} and ${line.line} have the same id ${JSON.stringify(id)}`;
      else if (id !== undefined) lineOfId.set(id, line.line);
    } else if (++problemCount <= PROBLEMS_SHOWN_MAX)
      problems.push(`${unit} ${range.line}: ${lineOrProblem}`);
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
  const toCanonicalJson = (line: BatchLine): string =>
    `${sortedJson(JSON.parse(decodeLine(bytes, line)))}\n`;
  return {
    hashesOf: (subset) => ({
      hash: subset
        .reduce((sum, line) => sum.update(toCanonicalJson(line)), createHash("sha256"))
        .digest("hex"),
      writtenHash: hashRawLines(bytes, subset),
    }),
    digestOf: (line) =>
      createHash("sha256")
        .update(toCanonicalJson(line))
        .digest("base64url")
        .slice(0, DIGEST_LENGTH),
    hash: hash.digest("hex"),
    writtenHash: hashRawLines(bytes, lines),
    fileHash: createHash("sha256").update(file).digest("hex"),
    lines,
    warnings,
    notes,
    ...(delimiter === undefined ? {} : { delimiter }),
    ...(sameId === undefined ? {} : { sameId }),
    task: (line) => {
      const { id, ...body } = JSON.parse(decodeLine(bytes, line)) as { id?: OwnId } & SubmitRequest;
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

/**
 * Computes `writtenHash`: hashes each task's text without trailing whitespace, and the blank lines
 * before it. For a plain JSON Lines file, this equals the hash of its bytes.
 */
function hashRawLines(bytes: Uint8Array, lines: readonly BatchLine[]): string {
  const hash = createHash("sha256");
  let nextLine = 1;
  for (const { line, start, end } of lines) {
    let trimmedEnd = end;
    while (trimmedEnd > start && (bytes[trimmedEnd - 1] ?? 0) <= SPACE) trimmedEnd--;
    hash
      .update("\n".repeat(Math.max(0, line - nextLine)))
      .update(bytes.subarray(start, trimmedEnd))
      .update("\n");
    nextLine = line + 1;
  }
  return hash.digest("hex");
}

function* listLineRanges(bytes: Uint8Array): Generator<LineRange, void, undefined> {
  let start = 0;
  for (let line = 1; start < bytes.length; line++) {
    const newline = bytes.indexOf(NEWLINE, start);
    const end = newline < 0 ? bytes.length : newline;
    yield { line, start, end };
    start = end + 1;
  }
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const decodeLine = (bytes: Uint8Array, range: Pick<LineRange, "start" | "end">): string =>
  decoder.decode(bytes.subarray(range.start, range.end));

interface ParsedLine extends Omit<BatchLine, "place"> {
  readonly id?: OwnId;
  readonly task: object;
}

/** Returns the line, or a text that says what is wrong with it, or undefined if it is blank. */
function readLine(
  bytes: Uint8Array,
  range: LineRange,
  check: BodyCheck,
): ParsedLine | string | undefined {
  const text = decodeLine(bytes, range);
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
  const unsafeNumber = longNumberIn(text);
  if (unsafeNumber !== undefined)
    return `${unsafeNumber.path.join(".")}: ${longNumberProblem(unsafeNumber)}`;
  const { id, ...body } = value as { id?: unknown; conversation?: string };
  if (id !== undefined && !isOwnId(id))
    return `id: must be a number, or a string of at most ${OWN_ID_LENGTH_MAX} characters`;
  const validationError = check(withInputText(body));
  // The final period is removed, because the caller joins several problems into one sentence.
  if (validationError !== undefined)
    return addOffendingValues(validationError.message.replace(/\.$/, ""), body);
  return {
    ...range,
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
 * Adds the offending value to "must be a number, not a string", so that the user can find the cell.
 * If the value has a decimal comma, such as 0,5, it also suggests 0.5.
 */
function addOffendingValues(message: string, body: object): string {
  return message.replaceAll(NOT_A_STRING, (all, path: string) => {
    const value = path
      .split(".")
      .reduce<unknown>(
        (at, name) => (at as Readonly<Record<string, unknown>> | undefined)?.[name],
        body,
      );
    if (typeof value !== "string") return all;
    // In 60,000, the comma may separate thousands.
    const advice = /^-?\d+,(?!\d{3}$)\d+$/.test(value) ? ` (write ${value.replace(",", ".")})` : "";
    return `${all} ${JSON.stringify(value.length > SHOWN_LENGTH_MAX ? `${value.slice(0, SHOWN_LENGTH_MAX)}…` : value)}${advice}`;
  });
}

function isOwnId(value: unknown): value is OwnId {
  return (
    typeof value === "number" || (typeof value === "string" && value.length <= OWN_ID_LENGTH_MAX)
  );
}
