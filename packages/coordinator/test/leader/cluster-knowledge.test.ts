/**
 * What a coordinator concludes from the others' statuses: whose state differs, and whether its own
 * is in the minority.
 */
import type { CoordinatorStatus } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { ClusterKnowledge } from "../../src/leader/cluster-status/cluster-knowledge.ts";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import { MemoryState } from "../state/memory-state.ts";

const status = (id: string, checkIndex: number, checkHash: string): CoordinatorStatus => ({
  kind: "status",
  id,
  node: id,
  bootId: "b",
  pid: 1,
  http: "",
  term: 1,
  role: "follower",
  leader: "c1",
  commitIndex: checkIndex,
  appliedIndex: checkIndex,
  stateHash: "",
  checkIndex,
  checkHash,
});

function knowledge(clock = { now: 0 }): ClusterKnowledge {
  const state = new MemoryState();
  return new ClusterKnowledge({
    cluster: "one",
    peers: ["c1", "c2", "c3"].map((id) => ({ id, http: "" })),
    state,
    index: LiveIndex.of(state),
    clock: {
      monotonicMs: () => clock.now,
      wallMs: () => clock.now + 1_000,
      schedule: () => () => undefined,
      soon: () => undefined,
    },
    time: { hear: () => undefined },
    own: () => status("c1", 100, "mine"),
    level: () => 0,
  });
}

describe("the statuses of the other coordinators", () => {
  it("count one difference per log index, however often they are received", () => {
    const known = knowledge();
    const own = new Map([
      [100, "mine"],
      [200, "mine"],
    ]);
    known.hear(status("c2", 100, "mine"));
    known.hear(status("c3", 100, "other"));
    expect([known.newDifferences(own), known.newDifferences(own)]).toEqual([1, 0]);
    known.hear(status("c3", 100, "other"));
    expect(known.newDifferences(own)).toBe(0);
    known.hear(status("c3", 200, "other"));
    known.hear(status("c2", 300, "unknown here"));
    expect([known.newDifferences(own), known.newDifferences(own)]).toEqual([1, 0]);
    known.hear(status("stranger", 200, "other"));
    expect(known.newDifferences(own)).toBe(0);
  });

  it("show that a coordinator is in the minority if two others differ from it at the same index", () => {
    const known = knowledge();
    const own = new Map([[100, "mine"]]);
    known.hear(status("c2", 100, "other"));
    expect(known.divergesFromMajority(own)).toBe(false);
    known.hear(status("c3", 99, "other"));
    expect(known.divergesFromMajority(own)).toBe(false);
    known.hear(status("c3", 100, "other"));
    expect(known.divergesFromMajority(own)).toBe(true);
    known.hear(status("c3", 100, "mine"));
    expect(known.divergesFromMajority(own)).toBe(false);
  });

  it("tell of one that is gone since when, where its log is, and that it crashed before", () => {
    const clock = { now: 0 };
    const known = knowledge(clock);
    clock.now = 5_000;
    known.hear({
      ...status("c2", 100, "mine"),
      run: { startedAt: 2_000, crashed: true, log: "/logs/c2.log" },
    });
    expect(known.view().coordinators[1]?.downSince).toBeUndefined();
    clock.now = 60_000;
    const about = { startedAt: "1970-01-01T00:00:02.000Z", crashed: true, log: "/logs/c2.log" };
    expect(known.view().coordinators).toMatchObject([
      { id: "c1", role: "leader" },
      { id: "c2", role: "down", ...about, downSince: "1970-01-01T00:00:06.000Z" },
      // Never heard of: it is down since this coordinator's start, or longer.
      { id: "c3", role: "down", downSince: "1970-01-01T00:00:01.000Z" },
    ]);
  });
});
