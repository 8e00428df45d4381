import type { DispatchHead } from "@triad/protocol";
import { expect, it } from "vitest";
import { PinnedCache } from "../../src/core/index.ts";
import { computeStepBytes, countFittingSteps } from "../../src/process/threads/memory-share.ts";
import { WorkingSet } from "../../src/steps/working-set.ts";

const MIB = 1024 ** 2;
const TASKS = Array.from({ length: 100 }, (_, n) => `t${n}`);

/** Each history has 1 MiB, and the cache has room for four. */
function createThread(bytesMax: number) {
  const cache = new PinnedCache<string>(4 * MIB);
  const time = { nowMs: 0 };
  const histories = {
    get pinnedBytes() {
      return cache.pinnedBytes;
    },
    pin: ({ task }: DispatchHead) => cache.pin(task),
  };
  const workingSet = new WorkingSet([histories], { monotonicMs: () => time.nowMs }, bytesMax);
  /** Returns how many histories had to be loaded. */
  const runRound = (hasNextRound: boolean): number => {
    let loads = 0;
    for (const [fence, task] of TASKS.entries()) {
      workingSet.beginStep({ fence, task } as DispatchHead);
      if (cache.get(task) === undefined) loads++;
      cache.set(task, "history", MIB);
      workingSet.endStep(fence, hasNextRound);
    }
    return loads;
  };
  return { cache, time, workingSet, runRound };
}

it("tasks that take turns load their histories once, and free them at their end", () => {
  const { cache, workingSet, runRound } = createThread(200 * MIB);
  expect([runRound(true), runRound(true), runRound(false)]).toEqual([100, 0, 0]);
  expect([workingSet.use, cache.bytes]).toEqual([{ steps: 0, bytes: 0 }, 4 * MIB]);
});

it("tasks that don't come back take limited memory, for a limited time", () => {
  const { cache, time, workingSet, runRound } = createThread(50 * MIB);
  runRound(true);
  expect(cache.pinnedBytes).toBe(44 * MIB);
  time.nowMs += 60_000;
  workingSet.releaseAbsentTasks();
  expect(workingSet.use).toEqual({ steps: 0, bytes: 0 });
});

it.each([
  ["an idle worker reserves a full context for each step", 0, 0, 200],
  ["small steps leave room for more", 200, 25, 350],
  ["large steps leave room for few", 10, 50, 20],
  ["steps that have grown must become fewer", 200, 200, 100],
  ["one step always fits", 1, 500, 1],
])("%s", (_what, steps, mib, fitting) => {
  expect(countFittingSteps([{ steps, bytes: mib * MIB }], 100 * MIB)).toBe(fitting);
});

it("the threads of a container share its memory", () => {
  expect(computeStepBytes(4, 337, 1_024)).toBe(337 * MIB);
  expect(computeStepBytes(4, 1_024, 64_000)).toBe(2_048 * MIB);
});
