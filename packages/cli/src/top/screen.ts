/**
 * Renders the screen of `top` as lines of text, none wider than the terminal. Pure.
 *
 * - V1: A line is cut before it is styled, so that no escape sequence is broken.
 * - V2: If rows don't fit, the screen says how many there are.
 */
import type { Style } from "../terminal/output.ts";
import { cut, widthOf } from "../terminal/terminal-text.ts";
import type { TopModel } from "./model.ts";
import { type Cell, type Sort, sorted, type TopTable, topTables } from "./tables.ts";

export interface ScreenSize {
  readonly columns: number;
  readonly rows: number;
}

export interface ScreenState {
  /** Index of the table that receives the keys. */
  readonly focus: number;
  /** By the table's index. */
  readonly sorts: readonly Sort[];
  readonly scroll: readonly number[];
  readonly help: boolean;
}

export const START: ScreenState = { focus: 0, sorts: [], scroll: [], help: false };
export const sortOf = (state: ScreenState, table: number): Sort =>
  state.sorts[table] ?? { column: 0, reversed: false };

export type Paint = (style: Style, text: string) => string;

interface Span {
  readonly text: string;
  readonly style?: Style;
}

/** Cuts each span to the remaining width, and only then styles it (V1). */
function paintLine(spans: readonly Span[], columns: number, paint: Paint): string {
  let remainingColumns = columns;
  let line = "";
  for (const { text, style } of spans) {
    const clipped = cut(text, remainingColumns);
    // If half of a wide character would still fit, the line ends here.
    remainingColumns = clipped === text ? remainingColumns - widthOf(clipped) : 0;
    line += style === undefined || clipped.trim() === "" ? clipped : paint(style, clipped);
  }
  return line.trimEnd();
}

export interface ScreenInput {
  readonly model: TopModel;
  /** Wall-clock time. */
  readonly nowMs: number;
  readonly state: ScreenState;
  readonly paint: Paint;
}

const HELP: readonly string[] = [
  "q, Ctrl-C, Esc   quit",
  "Tab, Shift-Tab   next, previous table",
  "← →              sort by the previous, next column",
  "r                reverse the order",
  "↑ ↓              scroll the table",
  "?                this help",
  "",
  "Rates and percentiles cover the time between two updates; FAILED counts since the coordinator started.",
];

/** Renders everything as plain text, with all rows. */
export function textLines(input: ScreenInput, columns: number = Number.MAX_SAFE_INTEGER): string[] {
  const wide = { columns, rows: Number.MAX_SAFE_INTEGER };
  const tables = topTables(input.model, input.nowMs);
  return [
    ...healthLines(input, { ...wide, columns: Number.MAX_SAFE_INTEGER }),
    ...tables.flatMap((table, position) => [
      "",
      ...tableLines(table, position, input, wide, table.rows.length, false),
    ]),
  ];
}

/** Renders what fits a terminal of this size. */
export function screenLines(input: ScreenInput, size: ScreenSize): string[] {
  const head = healthLines(input, size);
  if (input.state.help)
    return [
      ...head,
      "",
      ...HELP.map((text) => paintLine([{ text }], size.columns, input.paint)),
    ].slice(0, size.rows);
  const tables = topTables(input.model, input.nowMs);
  const footer = paintLine(
    [{ text: "q quit  Tab table  ← → sort  r reverse  ↑ ↓ scroll  ? help", style: "dim" }],
    size.columns,
    input.paint,
  );
  const availableRows = size.rows - head.length - 1;
  const shownTables = listVisibleTables(tables, availableRows, input.state.focus);
  // Each table needs a blank line and its titles. The remaining rows are shared, small tables
  // first.
  const shares = shareRows(
    shownTables.map((position) => tables[position]?.rows.length ?? 0),
    availableRows - 2 * shownTables.length,
  );
  const body = shownTables.flatMap((position, index) => {
    const table = tables[position];
    return table === undefined
      ? []
      : ["", ...tableLines(table, position, input, size, shares[index] ?? 0, true)];
  });
  const lines = [...head, ...body].slice(0, Math.max(0, size.rows - 1));
  return [...lines, footer].slice(0, size.rows);
}

/** A table with fewer rows is of no use. */
const TABLE_ROWS_MIN = 2;

/** All tables if each has enough room, else only the one with the focus. */
function listVisibleTables(
  tables: readonly TopTable[],
  availableRows: number,
  focus: number,
): number[] {
  const needed = tables.reduce(
    (sum, { rows }) => sum + 2 + Math.min(rows.length, TABLE_ROWS_MIN),
    0,
  );
  return needed <= availableRows
    ? tables.map((_, position) => position)
    : [Math.min(focus, tables.length - 1)];
}

/** Shares `room` rows among the tables, shortest first. No table gets more rows than it has. */
export function shareRows(rowCounts: readonly number[], room: number): number[] {
  const shares = rowCounts.map(() => 0);
  let remainingRows = Math.max(0, room);
  const order = rowCounts
    .map((_, position) => position)
    .sort((a, b) => (rowCounts[a] ?? 0) - (rowCounts[b] ?? 0));
  for (const [served, position] of order.entries()) {
    const fair = Math.floor(remainingRows / (order.length - served));
    shares[position] = Math.min(rowCounts[position] ?? 0, fair);
    remainingRows -= shares[position];
  }
  return shares;
}

function healthLines({ model, paint }: ScreenInput, { columns }: ScreenSize): string[] {
  const healthy = model.problems.length === 0;
  const rate = (value: number | undefined): string =>
    value === undefined ? "—" : value.toFixed(value < 10 ? 1 : 0);
  const ms = (value: number | undefined): string =>
    value === undefined ? "—" : `${value.toFixed(1)}`;
  const { running, completed, failed } = model.tasks;
  return [
    paintLine(
      [
        { text: model.cluster, style: "bold" },
        { text: "  " },
        healthy
          ? { text: "healthy", style: "green" }
          : { text: model.problems.join("; "), style: "red" },
        { text: `  leader ${model.leader ?? "none"}  term ${model.term}` },
      ],
      columns,
      paint,
    ),
    paintLine(
      [
        { text: `tasks    ${running} running  ${completed} completed` },
        { text: "  " },
        failedSpan(failed),
        { text: `  ${rate(model.tasksPerSecond)}/s ended` },
      ],
      columns,
      paint,
    ),
    paintLine(
      [
        {
          text: `steps    ${rate(model.stepsPerSecond)}/s  hand-offs ${rate(model.handoffsPerSecond)}/s  commit p50 ${ms(model.commitP50Ms)} ms p99 ${ms(model.commitP99Ms)} ms`,
        },
      ],
      columns,
      paint,
    ),
  ];
}

const failedSpan = (failed: number): Span =>
  failed === 0 ? { text: "0 failed" } : { text: `${failed} failed`, style: "yellow" };

const NAME_COLUMNS_MIN = 16;

/** The titles and at most `rowsMax` rows. */
function tableLines(
  table: TopTable,
  position: number,
  { state, paint }: ScreenInput,
  { columns }: ScreenSize,
  rowsMax: number,
  isInteractive: boolean,
): string[] {
  const sort = sortOf(state, position);
  const widths = table.columns.map(({ title }, column) =>
    Math.max(widthOf(title) + 1, ...table.rows.map((row) => widthOf(row[column]?.text ?? ""))),
  );
  // One long name must not push the figures out of the window.
  const nameColumn = table.columns.findIndex(({ title }) => title === "AGENT");
  const excess = widths.reduce((sum, width) => sum + width + 2, -2) - columns;
  const nameWidth = widths[nameColumn];
  if (nameWidth !== undefined)
    widths[nameColumn] = Math.min(nameWidth, Math.max(NAME_COLUMNS_MIN, nameWidth - excess));
  const rows = sorted(table, sort);
  const from = isInteractive
    ? Math.max(0, Math.min(state.scroll[position] ?? 0, rows.length - rowsMax))
    : 0;
  const visibleRows = rows.slice(from, from + rowsMax);
  const focused = isInteractive && state.focus === position;
  const titles = table.columns.map(({ title, right }, column): Span[] => {
    const sortArrow = isInteractive && sort.column === column ? (sort.reversed ? "▴" : "▾") : "";
    return [
      {
        text: pad(`${title}${sortArrow}`, widths[column] ?? 0, right),
        style: focused ? "cyan" : "dim",
      },
      { text: "  " },
    ];
  });
  // V2: the hint always stays, even if it covers titles.
  const hint = `  ${visibleRows.length === 0 ? 0 : `${from + 1}–${from + visibleRows.length}`} of ${rows.length}`;
  const hinted = visibleRows.length < rows.length && columns > 2 * hint.length;
  const heading = paintLine(titles.flat(), hinted ? columns - hint.length : columns, paint);
  return [
    hinted ? heading + paint("dim", hint) : heading,
    ...(rows.length === 0
      ? [paintLine([{ text: `no ${table.name}`, style: "dim" }], columns, paint)].slice(
          0,
          isInteractive ? rowsMax : 1,
        )
      : []),
    ...visibleRows.map((row) => paintLine(rowSpans(row, table, widths), columns, paint)),
  ];
}

function rowSpans(row: readonly Cell[], table: TopTable, widths: readonly number[]): Span[] {
  return row.flatMap(({ text, style }, column): Span[] => [
    {
      text: pad(text, widths[column] ?? 0, table.columns[column]?.right ?? false),
      ...(style === undefined ? {} : { style }),
    },
    { text: "  " },
  ]);
}

function pad(text: string, width: number, right: boolean): string {
  if (widthOf(text) > width) return pad(`${cut(text, width - 1)}…`, width, right);
  const blanks = " ".repeat(Math.max(0, width - widthOf(text)));
  return right ? blanks + text : text + blanks;
}
