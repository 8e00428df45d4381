/**
 * Tests what an operator meets, one thing after another on the same cluster: a new version of the
 * team, a full disk, a state that differs, and damaged files. The order matters: the last test
 * leaves one coordinator stopped.
 */
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll } from "vitest";
import { damageSuite } from "./cluster/damage.ts";
import { deploySuite } from "./cluster/deploy.ts";
import { diskSuite } from "./cluster/disk.ts";
import { divergedSuite } from "./cluster/diverged.ts";
import { START_MS } from "./integration/support/orders-cluster.ts";

const TEAM = join(import.meta.dirname, "fixtures/relay-team.ts");
let cluster: TestCluster;

beforeAll(async () => {
  // Small segments of the log fit on the small disk.
  cluster = await TestCluster.start({
    team: TEAM,
    env: { TRIAD_LOG_SEGMENT_BYTES: String(64 * 1024) },
  });
  await cluster.steady();
}, START_MS);

const shared = (): TestCluster => cluster;
deploySuite(shared, TEAM);
const disk = diskSuite(shared);
divergedSuite(shared);
damageSuite(shared);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await disk.release();
}, START_MS);
