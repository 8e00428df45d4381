/** Implements `turn.sleep`, a durable timer during which the step needs no worker. */

import { limits, parseStart } from "@triad/protocol";
import { valueToText } from "../authoring/results/stored-value.ts";
import { CLOCK } from "../clock.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { invalid, parseDuration } from "./arguments.ts";
import { notCalled } from "./tool-question.ts";

/** A sleep is recorded as a question that nobody sees, and that ends at its deadline. */
export async function sleep(
  time: number | string | Date,
  journal: StepJournal,
  id?: string,
): Promise<void> {
  if (time instanceof Date && Number.isNaN(time.getTime()))
    throw invalid("turn.sleep", "the date is invalid");
  const until = parseWakeTime(time);
  // A time in the past ends the sleep at once, also when the step runs again after it.
  const withinMs =
    until === undefined
      ? parseDuration("turn.sleep", "the time", time as number | string)
      : Math.max(1, until.at - CLOCK.wallMs());
  const description =
    until === undefined
      ? `for ${typeof time === "number" ? `${time} ms` : time}`
      : `until ${until.text}`;
  const answer = { withinMs, otherwise: valueToText(undefined, "sleep") };
  const input = until === undefined ? { ms: withinMs } : { until: until.text };
  // Code such as "now plus ten minutes" gives another time in each run of the step. With
  // `stableInput: null`, the call still matches the recorded sleep.
  await journal.run(
    {
      kind: "sleep",
      name: limits.SLEEP,
      ...(id !== undefined && { id }),
      input,
      stableInput: null,
      question: `sleeps ${description}`,
      answer,
      onDoubt: "ask",
    },
    notCalled,
  );
}

/** Undefined if the sleep has a length instead of an end. */
function parseWakeTime(
  time: number | string | Date,
): { readonly at: number; readonly text: string } | undefined {
  if (time instanceof Date) return { at: time.getTime(), text: time.toISOString() };
  const start = typeof time === "string" ? parseStart(time) : undefined;
  return start !== undefined && "at" in start ? { at: start.at, text: String(time) } : undefined;
}
