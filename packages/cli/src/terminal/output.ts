/**
 * Writes data to stdout and everything else to stderr. Tables are aligned, and colours are used
 * only on a terminal that wants them.
 *
 * - T1: Printed text can't control the terminal. Everything goes through {@link shown}, which makes
 *   control characters visible; only the styles of {@link styled} pass. JSON is for programs and is
 *   printed unchanged.
 */
import { randomUUID } from "node:crypto";
import { styleText } from "node:util";
import { visibleText } from "@triad/protocol/words";
import { cut, plain, widthOf } from "./terminal-text.ts";

export type Style = "bold" | "dim" | "red" | "green" | "yellow" | "cyan";

const ESCAPE = "\u001b";
/**
 * Replaces the escape character in our own styles until they are printed. It is random for each
 * process, so no text can contain it.
 */
const OWN_ESCAPE = `<${randomUUID()}>`;

/** Makes a text safe for the terminal, and restores our own styles (T1). */
export function shown(text: string): string {
  return visibleText(text).replaceAll(OWN_ESCAPE, ESCAPE);
}

export function data(text: string): void {
  process.stdout.write(shown(text.endsWith("\n") ? text : `${text}\n`));
}

export function json(value: unknown): void {
  process.stdout.write(
    `${JSON.stringify(value, undefined, process.stdout.isTTY ? 2 : undefined)}\n`,
  );
}

/** Prints a value on one line, on a terminal too: for a stream of values. */
export function jsonLine(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`);
}

/**
 * Prints an answer or a part of it without adding a line break. T1 applies to terminals only: a
 * program or a file gets the unchanged text.
 */
export function answerText(text: string): void {
  process.stdout.write(process.stdout.isTTY ? shown(text) : text);
}

export function note(text: string): void {
  process.stderr.write(shown(`${text}\n`));
}

/**
 * Styles text for stdout. `styleText` checks NO_COLOR, FORCE_COLOR and whether the stream is a
 * terminal.
 */
export function styled(style: Style, text: string): string {
  const [begin = "", end = ""] = styleText(style, "|", { stream: process.stdout }).split("|");
  return `${begin.replace(ESCAPE, OWN_ESCAPE)}${text}${end.replace(ESCAPE, OWN_ESCAPE)}`;
}

const width = (text: string): number => widthOf(text.replaceAll(OWN_ESCAPE, ESCAPE));
/** Keeps a cell on one line, because a name may contain line breaks. */
const escapeCell = (value: string | number): string =>
  String(value).replaceAll("\n", "\\n").replaceAll("\t", "\\t");

/** Spaces between two columns. */
const GAP = 2;
/** Optional columns are dropped before a text is cut below this width. */
const TEXT_COLUMNS_GOOD = 24;
/** The smallest width of a text column. */
const TEXT_COLUMNS_MIN = 12;
/** Width of a text column if there is no window. */
const TEXT_COLUMNS_PIPED = 80;

export interface TableFit {
  /** Titles of text columns, which are cut if a row does not fit. */
  readonly texts?: readonly string[];
  /** Titles of columns that are dropped if the window is too narrow, in this order. */
  readonly optional?: readonly string[];
  /** Width of the window; Infinity if nothing should be cut. */
  readonly columns?: number;
}

/** Width of stdout. Unlimited for a program or a file, unless COLUMNS is set. */
export function windowColumns(): number {
  if (process.stdout.isTTY) return process.stdout.columns || TEXT_COLUMNS_PIPED;
  return Number(process.env["COLUMNS"]) || Number.POSITIVE_INFINITY;
}

/** Longer than any window shows. */
const TEXT_LENGTH = 1_000;
const truncateText = (text: string): string =>
  plain(text.length > TEXT_LENGTH ? `${text.slice(0, TEXT_LENGTH)}…` : text);

/**
 * Aligns columns by their widest cell and keeps rows within the window. Columns of numbers are
 * aligned right.
 */
export function table(
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
  fit: TableFit = {},
): string {
  const { texts = [] } = fit;
  const cells = rows.map((row) =>
    row.map((value, column) =>
      texts.includes(head[column] ?? "") ? truncateText(String(value)) : escapeCell(value),
    ),
  );
  const natural = head.map((title, column) =>
    Math.max(width(title), ...cells.map((row) => width(row[column] ?? ""))),
  );
  const widths = fitWidths(head, natural, fit);
  const numeric = head.map(
    (_, column) => rows.length > 0 && rows.every((row) => typeof row[column] === "number"),
  );
  const line = (row: readonly string[]): string =>
    row
      .flatMap((text, column) => {
        const columnWidth = widths[column];
        if (columnWidth === undefined) return [];
        const cell = width(text) > columnWidth ? clip(text, columnWidth) : text;
        const pad = " ".repeat(columnWidth - width(cell));
        return [numeric[column] ? pad + cell : cell + pad];
      })
      .join(" ".repeat(GAP))
      .trimEnd();
  return [line(head.map((title) => styled("dim", title))), ...cells.map(line)].join("\n");
}

/** The width of each column; undefined for a dropped one. */
function fitWidths(
  head: readonly string[],
  natural: readonly number[],
  fit: TableFit,
): readonly (number | undefined)[] {
  const { texts = [], optional = [], columns = windowColumns() } = fit;
  const isText = head.map((title) => texts.includes(title));
  const widths: (number | undefined)[] = natural.map((wide, column) =>
    isText[column] && !Number.isFinite(columns) ? Math.min(wide, TEXT_COLUMNS_PIPED) : wide,
  );
  const excess = (textWidthMax: number): number => {
    const visibleWidths = widths.flatMap((wide, column) =>
      wide === undefined ? [] : [isText[column] ? Math.min(wide, textWidthMax) : wide],
    );
    return (
      visibleWidths.reduce((sum, wide) => sum + wide, GAP * (visibleWidths.length - 1)) - columns
    );
  };
  for (const title of optional)
    if (excess(TEXT_COLUMNS_GOOD) > 0) widths[head.indexOf(title)] = undefined;
  for (let over = excess(Number.POSITIVE_INFINITY); over > 0; over--) {
    const widest = widths.reduce<number>(
      (found, wide = 0, column) => (isText[column] && wide > (widths[found] ?? 0) ? column : found),
      -1,
    );
    const wide = widths[widest] ?? 0;
    if (wide <= TEXT_COLUMNS_MIN) break;
    widths[widest] = wide - 1;
  }
  return widths;
}

/** Cuts a text to one line of at most `columns`, without control characters, for use in a table. */
export function clip(text: string, columns: number): string {
  const line = plain(text);
  return widthOf(line) <= columns ? line : `${cut(line, columns - 1)}…`;
}
