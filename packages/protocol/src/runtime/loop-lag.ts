/**
 * Measures how late a thread's event loop runs, with one timer. It does not use the histogram of
 * perf_hooks, because resetting that histogram forgets the last tick, and so misses a block of the
 * loop that is just ending.
 *
 * Every tick wakes the process, so an idle loop is sampled less often. A block could hide between
 * two such ticks. Therefore all the time in which the loop was active since the last tick counts as
 * one block. The measured lag is then never lower than with the short period, and is higher by at
 * most the difference between the two periods.
 */
import { RecentPeak } from "./recent-peak.ts";

const IDLE_PERIOD_MS = 100;
/** A loop that works for more than this share of the time is busy. */
const BUSY_SHARE = 0.2;

export interface LoopPorts {
  nowMs(): number;
  /** The time in which the loop has not waited, since it started. */
  activeMs(): number;
  /** The timer may be set for a somewhat different time, which is `dueMs`. */
  schedule(
    delayMs: number,
    run: () => void,
  ): { readonly dueMs: number; readonly cancel: () => void };
  /** Gets the lag of each tick. */
  onTick?(lagMs: number): void;
}

export class LoopLag {
  readonly #ports: LoopPorts;
  readonly #busyPeriodMs: number;
  readonly #recent = new RecentPeak();
  #sinceTakenMs = 0;
  #last = { atMs: 0, activeMs: 0, dueMs: 0 };
  #cancel = (): void => undefined;

  constructor(busyPeriodMs: number, ports: LoopPorts) {
    this.#ports = ports;
    this.#busyPeriodMs = busyPeriodMs;
    this.#wait(ports.nowMs(), ports.activeMs(), busyPeriodMs);
  }

  /** The longest lag since the last call. */
  takeMs(): number {
    this.#note(this.#ports.nowMs(), this.#ports.activeMs());
    const longestMs = this.#sinceTakenMs;
    this.#sinceTakenMs = 0;
    return longestMs;
  }

  /**
   * The longest lag of the last minute. Metrics are read so rarely that they would miss most blocks
   * otherwise.
   */
  recentMs(): number {
    const nowMs = this.#ports.nowMs();
    this.#note(nowMs, this.#ports.activeMs());
    return this.#recent.highest(nowMs);
  }

  stop(): void {
    this.#cancel();
  }

  #wait(atMs: number, activeMs: number, periodMs: number): void {
    const { dueMs, cancel } = this.#ports.schedule(periodMs, () => this.#tick());
    this.#last = { atMs, activeMs, dueMs };
    this.#cancel = cancel;
  }

  #tick(): void {
    const [nowMs, activeMs] = [this.#ports.nowMs(), this.#ports.activeMs()];
    const lagMs = this.#note(nowMs, activeMs);
    this.#ports.onTick?.(lagMs);
    const isBusy = activeMs - this.#last.activeMs > BUSY_SHARE * (nowMs - this.#last.atMs);
    this.#wait(nowMs, activeMs, isBusy ? this.#busyPeriodMs : IDLE_PERIOD_MS);
  }

  /** Also called between ticks, so that the first reading after a block includes it. */
  #note(nowMs: number, activeMs: number): number {
    const last = this.#last;
    const lagMs = Math.max(0, nowMs - last.dueMs, activeMs - last.activeMs - this.#busyPeriodMs);
    this.#sinceTakenMs = Math.max(this.#sinceTakenMs, lagMs);
    this.#recent.note(lagMs, nowMs);
    return lagMs;
  }
}
