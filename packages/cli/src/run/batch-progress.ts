/**
 * Shows the progress of a batch on stderr: a bar that is redrawn on a terminal, or a line every few
 * seconds elsewhere.
 */
import type { BatchCounts } from "./batch-runner.ts";

/**
 * Only the last seconds count, so that the estimate of the remaining time follows the current
 * speed.
 */
const RATE_WINDOW_MS = 15_000;
const REDRAW_MS = 100;
const PLAIN_LINE_MS = 10_000;
const BAR_CELLS_MAX = 30;
const BAR_CELLS_MIN = 8;
const COLUMNS_DEFAULT = 80;

export const countDone = ({ before, completed, failed, refused }: Readonly<BatchCounts>): number =>
  before + completed + failed + refused;

interface Sample {
  readonly atMs: number;
  readonly done: number;
}

/** Lines per second over the window; undefined if none ended in it. Pure. */
export class Rate {
  #samples: Sample[] = [];

  add(atMs: number, done: number): void {
    const [previous, last] = [this.#samples.at(-2), this.#samples.at(-1)];
    // Keeps at most one sample per REDRAW_MS, however many lines end: a newer sample replaces the
    // last one until then.
    if (previous !== undefined && last !== undefined && last.atMs - previous.atMs < REDRAW_MS)
      this.#samples.pop();
    this.#samples.push({ atMs, done });
    const oldest = this.#samples.findIndex(({ atMs: at }) => at >= atMs - RATE_WINDOW_MS);
    if (oldest > 1) this.#samples = this.#samples.slice(oldest - 1);
  }

  perSecond(nowMs: number): number | undefined {
    const [first] = this.#samples;
    const last = this.#samples.at(-1);
    if (
      first === undefined ||
      last === undefined ||
      last.done === first.done ||
      nowMs <= first.atMs
    )
      return undefined;
    return ((last.done - first.done) * 1_000) / (nowMs - first.atMs);
  }
}

/**
 * `[#####·····] 120/1000 12% 34.5/s 0:25 left 32 running 2 failed`, at most `columns` wide. The
 * time left excludes tasks that wait for a person, because their end can't be predicted.
 */
export function progressLine(
  counts: Readonly<BatchCounts>,
  perSecond: number | undefined,
  columns: number,
): string {
  const done = countDone(counts);
  const { waiting = 0 } = counts;
  const remaining = counts.total - done - waiting;
  const share = counts.total === 0 ? 1 : done / counts.total;
  const summary = [
    `${done}/${counts.total}`,
    `${Math.floor(share * 100)}%`,
    ...(perSecond === undefined ? [] : [`${perSecond.toFixed(perSecond < 10 ? 1 : 0)}/s`]),
    ...(waiting === 0 ? [] : [`${waiting} ${waiting === 1 ? "waits" : "wait"} for a person`]),
    ...(perSecond === undefined || remaining <= 0
      ? []
      : [`${formatClock(remaining / perSecond)} left`]),
    `${counts.running - waiting} running`,
    ...(counts.failed + counts.refused === 0 ? [] : [`${counts.failed + counts.refused} failed`]),
  ].join("  ");
  const cells = Math.min(BAR_CELLS_MAX, columns - summary.length - 3);
  if (cells < BAR_CELLS_MIN) return summary.slice(0, columns);
  const full = Math.round(share * cells);
  return `[${"#".repeat(full)}${"·".repeat(cells - full)}] ${summary}`;
}

/** `0:25`, `1:02:03` */
function formatClock(seconds: number): string {
  const totalSeconds = Math.ceil(seconds);
  const [hours, minutes, rest] = [
    Math.floor(totalSeconds / 3600),
    Math.floor(totalSeconds / 60) % 60,
    totalSeconds % 60,
  ];
  const two = (value: number): string => String(value).padStart(2, "0");
  return hours > 0 ? `${hours}:${two(minutes)}:${two(rest)}` : `${minutes}:${two(rest)}`;
}

export interface BatchProgress {
  update(counts: Readonly<BatchCounts>): void;
  /** Writes other output without breaking the bar. */
  around(write: () => Promise<void>): Promise<void>;
  /** Writes a separate line next to the bar, on the same stream. */
  note(text: string): void;
  end(): void;
}

/** The parts of stderr that the progress display needs. */
export interface ProgressStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

export function batchProgress(stream: ProgressStream, now: () => number): BatchProgress {
  return stream.isTTY ? onTerminal(stream, now) : inPipe(stream, now);
}

function onTerminal(stream: ProgressStream, now: () => number): BatchProgress {
  const rate = new Rate();
  let latest: Readonly<BatchCounts> | undefined;
  let lastLine = "";
  const draw = (): void => {
    if (latest === undefined) return;
    const line = progressLine(
      latest,
      rate.perSecond(now()),
      (stream.columns || COLUMNS_DEFAULT) - 1,
    );
    if (line !== lastLine) stream.write(`\r\x1b[K${line}`);
    lastLine = line;
  };
  const clear = (): void => {
    if (lastLine !== "") stream.write("\r\x1b[K");
    lastLine = "";
  };
  const timer = setInterval(draw, REDRAW_MS);
  return {
    update: (counts) => {
      latest = counts;
      rate.add(now(), countDone(counts));
    },
    around: (write) => {
      // Clears the bar if stdout is the same terminal, so that a result is not written into it. The
      // timer redraws the bar.
      if (process.stdout.isTTY) clear();
      return write();
    },
    note: (text) => {
      clear();
      stream.write(`${text}\n`);
    },
    end: () => {
      clearInterval(timer);
      clear();
    },
  };
}

function inPipe(stream: ProgressStream, now: () => number): BatchProgress {
  const rate = new Rate();
  let latest: Readonly<BatchCounts> | undefined;
  const timer = setInterval(() => {
    if (latest !== undefined)
      stream.write(`${progressLine(latest, rate.perSecond(now()), COLUMNS_DEFAULT)}\n`);
  }, PLAIN_LINE_MS);
  return {
    update: (counts) => {
      latest = counts;
      rate.add(now(), countDone(counts));
    },
    around: (write) => write(),
    note: (text) => {
      stream.write(`${text}\n`);
    },
    end: () => clearInterval(timer),
  };
}
