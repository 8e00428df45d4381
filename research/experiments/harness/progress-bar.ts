/**
 * A progress bar on stderr with the time left. Redrawn on a terminal; otherwise a line every few
 * seconds.
 */
import { performance } from "node:perf_hooks";

const WIDTH = 28;
/** Without a terminal: often enough to show in a log that the run is alive. */
const LINE_EVERY_MS = 10_000;
const REDRAW_MS = 100;

export class ProgressBar {
  readonly #label: string;
  readonly #total: number;
  /** The weight of cells that an earlier run finished. They are left out of this run's speed. */
  readonly #before: number;
  readonly #startedMs = performance.now();
  #done: number;
  #word = "";
  /** The first line appears at once on a terminal, but only after LINE_EVERY_MS in a log. */
  #shownMs: number = process.stderr.isTTY ? Number.NEGATIVE_INFINITY : performance.now();

  constructor(label: string, total: number, before: number) {
    this.#label = label;
    this.#total = total;
    this.#before = before;
    this.#done = before;
  }

  advance(weight: number): void {
    this.#done += weight;
    this.#show();
  }

  say(word: string): void {
    this.#word = word;
    this.#show();
  }

  /** Clears the line for the next output. */
  end(): void {
    if (process.stderr.isTTY) process.stderr.write("\r\x1b[K");
  }

  #show(): void {
    const now = performance.now();
    if (now - this.#shownMs < (process.stderr.isTTY ? REDRAW_MS : LINE_EVERY_MS)) return;
    this.#shownMs = now;
    const share = this.#total === 0 ? 1 : Math.min(1, this.#done / this.#total);
    const filled = Math.round(share * WIDTH);
    const bar = `${"█".repeat(filled)}${"░".repeat(WIDTH - filled)}`;
    const text = `${this.#label} ${bar} ${Math.round(share * 100)} %${this.#left(now)}${this.#word === "" ? "" : ` · ${this.#word}`}`;
    process.stderr.write(
      process.stderr.isTTY
        ? `\r\x1b[K${text.slice(0, (process.stderr.columns ?? 120) - 1)}`
        : `${text}\n`,
    );
  }

  #left(now: number): string {
    const here = this.#done - this.#before;
    if (here <= 0) return "";
    const seconds = ((now - this.#startedMs) / 1_000 / here) * (this.#total - this.#done);
    return ` · ${seconds < 90 ? `${Math.ceil(seconds)} s` : `${Math.ceil(seconds / 60)} min`} left`;
  }
}
