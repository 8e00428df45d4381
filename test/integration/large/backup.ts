/**
 * Tests backups of real clusters: under load, and from a single remaining folder. Everything is
 * deleted, restored and checked from a user's view. Each test begins with the cluster that the
 * previous one left.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { eventually, strike, type TaskView, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { largeText } from "../support/large-text.ts";
import { Load } from "../support/load.ts";
import { type ConversationAnswer, START_MS } from "../support/orders-cluster.ts";

export function backupSuite(shared: () => TestCluster): void {
  const MAIN = join(import.meta.dirname, "../../../packages/cli/src/main.ts");
  const LARGE_BYTES = 600_000;
  let cluster: TestCluster;
  beforeAll(() => {
    cluster = shared();
  });

  interface Known {
    readonly task: string;
    readonly conversation: string;
    readonly key: string;
    readonly text: string;
  }

  const known: Known[] = [];
  let last = 0;

  /** Submits a task and returns when it is accepted; it may still run. */
  async function submit(bytes = 200): Promise<Known> {
    const [seed, key] = [`seed ${++last}`, `key ${last}`];
    // Only a few conversations, so that their hash chains have several links.
    const body = {
      input: JSON.stringify({ seed, bytes }),
      requires: { writing: 1 },
      conversation: `c-${last % 5}`,
      idempotencyKey: key,
    };
    return { ...(await cluster.submit(body)), key, text: largeText(seed, bytes) };
  }

  const backupFile = (name: string): string => join(cluster.folder, `${name}.triad`);

  async function triad(
    ...args: readonly string[]
  ): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const result = await cluster.cli(args, START_MS);
    expect(result.code, result.stderr).toBe(0);
    return result;
  }

  const digest = (text: string | undefined): string =>
    createHash("sha256")
      .update(text ?? "")
      .digest("hex");

  /**
   * Checks that every accepted task has completed, that its hash chain is intact, and that its key
   * still finds it.
   */
  async function expectAll(): Promise<void> {
    for (const { task, text } of known) {
      const outcome: TaskView = await cluster.outcome(task);
      expect([task, outcome.status, digest(outcome.output)]).toEqual([
        task,
        "completed",
        digest(text),
      ]);
    }
    for (const conversation of new Set(known.map((one) => one.conversation))) {
      const answer = await cluster.ask("GET", `/v1/conversations/${conversation}?verify=true`);
      expect((answer.json as ConversationAnswer).verified, conversation).toBe(true);
    }
    const { key, task, conversation, text } = known[0]!;
    const input = JSON.stringify({ seed: "seed 1", bytes: Buffer.byteLength(text) });
    expect(
      await cluster.submit({ input, requires: { writing: 1 }, conversation, idempotencyKey: key }),
    ).toMatchObject({ task });
  }

  async function killAll(): Promise<void> {
    const { supervisor, nats, coordinators, workers } = cluster.info.pids;
    // The supervisor first, because it would restart the others.
    for (const pid of [supervisor, nats, ...coordinators, ...workers]) strike(pid, "SIGKILL");
    await eventually("nothing runs any more", () => cluster.processes().length === 0);
  }

  describe("a cluster that is restored from a backup", { timeout: START_MS }, () => {
    it("has every task that was accepted before the backup, which was taken under load", async () => {
      known.push(await submit(), await submit(LARGE_BYTES));
      await cluster.outcome(known[1]!.task);
      using load = new Load(8, submit);
      await load.more(40);
      known.push(...load.ended);
      const { stdout } = await triad(
        "backup",
        backupFile("monday"),
        "--data-dir",
        cluster.dataDir,
        "--json",
      );
      await load.stop();
      expect(JSON.parse(stdout)).toMatchObject({
        cluster: cluster.info.cluster,
        missingChunks: 0,
        chunks: 3,
      });
      expect(readdirSync(join(cluster.dataDir, "c1"))).not.toContain("backup.out");
      const before = cluster.info.cluster;
      await killAll();
      rmSync(cluster.dataDir, { recursive: true });
      await triad("restore", backupFile("monday"), "--data-dir", cluster.dataDir);
      const { cluster: after } = await cluster.up();
      expect(after).not.toBe(before);
      await cluster.steady();
      await expectAll();
    });

    it("has every task although only one coordinator's folder was left for the backup", async () => {
      known.push(
        ...(await Promise.all(Array.from({ length: 20 }, () => submit()))),
        await submit(LARGE_BYTES),
      );
      for (const { task } of known.slice(-21)) await cluster.outcome(task);
      const left = await eventually("all have heard of everything", async () => {
        const { coordinators, leader } = await cluster.view();
        const same = new Set(coordinators.map(({ appliedIndex }) => appliedIndex)).size === 1;
        // By their names, because a chunk that is still being written has a temporary one.
        const chunks = coordinators.map(({ id }) =>
          readdirSync(join(cluster.dataDir, id, "chunks"), { recursive: true })
            .sort()
            .join(),
        );
        return same && new Set(chunks).size === 1
          ? coordinators.find(({ id }) => id !== leader)?.id
          : undefined;
      });
      await killAll();
      for (const id of ["c1", "c2", "c3"])
        if (id !== left) rmSync(join(cluster.dataDir, id), { recursive: true });
      const before = readdirSync(join(cluster.dataDir, left), { recursive: true }).sort();
      const { stderr } = await triad("backup", backupFile("rescue"), "--from", cluster.dataDir);
      expect(stderr).toMatch(/less than a majority of the coordinators can be read/);
      // Only the killed process's lock may be gone; nothing else in the folder was changed.
      const after = readdirSync(join(cluster.dataDir, left), { recursive: true }).sort();
      expect(after).toEqual(before.filter((name) => !String(name).startsWith("lock-")));
      rmSync(cluster.dataDir, { recursive: true });
      await triad("restore", backupFile("rescue"), "--data-dir", cluster.dataDir);
      await cluster.up();
      await cluster.steady();
      await expectAll();
    });
  });

  describe("a failing backup or restore", { timeout: START_MS }, () => {
    const refused = async (code: string, ...args: readonly string[]): Promise<void> => {
      const result = await cluster.cli(args);
      const errors = result.stderr.split("\n").filter((line) => line.startsWith("error "));
      expect(
        [result.code === 0, errors.length, errors[0]?.split(":", 1)[0]],
        result.stderr,
      ).toEqual([false, 1, `error ${code}`]);
    };
    const target = (): string => join(cluster.folder, "new");

    it("of a missing or damaged file, or into a folder with data, is refused and changes nothing", async () => {
      const damaged = backupFile("damaged");
      await refused("TRIAD_BACKUP_NOT_FOUND", "restore", damaged, "--data-dir", target());
      const bytes = readFileSync(backupFile("rescue"));
      writeFileSync(damaged, bytes.subarray(0, bytes.length >> 1));
      await refused("TRIAD_BACKUP_INVALID", "restore", damaged, "--data-dir", target());
      expect(existsSync(target())).toBe(false);
      await refused(
        "TRIAD_DATA_DIR_NOT_EMPTY",
        "restore",
        backupFile("rescue"),
        "--data-dir",
        cluster.dataDir,
      );
      await expectAll();
    });

    it("of a locked or empty folder, an unreachable cluster, or to a missing folder, is refused and leaves no file", async () => {
      await refused(
        "TRIAD_DATA_DIR_LOCKED",
        "backup",
        backupFile("no"),
        "--from",
        join(cluster.dataDir, "c1"),
      );
      await refused("TRIAD_STORE_EMPTY", "backup", backupFile("no"), "--from", cluster.folder);
      // A server of this test that closes every connection.
      const nobody = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
      await once(nobody, "listening");
      const { port } = nobody.address() as AddressInfo;
      await refused(
        "TRIAD_CLUSTER_UNREACHABLE",
        "backup",
        backupFile("no"),
        "--url",
        `http://127.0.0.1:${port}`,
      );
      nobody.close();
      await refused(
        "TRIAD_BACKUP_FAILED",
        "backup",
        join(cluster.folder, "nowhere", "no.triad"),
        "--data-dir",
        cluster.dataDir,
      );
      expect(readdirSync(cluster.folder).filter((name) => name.startsWith("no"))).toEqual([]);
    });

    it("on a full disk keeps the previous backup and leaves no partial files", async () => {
      // A limit on the file size, in blocks of 512 bytes, simulates a full disk: the write that
      // reaches it fails.
      const bounded = (...args: readonly string[]) =>
        spawnSync(
          "sh",
          ["-c", "trap '' XFSZ; ulimit -f 200; exec \"$@\"", "sh", process.execPath, MAIN, ...args],
          { encoding: "utf8" },
        );
      const nightly = backupFile("nightly");
      copyFileSync(backupFile("rescue"), nightly);
      const backup = bounded("backup", nightly, "--data-dir", cluster.dataDir);
      expect([backup.status, backup.stderr]).toEqual([
        1,
        expect.stringContaining("error TRIAD_BACKUP_FAILED: "),
      ]);
      expect(readFileSync(nightly).equals(readFileSync(backupFile("rescue")))).toBe(true);
      const restore = bounded("restore", nightly, "--data-dir", target());
      expect([restore.status, restore.stderr]).toEqual([
        1,
        expect.stringContaining("error TRIAD_BACKUP_FAILED: "),
      ]);
      expect([existsSync(`${nightly}.part`), existsSync(target())]).toEqual([false, false]);
    });

    it("that was interrupted does not prevent the next restore", async () => {
      mkdirSync(join(target(), "restoring", "c2"), { recursive: true });
      mkdirSync(join(target(), "c1", "state"), { recursive: true });
      copyFileSync(backupFile("rescue"), join(target(), "c1", "state", "data.mdb"));
      await triad("restore", backupFile("rescue"), "--data-dir", target(), "--coordinators", "1");
      expect(readdirSync(target()).sort()).toEqual(["bootstrapped", "c1", "cluster.json"]);
    });
  });
}
