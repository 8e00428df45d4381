/**
 * Runs several groups of tests one after another on the same cluster, because starting a cluster
 * takes as long as most of them. The order matters: later groups kill and pause processes, and the
 * last one stops the cluster and reads its files.
 */
import type { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe } from "vitest";
import { absenceSuite } from "./orders/absence.ts";
import { drainingSuite } from "./orders/draining.ts";
import { metricsSuite } from "./orders/metrics.ts";
import { replaySuite } from "./orders/replay.ts";
import { runBatchSuite } from "./orders/run-batch.ts";
import { subjectsSuite } from "./orders/subjects.ts";
import { START_MS, startOrders } from "./support/orders-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startOrders();
}, START_MS);
afterAll(() => cluster?.[Symbol.asyncDispose](), START_MS);

const shared = (): TestCluster => cluster;
describe("subjects", () => subjectsSuite(shared));
describe("batches", () => runBatchSuite(shared));
describe("metrics", () => metricsSuite(shared));
describe("draining", () => drainingSuite(shared));
describe("absence", () => absenceSuite(shared));
describe("replay", () => replaySuite(shared));
