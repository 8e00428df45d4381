/**
 * The share of time in which the event loops of the step threads have computed. Waiting for a model
 * does not count.
 */
import type { Worker } from "node:worker_threads";

/**
 * Several readers may scrape one worker. A shorter interval between two of them would give noise.
 */
const INTERVAL_MS_MIN = 1_000;

type Thread = Pick<Worker, "performance">;

export class BusyRatio {
  private readonly last = new WeakMap<Thread, { readonly active: number; readonly idle: number }>();
  private measured = { atMs: Number.NEGATIVE_INFINITY, ratio: 0 };

  /** The mean over these threads, since the last reading. */
  of(threads: readonly Thread[], nowMs: number): number {
    if (nowMs - this.measured.atMs < INTERVAL_MS_MIN) return this.measured.ratio;
    let [active, all] = [0, 0];
    for (const thread of threads) {
      const now = thread.performance.eventLoopUtilization();
      // A thread's first reading only sets the mark. Loading the team would otherwise look like
      // load, and add more workers.
      const before = this.last.get(thread) ?? now;
      this.last.set(thread, now);
      active += now.active - before.active;
      all += now.active + now.idle - before.active - before.idle;
    }
    this.measured = { atMs: nowMs, ratio: all > 0 ? Math.min(1, Math.max(0, active / all)) : 0 };
    return this.measured.ratio;
  }
}
