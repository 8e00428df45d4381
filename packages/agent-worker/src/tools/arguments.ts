/** Validates the arguments of `turn` methods. `caller` is the method's name, for the error. */
import { createRequire } from "node:module";
import { durationMs, TriadError } from "@triad/protocol";
import { parseStart, START_FORMS, type Start, type TimePorts } from "@triad/protocol/internal";

/** With `import()`, the step's other branches could overtake the call in one run, and not in the next. */
const loadChrono: TimePorts["loadChrono"] = () => createRequire(import.meta.url)("chrono-node/en");

/** Returns at least 1 ms, which is the shortest wait that the log accepts. */
export function parseDeadline(caller: string, deadline: number | string): number {
  const ms = durationMs(deadline);
  if (ms !== undefined) return Math.max(1, ms);
  const expected = 'a time from now, in milliseconds or as a text such as "30m", "12h" or "2 days"';
  throw unreadableTime(`${caller}: \`deadline\``, expected, deadline);
}

/** @param nowMs the time that "tomorrow" counts from. A replay must get the same one */
export function parseTime(
  caller: string,
  what: string,
  time: number | string | Date,
  nowMs: () => number,
): Start {
  if (time instanceof Date && !Number.isNaN(time.getTime())) return { at: time.getTime() };
  const inMs = typeof time === "number" ? durationMs(time) : undefined;
  if (inMs !== undefined) return { inMs };
  const start = typeof time === "string" ? parseStart(time, { nowMs, loadChrono }) : undefined;
  if (start !== undefined) return start;
  throw unreadableTime(`${caller}: ${what}`, START_FORMS, time);
}

/** A time often comes from a user or a model. So a tool's model gets this error, and can correct it. */
function unreadableTime(subject: string, expected: string, time: unknown): TriadError {
  const shown = typeof time === "string" ? JSON.stringify(time) : String(time);
  return new TriadError("TRIAD_INPUT_INVALID", `${subject} must be ${expected}, not ${shown}`);
}

export const invalid = (caller: string, message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `${caller}: ${message}`);
