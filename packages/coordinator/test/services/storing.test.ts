/** Followers that store the leader's checkpoints. Whatever happens, they must arrive at the state and the counts that applying gives. */
import { isRoutineEntry } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LATE_MS, PAUSE_MS, READER_MS } from "../../src/leader/storing/backlog.ts";
import { CHECK_MS } from "../../src/leader/storing/storing-choice.ts";
import { hashWrites } from "../../src/rules/state/checkpoint.ts";
import { keys } from "../../src/rules/state/keys.ts";
import type { AgentRecord } from "../../src/rules/state/records.ts";
import { registerWorker, sha256 } from "../state/memory-state.ts";
import { BusyCluster, TEAM } from "./busy-cluster.ts";
import type { SingleCoordinator } from "./single-coordinator.ts";

const stored = ({ checkpoints }: SingleCoordinator): number => checkpoints.filter((how) => how === "stored").length;
const lag = ({ leader }: BusyCluster, { state }: SingleCoordinator): number => leader.state.applied.index - state.applied.index;

/** A hash of all records. Comparing thousands of them one by one would take most of the time. */
const contentOf = ({ records }: SingleCoordinator["state"]): string =>
  hashWrites("", 0, new Map([...records.keys()].sort().map((key) => [key, records.get(key)])), sha256).hash;

/** The followers are in the middle of a backlog. */
function storing(): BusyCluster {
  const cluster = new BusyCluster();
  cluster.work(3_500);
  expect(cluster.followers.map((one) => [one.replica.isStoring, stored(one) > 0, lag(cluster, one) > 10])).toEqual(
    Array(2).fill([true, true, true]),
  );
  return cluster;
}

function expectEqualInTheEnd(cluster: BusyCluster): void {
  cluster.idle(2_500);
  const { leader } = cluster;
  for (const { state, replica, ended } of cluster.followers) {
    expect([state.applied, state.checkpoint, ended]).toEqual([leader.state.applied, leader.state.checkpoint, leader.ended]);
    expect(contentOf(state)).toBe(contentOf(leader.state));
    expect(replica.index.heldBy("w1")).toEqual(leader.replica.index.heldBy("w1"));
    expect(replica.isStoring).toBe(false);
  }
}

describe("the followers of a busy cluster", () => {
  it("store nine of ten checkpoints, and compute the same tenth", () => {
    const cluster = storing();
    const [one, other] = cluster.followers;
    const before = one.checkpoints.length;
    cluster.work(CHECK_MS);
    expect(one.checkpoints.slice(before).toSorted()).toEqual(["computed", ...Array(9).fill("stored")]);
    expect(other.checkpoints).toEqual(one.checkpoints);
    expectEqualInTheEnd(cluster);
    expect(cluster.warnings).toEqual([]);
  });

  it("notice a leader that keeps computing wrongly within eleven seconds", () => {
    const cluster = storing();
    const { leader, followers } = cluster;
    const commit = leader.state.commit.bind(leader.state);
    leader.state.commit = (writes, mark) => {
      const agent = writes.get(keys.agent("alice")) as AgentRecord | undefined;
      commit(agent === undefined ? writes : new Map([...writes, [keys.agent("alice"), { ...agent, steps: agent.steps + 1 }]]), mark);
    };
    cluster.work(CHECK_MS + 1_000);
    const [own, first, second] = [leader, ...followers].map(({ state }) => state.checkpoint);
    expect([first, first?.index]).toEqual([second, own?.index]);
    expect(first?.stateHash).not.toBe(own?.stateHash);
  });

  it("don't copy a checkpoint that the other follower has computed differently", () => {
    const cluster = storing();
    const [reading, other] = cluster.followers;
    reading.replica.onApplied(() => undefined);
    cluster.work(1_000);
    const before = stored(other);
    expect([reading.replica.isStoring, other.replica.isStoring]).toEqual([false, true]);
    cluster.leader.state.commit(new Map([[keys.open("none"), { openedAt: 1 }]]), cluster.leader.state.applied);
    cluster.work(LATE_MS + 1_000);
    expect([stored(other), other.state.checkpoint]).toEqual([before, reading.state.checkpoint]);
  });

  it("apply their backlog for a reader, and all entries for a while", async () => {
    const cluster = storing();
    const [read, other] = cluster.followers;
    const caughtUp = read.replica.catchUp();
    read.clock.turn();
    await caughtUp;
    const before = [stored(read), stored(other)];
    cluster.work(READER_MS - 100);
    expect([lag(cluster, read), stored(read), stored(other)]).toEqual([0, before[0], before[1]! + 5]);
    cluster.work(4_000);
    expect(stored(read)).toBeGreaterThan(before[0]!);
    expectEqualInTheEnd(cluster);
  });

  it("apply an entry that is not routine at once, and still store the next checkpoint", () => {
    const cluster = storing();
    const [one] = cluster.followers;
    const before = stored(one);
    cluster.commit(registerWorker("w2", "b2", TEAM));
    expect([one.state.worker("w2")?.state, lag(cluster, one)]).toEqual(["up", 0]);
    cluster.work(1_000);
    expect(stored(one)).toBe(before + 1);
    expectEqualInTheEnd(cluster);
  });

  it("apply an entry that is not routine, also if its checkpoint has come before it", () => {
    const cluster = storing();
    const [one] = cluster.followers;
    const kinds: string[] = [];
    one.replica.onAdvanced(({ events }) => kinds.push(...events.map(({ kind }) => kind)));
    const [before, { published }] = [stored(one), cluster];
    cluster.work(450);
    cluster.isStalled = true;
    cluster.commit(registerWorker("w2", "b2", TEAM));
    cluster.work(100);
    expect([cluster.published, stored(one)]).toEqual([published + 1, before]);
    cluster.isStalled = false;
    cluster.work(100);
    expect([kinds.includes("worker"), stored(one)]).toEqual([true, before + 1]);
    expectEqualInTheEnd(cluster);
  });

  it("apply a backlog in slices, and let requests wait for what is not routine behind it", async () => {
    const cluster = storing();
    const [{ replica, clock, state }] = cluster.followers;
    const end = replica.onAdvanced(() => {
      clock.now += 4;
    });
    cluster.isStalled = true;
    cluster.commit(registerWorker("w2", "b2", TEAM));
    replica.onCommitted(cluster.leader.log.slice(-1));
    const settled = replica.whenSettled().then(() => state.worker("w2")?.state);
    await Promise.resolve();
    expect(state.worker("w2")).toBeUndefined();
    clock.turn();
    end();
    expect([await settled, replica.isStoring]).toEqual(["up", true]);
  });

  it("apply their backlog before an election can begin, if the leader falls silent", () => {
    const cluster = storing();
    for (const { clock } of cluster.followers) clock.advance(160);
    expect(cluster.followers.map((one) => lag(cluster, one))).toEqual([0, 0]);
  });

  it("apply their backlog before they lead", () => {
    const cluster = storing();
    const [next] = cluster.followers;
    next.replica.onSoftState({ leader: 1, role: "StateLeader", term: 2 });
    next.replica.onCommitted([{ index: cluster.leader.state.applied.index + 1, term: 2, type: "EntryNormal", data: new Uint8Array(0) }]);
    expect([next.replica.leads, contentOf(next.state)]).toEqual([true, contentOf(cluster.leader.state)]);
  });

  it("apply all entries for half a minute if checkpoints don't arrive", () => {
    const cluster = storing();
    cluster.carry = () => undefined;
    cluster.work(LATE_MS);
    const { published } = cluster;
    expect(cluster.warnings).toEqual(Array(2).fill(expect.stringContaining("did not come in time")));
    cluster.work(3_000);
    expect([cluster.published, ...cluster.followers.map((one) => lag(cluster, one))]).toEqual([published, 0, 0]);
    cluster.idle(PAUSE_MS);
    cluster.work(3_000);
    expect(cluster.published).toBeGreaterThan(published);
  });

  it("refuse a damaged checkpoint", () => {
    const cluster = storing();
    cluster.carry = (sent) => {
      cluster.carry = (next) => next;
      return { ...sent, forms: { ...sent.forms, bytes: sent.forms.bytes.with(-2, sent.forms.bytes.at(-2)! ^ 1) } };
    };
    cluster.work(3_000);
    expect(cluster.warnings).toEqual(Array(2).fill(expect.stringContaining("can't be read")));
    expectEqualInTheEnd(cluster);
  });

  it("arrive at the leader's state after any mix of readers, pauses, lost checkpoints and elections", () => {
    const happenings: Readonly<Record<string, (cluster: BusyCluster, follower: SingleCoordinator) => unknown>> = {
      wait: ({ leader }, { replica }) => replica.whenApplied(leader.state.applied.index - 3),
      read: (_, { replica }) => replica.catchUp(),
      pause: (cluster) => cluster.idle(200),
      election: (_, follower) => follower.stepDown(),
      worker: (cluster) => cluster.commit({ type: "SetConfig", retentionMs: 1_000 }),
      lose: (cluster) => {
        cluster.carry = () => {
          cluster.carry = (sent) => sent;
          return undefined;
        };
      },
    };
    const happening = fc.tuple(fc.constantFrom(...Object.keys(happenings)), fc.constantFrom(0, 1), fc.constantFrom(50, 400, 1_100));
    fc.assert(
      fc.property(fc.array(happening, { minLength: 3, maxLength: 6 }), (all) => {
        const cluster = storing();
        for (const [name, at, ms] of all) {
          void happenings[name]?.(cluster, cluster.followers[at]);
          cluster.work(ms);
        }
        expectEqualInTheEnd(cluster);
      }),
      { seed: 33, numRuns: Number(process.env["RUNS"] ?? 4) },
    );
  });
});
