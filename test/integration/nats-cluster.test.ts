/**
 * Tests a cluster on several nats-servers when one of them is killed. Every process must keep its
 * pid. outages.test.ts covers a single server.
 */
import { DISCOVER_SUBJECT, decodeMessage, encodeMessage } from "@triad/protocol";
import { eventually, freePorts, NatsServer, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Ledger } from "./support/ledger.ts";
import { Load } from "./support/load.ts";
import { Orders, START_MS, startOrders } from "./support/orders-cluster.ts";
import { PlainNats } from "./support/plain-nats.ts";
import { agreement, expectRunOnce, pidsOf } from "./support/recovery.ts";

const HOPS = 3;
const TEST_MS = 90_000;

describe("a cluster with two nats-servers", () => {
  const servers: NatsServer[] = [];
  let cluster: TestCluster;
  let orders: Orders;

  beforeAll(async () => {
    const base = await freePorts(2);
    const ports = [base, base + 1];
    const routes = ports.map((port) => `nats-route://127.0.0.1:${port}`);
    for (const port of ports) {
      // They don't advertise each other, so a client must use all the addresses that it was given.
      const config = `cluster { name: "several", listen: "127.0.0.1:${port}", no_advertise: true, routes: ${JSON.stringify(routes)} }`;
      servers.push(await NatsServer.start({ config }));
    }
    cluster = await startOrders({ nats: servers.map(({ url }) => url).join(",") });
    orders = new Orders(cluster);
  }, START_MS);

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    for (const server of servers) await server[Symbol.asyncDispose]();
  }, START_MS);

  /**
   * Waits until every coordinator can be reached from this server, so its routes to the others are
   * back.
   */
  async function reachesAll(server: NatsServer): Promise<void> {
    await using client = await PlainNats.connect(server.url);
    const heard = new Set<string>();
    client.subscribe("reaches.all", ({ data }) => {
      const { message } = decodeMessage(data);
      if (message.kind === "discovered") heard.add(message.id);
    });
    await eventually("every coordinator is heard", () => {
      client.publish(DISCOVER_SUBJECT, encodeMessage({ kind: "discover" }), "reaches.all");
      return heard.size === cluster.info.http.length;
    });
  }

  /** One after another, so that every client had to reconnect at least once. */
  it("continues when one nats-server after another is killed under load, and runs no step twice", {
    timeout: TEST_MS,
  }, async () => {
    using ledger = new Ledger();
    const pids = pidsOf(await cluster.steady());
    let starts = 0;
    for (const victim of servers) {
      using load = new Load(4, () =>
        orders.run("walking-north", { ledger: ledger.file, hops: HOPS, waitMs: 20 }),
      );
      await load.more(8);
      const waiters = ledger.lines.filter(({ agent }) => agent === "waiter").length + 6;
      const running = await Promise.all(
        Array.from({ length: 6 }, () =>
          orders.submit("waiting", { ledger: ledger.file, waitMs: 2_500 }),
        ),
      );
      await eventually(
        "all of them run",
        () => ledger.lines.filter(({ agent }) => agent === "waiter").length === waiters,
      );
      await victim.stop("SIGKILL");
      await load.more(12);
      expect(pidsOf(await cluster.steady())).toEqual(pids);
      await victim.restart();
      await reachesAll(victim);
      await load.stop();
      for (const { task } of running) {
        const ended = await cluster.outcome(task);
        expect([ended.status, ended.steps?.map(({ attempt }) => attempt)]).toEqual([
          "completed",
          [1],
        ]);
      }
      for (const walk of load.ended) {
        expect([walk.status, walk.facts]).toMatchObject([
          "completed",
          { walked: HOPS, missing: [] },
        ]);
        expect((await orders.task(walk.task)).status).toBe("completed");
      }
      starts += running.length + load.ended.length * HOPS;
      expectRunOnce(ledger, starts);
    }
    await agreement(cluster);
    expect(pidsOf(await cluster.steady())).toEqual(pids);
  });
});
