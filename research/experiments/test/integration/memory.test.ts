/**
 * Tests a small run of `experiment memory` on a live cluster: every process is measured, every
 * agent acts, and the rate is plausible.
 */
import { expect, test } from "vitest";
import { measureCrowd } from "../../memory/crowd.ts";

const RUN_MS = 300_000;

test("a small run measures the memory of every process, idle and under load, and all steps", {
  timeout: RUN_MS,
}, async () => {
  const { values, where, model } = await measureCrowd(
    { agents: 8, registered: 2_000, hops: 2, waitMs: 50 },
    AbortSignal.timeout(RUN_MS),
  );
  expect([where, model]).toEqual(["live cluster", "simulated"]);
  const idle = values["idle"] as Record<string, number>;
  expect(Object.keys(idle).filter((name) => name.startsWith("follower"))).toHaveLength(2);
  expect(Object.keys(idle).filter((name) => name.startsWith("worker"))).toHaveLength(2);
  expect(Object.keys(idle)).toEqual(
    expect.arrayContaining(["supervisor", "nats-server", "leader"]),
  );
  for (const mib of Object.values(idle)) expect(mib).toBeGreaterThan(1);
  expect(values["peakMib"]).toBeGreaterThanOrEqual(Number(values["idleMib"]));
  // More agents than one command can register. The last ones are among the active agents.
  expect(values["registered"]).toBe(2_000);
  expect(values["steps"]).toBe(8 * 3);
  expect(values["triples"]).toBe(16);
  expect(Number(values["stateBytes"])).toBeGreaterThan(8 * 256);
  expect(Number(values["stepsPerSecond"])).toBeLessThanOrEqual(Number(values["waitingPerSecond"]));
  for (const share of ["processorsIdle", "processorsOther"]) {
    expect(Number(values[share])).toBeGreaterThanOrEqual(0);
    expect(Number(values[share])).toBeLessThanOrEqual(1);
  }
});

test("agents with instructions complete all steps, and wait for their model in each", {
  timeout: RUN_MS,
}, async () => {
  const { values } = await measureCrowd(
    { agents: 4, isInstructed: true, hops: 2, waitMs: 50, settleMs: 100 },
    AbortSignal.timeout(RUN_MS),
  );
  expect(values["steps"]).toBe(4 * 3);
  expect(values["stepMs"]).toBeGreaterThanOrEqual(50);
  expect(values["stepMs"]).toBeLessThan(RUN_MS);
});
