/**
 * Tests a really full disk: one coordinator's folder is on its own small file system. Its process
 * must end before it confirms anything that it could not write. The others go on, and it comes back
 * when there is space. Needs root, for the mount.
 */
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { canMount, eventually, SmallDisk, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { START_MS } from "../integration/support/orders-cluster.ts";

const DISK_MIB = 48;
const FULL = "c3";

/** Uses up every free byte. */
function fill(file: string): void {
  const block = Buffer.alloc(64 * 1024, 1);
  for (const size of [block.length, 4_096, 512]) {
    try {
      for (;;) writeFileSync(file, block.subarray(0, size), { flag: "a" });
    } catch (error) {
      if (!(error instanceof Error && "code" in error && error.code === "ENOSPC")) throw error;
    }
  }
}

/**
 * The coordinator stays on the small disk. `release` must be called after the cluster has ended.
 */
export function diskSuite(shared: () => TestCluster): { release(): Promise<void> } {
  const able = canMount();
  let cluster: TestCluster;
  let disk: SmallDisk | undefined;

  async function load(): Promise<void> {
    const input = JSON.stringify({ hops: 4, waitMs: 0, filler: "x".repeat(4_000) });
    const tasks = await Promise.all(
      Array.from({ length: 12 }, () =>
        cluster.submit({ input, requires: { relaying: 1 }, maxTransitions: 6 }),
      ),
    );
    for (const { task } of tasks) expect((await cluster.outcome(task)).status).toBe("completed");
  }

  describe.skipIf(!able)("a full disk (needs root and loop devices)", () => {
    beforeAll(async () => {
      cluster = shared();
      await cluster.without(FULL, () => {
        disk = new SmallDisk(DISK_MIB);
        const store = join(cluster.dataDir, FULL);
        cpSync(store, disk.path, { recursive: true });
        rmSync(store, { recursive: true });
        symlinkSync(disk.path, store);
      });
    }, START_MS);

    it("ends only the coordinator that can't write, which comes back when there is space", async () => {
      const log = (): string => readFileSync(join(cluster.dataDir, "logs", `${FULL}.log`), "utf8");
      const ballast = join(cluster.dataDir, FULL, "ballast");
      onTestFinished(() => rmSync(ballast, { force: true }));
      await load();
      fill(ballast);
      await eventually(
        "the coordinator on the full disk ends, and says why",
        async () => {
          await load();
          return /"code":"TRIAD_STORE_FAILED"/.test(log()) && /ENOSPC|No space left/.test(log());
        },
        { withinMs: 120_000 },
      );
      // The others work without it.
      await load();
      await load();
      rmSync(ballast);
      const view = await cluster.steady().catch((cause: unknown) => {
        throw new Error(`${FULL} did not come back: ${log().slice(-2_000)}`, { cause });
      });
      expect(view.coordinators).toHaveLength(3);
      await eventually("all say the same of the same entry", async () => {
        const { coordinators } = await cluster.view();
        return new Set(coordinators.map(({ stateHash }) => stateHash)).size === 1;
      });
      await load();
    });
  });

  return {
    release: async () => {
      await disk?.[Symbol.asyncDispose]();
      disk = undefined;
    },
  };
}
