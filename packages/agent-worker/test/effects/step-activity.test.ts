import { setImmediate as nextIteration } from "node:timers/promises";
import { expect, test } from "vitest";
import { StepActivity } from "../../src/effects/order/step-activity.ts";
import { virtualTime } from "../support/virtual-time.ts";

test("a step is not idle while the branch that was just released has a call running", async () => {
  const activity = new StepActivity();
  const events: string[] = [];
  const call = async (): Promise<void> => {
    for (let iteration = 0; iteration < 20; iteration++) await nextIteration();
    events.push("the call ends");
  };
  await Promise.all([
    activity.untilIdle("match").then(() => activity.during(call())),
    activity.untilIdle("subagent").then(() => events.push("the step is suspended")),
  ]);
  expect(events).toEqual(["the call ends", "the step is suspended"]);
});

test("calls that wait for a slow tool share one time limit", async () => {
  using _time = virtualTime();
  const measureWaitMs = async (calls: number): Promise<number> => {
    const activity = new StepActivity();
    const startMs = Date.now();
    await Promise.all(
      Array.from({ length: calls }, () => activity.untilIdleAfterTools("match", () => true)),
    );
    return Date.now() - startMs;
  };
  const aloneMs = await measureWaitMs(1);
  expect(aloneMs).toBeGreaterThanOrEqual(5_000);
  expect(await measureWaitMs(10)).toBeLessThan(1.5 * aloneMs);
});
