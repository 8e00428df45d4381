/** What a coordinator does, and in which order, when its state is in the minority. */
import type { CoordinatorStatus } from "@triad/protocol";
import { limits } from "@triad/protocol";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { runHeartbeat } from "../../src/node/heartbeat.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function beating(
  differences: readonly number[],
  divergesAt: number,
  commitIndexAt = (beat: number): number => beat,
) {
  const done: string[] = [];
  let looks = 0;
  const stop = runHeartbeat({
    schedule(beat) {
      const timer = setTimeout(beat, limits.HEARTBEAT_MS);
      return () => clearTimeout(timer);
    },
    status: () =>
      ({
        kind: "status",
        id: "c1",
        clockMs: Date.now(),
        commitIndex: commitIndexAt(looks),
      }) as CoordinatorStatus,
    publish: () => done.push("status"),
    note: () => undefined,
    levels: { pass: () => undefined },
    seek: () => undefined,
    checkpoints: () => new Map(),
    knowledge: {
      newDifferences: () => differences[looks] ?? 0,
      divergesFromMajority: () => ++looks === divergesAt,
    },
    differed: (count) => count > 0 && done.push(`differed ${count}`),
    markDiverged: () => {
      done.push("folder marked");
      return new Error("diverged");
    },
    leaveConsensus: () => done.push("left the consensus"),
    onFatal: ({ message }) => done.push(`fatal: ${message}`),
  });
  return { done, stop };
}

it("a coordinator in the minority marks its folder, leaves the consensus, and then stops", () => {
  const { done } = beating([0, 1], 2);
  vi.advanceTimersByTime(2 * limits.HEARTBEAT_MS);
  expect(done).toEqual(["status", "status", "differed 1", "folder marked", "left the consensus"]);
  vi.advanceTimersByTime(4 * limits.HEARTBEAT_MS);
  expect(done.slice(5)).toEqual(["fatal: diverged"]);
});

it("a coordinator in the majority goes on, and counts the differences", () => {
  const { done, stop } = beating([0, 2, 0], 0);
  vi.advanceTimersByTime(3 * limits.HEARTBEAT_MS);
  expect(done).toEqual(["status", "status", "differed 2", "status"]);
  stop();
  vi.advanceTimersByTime(4 * limits.HEARTBEAT_MS);
  expect(done).toHaveLength(4);
});

it("a status without news is published at every second beat, and a change at once", () => {
  const { done, stop } = beating([], 0, (beat) => (beat < 5 ? 1 : 2));
  const published = Array.from({ length: 8 }, () => {
    vi.advanceTimersByTime(limits.HEARTBEAT_MS);
    return done.splice(0).length;
  });
  expect(published).toEqual([1, 0, 1, 0, 1, 1, 0, 1]);
  stop();
});
