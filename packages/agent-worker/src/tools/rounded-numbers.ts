/**
 * Rejects a tool input with an integer that is too large for a JavaScript number and has lost
 * digits. A rounded id would refer to something else.
 */
import { longNumberIn, longNumberProblem } from "@triad/protocol";
import { ROUND_DIGITS_MAX } from "../authoring/input/long-integers.ts";

const isUnsafe = (value: number): boolean => Math.abs(value) > Number.MAX_SAFE_INTEGER;

/** @param json a valid input, as the model has written it */
export function findRoundingProblem(json: string): string | undefined {
  const long = longNumberIn(json);
  if (long === undefined || !/^-?\d+$/.test(long.text)) return undefined;
  return `The call was not made. ${long.path.join(".")}: ${longNumberProblem(long)}`;
}

/** For an input whose text is gone, because a provider's package or the AI SDK has parsed it. */
export function assertNotRounded(input: unknown, name = "input"): void {
  if (typeof input === "object" && input !== null)
    for (const [field, value] of Object.entries(input)) assertNotRounded(value, field);
  if (
    typeof input === "number" &&
    isUnsafe(input) &&
    Number(input.toPrecision(ROUND_DIGITS_MAX)) !== input
  )
    throw new Error(
      `The call was not made. ${name} has lost digits as a number; write the original as text, in quotes`,
    );
}
