/** The share of time in which event loops have computed. Waiting for a model does not count. */

/** The interval of the ratios that processes report to the cluster. */
export const BUSY_WINDOW_MS = 5_000;

/**
 * Several readers may scrape one worker. A shorter interval between two of them would give noise.
 */
const INTERVAL_MS_MIN = 1_000;

interface Times {
  readonly active: number;
  readonly idle: number;
}

interface Thread {
  readonly performance: { eventLoopUtilization(): Times };
}

export class BusyRatio {
  private readonly last = new WeakMap<Thread, Times>();
  private measured = { atMs: Number.NEGATIVE_INFINITY, ratio: 0 };
  private readonly intervalMs: number;

  constructor(intervalMs: number = INTERVAL_MS_MIN) {
    this.intervalMs = intervalMs;
  }

  /** The mean over these threads, since the last reading. */
  of(threads: readonly Thread[], nowMs: number): number {
    if (nowMs - this.measured.atMs < this.intervalMs) return this.measured.ratio;
    let [active, all] = [0, 0];
    for (const thread of threads) {
      const now = thread.performance.eventLoopUtilization();
      // A thread's first reading is only the baseline. Otherwise loading the team would look like
      // load, and cause more workers to be added.
      const before = this.last.get(thread) ?? now;
      this.last.set(thread, now);
      active += now.active - before.active;
      all += now.active + now.idle - before.active - before.idle;
    }
    this.measured = { atMs: nowMs, ratio: all > 0 ? Math.min(1, Math.max(0, active / all)) : 0 };
    return this.measured.ratio;
  }
}
