/** Tests that a step's actions are in order and that its time includes all of its starts. */
import type { OpenStepView } from "@triad/protocol";
import { expect, it } from "vitest";
import { timesOf } from "../page/step-times.ts";

const at = (second: number): string => new Date(second * 1_000).toISOString();

it("the actions of a step are in order of time, with the time spent waiting for people", () => {
  const effect = { member: 0, attempt: 1, state: "done" } as const;
  const step: OpenStepView = {
    task: "t",
    conversation: "c",
    n: 1,
    outcome: "failed",
    input: "",
    agent: "a",
    startedAt: at(9),
    effects: [
      { ...effect, n: 2, name: "ask", question: "Refund it?", startedAt: at(4), endedAt: at(8) },
      { ...effect, n: 1, name: "pay", startedAt: at(2), endedAt: at(3) },
    ],
    failedAttempts: [1, 2].map((attempt) => ({
      member: 0,
      attempt,
      agent: "a",
      worker: "w1",
      error: { code: "X", message: "" },
      startedAt: at(attempt === 1 ? 1 : 9),
      endedAt: at(attempt === 1 ? 3.5 : 10),
    })),
  };
  const times = timesOf(step);
  expect(times.actions.map(({ key }) => key)).toEqual(["0/1", "failed 0/1", "0/2", "failed 0/2"]);
  expect([times.from, times.to, times.waitedMs]).toEqual([1_000, 10_000, 4_000]);
  expect(timesOf({ ...step, outcome: "open", effects: [], failedAttempts: [] })).toMatchObject({
    from: 9_000,
    to: undefined,
    actions: [],
  });
});
