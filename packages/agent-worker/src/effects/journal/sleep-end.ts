/**
 * The end of a sleep while other calls of the step run. The cluster ends sleeps, and a waiting step
 * learns of it in its next start. But a sleep that limits a call must end before the call does. So
 * the worker ends it too, and the log takes the order in which the code got both.
 */
import { type EffectCall, getCallKind, never } from "../effect-call.ts";

/** Timers can't be longer. No start of a step lasts that long. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Resolves when the sleep is over. Never, if the call is none.
 * @param until its end, if an earlier start began it
 */
export function awaitEndOfSleep(call: EffectCall, until?: number): Promise<"over"> {
  // Only the cluster knows whether the signal came in time.
  if (call.signal !== undefined) return never();
  const leftMs = until === undefined ? call.answer?.withinMs : until - Date.now();
  if (getCallKind(call).endedBy !== "time" || leftMs === undefined || leftMs > TIMER_MS_MAX)
    return never();
  return new Promise((resolve) => setTimeout(() => resolve("over"), Math.max(0, leftMs)).unref());
}
