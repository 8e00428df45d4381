/** A backup's reader is slow, while the state's file grows on a simulated disk. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { RecordStream } from "../../src/backup/record-stream.ts";
import { decodeSlice } from "../../src/log/disk/record-copy.ts";
import { StateStore } from "../../src/log/disk/state-store.ts";
import { takeCheckpoint } from "../../src/rules/state/store/checkpoint.ts";
import { sha256 } from "../state/memory-state.ts";

const MIB = 1024 * 1024;
const RECORDS = 2_000;
/** TMPDIR may be in memory, where no copy is made. */
const CACHE = join(import.meta.dirname, "../../../../node_modules/.cache");

let folder: string;
let store: StateStore;

async function rewriteAll(letter: string): Promise<void> {
  const records = Array.from(
    { length: RECORDS },
    (_, n) => [`sent/${n}`, { text: letter.repeat(800) }] as const,
  );
  store.commit(new Map(records), { index: store.applied.index + 1, term: 1 });
  takeCheckpoint(store, sha256);
  await store.flush();
}

beforeEach(async () => {
  mkdirSync(CACHE, { recursive: true });
  folder = mkdtempSync(join(CACHE, "triad-stream-"));
  store = StateStore.open(join(folder, "state"), (error) => expect.unreachable(error.message));
  await rewriteAll("a");
});
afterEach(async () => {
  await store.close();
  rmSync(folder, { recursive: true });
});

function openStream(roomBytes: number, temporaryFolder: string) {
  const { cursor } = store.openRecords();
  const reserveBytes = 100 * MIB;
  const diskBytes = store.sizes().stateBytes + reserveBytes + roomBytes;
  const measure = () => ({
    ...store.sizes(),
    reserveBytes,
    growthBytesPerDay: 0,
    reusableBytes: 0,
    freeBytes: diskBytes - store.sizes().stateBytes,
  });
  let due = (): void => undefined;
  const schedule = (_ms: number, run: () => void) => {
    due = run;
    return () => undefined;
  };
  const stream = new RecordStream({ cursor, measure, temporaryFolder, clock: { schedule } });
  return { stream, cursor, watch: () => due(), readRoom: () => measure().freeBytes - reserveBytes };
}

it("the rest is copied once the file has grown by more, and is that of the first moment", async () => {
  const { stream, cursor, watch } = openStream(1_000 * MIB, folder);
  const slices = stream[Symbol.asyncIterator]();
  const first: Buffer = (await slices.next()).value;
  for (const letter of "bc") await rewriteAll(letter);
  watch();
  await expect.poll(() => cursor.isOpen, { timeout: 30_000 }).toBe(false);
  const records = [first, ...(await Array.fromAsync(slices))].flatMap((slice) => [
    ...decodeSlice(slice, "sent/"),
  ]);
  expect(records.map(({ key }) => key)).toEqual([...store.list("sent/").keys()]);
  expect(records.every(({ value }) => Buffer.from(value).includes("aaaa"))).toBe(true);
  expect(readdirSync(folder)).toEqual(["state"]);
  await stream.close();
});

it("without another folder, it fails before the reserve, although nobody reads", async () => {
  const { stream, cursor, watch, readRoom } = openStream(20 * MIB, join(folder, "absent"));
  for (; cursor.isOpen && readRoom() > 0; watch()) await rewriteAll("b");
  expect(readRoom()).toBeGreaterThan(0);
  await expect(Array.fromAsync(stream)).rejects.toMatchObject({ code: "TRIAD_BACKUP_FAILED" });
});

it("it fails if a snapshot replaces the state", async () => {
  const { stream } = openStream(20 * MIB, folder);
  await store.replaceBy(join(folder, "next"), () => undefined);
  await expect(Array.fromAsync(stream)).rejects.toThrow("replaced");
});
