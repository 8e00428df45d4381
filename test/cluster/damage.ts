/**
 * Tests damage to a synced store: a flipped bit in the last batch of the log, and damaged pages of
 * the state. The coordinator must refuse to start with one line and a code, even if native code
 * crashes. The others go on, and restoring the bytes brings it back.
 */
import {
  closeSync,
  cpSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  writeSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { TriadError } from "@triad/protocol";
import { eventually, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { readLog } from "../../packages/coordinator/src/log/disk/wal/wal-reader.ts";

const PAGE_BYTES = 4_096;
const NEEDLE = "needle-in-the-last-batch";

/**
 * Changes a file in place. The change goes through the page cache, so the running process sees it
 * too.
 */
function change(path: string, edit: (bytes: Buffer) => void): void {
  const bytes = readFileSync(path);
  const before = Buffer.from(bytes);
  edit(bytes);
  const handle = openSync(path, "r+");
  try {
    for (let at = 0; at < bytes.length; at += PAGE_BYTES) {
      const page = bytes.subarray(at, at + PAGE_BYTES);
      if (!page.equals(before.subarray(at, at + PAGE_BYTES)))
        writeSync(handle, page, 0, page.length, at);
    }
    readSync(handle, Buffer.alloc(1), 0, 1, 0);
  } finally {
    closeSync(handle);
  }
}

export function damageSuite(shared: () => TestCluster): void {
  let cluster: TestCluster;

  beforeAll(() => {
    cluster = shared();
  });

  const logOf = (name: string): string =>
    readFileSync(join(cluster.dataDir, "logs", `${name}.log`), "utf8");
  const supervisorSays = (text: string): boolean => logOf("supervisor").includes(text);

  async function work(filler = ""): Promise<void> {
    const { task } = await cluster.submit({
      input: JSON.stringify({ hops: 2, waitMs: 0, filler }),
      requires: { relaying: 1 },
    });
    expect((await cluster.outcome(task)).status).toBe("completed");
  }

  /** Waits until a coordinator's log contains everything. */
  async function idle(): Promise<void> {
    await eventually("all have applied the same", async () => {
      const { coordinators } = await cluster.view();
      return new Set(coordinators.map(({ appliedIndex }) => appliedIndex)).size === 1;
    });
  }

  async function follower(): Promise<{ readonly id: string; readonly pid: number }> {
    const view = await cluster.steady();
    const found = view.coordinators.filter(({ id }) => id !== view.leader).at(-1);
    if (found === undefined) throw new Error("there is no follower");
    return found;
  }

  /**
   * The position of the newest record with this text. Its batch is the last one in the log, except
   * for the seal.
   */
  function lastPlace(id: string): { readonly path: string; readonly at: number } {
    const folder = join(cluster.dataDir, id, "log");
    const files = readdirSync(folder)
      .filter((name) => /^wal-\d+\.log$/.test(name))
      .sort();
    for (const name of files.reverse()) {
      const path = join(folder, name);
      const at = readFileSync(path).lastIndexOf(NEEDLE);
      if (at >= 0) return { path, at };
    }
    throw new Error(`the log of ${id} has no needle`);
  }

  /**
   * Whether a later batch, such as a seal, proves that this byte was synced. Until then, damage to
   * it counts as an unfinished write.
   */
  function isSealed(path: string, at: number): boolean {
    const copy = mkdtempSync(join(cluster.folder, "log-"));
    cpSync(dirname(path), copy, { recursive: true });
    change(join(copy, basename(path)), (bytes) => {
      bytes[at]! ^= 0x10;
    });
    try {
      readLog(copy);
      return false;
    } catch (error) {
      if (error instanceof TriadError && error.code === "TRIAD_STORE_CORRUPT") return true;
      throw error;
    }
  }

  describe("a coordinator with damage", () => {
    it("in a synced batch of its log refuses to start, the others continue, and it starts when the bit is restored", async () => {
      // The last entry of a conversation is its last step, whose output equals its input here.
      await work(NEEDLE);
      await idle();
      const { id, pid } = await follower();
      const { path, at } = lastPlace(id);
      await eventually("the batch is sealed", () => isSealed(path, at));
      change(path, (bytes) => {
        bytes[at]! ^= 0x10;
      });
      process.kill(pid, "SIGKILL");
      await eventually("it refuses", () => logOf(id).includes("error TRIAD_STORE_CORRUPT: "), {
        withinMs: 60_000,
      });
      expect(logOf(id)).toMatch(/error TRIAD_STORE_CORRUPT: [^\n]*damaged at byte/);
      await work();
      change(path, (bytes) => {
        bytes[at]! ^= 0x10;
      });
      await eventually(
        "it is back",
        async () =>
          (await cluster.view()).coordinators.some(
            (one) => one.id === id && one.pid !== pid && one.role === "follower",
          ),
        {
          withinMs: 60_000,
        },
      );
    });

    it("from a crash in native code has its state checked before it starts again, and no task is lost", async () => {
      const before = await cluster.steady();
      const leader = before.coordinators.find(({ id }) => id === before.leader);
      if (leader === undefined) throw new Error("nobody leads");
      const running = await cluster.submit({
        input: JSON.stringify({ hops: 20, waitMs: 50 }),
        requires: { relaying: 1 },
      });
      process.kill(leader.pid, "SIGSEGV");
      await eventually("the supervisor says what it was", () =>
        supervisorSays(`${leader.id} died (SIGSEGV: a fault in native code)`),
      );
      expect((await cluster.outcome(running.task)).status).toBe("completed");
      const after = await cluster.steady();
      expect(after.coordinators.find(({ id }) => id === leader.id)?.pid).not.toBe(leader.pid);
      await eventually("its state was read before it was opened", () =>
        logOf(leader.id).includes("the last start crashed, so the applied state was checked"),
      );
      // The hashes are equal once all have saved the state at the same entry.
      await eventually("all have the same state", async () => {
        const { coordinators } = await cluster.view();
        return new Set(coordinators.map(({ stateHash }) => stateHash)).size === 1;
      });
    });

    it("in the pages of its applied state refuses to start with TRIAD_STORE_CORRUPT, and the others continue", async () => {
      for (let n = 0; n < 8; n++) await work("x".repeat(2_000));
      await idle();
      const { id, pid } = await follower();
      // It must not write sound pages over the damaged ones.
      process.kill(pid, "SIGSTOP");
      change(join(cluster.dataDir, id, "state", "data.mdb"), (bytes) => {
        for (let page = 2 * PAGE_BYTES; page < bytes.length; page += PAGE_BYTES)
          for (let at = 8; at < 40; at++) bytes[page + at]! ^= 0x5a;
      });
      process.kill(pid, "SIGKILL");
      await eventually(
        "it refuses with a code",
        () => /error TRIAD_STORE_CORRUPT: The applied state in /.test(logOf(id)),
        {
          withinMs: 90_000,
        },
      ).catch((error: unknown) => {
        throw new Error(
          `supervisor: ${logOf("supervisor").slice(-1_500)}\n${id}: ${logOf(id).slice(-1_500)}`,
          { cause: error },
        );
      });
      expect(logOf(id)).toMatch(
        /error TRIAD_STORE_CORRUPT: The applied state in [^\n]* is damaged: [^\n]*Replace this coordinator/,
      );
      // It logs the reason before it exits, and the supervisor then sees the exit.
      await eventually("the supervisor says how it ended", () =>
        supervisorSays(`${id} died (exit 78)`),
      );
      await work();
      expect((await cluster.view()).leader).not.toBe(id);
    });
  });
}
