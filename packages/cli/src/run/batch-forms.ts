/**
 * Converts the supported input formats to JSON Lines, so that the rest of the code handles only one
 * format. Supported are JSON Lines, a JSON array, a table (table.ts), a workbook
 * (workbook.ts), and a .txt file with one input per line.
 *
 * - W1: A task keeps its line number. The tasks of a JSON array are numbered in order instead,
 *   because one line may hold all of them.
 * - W2: Plain text is read as inputs only if the file's name ends in .txt. Otherwise a mistake in
 *   another file could become paid tasks.
 */
import { longNumberIn, longNumberProblem, TriadError } from "@triad/protocol/words";
import { describeOddRow } from "./odd-rows.ts";
import { findHeader, noHeaderError, readTable, type TableRow } from "./table.ts";
import { readTextFile } from "./text-file.ts";
import { readWorkbook, type Sheet } from "./workbook.ts";

export interface JsonLines {
  readonly bytes: Uint8Array;
  /** W1: what the numbers count. */
  readonly unit: "line" | "row" | "task";
  /** The separator between cells, if the file is a table. */
  readonly delimiter?: string;
  /** Warnings about rows that are probably not tasks. */
  readonly warnings?: readonly string[];
  /** Warnings about how the whole file was read. */
  readonly notes?: readonly string[];
}

export interface ReadOptions {
  /** The value of `--encoding`. */
  readonly encoding?: string | undefined;
  /** The sheets of the file, if it is a workbook. */
  readonly sheets?: readonly Sheet[] | undefined;
}

const FORMATS =
  "JSON Lines, a JSON array, a table with a column `input` (CSV, TSV, .xlsx), or a .txt file with one input per line";
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * `fields` are the fields of a task. If the file has none of the formats, throws TRIAD_USAGE and
 * says what to do.
 */
export function convertToJsonLines(
  name: string,
  file: Uint8Array,
  fields: readonly string[],
  { encoding, sheets }: ReadOptions,
): JsonLines {
  if (sheets !== undefined) {
    const { rows, notes } = readWorkbook(name, sheets, fields);
    return { bytes: asLines(rows), unit: "row", warnings: listWarnings(rows), notes };
  }
  const { text, guess } = readTextFile(name, file, encoding);
  const notes = guess === undefined ? [] : [`${guess}; if that is wrong, pass --encoding`];
  return { ...convertText(name, text, fields), notes };
}

const listWarnings = (rows: readonly TableRow[]): readonly string[] =>
  rows.flatMap(({ warning = [] }) => warning);

function convertText(name: string, text: string, fields: readonly string[]): JsonLines {
  const bytes = Buffer.from(text);
  const start = bytes.findIndex((byte) => byte > 0x20);
  if (start < 0) return { bytes, unit: "line" };
  const first = String.fromCharCode(bytes[start] ?? 0);
  if (first === "{" && !isPrettyPrinted(bytes, start) && !isWrapped(bytes, start))
    return { bytes, unit: "line" };
  if (first === "{" || (first === "[" && !beginsWithTag(name, text)))
    return { bytes: asLines(parseJsonTasks(name, text, first)), unit: "task" };
  const header = findHeader(text, /\.txt$/i.test(name));
  if (header !== undefined) {
    const rows = readTable(name, text, header, fields);
    return {
      bytes: asLines(rows),
      warnings: listWarnings(rows),
      unit: "line",
      delimiter: header.delimiter,
    };
  }
  // One bad line among good ones is reported by its number, like any other problem.
  if (/^\s*\{/m.test(text)) return { bytes, unit: "line" };
  if (/\.txt$/i.test(name) && !text.includes("\t")) {
    const rows = parseTextInputs(text);
    const warnings = rows.flatMap(
      ({ line, task }) => describeOddRow(`line ${line}`, [String(task["input"])]) ?? [],
    );
    return { bytes: asLines(rows), unit: "line", warnings };
  }
  if (/\.(csv|tsv|tab)$/i.test(name) || text.includes("\t")) throw noHeaderError(name, text);
  throw new TriadError(
    "TRIAD_USAGE",
    `${name} has none of the formats that triad run reads: ${FORMATS}`,
  );
}

/** Whether the first object continues on the next line, as in pretty-printed JSON. */
function isPrettyPrinted(bytes: Uint8Array, start: number): boolean {
  const newline = bytes.indexOf(0x0a, start);
  const line = decoder
    .decode(bytes.subarray(start, newline < 0 ? bytes.length : newline))
    .trimEnd();
  return newline >= 0 && /[{[,]$/.test(line) && !/\}\s*,$/.test(line);
}

/**
 * Whether the whole file is one object on one line whose only field is a list, as in
 * `{"tasks": […]}`.
 */
function isWrapped(bytes: Uint8Array, start: number): boolean {
  const newline = bytes.indexOf(0x0a, start);
  const isOneLine = newline < 0 || bytes.subarray(newline).every((byte) => byte <= 0x20);
  return (
    isOneLine &&
    /^\{\s*"[^"]*"\s*:\s*\[[\s\S]*\]\s*\}\s*$/.test(decoder.decode(bytes.subarray(start)))
  );
}

/** Such as `[URGENT] My parcel…`. A list of tasks goes on with an object or a string. */
function beginsWithTag(name: string, text: string): boolean {
  return /\.txt$/i.test(name) && /^\s*\[\s*(?:[^\s{"\]]|\]\s*\S)/.test(text);
}

/** The list in an object's only field; undefined if there is none. */
function unwrapList(value: unknown): readonly unknown[] | undefined {
  const [only, ...others] =
    typeof value === "object" && value !== null ? (Object.values(value) as readonly unknown[]) : [];
  return Array.isArray(only) && others.length === 0 ? (only as readonly unknown[]) : undefined;
}

function parseJsonTasks(name: string, text: string, first: "{" | "["): readonly TableRow[] {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    if (first === "{" || /^\s*\[.*\]\s*\n\s*\S/.test(text)) {
      const message = `${name} has JSON values that span several lines; put each on one line: \`jq -c . FILE | triad run -\``;
      throw new TriadError("TRIAD_USAGE", message, undefined, { cause });
    }
    const why = (cause instanceof Error ? cause.message : String(cause)).replace(/\s+/g, " ");
    throw new TriadError(
      "TRIAD_USAGE",
      `${name} starts like a JSON array but is not valid JSON: ${why}`,
      undefined,
      { cause },
    );
  }
  const unsafeNumber = longNumberIn(text);
  const wrappedList = Array.isArray(value) ? undefined : unwrapList(value);
  if (unsafeNumber !== undefined) {
    const [index, ...path] = Array.isArray(value)
      ? unsafeNumber.path
      : wrappedList === undefined
        ? [0, ...unsafeNumber.path]
        : unsafeNumber.path.slice(1);
    throw new TriadError(
      "TRIAD_USAGE",
      `${name}: task ${Number(index) + 1}: ${path.join(".")}: ${longNumberProblem(unsafeNumber)}`,
    );
  }
  const list = Array.isArray(value) ? (value as readonly unknown[]) : (wrappedList ?? [value]);
  return list.map((task, index) => ({
    line: index + 1,
    task: (typeof task === "string" ? { input: task } : task) as TableRow["task"],
  }));
}

function parseTextInputs(text: string): readonly TableRow[] {
  return text
    .split("\n")
    .flatMap((line, index) =>
      line.trim() === "" ? [] : [{ line: index + 1, task: { input: line.trim() } }],
    );
}

/** Puts every task on the line of its number and leaves the lines between empty. */
function asLines(rows: readonly TableRow[]): Uint8Array {
  const parts: string[] = [];
  let nextLine = 1;
  for (const { line, task } of rows) {
    parts.push("\n".repeat(line - nextLine), JSON.stringify(task), "\n");
    nextLine = line + 1;
  }
  return Buffer.from(parts.join(""), "utf8");
}
