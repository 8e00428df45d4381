/**
 * Each fault of a cluster is told with its time and the next step, and nothing past is told as a
 * present risk.
 */
import { describe, expect, it } from "vitest";
import type { ClusterView, CoordinatorView } from "../src/api/api-types.ts";
import { clusterFaults, clusterHealth, isDiskFull } from "../src/display/cluster-text.ts";

const NOW = Date.parse("2026-01-01T12:00:00Z");
const since = new Date(NOW - 90_000).toISOString();
const clock = new Date(since).toLocaleTimeString("en-GB");

const coordinator = (id: string, more: Partial<CoordinatorView> = {}): CoordinatorView => ({
  id,
  pid: 1,
  role: "follower",
  term: 1,
  commitIndex: 1,
  appliedIndex: 1,
  http: "",
  stateHash: "",
  ...more,
});
const down = (id: string): CoordinatorView =>
  coordinator(id, { role: "down", downSince: since, log: `/logs/${id}.log` });

function viewOf(
  coordinators: readonly CoordinatorView[],
  more: Partial<ClusterView> = {},
): ClusterView {
  const worker = {
    id: "w1",
    pid: 2,
    state: "up",
    threads: 1,
    agents: 1,
    inFlight: 0,
    http: "",
  } as const;
  const tasks = { running: 0, completed: 0, failed: 0 };
  return { cluster: "one", leader: "c1", term: 1, coordinators, workers: [worker], tasks, ...more };
}
const three = (third: CoordinatorView): readonly CoordinatorView[] => [
  coordinator("c1"),
  coordinator("c2"),
  third,
];

describe("the faults of a cluster", () => {
  it("are none if all is well", () => {
    const view = viewOf(three(coordinator("c3")));
    expect([clusterHealth(view).word, clusterFaults(view, NOW)]).toEqual(["Healthy", []]);
  });

  it("name a lost coordinator, since when, its log, and the command that replaces it", () => {
    const view = viewOf(three(down("c3")));
    expect(clusterHealth(view).word).toBe("Degraded");
    expect(clusterFaults(view, NOW)).toEqual([
      {
        key: "down",
        logs: ["c3"],
        state: "warn",
        title: "1 coordinator down: c3",
        what: `Not heard from since ${clock}. The cluster works, and tolerates no further loss.`,
        next: "Look for the reason in `/logs/c3.log`. If it does not start again, replace it: `triad coordinators replace c3`.",
      },
    ]);
    const five = viewOf([...three(coordinator("c3")), coordinator("c4"), down("c5")]);
    expect(clusterFaults(five, NOW)[0]?.what).toContain("tolerates the loss of 1 more");
  });

  it("tell a lost majority once, without a risk that is past", () => {
    const view = viewOf([coordinator("c1"), down("c2"), down("c3")], { leader: null });
    expect(clusterHealth(view).word).toBe("Stopped");
    const [fault, ...others] = clusterFaults(view, NOW);
    expect(others).toEqual([]);
    expect(fault).toMatchObject({
      key: "majority",
      state: "bad",
      title: "2 coordinators down: c2, c3",
    });
    expect(fault?.what).not.toContain("tolerates");
    expect(fault?.next).toContain("`triad up`");
  });

  it("tell an election and missing workers", () => {
    const view = viewOf(three(coordinator("c3")), { leader: null, workers: [] });
    expect(clusterFaults(view, NOW).map(({ key }) => key)).toEqual(["leader", "workers"]);
    expect(clusterHealth({ ...view, leader: "c1" }).word).toBe("Not healthy");
  });

  it("tell who has no space for the copy that another coordinator needs", () => {
    const view = viewOf(three(coordinator("c3", { copyProblem: "No space left on device" })));
    expect(clusterHealth(view).word).toBe("Degraded");
    expect(clusterFaults(view, NOW)).toMatchObject([
      {
        key: "copy",
        what: expect.stringMatching(/^No space left on device\. /),
        next: expect.stringContaining("disk of c3"),
      },
    ]);
  });

  it("tell a crash for an hour after the coordinator is up again", () => {
    const view = viewOf(
      three(coordinator("c3", { crashed: true, startedAt: since, log: "/logs/c3.log" })),
    );
    expect(clusterHealth(view).word).toBe("Healthy");
    expect(clusterFaults(view, NOW)).toMatchObject([
      {
        key: "crashed",
        title: "1 coordinator crashed: c3",
        what: `c3 is up again since ${clock}.`,
        next: "Look for the reason in `/logs/c3.log`.",
      },
    ]);
    expect(clusterFaults(view, NOW + 3_600_000)).toEqual([]);
  });
});

it.each([
  ["one disk is full", [coordinator("c2"), coordinator("c3")], "warn"],
  ["two disks are full", [coordinator("c2", { diskFull: true }), coordinator("c3")], "bad"],
  ["one disk is full, and another coordinator is down", [coordinator("c2"), down("c3")], "bad"],
] as const)("refuses new work only if no majority has room: %s", (_, others, state) => {
  const view = viewOf([coordinator("c1", { diskFull: true }), ...others]);
  expect([
    clusterFaults(view, NOW).find(({ key }) => key === "copy")?.state,
    isDiskFull(view),
  ]).toEqual([state, state === "bad"]);
});
