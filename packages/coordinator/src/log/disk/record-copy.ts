/**
 * Copies a state record by record. A copy of its pages would contain removed records too: in free
 * pages, and in the unused part of the others. lmdb's compacting copy keeps those parts, and
 * crashes when it is written to later (state-store.ts).
 */
import { setImmediate } from "node:timers/promises";
import type { Database } from "./state-file.ts";

/** What is copied between two iterations of the event loop. */
const SLICE_RECORDS = 2_000;
const SLICE_BYTES: number = 2 * 1024 * 1024;

/**
 * Copies the records as they are now, whatever is written meanwhile. `to` must be empty, and is
 * closed afterwards.
 */
export async function copyRecords(from: Database, to: Database): Promise<void> {
  const transaction = from.useReadTransaction();
  const records = from.getRange({ transaction })[Symbol.iterator]();
  const copySlice = (): boolean => {
    for (let [count, bytes] = [0, 0]; count < SLICE_RECORDS && bytes < SLICE_BYTES; count++) {
      const { done, value: record } = records.next();
      if (done === true) return false;
      to.putSync(record.key, record.value, { append: true });
      bytes += record.value.length;
    }
    return true;
  };
  try {
    while (to.transactionSync(copySlice)) await setImmediate();
  } finally {
    records.return?.();
    transaction.done();
    await to.close();
  }
}
