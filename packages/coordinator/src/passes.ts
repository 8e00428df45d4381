/**
 * Schedules periodic work (passes). Waking up costs an idle process more than such a pass does, so
 * all passes of a process share their timers.
 */
import type { Clock, NextPass } from "./ports.ts";

/** Calls `run` once, within about `periodMs` after `fromMs`. */
export function schedulePass(
  clock: Clock,
  periodMs: number,
  run: () => void,
  fromMs: number = clock.monotonicMs(),
): NextPass {
  const shared = clock.sharePass?.(periodMs, fromMs, run);
  return (
    shared ?? {
      dueMs: fromMs + periodMs,
      cancel: clock.schedule(Math.max(0, periodMs - (clock.monotonicMs() - fromMs)), run),
    }
  );
}
