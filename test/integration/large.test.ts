/**
 * Tests backups, and then large values, on one cluster. The last test removes all conversations.
 */
import { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe } from "vitest";
import { backupSuite } from "./large/backup.ts";
import { bodiesSuite, GRACE_MS } from "./large/bodies.ts";
import { valuesSuite } from "./large/values.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({
    team: teamFile("large"),
    workers: 1,
    env: { TRIAD_CHUNK_GRACE_MS: String(GRACE_MS) },
  });
  await cluster.steady();
}, START_MS);
afterAll(() => cluster?.[Symbol.asyncDispose](), START_MS);

describe("backups", () => backupSuite(() => cluster));
describe("values of requests", () => valuesSuite(() => cluster));
describe("outputs", () => bodiesSuite(() => cluster));
