/**
 * Stores an experiment's raw rows as JSON lines. The configuration's hash names the file, which
 * only holds rows of that configuration. All rows of a cell are written together. If a write was
 * interrupted, the next start removes the incomplete cell, and it runs again.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Row } from "./experiment.ts";

/** Digits of the hash in file names, enough to tell an experiment's configurations apart. */
const HASH_DIGITS = 10;

export function rawFileName(experiment: string, configurationHash: string): string {
  return `${experiment}-${configurationHash.slice(0, HASH_DIGITS)}.jsonl`;
}

export class RawRows {
  readonly path: string;
  readonly #rows: Row[];
  readonly #cells: Set<string>;

  private constructor(path: string, rows: readonly Row[]) {
    this.path = path;
    this.#rows = [...rows];
    this.#cells = new Set(rows.map(({ cell }) => cell));
  }

  /**
   * Opens or creates a configuration's file in a folder and removes an incomplete cell at its end.
   * `fresh` deletes all earlier rows.
   */
  static open(
    folder: string,
    experiment: string,
    configurationHash: string,
    fresh = false,
  ): RawRows {
    const path = join(folder, rawFileName(experiment, configurationHash));
    mkdirSync(dirname(path), { recursive: true });
    if (fresh) rmSync(path, { force: true });
    if (!existsSync(path)) return new RawRows(path, []);
    const bytes = readFileSync(path);
    const { rows, wholeBytes } = wholeCells(bytes);
    if (wholeBytes < bytes.length) truncateSync(path, wholeBytes);
    const foreign = rows.find((row) => row.configurationHash !== configurationHash);
    if (foreign !== undefined)
      throw new Error(
        `${path}contains a row of another configuration: ${foreign.configurationHash}`,
      );
    return new RawRows(path, rows);
  }

  has(cell: string): boolean {
    return this.#cells.has(cell);
  }

  /** Appends all rows of one cell in a single write. */
  append(cell: string, rows: readonly Row[]): void {
    if (this.#cells.has(cell)) throw new Error(`cell ${cell} already has its rows`);
    appendFileSync(this.path, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
    this.#rows.push(...rows);
    this.#cells.add(cell);
  }

  of(cells: readonly { readonly id: string }[]): readonly Row[] {
    return rowsOfCells(this.#rows, cells);
  }
}

/** The rows of these cells in the order of `cells`, whatever order they ran in. */
export function rowsOfCells(
  rows: readonly Row[],
  cells: readonly { readonly id: string }[],
): readonly Row[] {
  const byCell = Map.groupBy(rows, ({ cell }) => cell);
  return cells.flatMap(({ id }) => byCell.get(id) ?? []);
}

/** Reads the rows of a finished file, gzipped or not. */
export function readRows(path: string): readonly Row[] {
  const bytes = readFileSync(path);
  return wholeCells(path.endsWith(".gz") ? gunzipSync(bytes) : bytes).rows;
}

/** The rows up to the last complete cell, and their length in bytes. */
function wholeCells(bytes: Uint8Array): {
  readonly rows: readonly Row[];
  readonly wholeBytes: number;
} {
  const rows: Row[] = [];
  let pending: Row[] = [];
  let wholeBytes = 0;
  for (let from = 0; ; ) {
    const end = bytes.indexOf(NEWLINE, from);
    if (end < 0) break;
    const row = parsed(bytes.subarray(from, end));
    from = end + 1;
    // A row out of sequence: the cell before it was never finished.
    if (
      row === undefined ||
      row.row !== pending.length + 1 ||
      (pending[0] !== undefined && pending[0].cell !== row.cell)
    )
      break;
    pending.push(row);
    if (row.row < row.rows) continue;
    rows.push(...pending);
    pending = [];
    wholeBytes = from;
  }
  return { rows, wholeBytes };
}

const NEWLINE = 10;

function parsed(line: Uint8Array): Row | undefined {
  try {
    return JSON.parse(new TextDecoder().decode(line)) as Row;
  } catch {
    return undefined; // incomplete: the machine stopped while writing
  }
}
