/** What people type into forms and into the chat becomes the values that they mean. */
import type { TranscriptEvent } from "@triad/protocol/words";
import { expect, test } from "vitest";
import { NO_ORDER, orderBefore, readOrder } from "../page/chat/order.ts";
import { formFields, formValue } from "../page/form-fields.ts";

test("a form changes only the fields that were typed in, and guesses no number", () => {
  const given = { order: "18", amount: 650, urgent: true, tags: ["a"], none: null };
  const fields = formFields({ properties: { note: { type: "string" } } }, given);
  const typed = (texts: Record<string, string>) =>
    formValue(fields, new Map(Object.entries(texts)));
  expect(typed({})).toEqual(given);
  expect(typed({ order: "19", amount: "6,5", urgent: "false", tags: "[]" })).toEqual({
    order: "19",
    amount: 6.5,
    urgent: false,
    tags: [],
    none: null,
  });
  for (const amount of ["1,000", "12345678901234567891"])
    expect(typed({ amount })).toMatchObject({ amount });
});

test("skills and facts are read from their fields", () => {
  expect(
    readOrder({ ...NO_ORDER, skills: "a, b=0.5,", facts: "名前 = x=y\n\nn = 2" }).fields,
  ).toEqual({
    requires: { a: 1, b: 0.5 },
    facts: { 名前: "x=y", n: 2 },
  });
  expect(readOrder({ ...NO_ORDER, facts: "n" }).problem).toContain("has no value");
});

test("a step is tried again with what was known before it", () => {
  const event = (task: string, step: number, facts: TranscriptEvent["facts"]): TranscriptEvent => ({
    seq: 0,
    at: 0,
    id: "",
    prev: "",
    by: "x",
    task,
    step,
    facts,
    type: step === 0 ? "opened" : "step",
    text: `${task}${step}`,
  });
  const events = [
    event("a", 0, { gone: 1 }),
    event("b", 0, { n: "1" }),
    event("b", 1, { gone: null }),
    event("b", 2, { n: 2 }),
  ];
  expect(readOrder(orderBefore(events, "b", 2, "ann")).fields).toEqual({
    to: "ann",
    facts: { n: "1" },
    fromStep: { task: "b", step: 2 },
  });
});
