/** What the page says about a question that somebody else answered, or nobody. */
import type { EffectView, OpenStepView, WaitingView } from "@triad/protocol/words";
import { expect, it } from "vitest";
import { questionEnd } from "../page/question-end.ts";

const endedAt = "2026-01-01T12:00:00.000Z";
const clock = new Date(endedAt).toLocaleTimeString("en-GB");
const question: WaitingView = {
  n: 2,
  name: "ask",
  step: 1,
  member: 0,
  agent: "refund",
  question: "Refund?",
  until: endedAt,
};

const stepWith = (
  effect: Partial<EffectView>,
  outcome: OpenStepView["outcome"] = "open",
): OpenStepView => ({
  task: "t",
  conversation: "c",
  n: 1,
  outcome,
  input: "",
  agent: "refund",
  failedAttempts: [],
  effects: [{ n: 2, member: 0, name: "ask", state: "done", attempt: 1, ...effect }],
});

it.each([
  [stepWith({ state: "waiting" }), undefined],
  [stepWith({ n: 3 }), undefined],
  [stepWith({ state: "waiting" }, "failed"), "The task went on or ended without an answer."],
  [stepWith({ state: "running" }, "failed"), "The task went on or ended without an answer."],
  [{ ...stepWith({ state: "running" }), undoing: "cancelled" as const }, "The task was cancelled."],
  [stepWith({ answeredBy: "Ben", output: "yes", endedAt }), `Ben answered this at ${clock}: yes`],
  [stepWith({ output: true }), "Answered: true"],
  [stepWith({ state: "again", answeredBy: "Ben" }), "Ben decided this."],
  [
    stepWith({ state: "again", answeredBy: "Ben", sentBy: "unchecked" }),
    "Ben (not signed in) decided this.",
  ],
  [
    stepWith({ state: "again", answeredBy: "Ben", sentBy: "support@acme" }),
    "Ben (support@acme) decided this.",
  ],
  [stepWith({ output: true, sentBy: "unchecked" }), "Answered: true"],
  [stepWith({ output: "no", endedAt }), `Nobody answered in time. The question ended at ${clock}.`],
])("a question in %j", (step, words) => {
  expect(questionEnd(question, step)).toBe(words);
});
