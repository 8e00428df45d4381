/**
 * Reads tasks from a table, as spreadsheets save it: a header with a column `input`, or with
 * columns such as `input.euros`, then one task per row.
 *
 * - T1: A cell keeps its text, so 007 and dates stay unchanged. Only fields that are not texts are
 *   parsed as JSON.
 * - T2: A column that is not a field of a task becomes a fact of that name.
 * - T3: The cells of a typed input are sent as texts, by the names of their columns. Only the
 *   worker has the agent's schema, so it converts them.
 */
import { INPUT_COLUMN_PREFIX } from "@triad/protocol/internal";
import { longNumberIn, TriadError } from "@triad/protocol/words";
import { CsvError, parse } from "csv-parse/sync";
import { areUnitsOf, describeOddRow, findTotalLabel } from "./odd-rows.ts";

/** A title or empty rows may stand above the header. */
const HEADER_LINES_MAX = 20;
const DELIMITERS = ["\t", ";", ",", "|"] as const;
/** Used for a table of one column, whose cells may contain any delimiter. */
const NO_DELIMITER = "\u001f";
/** A cell of the line below the header in a Markdown table. */
const RULE = /^:?-*:?$/;
const INPUT_COLUMN = /^input$/;
const FIELD_COLUMN = /^input\.[^\t;,|]+$/;
const TEXT_FIELDS: ReadonlySet<string> = new Set(["id", "input", "conversation", "idempotencyKey"]);

export interface TableRow {
  /** The line where the row begins, from 1. */
  readonly line: number;
  readonly task: Readonly<Record<string, unknown>>;
  /** Set if it is probably no task. */
  readonly warning?: string | undefined;
}

interface Header {
  readonly line: number;
  readonly start: number;
  readonly delimiter: string;
}

/**
 * Finds the header; undefined if no line has a cell `input` or `input.NAME`.
 * @param mayBeList a line such as `input.pdf` may be a task, so only tabs make it a header
 */
export function findHeader(text: string, mayBeList: boolean): Header | undefined {
  const allowsFields = !mayBeList || text.includes("\t");
  // A title may begin with such a word too, so the column `input` wins.
  return (
    searchHeader(text, INPUT_COLUMN) ??
    (allowsFields ? searchHeader(text, FIELD_COLUMN) : undefined)
  );
}

function searchHeader(text: string, column: RegExp): Header | undefined {
  let start = 0;
  for (let line = 1; line <= HEADER_LINES_MAX && start < text.length; line++) {
    const newline = text.indexOf("\n", start);
    const end = newline < 0 ? text.length : newline;
    const lineText = text.slice(start, end);
    const names = (delimiter: string): string[] => lineText.split(delimiter).map(plainName);
    const delimiter = [NO_DELIMITER, ...DELIMITERS].find((one) =>
      names(one).some((name) => column.test(name)),
    );
    if (delimiter !== undefined) return { line, start, delimiter };
    start = end + 1;
  }
  return undefined;
}

/** The same for rows that are split into cells already. Returns the index of the header. */
export function findHeaderRow(rows: readonly (readonly string[])[]): number | undefined {
  const top = rows.slice(0, HEADER_LINES_MAX);
  return [INPUT_COLUMN, FIELD_COLUMN]
    .map((column) => top.findIndex((cells) => cells.some((cell) => column.test(plainName(cell)))))
    .find((index) => index >= 0);
}

export function noHeaderError(name: string, text: string): TriadError {
  const row = JSON.stringify(text.trimStart().split("\n", 1)[0]?.trim().slice(0, 100));
  return new TriadError(
    "TRIAD_USAGE",
    `${name} has no column \`input\`: rename the column with the texts to \`input\`, or name a column \`input.NAME\` for each field of a typed input; the first row is ${row}`,
  );
}

const plainName = (cell: string): string =>
  cell
    .trim()
    .replace(/^"(.*)"$/, "$1")
    .trim()
    .toLowerCase();

/** Turns rows of cells into tasks. The first row that is not empty is the header. */
export class TableReader {
  readonly rows: TableRow[] = [];
  private readonly name: string;
  private readonly unit: "line" | "row";
  private readonly fields: readonly string[];
  private header: { names: readonly string[]; columns: readonly (readonly string[])[] } | undefined;
  private previousCells: readonly string[] = [];

  constructor(name: string, unit: "line" | "row", fields: readonly string[]) {
    this.name = name;
    this.unit = unit;
    this.fields = fields;
  }

  /** @throws TriadError TRIAD_USAGE */
  add(line: number, cells: readonly string[]): void {
    if (cells.every((cell) => cell === "")) return;
    if (this.header === undefined) {
      this.header = { names: cells, columns: parseColumns(this.name, cells, this.fields) };
      return;
    }
    if (this.rows.length === 1) this.rejectUnitsAbove(cells);
    const place = `${this.unit} ${line}`;
    const task = buildTask(`${this.name}: ${place}`, cells, this.header.columns);
    const label = findTotalLabel(cells, this.previousCells);
    if (label !== undefined) throw this.noTaskError(line, "totals", [label]);
    const warning = describeOddRow(place, cells, this.header.names);
    if (warning !== undefined && !("input" in task))
      throw new TriadError("TRIAD_USAGE", `${this.name}: ${warning}, and has no input; remove it`);
    this.rows.push({ line, task, warning });
    this.previousCells = cells;
  }

  /** Units stand right below the header. A row with a text as its input is a task. */
  private rejectUnitsAbove(secondCells: readonly string[]): void {
    const [{ line, task }] = this.rows as [TableRow];
    if (typeof task["input"] !== "string" && areUnitsOf(this.previousCells, secondCells))
      throw this.noTaskError(line, "units", this.previousCells);
  }

  private noTaskError(line: number, what: string, cells: readonly string[]): TriadError {
    const quoted = cells.flatMap((cell) => (cell === "" ? [] : JSON.stringify(cell))).join(", ");
    return new TriadError(
      "TRIAD_USAGE",
      `${this.name}: ${this.unit} ${line}: has ${what} (${quoted}), not a task; remove it; nothing was submitted`,
    );
  }
}

/** Throws TRIAD_USAGE with the line that can't be read as a table. */
export function readTable(
  name: string,
  text: string,
  header: Header,
  fields: readonly string[],
): readonly TableRow[] {
  const reader = new TableReader(name, "line", fields);
  let lastLine = header.line;
  const addRow = (cells: readonly string[], endLine: number): void => {
    const line = endLine - cells.reduce((sum, cell) => sum + cell.split("\n").length - 1, 0);
    lastLine = endLine;
    const isRule = header.delimiter === "|" && cells.every((cell) => RULE.test(cell));
    if (!isRule) reader.add(line, cells);
  };
  try {
    parse(text.slice(header.start), {
      delimiter: header.delimiter,
      record_delimiter: ["\r\n", "\n"],
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
      trim: true,
      on_record: (cells: readonly string[], { lines }) => {
        addRow(cells, header.line - 1 + lines);
        return null;
      },
    });
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    if (cause.code === "CSV_QUOTE_NOT_CLOSED") {
      const message = `${name}: line ${lastLine + 1}: a cell starts with a quote that is never closed; double the quotes inside a text`;
      throw new TriadError("TRIAD_USAGE", message, undefined, { cause });
    }
    const from = header.line === 1 ? "" : ` (lines counted from the header in line ${header.line})`;
    throw new TriadError(
      "TRIAD_USAGE",
      `${name} is a table that can't be read: ${cause.message}${from}`,
      undefined,
      { cause },
    );
  }
  return reader.rows;
}

/** Normalizes a column's name: `Deadline ms` and `deadline_ms` both mean deadlineMs. */
const normalizeName = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

/** For each column, the path of its value in a task (T2). Empty if the column has no name. */
function parseColumns(
  name: string,
  cells: readonly string[],
  fields: readonly string[],
): readonly (readonly string[])[] {
  const fieldsByName = new Map(["id", ...fields].map((field) => [normalizeName(field), field]));
  const columns = cells.map((cell): readonly string[] => {
    if (cell === "") return [];
    const field = fieldsByName.get(normalizeName(cell));
    if (field !== undefined) return [field];
    const dot = cell.indexOf(".");
    const outer = dot < 0 ? undefined : fieldsByName.get(normalizeName(cell.slice(0, dot)));
    return outer === undefined ? ["facts", cell] : [outer, cell.slice(dot + 1)];
  });
  const seen = new Set<string>();
  for (const [index, path] of columns.entries()) {
    const key = path.join(".");
    if (key !== "" && seen.has(key))
      throw new TriadError(
        "TRIAD_USAGE",
        `${name} has two columns named ${cells[index]}: rename one of them`,
      );
    seen.add(key);
  }
  if (seen.has("input") && [...seen].some((key) => key.startsWith(INPUT_COLUMN_PREFIX))) {
    throw new TriadError(
      "TRIAD_USAGE",
      `${name} has a column \`input\`, and columns for its fields: remove one or the other`,
    );
  }
  return columns;
}

function buildTask(
  location: string,
  cells: readonly string[],
  columns: readonly (readonly string[])[],
): Readonly<Record<string, unknown>> {
  const task: Record<string, unknown> = {};
  // Follows T3. An empty cell is sent too, so that each row has all columns.
  const inputCells = columns.flatMap(([field, inner], index) =>
    field === "input" && inner !== undefined
      ? [[INPUT_COLUMN_PREFIX + inner, cells[index] ?? ""]]
      : [],
  );
  // A row with no input at all must not run with the schema's defaults.
  if (inputCells.some(([, cell]) => cell !== "")) task["input"] = Object.fromEntries(inputCells);

  for (const [index, cell] of cells.entries()) {
    const [field, inner] = columns[index] ?? [];
    if (cell === "" || (field === "input" && inner !== undefined)) continue;
    if (field === undefined) {
      const advice = "name the column, or put quotes around a text that contains the separator";
      throw new TriadError(
        "TRIAD_USAGE",
        `${location}: cell ${index + 1} has no column name; ${advice}`,
      );
    }
    if (inner === undefined) task[field] = TEXT_FIELDS.has(field) ? cell : jsonOrText(cell);
    else
      task[field] = {
        ...(task[field] as object | undefined),
        [inner]: field === "facts" ? cell : jsonOrText(cell),
      };
  }
  return task;
}

/** 5.000 means five in some countries and five thousand in others. */
const AMBIGUOUS = /^-?[1-9]\d{0,2}(?:\.\d{3})+$/;

/** T1: text that is not JSON stays text, and the field's check reports what it expects. */
function jsonOrText(cell: string): unknown {
  if (AMBIGUOUS.test(cell)) return cell;
  try {
    return longNumberIn(cell) === undefined ? (JSON.parse(cell) as unknown) : cell;
  } catch {
    return cell;
  }
}
