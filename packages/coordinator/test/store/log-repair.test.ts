/** A folder whose log is damaged, and a state that can't be written. */
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeClock } from "@triad/protocol/internal";
import { afterAll, describe, expect, it, vi } from "vitest";
import type { CoordinatorOptions } from "../../src/config.ts";
import type { DataDir } from "../../src/log/disk/data-dir.ts";
import { stateFolder } from "../../src/log/disk/state-folder.ts";
import { StateStore } from "../../src/log/disk/state-store.ts";
import { NodeDisk } from "../../src/log/disk/wal/wal-disk-node.ts";
import { salvageLog } from "../../src/log/disk/wal/wal-salvage.ts";
import { openFolder } from "../../src/node/open-folder.ts";
import type { Entry } from "../../src/raft/types.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { sha256 } from "../state/memory-state.ts";

const root = mkdtempSync(join(tmpdir(), "triad-repair-"));
afterAll(() => rmSync(root, { recursive: true }));

const APPLIED = 4;
const ENTRIES = [1, 2, 3, 4, 5, 6].map(
  (index): Entry => ({
    index,
    term: 2,
    type: "EntryNormal",
    data: new TextEncoder().encode(`entry ${index}`),
  }),
);
const UNAPPLIED = ENTRIES.slice(APPLIED);
const warn = vi.fn();
const onFatal = (error: Error): never => {
  throw error;
};

function open(dataDir: string, firstVoters: readonly number[] = [1]): Promise<DataDir> {
  const identity = { cluster: "blue", node: "node-1", raftId: 1, firstVoters };
  const options = { ...identity, dataDir, bootstrap: true, logSegmentBytes: 4_096 };
  return openFolder(options as CoordinatorOptions, new NodeClock(), onFatal, { warn });
}

function checkpoint(store: StateStore, index: number): Promise<void> {
  store.commit(new Map([[keys.config, { retentionMs: 1, keyTtlMs: 1 }]]), { index, term: 2 });
  takeCheckpoint(store, sha256);
  return store.flush();
}

/** Returns a folder with all entries in its log, and the first ones in its state. */
async function createFolder(voters: readonly number[] = [1], applied = APPLIED): Promise<string> {
  const folder = mkdtempSync(join(root, "c-"));
  const { log, close } = await open(folder, voters);
  for (const entry of ENTRIES) {
    const hardState = { term: 2, vote: 1, commit: entry.index - 1 };
    await new Promise((done) => log.append({ entries: [entry], hardState }, done));
  }
  await close();
  const store = StateStore.open(stateFolder(folder), onFatal);
  await checkpoint(store, applied);
  await store.close();
  return folder;
}

const segmentOf = (folder: string): string => join(folder, "log/wal-000000000001.log");

function flipBit(folder: string, at: string | number): void {
  const bytes = readFileSync(segmentOf(folder));
  bytes[typeof at === "number" ? at : bytes.indexOf(at)]! ^= 1;
  writeFileSync(segmentOf(folder), bytes);
}

async function readEntries(folder: string): Promise<readonly Entry[]> {
  const { log, close } = await open(folder);
  const entries = log.entries(log.firstIndex(), log.lastIndex() + 1, Number.POSITIVE_INFINITY);
  await close();
  return entries;
}

describe("the only coordinator", () => {
  it("starts with all entries that it has not applied, if an applied one is damaged", async () => {
    const folder = await createFolder();
    flipBit(folder, "entry 2");
    expect(await readEntries(folder)).toEqual(UNAPPLIED);
    expect(await readEntries(folder)).toEqual(UNAPPLIED);
    expect(warn).toHaveBeenCalledTimes(1);
  });

  it("starts if its last entry is damaged, and applied", async () => {
    const folder = await createFolder([1], ENTRIES.length);
    flipBit(folder, "entry 6");
    expect(await readEntries(folder)).toEqual([]);
  });

  it("keeps those entries whichever byte before them is damaged", async () => {
    const folder = await createFolder();
    const end = readFileSync(segmentOf(folder)).indexOf("entry 4");
    for (let at = 0; at < end; at++) {
      flipBit(folder, at);
      expect(salvageLog(new NodeDisk(), join(folder, "log"), APPLIED)?.entries).toEqual(UNAPPLIED);
      flipBit(folder, at);
    }
  });

  it.each(["entry 5", "entry 6"])(
    "refuses to start without %s, and changes nothing",
    async (entry) => {
      const folder = await createFolder();
      flipBit(folder, entry);
      const before = readFileSync(segmentOf(folder));
      await expect(open(folder)).rejects.toMatchObject({
        code: "TRIAD_STORE_CORRUPT",
        message: expect.stringContaining("restore a backup"),
      });
      expect(readFileSync(segmentOf(folder))).toEqual(before);
    },
  );

  it.each(["before", "after"])(
    "finishes a repair that crashed %s the old log was removed",
    async (when) => {
      const [folder, damaged] = [await createFolder(), mkdtempSync(join(root, "log-"))];
      flipBit(folder, "entry 2");
      cpSync(join(folder, "log"), damaged, { recursive: true });
      await readEntries(folder);
      renameSync(join(folder, "log"), join(folder, "log.next"));
      if (when === "before") renameSync(damaged, join(folder, "log"));
      expect(await readEntries(folder)).toEqual(UNAPPLIED);
    },
  );
});

it.each([[[1, 2, 3]], [[2]]])(
  "a coordinator refuses to start with the voters %j, because it may have lost a vote",
  async (voters) => {
    const folder = await createFolder(voters);
    flipBit(folder, "entry 2");
    await expect(open(folder)).rejects.toMatchObject({ code: "TRIAD_STORE_CORRUPT" });
  },
);

it("a state on a full disk fails with TRIAD_STORE_FAILED and the reason", async () => {
  const onFailure = vi.fn();
  const store = StateStore.open(join(root, "full"), onFailure);
  // This is how lmdb reports it.
  vi.spyOn(
    store as never as { writeCheckpoints(): void },
    "writeCheckpoints",
  ).mockImplementationOnce(() => {
    const commitError = Promise.reject(new Error("No space left on device"));
    throw Object.assign(new Error("Commit failed"), { commitError });
  });
  await checkpoint(store, 1);
  await store.close();
  expect(onFailure.mock.calls).toMatchObject([
    [{ code: "TRIAD_STORE_FAILED", message: expect.stringContaining("No space left on device") }],
  ]);
});
