import { limits } from "@triad/protocol";
import {
  EventQueue,
  SeededRandom,
  VirtualClock,
  VirtualDisk,
  VirtualNetwork,
  VirtualProcess,
} from "@triad/testkit";
import { describe, expect, it, vi } from "vitest";
import { getRaftTiming } from "../../src/config.ts";
import { WriteAheadLog } from "../../src/log/disk/wal/wal.ts";
import { COMMIT_NOTIFY_MS } from "../../src/log/driver/commit-notifier.ts";
import type { ReadIndexError, SoftStateReport } from "../../src/log/driver/ports.ts";
import { RaftDriver } from "../../src/log/driver/raft-driver.ts";

interface Member {
  readonly id: number;
  readonly driver: RaftDriver;
  readonly process: VirtualProcess;
  readonly clock: VirtualClock;
  readonly disk: VirtualDisk;
  readonly committed: string[];
  readonly states: SoftStateReport[];
  readonly fatal: Error[];
  readonly latencies: number[];
}

interface Cluster {
  readonly queue: EventQueue;
  readonly network: VirtualNetwork;
  readonly members: readonly Member[];
  run(forMs: number): void;
  leader(): Member;
}

function cluster(
  size: number = 3,
  limits: { uncommittedBytesMax?: number } = {},
  followersMayWait = false,
  timing: { tickMs?: number; electionTicks: number } = { electionTicks: 6 },
  startsApartMs = 0,
): Cluster {
  const queue = new EventQueue();
  const random = new SeededRandom(42);
  const network = new VirtualNetwork(queue, random.fork());
  const ids = Array.from({ length: size }, (_, at) => at + 1);
  const members: readonly Member[] = ids.map((id): Member => {
    const process = new VirtualProcess();
    const clock = new VirtualClock(queue, process);
    const disk = new VirtualDisk({ queue, random: random.fork() });
    disk.owner = process;
    const fatal: Error[] = [];
    const log = WriteAheadLog.open({
      disk,
      folder: "/log",
      confState: {
        voters: ids,
        learners: [],
        votersOutgoing: [],
        learnersNext: [],
        autoLeave: false,
      },
      bootstrap: true,
      segmentBytes: 16_384,
      onFatal: () => undefined,
    });
    const committed: string[] = [];
    const states: SoftStateReport[] = [];
    const latencies: number[] = [];
    const own = random.fork();
    const driver = new RaftDriver({
      id,
      peers: ids,
      cluster: "c",
      log,
      bus: Object.assign(network.join(id, process), {
        probe: (peer: number, done: (isGone: boolean) => void) =>
          done(members[peer - 1]?.process.dead === true),
      }),
      clock,
      rng: () => own.unit(),
      ...timing,
      heartbeatTicks: 1,
      applied: 0,
      limits,
      callbacks: {
        onCommitted: (entries) =>
          committed.push(
            ...entries
              .map(({ data }) => Buffer.from(data).toString())
              .filter((text) => text !== ""),
          ),
        followersMayWait: () => followersMayWait,
        onSoftState: (state) => states.push(state),
        onFatal: (error) => fatal.push(error),
        onCommitLatency: (seconds) => latencies.push(seconds),
      },
    });
    if (startsApartMs === 0) driver.start();
    else clock.schedule(id * startsApartMs, () => driver.start());
    return { id, driver, process, clock, disk, committed, states, fatal, latencies };
  });
  return {
    queue,
    network,
    members,
    run: (forMs) => queue.runUntil(queue.nowMs + forMs),
    leader: () => members.find(({ driver }) => driver.status().role === "StateLeader")!,
  };
}

function followersOf(target: Cluster): Member[] {
  return target.members.filter((member) => member !== target.leader());
}

const bytes = (text: string): Uint8Array => Buffer.from(text);

describe("the Raft driver", () => {
  it("elects one leader, commits proposals on all members in order, and returns their log indexes", () => {
    const target = cluster();
    target.run(1000);
    const leader = target.leader();
    const places = ["a", "b", "c"].map((text) => leader.driver.propose(bytes(text)));
    const { term } = leader.driver.status();
    expect(places).toEqual([2, 3, 4].map((index) => ({ ok: true, index, term })));
    target.run(200);
    for (const { committed } of target.members) expect(committed).toEqual(["a", "b", "c"]);
    expect(leader.latencies).toHaveLength(3);
    expect(leader.states.at(-1)).toEqual({ leader: leader.id, role: "StateLeader", term });
  });

  it("sends one frame per peer for all proposals of a turn", () => {
    const target = cluster();
    target.run(1000);
    const before = target.network.sent;
    for (let count = 0; count < 50; count++) target.leader().driver.propose(bytes(`${count}`));
    target.run(0.05);
    expect(target.network.sent - before).toBe(2);
  });

  it("lets the event loop go on while it applies a backlog", () => {
    const target = cluster();
    target.run(1000);
    const { driver, clock, committed } = target.leader();
    // Applying an entry takes 4 ms.
    const nowMs = clock.monotonicMs.bind(clock);
    vi.spyOn(clock, "monotonicMs").mockImplementation(() => nowMs() + 4 * committed.length);
    const soon = clock.soon.bind(clock);
    const applied: number[] = [];
    vi.spyOn(clock, "soon").mockImplementation((run) =>
      soon(() => {
        const before = committed.length;
        run();
        applied.push(committed.length - before);
      }),
    );
    for (let count = 0; count < 20; count++) driver.propose(bytes("a".repeat(5_000)));
    target.run(200);
    expect([committed.length, Math.max(...applied)]).toEqual([20, 3]);
  });

  it("commits nothing before a majority has it on disk", () => {
    const target = cluster();
    target.run(1000);
    const leader = target.leader();
    for (const { disk } of target.members) disk.flushMs = [100, 100];
    leader.driver.propose(bytes("a"));
    target.run(90);
    expect(target.members.flatMap(({ committed }) => committed)).toEqual([]);
    target.run(200);
    expect(leader.committed).toEqual(["a"]);
  });

  it("refuses proposals at a follower and names the leader", () => {
    const target = cluster();
    target.run(1000);
    const follower = followersOf(target)[0]!;
    expect(follower.driver.propose(bytes("a"))).toEqual({
      ok: false,
      reason: "notLeader",
      leader: target.leader().id,
    });
  });

  it("refuses proposals while too many bytes are uncommitted, and accepts them again afterwards", () => {
    const target = cluster(3, { uncommittedBytesMax: 1000 });
    target.run(1000);
    const { driver, id } = target.leader();
    expect(driver.propose(new Uint8Array(900)).ok).toBe(true);
    expect(driver.propose(new Uint8Array(900))).toEqual({ ok: false, reason: "busy", leader: id });
    target.run(200);
    expect(driver.propose(new Uint8Array(900)).ok).toBe(true);
  });

  it("returns the read index at the leader and at followers, with few messages for many reads", async () => {
    const target = cluster();
    target.run(1000);
    target.leader().driver.propose(bytes("a"));
    target.run(100);
    const { commitIndex } = target.leader().driver.status();
    const before = target.network.sent;
    const reads = target.members.flatMap(({ driver }) =>
      Array.from({ length: 100 }, () => driver.readIndex()),
    );
    target.run(40);
    expect(await Promise.all(reads)).toEqual(Array.from({ length: 300 }, () => commitIndex));
    expect(target.network.sent - before).toBeLessThan(20);
  });

  it("rejects the reads of a leader that steps down, of a member without a leader, and of a stopped driver", async () => {
    const target = cluster();
    target.run(1000);
    const leader = target.leader();
    const reasons: string[] = [];
    const read = (member: Member): void => {
      member.driver
        .readIndex()
        .catch((error: ReadIndexError) =>
          reasons.push(`${member === leader ? "leader" : "other"} ${error.reason}`),
        );
    };
    for (const other of followersOf(target)) {
      target.network.cut(leader.id, other.id);
      target.network.cut(other.id, leader.id);
    }
    read(leader);
    target.run(1500);
    await Promise.resolve();
    expect(reasons).toEqual(["leader leaderChanged"]);
    read(leader);
    target.run(20);
    await Promise.resolve();
    expect(reasons.at(-1)).toBe("leader noLeader");
    read(leader);
    await leader.driver.stop();
    expect(reasons.at(-1)).toBe("leader stopped");
    await expect(leader.driver.readIndex()).rejects.toMatchObject({ reason: "stopped" });
    expect(leader.driver.status().waitingReads).toBe(0);
  });

  it("knows that it hears no quorum before it steps down", () => {
    const target = cluster(3, {}, false, { electionTicks: 60 });
    target.run(7_000);
    const leader = target.leader();
    const heard = followersOf(target).map((follower) => {
      target.network.cut(follower.id, leader.id);
      target.run(600);
      return leader.driver.hasHeardQuorum(500);
    });
    expect(heard).toEqual([true, false]);
    expect(target.leader()).toBe(leader);
  });

  it("times out a follower's read if the leader does not answer", async () => {
    const target = cluster(3, {}, false, { electionTicks: 60 });
    target.run(7_000);
    const follower = followersOf(target)[0]!;
    target.network.cut(follower.id, target.leader().id);
    const outcome = follower.driver.readIndex().catch((error: ReadIndexError) => error.reason);
    target.run(limits.SILENT_LEADER_MS + 100);
    expect(await outcome).toBe("timeout");
  });

  it("sends nothing while the bus is disconnected, and replicates the proposal after the reconnect", () => {
    const target = cluster();
    target.run(1000);
    const leader = target.leader();
    target.network.disconnect(leader.id);
    const before = target.network.sent;
    leader.driver.propose(bytes("a"));
    target.run(10);
    expect(target.network.sent).toBe(before);
    target.network.heal();
    target.run(2000);
    expect(target.members.map(({ committed }) => committed)).toEqual([["a"], ["a"], ["a"]]);
  });

  it("starts no election after short stalls, because it reads waiting messages before it counts the time", () => {
    const target = cluster();
    target.run(1000);
    const leader = target.leader();
    const { term } = leader.driver.status();
    for (const follower of followersOf(target)) {
      for (let round = 0; round < 3; round++) {
        follower.process.pauseUntil(target.queue.nowMs + 280);
        target.run(1000);
      }
    }
    expect(target.leader()).toBe(leader);
    expect(leader.driver.status().term).toBe(term);
  });

  it("starts no election after a follower was paused for many election timeouts", () => {
    const target = cluster();
    target.run(1000);
    const { term } = target.leader().driver.status();
    followersOf(target)[0]!.process.pauseUntil(target.queue.nowMs + 5000);
    target.run(7000);
    expect(target.leader().driver.status().term).toBe(term);
  });

  it("sends a heartbeat with each tick, also after a long time without work", () => {
    const target = cluster();
    target.run(8000);
    const before = target.network.sent;
    target.run(1000);
    // 20 heartbeats to each of two followers, and their replies.
    expect(target.network.sent - before).toBe(80);
  });

  it.each([0, 20, 40])(
    "begins an election after the timeout if an idle leader stops %d ms after a beat",
    (offsetMs) => {
      const target = cluster();
      target.run(8000 + offsetMs);
      const followers = followersOf(target);
      const { term } = target.leader().driver.status();
      const roles = (): readonly string[] => followers.map(({ driver }) => driver.status().role);
      target.leader().process.pauseUntil(Number.MAX_SAFE_INTEGER);
      // The last heartbeat is up to 50 ms old, and the timeout is 6 to 11 ticks.
      target.run(200);
      expect(roles()).toEqual(["StateFollower", "StateFollower"]);
      target.run(370);
      expect(Math.max(...followers.map(({ driver }) => driver.status().term))).toBe(term + 1);
    },
  );

  it("counts and drops damaged frames and frames from unknown senders", () => {
    const target = cluster();
    target.run(1000);
    const stranger = target.network.join(9, new VirtualProcess());
    stranger.send(1, new Uint8Array(100));
    target.network.faults = { ...target.network.faults, damage: 0.5 };
    target.run(2000);
    const { droppedFrames } = target.members[0]!.driver.status();
    expect(droppedFrames.sender).toBe(1);
    expect(droppedFrames.checksum).toBeGreaterThan(5);
  });

  it("stops after a failed flush, commits nothing more, and settles its reads", async () => {
    const target = cluster();
    target.run(1000);
    const leader = target.leader();
    leader.disk.flushFailure = 1;
    leader.driver.propose(bytes("a"));
    const read = leader.driver.readIndex().catch((error: ReadIndexError) => error.reason);
    target.run(5);
    expect(leader.fatal).toHaveLength(1);
    expect(leader.fatal[0]).toMatchObject({ code: "TRIAD_STORE_FAILED" });
    target.run(2000);
    expect(leader.committed).toEqual([]);
    expect(leader.clock.pendingTimers).toBe(0);
    expect(await read).toSatisfy((outcome) => outcome === "stopped" || typeof outcome === "number");
    expect(leader.driver.propose(bytes("b")).ok).toBe(false);
  });

  it("refuses a proposal that is too large for a frame", () => {
    const target = cluster(1);
    target.run(1000);
    expect(() => target.leader().driver.propose(new Uint8Array(1024 * 1024))).toThrow(
      expect.objectContaining({ code: "TRIAD_FRAME_TOO_LARGE" }),
    );
  });

  it("commits and reads in a cluster of one", async () => {
    const target = cluster(1);
    target.run(1000);
    const { driver, committed } = target.leader();
    driver.propose(bytes("a"));
    target.run(10);
    expect(committed).toEqual(["a"]);
    const read = driver.readIndex();
    target.run(10);
    expect(await read).toBe(2);
  });
});

describe("the commit index", () => {
  const committedBy = (target: Cluster): number[] =>
    followersOf(target).map(({ committed }) => committed.length);

  /** Proposes, and runs until the leader has committed it. */
  function commit(target: Cluster, text: string): void {
    const leader = target.leader();
    leader.driver.propose(bytes(text));
    for (let steps = 0; leader.committed.at(-1) !== text && steps < 1000; steps++) target.run(0.05);
    expect(leader.committed.at(-1)).toBe(text);
  }

  it("is sent to the followers at once if they may not wait for it", () => {
    const target = cluster();
    target.run(1000);
    commit(target, "a");
    target.run(2);
    expect(committedBy(target)).toEqual([1, 1]);
  });

  it("travels with the next append if the followers may wait, without extra messages", () => {
    const frames = [false, true].map((mayWait) => {
      const target = cluster(3, {}, mayWait);
      target.run(1000);
      commit(target, "warm");
      const before = target.network.sent;
      for (let count = 0; count < 10; count++) commit(target, `${count}`);
      const own = target.network.sent - before;
      target.run(COMMIT_NOTIFY_MS + 5);
      expect(committedBy(target)).toEqual([11, 11]);
      return own;
    });
    // Each commit takes two appends and two acknowledgements, plus a heartbeat now and then.
    // Separate messages for the commit index would add four more.
    const [alone = 0, together = 0] = frames;
    expect(together).toBeLessThan(50);
    expect(alone).toBeGreaterThan(1.4 * together);
  });

  it("is sent alone after a short time if no append follows", () => {
    const target = cluster(3, {}, true);
    target.run(1000);
    commit(target, "a");
    target.run(COMMIT_NOTIFY_MS + 2);
    expect(committedBy(target)).toEqual([1, 1]);
  });

  it("comes with the answer to a read, so that a read at a follower does not wait for it", async () => {
    const target = cluster(3, {}, true);
    target.run(1000);
    commit(target, "a");
    const follower = followersOf(target)[0]!;
    const read = follower.driver.readIndex();
    target.run(COMMIT_NOTIFY_MS / 2);
    expect(await Promise.race([read, Promise.resolve(0)])).toBeGreaterThan(0);
    expect(follower.committed).toEqual(["a"]);
  });

  it("leaves no timer behind if the driver stops before it is sent", async () => {
    const target = cluster(3, {}, true);
    target.run(1000);
    const leader = target.leader();
    commit(target, "a");
    await leader.driver.stop();
    expect(leader.clock.pendingTimers).toBe(0);
  });
});

describe("with an election timeout of 1.5 s", () => {
  function elect(): Cluster {
    // Like real processes, the members don't tick at the same moments.
    const target = cluster(3, {}, false, getRaftTiming(), 30);
    target.run(1_000);
    return target;
  }
  const leads = ({ driver }: Member): boolean => driver.status().role === "StateLeader";

  it.each(["leader", "followers"])("a stall of the %s causes no election", (who) => {
    const target = elect();
    const leader = target.leader();
    const { term } = leader.driver.status();
    for (let stall = 0; stall < 8; stall++) {
      for (const { process } of who === "leader" ? [leader] : followersOf(target))
        process.pauseUntil(target.queue.nowMs + 1_200);
      target.run(1_700);
    }
    expect(leader.driver.status()).toMatchObject({ role: "StateLeader", term });
  });

  it("a dead leader is replaced within 550 ms", () => {
    const target = elect();
    const followers = followersOf(target);
    target.leader().process.kill();
    target.run(550);
    expect(followers.some(leads)).toBe(true);
  });

  it("an idle leader exchanges ten heartbeats a second with each follower", () => {
    const target = elect();
    const before = target.network.sent;
    target.run(10_000);
    expect(target.network.sent - before).toBe(400);
  });

  it("a frozen leader is replaced within twice the timeout", () => {
    const target = elect();
    const followers = followersOf(target);
    target.leader().process.pauseUntil(target.queue.nowMs + 60_000);
    target.run(3_050);
    expect(followers.some(leads)).toBe(true);
  });

  it("a handover passes over a silent follower", async () => {
    const target = elect();
    const [silent, other] = followersOf(target) as [Member, Member];
    silent.process.pauseUntil(target.queue.nowMs + 60_000);
    target.run(400);
    const handover = target.leader().driver.transferLeadership();
    target.run(100);
    expect(leads(other)).toBe(true);
    expect(await handover).toBe(true);
  });
});
