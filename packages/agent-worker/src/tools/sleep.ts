/** Implements `turn.sleep`, a durable timer during which the step needs no worker. */

import { durationMs, limits } from "@triad/protocol";
import { valueToText } from "../authoring/results/stored-value.ts";
import { CLOCK } from "../clock.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { parseTime } from "./arguments.ts";
import { notCalled } from "./tool-question.ts";

/**
 * A sleep is recorded as a question that nobody sees, and that ends at its deadline.
 * @param nowMs the time that "tomorrow" counts from
 */
export async function sleep(
  time: number | string | Date,
  journal: StepJournal,
  id?: string,
  nowMs: () => number = () => CLOCK.wallMs(),
): Promise<void> {
  // Unlike a start, a sleep may take longer than ten years.
  const inMs = time instanceof Date ? undefined : durationMs(time);
  const end = inMs === undefined ? parseTime("turn.sleep", "the time", time, nowMs) : { inMs };
  // A time in the past ends the sleep at once, also when the step runs again after it.
  const withinMs = Math.max(1, "at" in end ? end.at - CLOCK.wallMs() : end.inMs);
  const text = time instanceof Date ? time.toISOString() : String(time);
  const description =
    "at" in end ? `until ${text}` : `for ${text}${typeof time === "number" ? " ms" : ""}`;
  const answer = { withinMs, otherwise: valueToText(undefined, "sleep") };
  const input = "at" in end ? { until: text } : { ms: withinMs };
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
