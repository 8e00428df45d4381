/**
 * A follower that was away gets a snapshot: under load, with lost messages, and with restarts on
 * either side.
 */
import { describe, expect, it } from "vitest";
import { CONF_STATE, digestOf, VirtualCluster } from "./virtual-cluster.ts";

/** Keeps one follower away until the log no longer contains the entries that it needs. */
async function awayForLong(cluster: VirtualCluster) {
  await cluster.run(2_000);
  await cluster.load(20);
  const away = cluster.follower();
  away.kill();
  await cluster.load(1_500);
  const lacks = away.state.index + 1;
  for (const member of cluster.members)
    if (member !== away) expect(member.log.firstIndex()).toBeGreaterThan(lacks);
  return away;
}

/** All nodes have everything that was committed, in the same order, and none has failed. */
async function expectAgreement(cluster: VirtualCluster): Promise<void> {
  await cluster.run(3_000);
  const [first, ...others] = cluster.members;
  for (const other of others) expect(other.state).toEqual(first!.state);
  for (const member of cluster.members) expect(member.fatal).toEqual([]);
}

describe("a follower that needs a snapshot", () => {
  it("gets a single one under load, and catches up", async () => {
    const cluster = new VirtualCluster(11);
    const away = await awayForLong(cluster);
    away.start();
    await cluster.load(600);
    await cluster.run(10_000, () => away.state.index === cluster.leader().state.index);
    expect(away.events.filter((event) => event === "received").length).toBeGreaterThanOrEqual(1);
    expect(cluster.leader().events.filter((event) => event === "offered")).toHaveLength(1);
    await expectAgreement(cluster);
  });

  it.each([21, 22, 23, 24])(
    "catches up although messages are lost, repeated and damaged (seed %i)",
    async (seed) => {
      const cluster = new VirtualCluster(seed, 2_000_000, {
        loss: 0.15,
        duplication: 0.05,
        damage: 0.05,
      });
      const away = await awayForLong(cluster);
      away.start();
      await cluster.run(60_000, () => away.state.index === cluster.leader().state.index);
      await expectAgreement(cluster);
    },
  );

  it("continues a partial transfer after its own restart", async () => {
    const cluster = new VirtualCluster(31, 8_000_000);
    const away = await awayForLong(cluster);
    away.start();
    await cluster.run(20_000, () => (cluster.partial.get(away.id)?.length ?? 0) > 4_000_000);
    const had = cluster.partial.get(away.id)!.length;
    away.kill();
    await cluster.run(1_000);
    away.start();
    let least = Number.MAX_SAFE_INTEGER;
    await cluster.run(60_000, () => {
      least = Math.min(least, cluster.partial.get(away.id)?.length ?? Number.MAX_SAFE_INTEGER);
      return away.state.index === cluster.leader().state.index;
    });
    expect(least).toBeGreaterThanOrEqual(had);
    await expectAgreement(cluster);
  });

  it("gets one from the next leader if the first is killed during the transfer", async () => {
    const cluster = new VirtualCluster(41, 8_000_000);
    const away = await awayForLong(cluster);
    away.start();
    await cluster.run(20_000, () => (cluster.partial.get(away.id)?.length ?? 0) > 4_000_000);
    const first = cluster.leader();
    first.kill();
    await cluster.run(60_000, () =>
      cluster.members.some((member) => member.leads && away.state.index === member.state.index),
    );
    first.start();
    await expectAgreement(cluster);
  });

  it("needs only one, even if the log grows beyond its limit during the transfer", async () => {
    const cluster = new VirtualCluster(51, 12_000_000, { delayMs: [5, 10] });
    const away = await awayForLong(cluster);
    away.start();
    // More than the log's size limit. The entries after the image are kept while it is being sent.
    await cluster.load(1_500, 4);
    await cluster.run(60_000, () => away.state.index === cluster.leader().state.index);
    expect(cluster.leader().events.filter((event) => event === "offered")).toHaveLength(1);
    await expectAgreement(cluster);
  });
});

describe("a follower that has a whole image, but did not install it because its sender no longer led", () => {
  /** The test speaks for the leaders. The follower hears nobody else until the network heals. */
  async function withUnusedImage() {
    const cluster = new VirtualCluster(61, 1_000);
    const away = await awayForLong(cluster);
    for (const network of [cluster.network, cluster.snapshotNetwork]) network.disconnect(away.id);
    away.start();
    const { id, state } = cluster.leader();
    const image = Buffer.from(JSON.stringify({ ...state, texts: ["from the image"] }));
    const offer = (term: number, data: Uint8Array = image, index: number = state.index): void =>
      away.hear(id, {
        kind: "offer",
        term,
        index,
        snapshotTerm: state.term,
        digest: digestOf(data),
        bytes: data.length,
        confState: CONF_STATE,
      });
    const send = (): void =>
      away.hear(id, { kind: "chunk", digest: digestOf(image), offset: 0, data: image });
    // An offer of a state that it has already tells it of term 20.
    offer(20, image, 1);
    await cluster.run(10);
    offer(19);
    send();
    await cluster.run(10);
    expect(away.events).toEqual(["received"]);
    expect(away.state.index).toBeLessThan(state.index);
    return { cluster, away, offer, send, index: state.index };
  }
  const another = Buffer.from("the copy of another leader");

  it("installs it when a later leader offers it", async () => {
    const { cluster, away, offer } = await withUnusedImage();
    offer(21);
    await cluster.run(1_000);
    expect([away.fatal, away.state.texts]).toEqual([[], ["from the image"]]);
  });

  it("fetches it again after a leader in between began to send another", async () => {
    const { cluster, away, offer, send, index } = await withUnusedImage();
    offer(21, another, index + 1);
    await cluster.run(10);
    offer(22);
    await cluster.run(10);
    send();
    await cluster.run(1_000);
    expect([away.fatal, away.state.texts]).toEqual([[], ["from the image"]]);
  });

  it("goes on if a late offer removes the image just before Raft would take it", async () => {
    const { cluster, away, offer, send, index } = await withUnusedImage();
    offer(22);
    offer(21, another, index + 1);
    await cluster.run(10);
    offer(22);
    send();
    await cluster.run(1_000);
    expect([away.fatal, away.state.texts]).toEqual([[], ["from the image"]]);
  });
});
