/**
 * Reads the end of a damaged log: the entries that are not applied yet. It skips whatever is no
 * valid record. Entries are numbered, and so are all records, which shows whether the damage may
 * have hit one of those entries.
 *
 * A lost record may be a vote, so this is only safe for a coordinator without peers.
 */
import type { Entry } from "../../../raft/types.ts";
import type { Disk } from "./wal-disk.ts";
import { decodeRecord, RECORD_HEADER_BYTES, type WalRecord } from "./wal-record.ts";
import { readSegment } from "./wal-recovery.ts";
import { segmentName, segmentNumbers } from "./wal-segment.ts";

export interface LogTail {
  readonly entries: readonly Entry[];
  /** The highest term that the log names. */
  readonly term: number;
}

/** Yields the valid records, except those after the last complete batch. */
function* readValidRecords(disk: Disk, folder: string): Generator<WalRecord> {
  let seq = 0;
  const batch: WalRecord[] = [];
  for (const segment of segmentNumbers(disk.list(folder))) {
    const bytes = readSegment(disk, `${folder}/${segmentName(segment)}`);
    for (let offset = 0; offset + RECORD_HEADER_BYTES <= bytes.length; ) {
      const decoded = decodeRecord(bytes, offset);
      if (decoded.kind !== "record" || decoded.record.seq <= seq) {
        // Records begin at multiples of 8 bytes.
        offset += 8;
        continue;
      }
      ({ seq } = decoded.record);
      offset = decoded.end;
      batch.push(decoded.record);
      if (decoded.record.type === "batch") yield* batch.splice(0);
    }
  }
}

/** Returns the entries after `applied`, or undefined if any of them may be lost. */
export function salvageLog(disk: Disk, folder: string, applied: number): LogTail | undefined {
  const entries: Entry[] = [];
  let [seq, term, commit] = [0, 0, 0];
  /** The log's last index, if each lost record since the last known index was an entry. */
  let lastIndex = 0;
  for (const record of readValidRecords(disk, folder)) {
    const { type, index } = record;
    lastIndex += record.seq - seq - 1;
    ({ seq } = record);
    if (type === "entry" || type === "segment" || type === "snapshot") lastIndex = index;
    if (type === "entry" || type === "hardState") term = Math.max(term, record.term);
    if (type === "hardState") commit = index;
    if (type !== "entry") continue;
    // An entry replaces those from its index on.
    entries.splice(Math.max(0, index - applied - 1));
    if (index === applied + entries.length + 1)
      entries.push({ index, term: record.term, type: record.entryType, data: record.payload });
  }
  const isWhole = lastIndex === applied + entries.length && commit <= lastIndex;
  return isWhole ? { entries, term } : undefined;
}
