/**
 * Tests outages of coordinators, and then of the nats-server, on one cluster. Workers keep running
 * through all of them.
 */
import { NatsServer, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe } from "vitest";
import { natsServerSuite } from "./outages/nats-server.ts";
import { runningStepsSuite } from "./outages/running-steps.ts";
import { configOf, urlOf } from "./outages/set-up.ts";
import { START_MS, startOrders } from "./support/orders-cluster.ts";

let server: NatsServer;
let cluster: TestCluster;

beforeAll(async () => {
  server = await NatsServer.start({ config: configOf() });
  cluster = await startOrders({ nats: urlOf(server) });
}, START_MS);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
}, START_MS);

describe("a running step", () => runningStepsSuite(() => ({ cluster, server })));
describe("a cluster", { timeout: 90_000 }, () => natsServerSuite(() => ({ cluster, server })));
