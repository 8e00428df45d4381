/**
 * Prepares state files of the first release for this version. The first release let lmdb commit
 * before it synced ("overlapping sync"), so the newest state in such a file may be incomplete. This
 * version syncs before it commits, and always opens the newest state.
 *
 * An lmdb file has two meta pages, each the head of one state. Transaction N writes page N % 2.
 * With overlapping sync, a head carries a flag while its pages may not be on disk. After the sync,
 * a copy of the head without the flag is written to the middle of page 0: the sync mark.
 *
 * M1: A state is complete if its head has no flag, if the sync mark is of the same transaction, or
 * if the machine has not rebooted since. In the last case the kernel still has every page.
 * M2: A single write within one sector decides which state counts. Whether a crash comes before or
 * after it, the next start chooses the same state.
 * M3: Afterwards the newest head has no flag and there is no sync mark, so an older version opens
 * the same state.
 *
 * One case remains. If the first release installed a snapshot from the same machine, and lost power
 * before its next checkpoint, the file may be rejected. That coordinator must be replaced.
 */
import { closeSync, fdatasyncSync, openSync, readFileSync, readSync, writeSync } from "node:fs";

/** The part of a meta page that lmdb writes at each commit. */
const HEAD_OFFSET = 40;
const HEAD_BYTES = 128;
/** Offsets in a meta page. */
const PAGE_SIZE = 48;
const FLAGS = 52;
const TRANSACTION = 152;
const BOOT = 160;
/** MDB_OVERLAPPINGSYNC */
const UNSYNCED_FLAG = 0x1000;

interface Head {
  readonly bytes: Buffer;
  readonly transaction: bigint;
  readonly unsynced: boolean;
  readonly boot: bigint;
}

/** Call this after a crash. Makes lmdb open the newest complete state. */
export function settleSyncs(folder: string): void {
  promoteHead(folder, ({ pages, newest, mark }) => {
    const boot = readBootId();
    if (!newest.unsynced || (boot !== 0n && newest.boot === boot)) return newest;
    const synced = [...pages, mark].filter(
      ({ unsynced, transaction }) => !unsynced && transaction > 0n,
    );
    // No sync has finished in this file yet. Like lmdb, use the previous state.
    return synced.length === 0 ? pages.find((page) => page !== newest)! : findNewest(synced);
  });
}

/**
 * Accepts a copy that was checked against its digest and synced. Its newest state is complete,
 * whatever its sender had synced by then.
 */
export function acceptCopy(folder: string): void {
  promoteHead(folder, ({ newest }) => newest);
}

interface Heads {
  readonly pages: readonly [Head, Head];
  readonly newest: Head;
  readonly mark: Head;
}

/** Makes the chosen head the newest one, without the flag, and erases the sync mark. */
function promoteHead(folder: string, choose: (heads: Heads) => Head): void {
  const path = `${folder}/data.mdb`;
  const descriptor = openSync(path, "r+");
  try {
    const pageBytes = readAt(descriptor, PAGE_SIZE, 4).readUInt32LE();
    // An empty file. lmdb starts a new state in it.
    if (pageBytes === 0) return;
    const pages = [readHead(descriptor, 0), readHead(descriptor, pageBytes)] as const;
    const [newest, mark] = [findNewest(pages), readHead(descriptor, pageBytes / 2)];
    if (!newest.unsynced && mark.transaction === 0n) return;
    // If only the process crashed, the pages are still in the kernel. They must reach the disk
    // before the flag is removed.
    fdatasyncSync(descriptor);
    const chosen = choose({ pages, newest, mark });
    // lmdb opens the head with the highest transaction number, so an older head needs a new number.
    const transaction = newest.transaction + (chosen.transaction === newest.transaction ? 0n : 1n);
    writeAt(descriptor, Number(transaction % 2n) * pageBytes, buildSyncedHead(chosen, transaction));
    writeAt(descriptor, pageBytes / 2, Buffer.alloc(HEAD_BYTES)); // Follows M3.
  } finally {
    closeSync(descriptor);
  }
}

function findNewest(heads: readonly Head[]): Head {
  return heads.reduce((best, head) => (head.transaction > best.transaction ? head : best));
}

function readHead(descriptor: number, page: number): Head {
  const bytes = readAt(descriptor, page + HEAD_OFFSET, HEAD_BYTES);
  return {
    bytes,
    transaction: bytes.readBigUInt64LE(TRANSACTION - HEAD_OFFSET),
    unsynced: (bytes.readUInt16LE(FLAGS - HEAD_OFFSET) & UNSYNCED_FLAG) !== 0,
    boot: bytes.readBigInt64LE(BOOT - HEAD_OFFSET),
  };
}

function buildSyncedHead({ bytes }: Head, transaction: bigint): Buffer {
  const head = Buffer.from(bytes);
  head.writeUInt16LE(head.readUInt16LE(FLAGS - HEAD_OFFSET) & ~UNSYNCED_FLAG, FLAGS - HEAD_OFFSET);
  head.writeBigUInt64LE(transaction, TRANSACTION - HEAD_OFFSET);
  return head;
}

function readAt(descriptor: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  readSync(descriptor, bytes, 0, length, position);
  return bytes;
}

function writeAt(descriptor: number, page: number, head: Buffer): void {
  writeSync(descriptor, head, 0, head.length, page + HEAD_OFFSET);
  fdatasyncSync(descriptor);
}

/**
 * The boot id as lmdb reads it from the kernel: its first group of digits. 0 if there is none; then
 * only synced states count.
 */
function readBootId(): bigint {
  try {
    return BigInt(
      `0x${readFileSync("/proc/sys/kernel/random/boot_id", "latin1").split("-", 1)[0]}`,
    );
  } catch {
    return 0n;
  }
}
