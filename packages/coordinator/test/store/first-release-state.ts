/**
 * State files as the first release wrote them, and how a power failure or another machine changes
 * them.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { encodeCanonical } from "@triad/protocol";
import { open } from "lmdb";
import { STATE_KEYS } from "../../src/log/disk/state-keys.ts";

const PAGE_BYTES = 4_096;
/** Offsets in a meta page, and the positions of the two meta pages and of the sync mark. */
const [FLAGS, TRANSACTION, BOOT_ID] = [52, 152, 160];
const HEADS = [0, PAGE_BYTES / 2, PAGE_BYTES];
const UNSYNCED = 0x1000;
/** Records per checkpoint. */
export const RECORDS = 200;

export const fileOf = (folder: string): string => `${folder}/data.mdb`;
export const keyOf = (index: number, n: number): string => `event/c/${index}-${n}`;

/** The state at an index: `RECORDS` new records, and those of the two previous checkpoints. */
export class FirstReleaseState {
  private readonly db;

  constructor(folder: string) {
    this.db = open<Uint8Array, string>({
      path: folder,
      encoding: "binary",
      keyEncoder: STATE_KEYS,
      mapSize: 64 * 1024 ** 3,
      noSubdir: false,
      overlappingSync: true,
    });
  }

  async save(index: number): Promise<void> {
    const { db } = this;
    await db.transaction(() => {
      for (let n = 0; n < RECORDS; n++) {
        void db.remove(keyOf(index - 3, n));
        void db.put(keyOf(index, n), encodeCanonical({ text: "x".repeat(300), index }));
      }
      void db.put("@applied", encodeCanonical({ index, term: 1, stateHash: `hash ${index}` }));
    });
    await db.flushed;
  }

  copyTo(folder: string): Promise<void> {
    return this.db.backup(folder, false);
  }

  close(): Promise<void> {
    return this.db.close();
  }
}

/** The file as it looks to another machine, or to this one after a reboot. */
export function onAnotherBoot(file: Buffer): Buffer {
  const moved = Buffer.from(file);
  for (const at of HEADS)
    moved.writeBigUInt64LE(moved.readBigUInt64LE(at + BOOT_ID) ^ 0xffn, at + BOOT_ID);
  return moved;
}

export function moveToAnotherBoot(folder: string): void {
  writeFileSync(fileOf(folder), onAnotherBoot(readFileSync(fileOf(folder))));
}

/**
 * The power failed during a sync: both meta pages reached the disk, but the other pages and the
 * sync mark did not.
 */
export function cutDuringSync(before: Buffer, after: Buffer): Buffer {
  const cut = Buffer.from(before);
  after.copy(cut, 0, 0, PAGE_BYTES / 2);
  after.copy(cut, PAGE_BYTES, PAGE_BYTES, 2 * PAGE_BYTES);
  return onAnotherBoot(cut);
}

/** Whether lmdb may have committed unsynced pages, and the transaction of the sync mark. */
export function syncMarks(folder: string): { readonly unsynced: boolean; readonly mark: bigint } {
  const file = readFileSync(fileOf(folder));
  const newest =
    file.readBigUInt64LE(TRANSACTION) > file.readBigUInt64LE(PAGE_BYTES + TRANSACTION)
      ? 0
      : PAGE_BYTES;
  return {
    unsynced: (file.readUInt16LE(newest + FLAGS) & UNSYNCED) !== 0,
    mark: file.readBigUInt64LE(PAGE_BYTES / 2 + TRANSACTION),
  };
}
