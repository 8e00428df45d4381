/**
 * Writes the results as a table for spreadsheets, if `--out` ends in `.csv` or `.tsv`.
 *
 * - T1: Text that a spreadsheet would read as a formula gets an apostrophe in front.
 * - T2: A person may have saved the table with another separator, reordered its columns or added
 *   some. New rows follow the header in the file.
 * - T3: A row counts only with its line ending. A row that a crash left incomplete is cut off, and
 *   its result is written again from its task. Any other damage is an error, and the file stays
 *   unchanged.
 */
import { open } from "node:fs/promises";
import { END_STATUSES } from "@triad/protocol/words";
import { stringify } from "csv-stringify/sync";
import { writeFileAtomically } from "../files/durable-file.ts";
import type { Batch } from "./batch-file.ts";
import type { LineResult } from "./result.ts";
import { type ResultTableFormat, readAndRepairRows, refused } from "./result-rows.ts";

const COLUMNS = [
  "line",
  "id",
  "input",
  "output",
  "status",
  "error",
  "ms",
  "conversation",
  "task",
] as const;
type Column = (typeof COLUMNS)[number];
const DELIMITERS = [",", ";", "\t", "|"] as const;
const STATUSES: ReadonlySet<string> = new Set([...END_STATUSES, "refused"]);
/** Tells spreadsheets that the file is UTF-8. */
const BYTE_ORDER_MARK = "\ufeff";

/**
 * Whether a file of this name should be a table. Throws TRIAD_USAGE for workbooks, because rows
 * can't be appended to them.
 */
export function isTable(out: string): boolean {
  if (/\.(xlsx?|ods|numbers)$/i.test(out))
    throw refused(out, "is a workbook: choose a .csv file instead, which spreadsheets can open");
  return /\.(csv|tsv|tab)$/i.test(out);
}

export class ResultTable {
  readonly #out: string;
  readonly #batch: Batch;
  /** T2: the format that the file has. */
  #format: ResultTableFormat;
  #linesByNumber: ReadonlyMap<number, Batch["lines"][number]> | undefined;

  constructor(out: string, batch: Batch) {
    this.#out = out;
    this.#batch = batch;
    // If the input used semicolons, the user's spreadsheet probably expects them.
    const delimiter = /\.csv$/i.test(out)
      ? (DELIMITERS.find((one) => one === batch.delimiter) ?? ",")
      : "\t";
    this.#format = { columns: COLUMNS, delimiter, rowEnd: "\r\n" }; // as in RFC 4180
  }

  /** The statuses by line, and the length in bytes of the complete rows (T3). */
  async read(): Promise<{ readonly before: Map<number, string>; readonly wholeBytes: number }> {
    this.#format = await this.#readHeader();
    const { columns } = this.#format;
    const [lineAt, statusAt] = [columns.indexOf("line"), columns.indexOf("status")];
    const before = new Map<number, string>();
    const { wholeBytes } = await readAndRepairRows(this.#out, this.#format, (cells) => {
      const [line, status] = [Number(cells[lineAt]), cells[statusAt] ?? ""];
      // A missing quote shifts the cells after it.
      if (!Number.isInteger(line) || line < 1 || !STATUSES.has(status)) {
        const row = JSON.stringify(cells.join(" ").slice(0, 100));
        throw refused(
          this.#out,
          `has a row without a valid line number or status (${row}): restore them, or choose another file`,
        );
      }
      if (!before.has(line)) before.set(line, status);
    });
    return { before, wholeBytes };
  }

  /** Creates the table with only its header. */
  begin(): void {
    const { columns, rowEnd } = this.#format;
    writeFileAtomically(
      this.#out,
      `${BYTE_ORDER_MARK}${this.#formatRow(columns, false)}${rowEnd}`,
      {
        sync: true,
      },
    );
  }

  /** Keeps only the rows of these lines. */
  async keep(lines: ReadonlyMap<number, string>): Promise<void> {
    const { columns, rowEnd } = this.#format;
    const chunks = [BYTE_ORDER_MARK, this.#formatRow(columns, false), rowEnd];
    await readAndRepairRows(this.#out, this.#format, (cells) => {
      if (lines.has(Number(cells[columns.indexOf("line")])))
        chunks.push(this.#formatRow(cells, false), rowEnd);
    });
    writeFileAtomically(this.#out, chunks.join(""), { sync: true });
  }

  /** A result as a row without its final newline, which the appender adds. */
  row(result: LineResult): string {
    this.#linesByNumber ??= new Map(
      this.#batch.lines.map((lineRange) => [lineRange.line, lineRange]),
    );
    const lineRange = this.#linesByNumber.get(result.line);
    const { error } = result;
    const cells: Readonly<Record<Column, string | number | null>> = {
      ...result,
      id: result.id ?? null,
      input: lineRange === undefined ? null : this.#batch.task(lineRange).body.input,
      error: error === undefined ? null : `${error.code}: ${error.message}`,
    };
    const cellsByName: Readonly<Record<string, string | number | null>> = cells;
    const { columns, rowEnd } = this.#format;
    return `${this.#formatRow(
      columns.map((column) => cellsByName[column] ?? null),
      true,
    )}${rowEnd.slice(0, -1)}`;
  }

  /** T1. Line breaks within a cell become single newlines, as spreadsheets write them. */
  #formatRow(cells: readonly (string | number | null)[], escapesFormulas: boolean): string {
    const plain = cells.map((cell) =>
      typeof cell === "string" ? cell.replaceAll(/\r\n?/g, "\n") : cell,
    );
    return stringify([plain], {
      delimiter: this.#format.delimiter,
      eof: false,
      escape_formulas: escapesFormulas,
    });
  }

  /**
   * Throws TRIAD_USAGE if the first row is not the header of a results table (R2 of
   * result-file.ts).
   */
  async #readHeader(): Promise<ResultTableFormat> {
    const handle = await open(this.#out);
    let first = "";
    try {
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(16 * 1024), 0, 16 * 1024, 0);
      first =
        buffer
          .toString("utf8", 0, bytesRead)
          .replace(/^\ufeff/, "")
          .split("\n", 1)[0] ?? "";
    } finally {
      await handle.close();
    }
    for (const delimiter of DELIMITERS) {
      const columns = first.split(delimiter).map((cell) =>
        cell
          .trim()
          .replace(/^"(.*)"$/, "$1")
          .trim()
          .toLowerCase(),
      );
      if (["line", "status", "task"].every((name) => columns.includes(name)))
        return { columns, delimiter, rowEnd: first.endsWith("\r") ? "\r\n" : "\n" };
    }
    throw refused(
      this.#out,
      "is not a results file of triad run (its first row lacks the columns `line`, `status` and `task`): choose another file",
    );
  }
}
