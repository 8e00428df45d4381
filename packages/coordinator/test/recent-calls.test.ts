/** When a tool counts as failing, and when it no longer does. */
import { expect, it } from "vitest";
import { RecentCalls } from "../src/leader/live/recent-calls.ts";

const NO_TASKS = { task: () => undefined };

/** @param outcomes an `x` for each failed call, and a dot for each other; one a second */
function countCalls(outcomes: string): RecentCalls {
  const calls = new RecentCalls();
  const target = { kind: "tool", name: "find" } as const;
  for (const [second, outcome] of [...outcomes].entries())
    calls.count(
      { kind: "callEnded", task: "t-1", target, hasFailed: outcome === "x" },
      second * 1_000,
    );
  return calls;
}

it.each([
  ["two failures", "xx", false],
  ["three failures", "xxx", true],
  ["a break after many good calls", `${".".repeat(200)}xxxxx`, true],
  ["a repair", `${"x".repeat(200)}......`, false],
])("judges %s", (_name, outcomes, isFailing) => {
  expect(countCalls(outcomes).listFailures(NO_TASKS, 300_000)).toMatchObject([
    { isFailing, calls: outcomes.length, failedCalls: outcomes.replaceAll(".", "").length },
  ]);
});

it("forgets failures after ten minutes, and keeps no error of a deleted task", () => {
  expect(countCalls("xxx").listFailures(NO_TASKS, 3_000)[0]).not.toHaveProperty("error");
  expect(countCalls("xxx").listFailures(NO_TASKS, 603_000)).toEqual([]);
});
