/**
 * Reads all segments back, tells an incomplete last write from corruption, and passes every valid
 * record to a visitor. It only reads; the log itself removes the incomplete part.
 *
 * The decision relies on how the log is written: one batch at a time, each ending with a `batch`
 * record, and the next one only after the previous one was flushed. So whatever follows the last
 * unbroken chain of complete batches is one of two things:
 * V1: The one batch that was never flushed. It may be incomplete, and was never acknowledged.
 * V2: Corruption, if a valid `batch` record of a *later* batch follows, or a valid record after
 * that batch's own `batch` record. The batch had been flushed then.
 *
 * No log of this kind can tell damage in the very last batch from an incomplete write, so that
 * batch is removed. To protect it, the log writes an empty batch, a seal, after what it flushed
 * last (wal.ts, L6). Damage before the seal is then recognised, and losing the seal itself loses
 * nothing.
 */
import type { Disk } from "./wal-disk.ts";
import { decodeRecord, mayBeRecord, RECORD_HEADER_BYTES, type WalRecord } from "./wal-record.ts";
import {
  corruptLog,
  SEGMENT_NUMBER_FIRST,
  segmentHeaderFits,
  segmentName,
  segmentNumbers,
} from "./wal-segment.ts";

export interface LogEnd {
  /** The segment for the next batch. */
  readonly segment: number;
  readonly offset: number;
  /** The last record of the last batch. */
  readonly seq: number;
  readonly crc: number;
  /** The number of the last batch, or 0 if there is none. */
  readonly batch: number;
  /** The offset where the last batch begins. */
  readonly batchOffset: number;
}

export const END_OF_EMPTY_LOG: LogEnd = {
  segment: SEGMENT_NUMBER_FIRST,
  offset: 0,
  seq: 0,
  crc: 0,
  batch: 0,
  batchOffset: 0,
};

export interface RecoveredLog {
  readonly segments: readonly number[];
  /**
   * Files before this number may be removed: a `cut` record says that the log's prefix was
   * truncated there.
   */
  readonly firstKept: number;
  readonly end: LogEnd;
  /**
   * There are bytes other than zero after the end. They must be overwritten before anything is
   * written there.
   */
  readonly dirtyTail: boolean;
}

/**
 * Called for each record of every complete batch, in order. Returns a problem if the record does
 * not fit the log so far. Its payload is valid only during the call.
 */
export type RecordVisitor = (
  record: WalRecord,
  segment: number,
  offset: number,
  previousCrc: number,
  /** The size of the file that contains the record. */
  fileBytes: number,
) => string | undefined;

const ZEROS: Buffer = Buffer.alloc(64 * 1024);

interface ScannedRecord {
  readonly record: WalRecord;
  readonly offset: number;
  readonly previous: number;
}

interface ChainBreak {
  readonly segment: number;
  readonly offset: number;
  readonly reason: string;
}

export function readSegment(disk: Disk, path: string, reusableBuffer?: Uint8Array): Uint8Array {
  const file = disk.open(path, "read");
  try {
    return file.read(0, file.size(), reusableBuffer);
  } finally {
    file.close();
  }
}

class Recovery {
  readonly #folder: string;
  readonly #visit: RecordVisitor;
  end: LogEnd = END_OF_EMPTY_LOG;
  firstKept: number = SEGMENT_NUMBER_FIRST;
  /** The log's prefix was truncated, so the number of its first batch is unknown. */
  #acceptsAnyBatchNumber = false;
  /** The first place where the chain broke since the last accepted batch. Shown to the operator. */
  #chainBreak: ChainBreak | undefined;

  constructor(folder: string, visit: RecordVisitor) {
    this.#folder = folder;
    this.#visit = visit;
  }

  path(segment: number): string {
    return `${this.#folder}/${segmentName(segment)}`;
  }

  /**
   * A log that was cut begins in the middle of the chain. Takes the start of the chain from its
   * first record.
   */
  beginAt(segment: number, bytes: Uint8Array): void {
    const decoded = decodeRecord(bytes, 0);
    if (
      decoded.kind !== "record" ||
      decoded.record.type !== "segment" ||
      !segmentHeaderFits(decoded.record.payload, segment)
    ) {
      throw corruptLog(
        this.path(segment),
        0,
        "the log was cut, and its first file has no valid header",
      );
    }
    this.end = {
      segment,
      offset: 0,
      seq: decoded.record.seq - 1,
      crc: decoded.previous,
      batch: 0,
      batchOffset: 0,
    };
    this.#acceptsAnyBatchNumber = true;
  }

  /** Follows the chain through one segment. Returns the offset after its last complete batch. */
  scan(segment: number, bytes: Uint8Array): number {
    let offset = 0;
    let acceptedOffset = 0;
    let { seq, crc } = this.end;
    let batch: ScannedRecord[] = [];
    for (;;) {
      const decoded = decodeRecord(bytes, offset);
      const reason = this.#findProblem(decoded, segment, offset, seq, crc);
      if (decoded.kind !== "record" || reason !== undefined) {
        const clean = decoded.kind === "blank" && batch.length === 0;
        if (!clean)
          this.#chainBreak ??= {
            segment,
            offset,
            reason: reason ?? "empty space instead of a record",
          };
        return acceptedOffset;
      }
      batch.push({ record: decoded.record, offset, previous: decoded.previous });
      seq = decoded.record.seq;
      crc = decoded.crc;
      offset = decoded.end;
      if (decoded.record.type === "batch") {
        this.#accept(batch, segment, bytes.length);
        this.end = {
          segment,
          offset,
          seq,
          crc,
          batch: decoded.record.index,
          batchOffset: acceptedOffset,
        };
        this.#chainBreak = undefined;
        acceptedOffset = offset;
        batch = [];
      }
    }
  }

  #findProblem(
    decoded: ReturnType<typeof decodeRecord>,
    segment: number,
    offset: number,
    seq: number,
    crc: number,
  ): string | undefined {
    if (decoded.kind === "blank") return undefined;
    if (decoded.kind === "bad") return decoded.reason;
    const { record } = decoded;
    if (record.seq !== seq + 1 || decoded.previous !== crc) {
      return `record ${record.seq} does not continue the log after record ${seq}`;
    }
    if ((offset === 0) !== (record.type === "segment"))
      return "a segment header is missing or misplaced";
    if (record.type === "segment" && !segmentHeaderFits(record.payload, segment))
      return "the file has another format, or the name of another file";
    return undefined;
  }

  #accept(batch: readonly ScannedRecord[], segment: number, fileBytes: number): void {
    const first = batch[0]!.record;
    const endMarker = batch.at(-1)!;
    // In a `batch` record, `index` is the batch's number and `term` the seq of its first record.
    const isNextBatch =
      this.#acceptsAnyBatchNumber || endMarker.record.index === this.end.batch + 1;
    this.#acceptsAnyBatchNumber = false;
    if (endMarker.record.term !== first.seq || !isNextBatch) {
      throw corruptLog(
        this.path(segment),
        endMarker.offset,
        "the end mark belongs to another batch",
      );
    }
    for (const { record, offset, previous } of batch) {
      if (record.type === "cut") this.firstKept = record.index;
      const problem = this.#visit(record, segment, offset, previous, fileBytes);
      if (problem !== undefined) throw corruptLog(this.path(segment), offset, problem);
    }
  }

  /**
   * Examines the bytes that the chain did not reach. Throws if they prove that a flushed batch is
   * missing (V2).
   */
  examineRest(segment: number, bytes: Uint8Array, from: number, proof: LostBatchProof): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let offset = from;
    while (offset + RECORD_HEADER_BYTES <= bytes.length) {
      const decoded = mayBeRecord(view, offset, this.end.seq)
        ? decodeRecord(bytes, offset)
        : undefined;
      if (decoded?.kind !== "record") {
        // Records begin at multiples of 8 bytes, so this is the next possible start.
        offset += 8;
        continue;
      }
      if (proof.sees(decoded.record)) {
        const chainBreak = this.#chainBreak ?? {
          ...this.end,
          reason: "a batch that was synced is missing",
        };
        throw corruptLog(
          this.path(chainBreak.segment),
          chainBreak.offset,
          `${chainBreak.reason}, but ${segmentName(segment)} continues at byte ${offset}`,
        );
      }
      offset = decoded.end;
    }
  }
}

/** Decides V2 from the valid records after the end. */
class LostBatchProof {
  readonly #nextFirstSeq: number;
  #nextMarkSeq: number = Number.MAX_SAFE_INTEGER;
  #seqMax = 0;

  constructor(endSeq: number) {
    this.#nextFirstSeq = endSeq + 1;
  }

  /**
   * Takes the next valid record. Returns true once the records prove that a flushed batch is lost.
   */
  sees(record: WalRecord): boolean {
    this.#seqMax = Math.max(this.#seqMax, record.seq);
    if (record.type === "batch") {
      if (record.term > this.#nextFirstSeq) return true;
      if (record.term === this.#nextFirstSeq)
        this.#nextMarkSeq = Math.min(this.#nextMarkSeq, record.seq);
    }
    return this.#seqMax > this.#nextMarkSeq;
  }
}

/**
 * Reads the log in `folder`. Throws TRIAD_STORE_CORRUPT if a flushed record is damaged or missing.
 */
export function recoverLog(disk: Disk, folder: string, visit: RecordVisitor): RecoveredLog {
  const segments = segmentNumbers(disk.list(folder));
  const recovery = new Recovery(folder, visit);
  const first = segments[0] ?? SEGMENT_NUMBER_FIRST;
  for (const [position, number] of segments.entries()) {
    const expected = first + position;
    if (number !== expected)
      throw corruptLog(recovery.path(expected), 0, "the file is missing, but later ones exist");
  }
  // Segments with bytes other than zero after the chain. They are read a second time. An undamaged
  // log has none.
  const unreached: { readonly segment: number; readonly from: number }[] = [];
  // Fresh memory for each file would take longer than reading it.
  let bytes: Uint8Array | undefined;
  for (const segment of segments) {
    bytes = readSegment(disk, recovery.path(segment), bytes);
    if (segment === first && first > SEGMENT_NUMBER_FIRST) recovery.beginAt(segment, bytes);
    const from = recovery.scan(segment, bytes);
    if (!isZero(bytes, from)) unreached.push({ segment, from });
  }
  const { end } = recovery;
  const proof = new LostBatchProof(end.seq);
  for (const { segment, from } of unreached)
    recovery.examineRest(segment, readSegment(disk, recovery.path(segment)), from, proof);
  if (first > SEGMENT_NUMBER_FIRST && end.batch === 0)
    throw corruptLog(recovery.path(first), 0, "it has no complete batch");
  if (first > recovery.firstKept)
    throw corruptLog(recovery.path(first - 1), 0, "the file is missing, but later ones exist");
  // A flipped bit in the unused space of an earlier segment does no harm, because the chain
  // continues in the next file.
  const dirtyTail =
    unreached.some(({ segment }) => segment >= end.segment) ||
    segments.some((segment) => segment > end.segment);
  return { segments, firstKept: recovery.firstKept, end, dirtyTail };
}

function isZero(bytes: Uint8Array, from: number): boolean {
  const rest = Buffer.from(bytes.buffer, bytes.byteOffset + from, bytes.length - from);
  // Compared in blocks, because a loop over 8 MB of single bytes would take longer than reading
  // them.
  for (let offset = 0; offset < rest.length; offset += ZEROS.length) {
    const block = rest.subarray(offset, offset + ZEROS.length);
    if (!block.equals(ZEROS.subarray(0, block.length))) return false;
  }
  return true;
}
