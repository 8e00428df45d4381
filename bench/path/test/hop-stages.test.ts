/** Tests how `bench/hop-trace.ts` puts the notes of many processes into the order of one hop. */
import { expect, test } from "vitest";
import { followHop, type Notes, STAGES } from "../hop-stages.ts";

const notes = (...lines: readonly (readonly [number, string])[]): Notes => ({
  times: lines.map(([at]) => at),
  events: lines.map(([, event]) => event),
});

/** c1 leads, c2 acknowledges before c3, and there is a heartbeat in between. */
const PROCESSES = new Map<string, Notes>([
  [
    "w1",
    notes(
      [1, "out triad.x.coordinator.c1.propose"],
      [1.1, "write"],
      [20, "in triad.x.worker.w1.inbox"],
      [21, "post"],
    ),
  ],
  [
    "c1",
    notes(
      [2, "in triad.x.coordinator.c1.propose"],
      [3, "sync"],
      [4, "out triad.x.raft.c2.replicate"],
      [4, "out triad.x.raft.c3.replicate"],
      [9, "synced"],
      [11, "in triad.x.raft.c1.control"],
      [14, "in triad.x.raft.c1.control"],
      [16, "out triad.x.worker.w1.inbox"],
    ),
  ],
  [
    "c2",
    notes(
      [0.5, "in triad.x.raft.c2.control"],
      [5, "in triad.x.raft.c2.replicate"],
      [6, "sync"],
      [8, "synced"],
      [10, "out triad.x.raft.c1.control"],
    ),
  ],
  [
    "c3",
    notes(
      [5, "in triad.x.raft.c3.replicate"],
      [6, "sync"],
      [12, "synced"],
      [13, "out triad.x.raft.c1.control"],
    ),
  ],
]);

test("the stages of a hop follow the faster follower and add up to its whole time", () => {
  const hop = followHop(PROCESSES, "c1", { worker: "w1", atMs: 0 }, { worker: "w1", atMs: 22 });
  expect(hop?.stagesMs).toEqual([1, 1, 2, 1, 1, 2, 2, 1, 0, 5, 4, 1, 1]);
  expect(hop?.stagesMs).toHaveLength(STAGES.length);
  expect(hop?.stagesMs.reduce((sum, ms) => sum + ms, 0)).toBe(22);
  expect(hop?.ownFlushMs).toBe(6);
});

test("a hop with a missing note has no stages", () => {
  expect(
    followHop(PROCESSES, "c1", { worker: "w1", atMs: 0 }, { worker: "w1", atMs: 15 }),
  ).toBeUndefined();
  expect(
    followHop(PROCESSES, "c2", { worker: "w1", atMs: 0 }, { worker: "w1", atMs: 22 }),
  ).toBeUndefined();
});
