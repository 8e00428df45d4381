/** When a level may rise, when it is settled, and what a cluster below the served levels does. */
import {
  FEATURE_LEVEL,
  type LevelStatus,
  SERVED_LEVEL_MIN,
  type TriadError,
} from "@triad/protocol";
import { expect, test } from "vitest";
import { LevelKeeper } from "../../src/leader/cluster-status/level-keeper.ts";

function keeper(others: readonly (Partial<LevelStatus> | undefined)[]) {
  const now = { ms: 0, level: FEATURE_LEVEL - 1, isEmpty: false, isCaughtUp: true };
  const schedule = (delayMs: number, run: () => void) => {
    now.ms += delayMs;
    queueMicrotask(run);
    return () => undefined;
  };
  const clock = {
    monotonicMs: () => now.ms,
    wallMs: () => now.ms,
    schedule,
    soon: () => undefined,
  };
  const all = [{}, ...others].map((levels, i) => ({
    id: `c${i + 1}`,
    levels: levels && { supports: FEATURE_LEVEL, holds: false, asks: false, ...levels },
  }));
  const raised: number[] = [];
  const raise = (level: number): boolean => raised.push(level) > 0;
  const stopped: TriadError[] = [];
  const warned: string[] = [];
  const levels = new LevelKeeper({
    clock,
    holds: false,
    level: () => now.level,
    isEmpty: () => now.isEmpty,
    isCaughtUp: () => now.isCaughtUp,
    raise,
    coordinators: () => all,
    warn: (message) => void warned.push(message),
    stop: (error) => void stopped.push(error),
  });
  return { levels, now, all, raised, stopped, warned };
}

function passed(
  others: Parameters<typeof keeper>[0],
  state: Partial<ReturnType<typeof keeper>["now"]>,
): ReturnType<typeof keeper> {
  const one = keeper(others);
  Object.assign(one.now, state);
  one.levels.pass();
  return one;
}

test("the level is settled when it has risen, or after two seconds", () => {
  const { levels, now } = keeper([{}, undefined]);
  expect(levels.isSettled).toBe(false);
  now.ms = 2_000;
  expect(levels.isSettled).toBe(true);
  now.ms = 100;
  now.level = FEATURE_LEVEL;
  expect(levels.isSettled).toBe(true);
});

test("a level that is held, or that a coordinator does not support, is settled at once", () => {
  expect(keeper([{ holds: true }]).levels.isSettled).toBe(true);
  expect(keeper([{ supports: FEATURE_LEVEL - 1 }]).levels.isSettled).toBe(true);
});

test("raising the level waits a few seconds for a restarted coordinator before it fails", async () => {
  const { levels, now, all } = keeper([{ supports: FEATURE_LEVEL - 1 }]);
  const raised = levels.raiseAll();
  const restarted = all[1];
  if (restarted !== undefined)
    restarted.levels = { supports: FEATURE_LEVEL, holds: false, asks: false };
  now.level = FEATURE_LEVEL;
  expect(await raised).toBe(FEATURE_LEVEL);
  const old = keeper([{ supports: FEATURE_LEVEL - 1 }]);
  await expect(old.levels.raiseAll()).rejects.toMatchObject({ code: "TRIAD_LEVEL_BLOCKED" });
  expect(old.now.ms).toBeLessThan(5_000);
});

test("the level rises in one step to the highest one that all coordinators support", () => {
  const fresh = keeper([{}, {}]);
  fresh.now.level = 0;
  fresh.levels.pass();
  const mixed = keeper([{ supports: FEATURE_LEVEL - 1 }]);
  mixed.now.level = 0;
  mixed.levels.pass();
  mixed.now.level = FEATURE_LEVEL - 1;
  mixed.now.ms = 10_000;
  mixed.levels.pass();
  expect([fresh.raised, mixed.raised]).toEqual([[FEATURE_LEVEL], [FEATURE_LEVEL - 1]]);
});

test("a new cluster needs only a majority to start at the newest level, or at the previous one if that is held", () => {
  const raised = (...others: Parameters<typeof keeper>[0]): readonly number[] =>
    passed(others, { level: 0, isEmpty: true }).raised;
  expect(raised({}, undefined)).toEqual([FEATURE_LEVEL]);
  expect(raised({ holds: true }, undefined)).toEqual([SERVED_LEVEL_MIN]);
  expect(raised(undefined, undefined)).toEqual([]);
});

test("old data waits for every coordinator and says so, and a request takes it to the lowest served level without a lost one", () => {
  const { levels, raised, warned } = passed([{}, undefined], { level: 1, ms: 60_000 });
  levels.pass();
  expect([raised, levels.isSettled]).toEqual([[], false]);
  expect(warned).toEqual([levels.refusal()?.message]);
  expect(warned[0]).toMatch(/start c3 with this version.*triad level raise/);
  expect(passed([{ asks: true }, undefined], { level: 1 }).raised).toEqual([SERVED_LEVEL_MIN]);
  expect(passed([{ asks: true }, undefined], { level: SERVED_LEVEL_MIN }).raised).toEqual([]);
});

test.each([
  [{ supports: SERVED_LEVEL_MIN - 1 }, "Stop all coordinators once"],
  [{ supports: SERVED_LEVEL_MIN, holds: true }, "Start without --hold-level"],
])(
  "below the served levels, a coordinator that meets one with %j stops and raises nothing",
  (other, way) => {
    expect(passed([other, {}], { level: 1 })).toMatchObject({
      raised: [],
      stopped: [{ code: "TRIAD_LEVEL_TOO_LOW", message: expect.stringContaining(way) }],
    });
    // Its own level may only lag behind the cluster's.
    expect(passed([other, {}], { level: 1, isCaughtUp: false }).stopped).toEqual([]);
    expect(passed([other, {}], { level: SERVED_LEVEL_MIN }).stopped).toEqual([]);
  },
);
