/**
 * Finds the hours in which somebody was seen nowhere, after they woke up and before the place
 * closed.
 */
import { type Option, splitOptions } from "../questions/options.ts";

const CLOCK = String.raw`(\d{1,2}(?::\d{2})?\s*[ap]m|noon|midnight)`;
const SPAN: RegExp = new RegExp(String.raw`${CLOCK}\s+(?:to|until)\s+${CLOCK}`, "i");

/** Minutes since midnight. */
function minutesOf(clock: string): number {
  const word = clock.toLowerCase();
  if (word === "noon") return 12 * 60;
  if (word === "midnight") return 24 * 60;
  const [, hours = "0", minutes = "0", half] = /^(\d+)(?::(\d+))?\s*([ap])m$/.exec(word) ?? [];
  return ((Number(hours) % 12) + (half === "p" ? 12 : 0)) * 60 + Number(minutes);
}

interface Span {
  readonly from: number;
  readonly to: number;
}

function spanOf(text: string): Span | undefined {
  const found = SPAN.exec(text);
  if (found?.[1] === undefined || found[2] === undefined) return undefined;
  return { from: minutesOf(found[1]), to: minutesOf(found[2]) };
}

export function freeTime(text: string): string | undefined {
  const { body, options } = splitOptions(text);
  const woke = new RegExp(`woke up at ${CLOCK}`, "i").exec(body)?.[1];
  const closed = new RegExp(String.raw`clos\w+ (?:after|at) ${CLOCK}`, "i").exec(body)?.[1];
  if (woke === undefined || closed === undefined) return undefined;
  const seen = body.split("\n").flatMap((line) => {
    const span = /\b(?:saw|seen)\b/i.test(line) ? spanOf(line) : undefined;
    return span === undefined ? [] : [span];
  });
  const fits = (option: Option): boolean => {
    const span = spanOf(option.text);
    if (span === undefined || span.from < minutesOf(woke) || span.to > minutesOf(closed))
      return false;
    return seen.every(({ from, to }) => span.to <= from || span.from >= to);
  };
  const free = options.filter(fits);
  return free.length === 1 ? free[0]?.answer : undefined;
}
