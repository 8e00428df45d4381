/** Defines the tables of `top`: their columns, sort keys and formats. Pure. */
import { sizeText } from "../doctor/finding.ts";
import type { Style } from "../terminal/output.ts";
import { plain } from "../terminal/terminal-text.ts";
import type { TopModel } from "./model.ts";

export interface Cell {
  readonly text: string;
  readonly style?: Style;
  /** The sort key. Numbers sort descending, words from A to Z. */
  readonly key: number | string;
}

export interface TopTable {
  readonly name: string;
  readonly columns: readonly { readonly title: string; readonly right: boolean }[];
  readonly rows: readonly (readonly Cell[])[];
}

const textCell = (text: string, style?: Style): Cell => ({
  text: plain(text),
  key: text,
  ...(style === undefined ? {} : { style }),
});
const integerCell = (value: number): Cell => ({ text: String(value), key: value });
/** Sorts below every known number. */
const UNKNOWN: Cell = { text: "—", key: -1 };
const number = (value: number | undefined, digits: (value: number) => number, unit = ""): Cell =>
  value === undefined ? UNKNOWN : { text: `${value.toFixed(digits(value))}${unit}`, key: value };
const perSecond = (value: number | undefined): Cell =>
  number(value, (v) => (v < 10 && v > 0 ? 1 : 0));
const millis = (value: number | undefined): Cell => number(value, (v) => (v < 10 ? 1 : 0));
const share = (value: number | undefined): Cell =>
  value === undefined ? UNKNOWN : { text: `${Math.round(value * 100)}%`, key: value };
const bytes = (value: number | undefined): Cell =>
  value === undefined ? UNKNOWN : { text: sizeText(value), key: value };
const highlightIf = (cell: Cell, when: boolean, style: Style): Cell =>
  when ? { ...cell, style } : cell;

const left = (title: string): TopTable["columns"][number] => ({ title, right: false });
const right = (title: string): TopTable["columns"][number] => ({ title, right: true });

const ROLE_STYLES: Readonly<Record<string, Style>> = { leader: "green", down: "red" };
const STATE_STYLES: Readonly<Record<string, Style>> = {
  up: "green",
  draining: "yellow",
  down: "red",
  waiting: "yellow",
  queued: "dim",
};

/** `nowMs` is the wall-clock time, used for ages. */
export function topTables(model: TopModel, nowMs: number): readonly TopTable[] {
  const tables = [coordinatorTable(model), workerTable(model), agentTable(model)];
  return model.running === undefined ? tables : [...tables, runningTable(model.running, nowMs)];
}

function coordinatorTable(model: TopModel): TopTable {
  return {
    name: "coordinators",
    columns: [
      left("COORDINATOR"),
      left("ROLE"),
      right("TERM"),
      right("APPLIED"),
      right("LAG"),
      right("COMMIT P50 MS"),
      right("P99"),
      right("FSYNC P99"),
      right("CPU"),
      right("MEMORY"),
      right("ANON"),
    ],
    rows: model.coordinators.map((c) => [
      textCell(c.id),
      textCell(c.role, ROLE_STYLES[c.role]),
      integerCell(c.term),
      integerCell(c.applied),
      highlightIf(integerCell(c.lag), c.lag > 100, "yellow"),
      millis(c.commitP50Ms),
      millis(c.commitP99Ms),
      millis(c.fsyncP99Ms),
      share(c.cpuShare),
      bytes(c.memoryBytes),
      bytes(c.anonymousBytes),
    ]),
  };
}

function workerTable(model: TopModel): TopTable {
  return {
    name: "workers",
    columns: [
      left("WORKER"),
      left("STATE"),
      right("THREADS"),
      right("IN FLIGHT"),
      right("MAILBOX"),
      right("STEPS/S"),
      right("LOOP LAG MS"),
    ],
    rows: model.workers.map((w) => [
      textCell(w.id),
      textCell(w.state, STATE_STYLES[w.state]),
      integerCell(w.threads),
      integerCell(w.inFlight),
      number(w.mailbox, () => 0),
      perSecond(w.stepsPerSecond),
      highlightIf(millis(w.loopLagMs), (w.loopLagMs ?? 0) > 200, "yellow"),
    ]),
  };
}

function agentTable(model: TopModel): TopTable {
  return {
    name: "agents",
    columns: [
      left("AGENT"),
      right("STEPS/S"),
      right("P50 MS"),
      right("P99"),
      right("COMMITTED"),
      right("FAILED"),
      right("FAILED/S"),
    ],
    rows: model.agents.map((a) => [
      textCell(a.agent),
      perSecond(a.stepsPerSecond),
      millis(a.stepP50Ms),
      millis(a.stepP99Ms),
      integerCell(a.committed),
      highlightIf(integerCell(a.failed), a.failed > 0, "yellow"),
      highlightIf(perSecond(a.failedPerSecond), (a.failedPerSecond ?? 0) > 0, "red"),
    ]),
  };
}

function runningTable(running: NonNullable<TopModel["running"]>, nowMs: number): TopTable {
  return {
    name: "running tasks",
    columns: [
      left("TASK"),
      left("STATUS"),
      right("AGE S"),
      right("STEPS"),
      left("AGENT"),
      left("INPUT"),
    ],
    rows: running.map((task) => [
      textCell(task.task),
      textCell(task.status, STATE_STYLES[task.status]),
      number(ageSeconds(task.openedAt, nowMs), () => 0),
      integerCell(task.steps),
      textCell(task.agent),
      textCell(task.input),
    ]),
  };
}

function ageSeconds(openedAt: string, nowMs: number): number | undefined {
  const opened = Date.parse(openedAt);
  return Number.isNaN(opened) ? undefined : Math.max(0, (nowMs - opened) / 1_000);
}

export interface Sort {
  readonly column: number;
  readonly reversed: boolean;
}

/** Sorts numbers descending and words from A to Z. The first column breaks ties. */
export function sorted(table: TopTable, { column, reversed }: Sort): readonly (readonly Cell[])[] {
  const direction = reversed ? -1 : 1;
  return table.rows.toSorted(
    (a, b) =>
      direction * compareKeys(a[column]?.key, b[column]?.key) || compareKeys(a[0]?.key, b[0]?.key),
  );
}

function compareKeys(a: number | string | undefined, b: number | string | undefined): number {
  if (typeof a === "number" && typeof b === "number") return b - a;
  return String(a ?? "").localeCompare(String(b ?? ""), "en", { numeric: true });
}
