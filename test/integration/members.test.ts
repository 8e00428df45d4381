/**
 * Tests changes of the coordinators, and then coordinators that were away for long, on one cluster
 * whose logs are cut very early.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe } from "vitest";
import { changesSuite } from "./members/changes.ts";
import { LOG_BYTES_MAX, SEGMENT_BYTES, snapshotsSuite } from "./members/snapshots.ts";
import { START_MS } from "./support/orders-cluster.ts";

const learnerFolder = mkdtempSync(join(tmpdir(), "triad learner "));
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({
    team: join(import.meta.dirname, "../fixtures/relay-team.ts"),
    workers: 1,
    env: {
      NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=${import.meta.resolve("./members/held-learner.ts")}`,
      TESTS_LEARNER: learnerFolder,
      TRIAD_LOG_SEGMENT_BYTES: String(SEGMENT_BYTES),
      TRIAD_LOG_TAIL_ENTRIES: "20",
      TRIAD_LOG_TAIL_BYTES: String(2 * SEGMENT_BYTES),
      TRIAD_LOG_BYTES_MAX: String(LOG_BYTES_MAX),
    },
  });
  await cluster.steady();
}, START_MS);
afterAll(async () => {
  rmSync(learnerFolder, { recursive: true, force: true });
  await cluster?.[Symbol.asyncDispose]();
}, START_MS);

describe("changes", () => changesSuite(() => cluster, learnerFolder));
describe("snapshots", () => snapshotsSuite(() => cluster));
