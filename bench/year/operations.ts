/** Fills a cluster with a year of chats, and does what an operator does with them. */
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { statfsSync, statSync } from "node:fs";
import { copyFile, cp, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { TriadClient } from "@triad/client";
import { canMount, eventually, SmallDisk, TestCluster } from "@triad/testkit";
import { readKeys } from "../../packages/coordinator/src/log/disk/state-store.ts";
import { keys } from "../../packages/coordinator/src/rules/state/records/keys.ts";
import { CLUSTER_SIZE, IS_BRIEF } from "../shared/brief.ts";
import { copyChats, countEndedTasks, YEAR_MS } from "./copy-chats.ts";
import { chat, type Figures, measure } from "./measure.ts";

const run = promisify(execFile);
const MIB = 1024 * 1024;
const PATIENCE_MS = 3_600_000;
/** Time for a checkpoint on every coordinator. */
const SETTLE_MS = IS_BRIEF ? 0 : 4_000;
const QUESTIONS = [
  "My kettle has caught fire.",
  "Was it in my last order?",
  "Please send another one.",
];

interface Year {
  readonly cluster: TestCluster;
  readonly client: TriadClient;
  readonly chats: number;
  readonly firstUseAt: number;
  /** The disk of c1. Without root, it has none of its own. */
  readonly disk: SmallDisk | undefined;
}

const locateState = ({ dataDir }: TestCluster, id: string): string =>
  join(dataDir, id, "state/data.mdb");
const formatMib = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;

async function runTriad(cluster: TestCluster, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli(args, PATIENCE_MS);
  assert.equal(code, 0, stderr);
  return stdout;
}

const OPERATIONS: Readonly<Record<string, (year: Year) => Promise<string>>> = {
  async search({ cluster, client }) {
    const printed = await runTriad(
      cluster,
      "conversations",
      "list",
      "--find",
      "toaster",
      "--data-dir",
      cluster.dataDir,
    );
    assert.match(printed, /no conversations found/);
    assert.equal((await client.tasks({ q: "kettle", limit: 10 })).tasks.length, 10);
    return "for a word that no chat has";
  },

  async export({ client, chats }) {
    let [lines, copies] = [0, 0];
    for await (const line of client.chats.export()) {
      lines++;
      if (line.type === "message" && line.text === QUESTIONS[0]) copies++;
    }
    assert.equal(copies, chats);
    return `${lines} lines`;
  },

  async backup({ cluster, disk }) {
    const ballast = join(disk?.path ?? cluster.folder, "ballast");
    if (disk !== undefined) {
      const { blocks, bavail, bsize } = statfsSync(disk.path);
      await run("fallocate", ["-l", String(Math.ceil(bavail - 0.3 * blocks) * bsize), ballast]);
    }
    const { size } = statSync(locateState(cluster, "c1"));
    const { bytes } = JSON.parse(
      await runTriad(
        cluster,
        "backup",
        "year.triad",
        "--json",
        "--url",
        cluster.info.http[0] ?? "",
      ),
    );
    const growth = statSync(locateState(cluster, "c1")).size - size;
    await rm(ballast, { force: true });
    const where = disk === undefined ? "an ordinary disk (no root)" : "a disk that is 70 % full";
    return `${formatMib(bytes)}, on ${where}; the state of ${formatMib(size)} grew by ${formatMib(growth)}`;
  },

  async restore({ cluster, chats }) {
    const folder = join(cluster.folder, "restored");
    await runTriad(cluster, "restore", "year.triad", "--data-dir", folder, "--coordinators", "1");
    assert(readKeys(join(folder, "c1/state"), keys.chats).length >= chats);
    for (const path of [folder, join(cluster.folder, "year.triad")])
      await rm(path, { recursive: true });
    return "to one coordinator";
  },

  async coordinator({ cluster, client }) {
    const { leader } = await client.cluster();
    const id = leader === "c3" ? "c2" : "c3";
    await runTriad(cluster, "coordinators", "replace", id, "--data-dir", cluster.dataDir);
    const { size } = statSync(locateState(cluster, "c4"));
    assert(size > statSync(locateState(cluster, "c1")).size / 2, "c4 has got no snapshot");
    return `in place of a follower, by a snapshot of ${formatMib(size)}`;
  },

  async removal({ client, chats, firstUseAt }) {
    const removed = await client.chats.removeOld({
      usedBefore: new Date(firstUseAt + YEAR_MS / 20),
    });
    assert.equal(removed.chats, Math.ceil(chats / 20));
    return `of the oldest ${removed.chats}`;
  },
};

export const PARTS: readonly string[] = Object.keys(OPERATIONS);

/** Moves the folder of c1 to a disk that has room for one snapshot. */
async function moveToOwnDisk(cluster: TestCluster): Promise<SmallDisk> {
  const disk = new SmallDisk(
    Math.ceil((2.5 * statSync(locateState(cluster, "c1")).size) / MIB) + 512,
  );
  // After an interruption, the folder around the disk could not be removed otherwise.
  process.prependListener("exit", () => spawnSync("umount", ["--lazy", disk.path]));
  const [from, to] = [join(cluster.dataDir, "c1"), join(disk.path, "c1")];
  await cp(from, to, { recursive: true });
  await rm(from, { recursive: true });
  await symlink(to, from);
  return disk;
}

/** Yields the figures of each operation. */
export async function* playYear(
  chats: number,
  modelUrl: string,
  parts: readonly string[],
): AsyncGenerator<readonly [string, Figures]> {
  await using disks = new AsyncDisposableStack();
  await using cluster = await TestCluster.start({
    ...CLUSTER_SIZE,
    team: join(import.meta.dirname, "../teams/year.ts"),
    workers: 1,
    // The copies are in no log. With a short one, a new coordinator needs a snapshot.
    env: {
      BENCH_MODEL_URL: modelUrl,
      TRIAD_DISK_RESERVE_BYTES: String(64 * MIB),
      TRIAD_LOG_TAIL_ENTRIES: "10",
      TRIAD_LOG_TAIL_BYTES: "4096",
      TRIAD_LOG_SEGMENT_BYTES: "8192",
    },
  });
  const client = await TriadClient.connect({ url: cluster.info.http[0] ?? "" });
  await chat(client, "original", QUESTIONS);
  await eventually(
    "the chat is on disk",
    () => countEndedTasks(join(cluster.dataDir, "c1/state")) === QUESTIONS.length,
  );
  await pause(SETTLE_MS);
  await cluster.down();

  const firstUseAt = Date.now() - YEAR_MS;
  await copyChats(join(cluster.dataDir, "c1/state"), chats, firstUseAt);
  const ids = ["c1", "c2", "c3"].slice(0, CLUSTER_SIZE.coordinators);
  for (const id of ids.slice(1))
    await copyFile(locateState(cluster, "c1"), locateState(cluster, id));
  const disk = disks.use(canMount() && !IS_BRIEF ? await moveToOwnDisk(cluster) : undefined);
  await run(
    "sync",
    ids.map((id) => locateState(cluster, id)),
  );

  await cluster.up();
  const { isListingChats } = await client.cluster();
  if (!IS_BRIEF) await cluster.killLeader();
  await cluster.steady();
  await eventually("all chats are listed", async () => !(await client.cluster()).isListingChats, {
    withinMs: PATIENCE_MS,
    everyMs: 500,
  });
  await client.chats.remove("original", { user: "original" });
  assert.equal((await client.chats.countOld({ usedBefore: new Date() })).chats, chats);
  process.stderr.write(
    `${chats} chats are listed${isListingChats ? ", across a kill of the leader" : ""}\n`,
  );

  const year = { cluster, client, chats, firstUseAt, disk };
  for (const [name, operate] of Object.entries(OPERATIONS))
    if (parts.includes(name)) yield [name, await measure(cluster, client, () => operate(year))];
}
