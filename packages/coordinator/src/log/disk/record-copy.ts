/**
 * Copies a state record by record. A copy of its pages would contain removed records too: in free
 * pages, and in the unused part of the others. lmdb's compacting copy keeps those parts, and
 * crashes when it is written to later (state-store.ts).
 *
 * The records travel in slices, in key order. Each has the lengths of its key and its value (32 bits,
 * big-endian), then the key in UTF-8, then the value as it is stored.
 */
import { setImmediate } from "node:timers/promises";
import type { Database } from "./state-file.ts";
import type { SliceReader } from "./state-types.ts";

/** What is read between two iterations of the event loop. The time counts on a cold disk. */
const SLICE_BYTES: number = 512 * 1024;
const SLICE_MS = 10;
const HEAD_BYTES = 8;

interface StoredRecord {
  readonly key: string;
  readonly value: Uint8Array;
}

/**
 * Reads the records as they are now, whatever is written meanwhile. Until it is closed, lmdb uses no
 * page again that becomes free, so the file grows with each commit.
 */
export class RecordCursor implements SliceReader {
  isOpen = true;
  private readonly transaction: ReturnType<Database["useReadTransaction"]>;
  private readonly records: Iterator<StoredRecord>;
  private hasEnded = false;

  constructor(db: Database) {
    this.transaction = db.useReadTransaction();
    this.records = db.getRange({ transaction: this.transaction })[Symbol.iterator]();
  }

  readSlice(): Buffer | undefined {
    if (this.hasEnded) return undefined;
    if (!this.isOpen) throw new Error("the state was closed or replaced while it was read");
    const records: StoredRecord[] = [];
    const untilMs = performance.now() + SLICE_MS;
    let bytes = 0;
    do {
      const { done, value: record } = this.records.next();
      if (done === true) {
        this.hasEnded = true;
        this.close();
        break;
      }
      records.push(record);
      bytes += HEAD_BYTES + Buffer.byteLength(record.key) + record.value.length;
    } while (bytes < SLICE_BYTES && performance.now() < untilMs);
    return bytes === 0 ? undefined : encodeSlice(records, bytes);
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.records.return?.();
    this.transaction.done();
  }
}

function encodeSlice(records: readonly StoredRecord[], bytes: number): Buffer {
  const slice = Buffer.alloc(bytes);
  let at = 0;
  for (const { key, value } of records) {
    const keyBytes = slice.write(key, at + HEAD_BYTES);
    slice.writeUInt32BE(keyBytes, at);
    slice.writeUInt32BE(value.length, at + 4);
    slice.set(value, at + HEAD_BYTES + keyBytes);
    at += HEAD_BYTES + keyBytes + value.length;
  }
  return slice;
}

/** The records whose keys begin with `prefix`. */
export function* decodeSlice(slice: Buffer, prefix: string): Generator<StoredRecord> {
  if (!slice.includes(prefix)) return;
  for (let at = 0; at < slice.length; ) {
    const valueAt = at + HEAD_BYTES + slice.readUInt32BE(at);
    const end = valueAt + slice.readUInt32BE(at + 4);
    if (end > slice.length) throw new RangeError("a record is longer than its slice");
    const key = slice.toString("utf8", at + HEAD_BYTES, valueAt);
    if (key.startsWith(prefix)) yield { key, value: slice.subarray(valueAt, end) };
    at = end;
  }
}

export function appendSlice(db: Database, slice: Buffer, prefix: string = ""): void {
  db.transactionSync(() => {
    for (const { key, value } of decodeSlice(slice, prefix))
      db.putSync(key, value, { append: true });
  });
}

/** `to` must be empty, and is closed afterwards. */
export async function copyRecords(from: Database, to: Database): Promise<void> {
  const cursor = new RecordCursor(from);
  try {
    for (let slice = cursor.readSlice(); slice !== undefined; slice = cursor.readSlice()) {
      appendSlice(to, slice);
      await setImmediate();
    }
  } finally {
    cursor.close();
    await to.close();
  }
}
