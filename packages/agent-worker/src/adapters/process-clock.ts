/** The real clock. It is monotonic, so that changes of the wall clock do not affect timeouts. */
import type { Clock } from "../ports.ts";

export const PROCESS_CLOCK: Clock = {
  monotonicMs: () => performance.now(),
  schedule: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
  random: () => Math.random(),
};
