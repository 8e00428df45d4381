/**
 * A cluster in which every message between workers and coordinators is a second late. Raft's
 * messages are not delayed. All is slower, and nothing runs twice.
 */
import { eventually, NatsServer, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type LateLink, lateLink } from "./support/late-link.ts";
import { Ledger } from "./support/ledger.ts";
import { Orders, START_MS, startOrders, teamFile } from "./support/orders-cluster.ts";

let server: NatsServer;
let link: LateLink;
let cluster: TestCluster;
let orders: Orders;

beforeAll(async () => {
  server = await NatsServer.start();
  link = await lateLink(server.url, 1_000);
  cluster = await startOrders({ nats: link.url, team: teamFile("all-orders") });
  orders = new Orders(cluster);
}, START_MS);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  link?.[Symbol.dispose]();
  await server?.[Symbol.asyncDispose]();
}, START_MS);

it("hands off, calls agents, votes, retries and stores a large output", async () => {
  using ledger = new Ledger();
  const ends = await Promise.all([
    orders.run("walking", { hops: 3, ledger: ledger.file }),
    orders.run("leading", { parts: 2 }),
    orders.run("voting", {}, { strategy: { kind: "ensemble", agents: 3, aggregate: "majority" } }),
    orders.run("throwing", { failAttempts: 1 }),
    orders.run("waiting", { outputBytes: 300_000 }),
  ]);
  expect(ends.map(({ status, error }) => error ?? status)).toEqual(ends.map(() => "completed"));
  expect([ledger.count("start"), ends.at(-1)?.output?.length]).toEqual([3, 300_000]);
}, 120_000);

it("goes on when the leader is killed, and keeps its workers registered", async () => {
  using ledger = new Ledger();
  const { task } = await orders.submit("walking", { hops: 3, ledger: ledger.file });
  await eventually("the first step runs", () => ledger.count("start") > 0);
  await cluster.killLeader();
  expect([(await cluster.outcome(task)).status, ledger.count("start")]).toEqual(["completed", 3]);
  expect(["w1", "w2"].map((id) => orders.log(id).match(/"msg":"registered"/g)?.length)).toEqual([
    1, 1,
  ]);
}, 120_000);
