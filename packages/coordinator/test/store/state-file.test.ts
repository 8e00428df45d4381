/** The state's file is opened again after many writes. Nothing is lost by that, whatever else happens at the time. */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { nextStateFolder, promoteState, stateFolder } from "../../src/log/disk/state-folder.ts";
import { readCheckpoint, readKeys, StateStore } from "../../src/log/disk/state-store.ts";
import { takeCheckpoint } from "../../src/rules/state/checkpoint.ts";
import type { StateRecord } from "../../src/rules/state/records.ts";
import { sha256 } from "../state/memory-state.ts";

let dir: string;
beforeEach(() => {
  dir = realpathSync(mkdtempSync(join(tmpdir(), "triad-state-")));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const fail = (error: Error): never => {
  throw error;
};

/** Records in a checkpoint. They have 6 MB, so the file is opened again after every third one. */
const RECORDS = 60;
const recordOf = (n: number): StateRecord => ({ text: `${n}`.padEnd(100_000, ".") }) as unknown as StateRecord;
const keyOf = (n: number): string => `effect/t/${String(n).padStart(6, "0")}`;

/** Writes checkpoints, and reads each record from the file. */
async function fill(store: StateStore, checkpoints: number): Promise<void> {
  for (let i = 0; i < checkpoints; i++) {
    const numbers = Array.from({ length: RECORDS }, (_, k) => store.applied.index + 1 + k);
    for (const n of numbers) store.commit(new Map([[keyOf(n), recordOf(n)]]), { index: n, term: 1 });
    takeCheckpoint(store, sha256);
    await store.flush();
    for (const n of numbers) expect(store.get(keyOf(n), false)).toEqual(recordOf(n));
  }
}

function mappedMb(folder: string): number {
  const mappings = readFileSync("/proc/self/smaps", "utf8").split(`${folder}/data.mdb\n`).slice(1);
  return mappings.reduce((sum, text) => sum + Number(/^Rss:\s+(\d+)/m.exec(text)?.[1]) / 1024, 0);
}

it.runIf(existsSync("/proc/self/smaps"))("pages of old records leave the memory, also after a snapshot was installed", async () => {
  const received = StateStore.open(nextStateFolder(dir), fail);
  await fill(received, 1);
  await received.close();
  const store = StateStore.open(stateFolder(dir), fail);
  await fill(store, 7);
  expect(mappedMb(stateFolder(dir))).toBeGreaterThan(5);
  expect(mappedMb(stateFolder(dir))).toBeLessThan(25);
  await store.replaceBy(nextStateFolder(dir), () => undefined);
  // The received state is not in its place yet, so the old one must not be opened instead.
  await fill(store, 3);
  expect(store.list("effect/t/").size).toBe(4 * RECORDS);
  promoteState(dir);
  await fill(store, 2);
  expect(mappedMb(stateFolder(dir))).toBeLessThan(25);
  await store.close();
  expect([readCheckpoint(stateFolder(dir))?.index, readKeys(stateFolder(dir), "effect/").length]).toEqual([6 * RECORDS, 6 * RECORDS]);
});

it.each([0, 1, 2, 3, 4, 5, 6, 7])(
  "a read and a copy work if they begin %i promises after a checkpoint has reached the disk",
  async (promises) => {
    const store = StateStore.open(stateFolder(dir), fail);
    await fill(store, 2);
    const saved = store.durableIndex;
    const readLater = async (): Promise<{ readonly index: number }> => {
      for (let i = 0; i < promises; i++) await Promise.resolve();
      expect(store.get(keyOf(saved), false)).toEqual(recordOf(saved));
      return store.copyRecordsTo(join(dir, "copy"));
    };
    // The store calls this right before it opens the file again. A copy that begins at once must keep it from that.
    const flushed = Object.getPrototypeOf(store).flushed as (part: unknown) => void;
    let copied: ReturnType<typeof readLater> | undefined;
    Object.assign(store, {
      flushed(part: unknown): void {
        flushed.call(store, part);
        copied ??= readLater();
      },
    });
    await fill(store, 2);
    expect((await copied)?.index).toBe(3 * RECORDS);
    await store.close();
    expect([join(dir, "copy"), stateFolder(dir)].map((folder) => readKeys(folder, "effect/").length)).toEqual([3 * RECORDS, 4 * RECORDS]);
  },
);
