/**
 * Measures how late this thread's event loop runs. The heartbeat takes the longest lag since the
 * last beat, and /metrics shows that of the last minute.
 */
import { performance } from "node:perf_hooks";
import { LoopLag } from "@triad/protocol";

export type { LoopLag };

const BUSY_PERIOD_MS = 20;

export function watchLoopLag(): LoopLag {
  return new LoopLag(BUSY_PERIOD_MS, {
    nowMs: () => performance.now(),
    activeMs: () => performance.eventLoopUtilization().active,
    schedule(delayMs, run) {
      const timer = setTimeout(run, delayMs).unref();
      return { dueMs: performance.now() + delayMs, cancel: () => clearTimeout(timer) };
    },
  });
}
