/** Validates the arguments of `turn` methods. `caller` is the method's name, for the error. */
import { durationMs, TriadError } from "@triad/protocol";

export function parseDuration(caller: string, what: string, duration: number | string): number {
  const ms = durationMs(duration);
  if (ms !== undefined) return ms;
  const expected = 'a time from now, in milliseconds or as a text such as "30m", "12h" or "2 days"';
  throw invalid(caller, `${what} must be ${expected}, not ${JSON.stringify(duration)}`);
}

export const invalid = (caller: string, message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `${caller}: ${message}`);
