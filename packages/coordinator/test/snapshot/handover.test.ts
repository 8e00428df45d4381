/**
 * A leader that stops, with and without a transfer of its leadership, and one whose disk fails:
 * what clients of the followers notice.
 */
import { describe, expect, it } from "vitest";
import { type Member, VirtualCluster } from "./virtual-cluster.ts";

/** The earliest election timeout: six ticks of 50 ms. */
const ELECTION_MS = 300;

/** The longest time between two commits at a member after `fromMs`. */
function gapMs(member: Member, fromMs: number): number {
  const times = member.appliedAtMs.filter((at) => at >= fromMs);
  return Math.max(...times.slice(1).map((at, i) => at - times[i]!));
}

async function endLeader(seed: number, handOver: boolean): Promise<number> {
  const cluster = new VirtualCluster(seed);
  await cluster.run(2_000);
  await cluster.load(50, 2);
  const leader = cluster.leader();
  const witness = cluster.follower();
  const fromMs = cluster.queue.nowMs - 50;
  const ended = handOver ? leader.driver.transferLeadership(1_000) : Promise.resolve(false);
  let handedOver: boolean | undefined;
  void ended.then((value) => {
    handedOver = value;
    leader.kill();
  });
  await cluster.load(600, 2);
  expect(handedOver).toBe(handOver);
  return gapMs(witness, fromMs);
}

describe("a leadership transfer", () => {
  it("avoids an election timeout when the leader stops", async () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const [without, withHandover] = [await endLeader(seed, false), await endLeader(seed, true)];
      expect(without).toBeGreaterThan(ELECTION_MS);
      expect(withHandover, `seed ${seed}: ${withHandover} ms against ${without} ms`).toBeLessThan(
        30,
      );
    }
  });

  it("makes the old leader refuse proposals as notLeader, and the next leader accepts them", async () => {
    const cluster = new VirtualCluster(9);
    await cluster.run(2_000);
    const leader = cluster.leader();
    const handedOver = leader.driver.transferLeadership(1_000);
    // "busy" would reach a client as 429, although the followers are fine.
    expect(leader.driver.propose(Buffer.from("meanwhile"))).toMatchObject({
      ok: false,
      reason: "notLeader",
    });
    await cluster.run(500);
    expect(await handedOver).toBe(true);
    expect(cluster.leader().driver.propose(Buffer.from("again")).ok).toBe(true);
  });

  it("ends within a second if no member can take over", async () => {
    const cluster = new VirtualCluster(6);
    await cluster.run(2_000);
    const leader = cluster.leader();
    for (const member of cluster.members) if (member !== leader) member.kill();
    const startedMs = cluster.queue.nowMs;
    let answer: boolean | undefined;
    void leader.driver.transferLeadership(1_000).then((value) => {
      answer = value;
    });
    await cluster.run(2_000, () => answer !== undefined);
    expect(answer).toBe(false);
    expect(cluster.queue.nowMs - startedMs).toBeLessThanOrEqual(1_000);
  });

  it("does nothing at a follower", async () => {
    const cluster = new VirtualCluster(7);
    await cluster.run(2_000);
    expect(await cluster.follower().driver.transferLeadership(1_000)).toBe(false);
  });
});

describe("a disk that fails", () => {
  const enospc = Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });

  it.each(["a full disk", "a sync that fails"])(
    "stops the leader before it acknowledges anything, and the leader rejoins after a repair: %s",
    async (kind) => {
      const cluster = new VirtualCluster(8);
      await cluster.run(2_000);
      await cluster.load(20);
      const leader = cluster.leader();
      const applied = leader.state.index;
      if (kind === "a full disk") leader.disk.writeError = enospc;
      else leader.disk.flushFailure = 1;
      const outcome = leader.driver.propose(Buffer.from("into the broken disk"));
      expect(outcome.ok).toBe(true);
      await cluster.run(100);
      // Both the log and the driver report the error. The first report ends the process.
      expect(leader.fatal.length).toBeGreaterThan(0);
      for (const error of leader.fatal) expect(error).toMatchObject({ code: "TRIAD_STORE_FAILED" });
      expect(leader.state.index).toBe(applied);
      await cluster.run(2_000);
      await cluster.load(50);
      const others = cluster.members.filter((member) => member !== leader);
      for (const other of others) expect(other.state.index).toBeGreaterThan(applied + 40);
      leader.disk.writeError = undefined;
      leader.disk.flushFailure = 0;
      leader.fatal.length = 0;
      leader.disk.crash();
      leader.start();
      await cluster.run(3_000);
      for (const other of others) expect(leader.state).toEqual(other.state);
      expect(leader.fatal).toEqual([]);
    },
  );
});
