/**
 * Writes batches to the segment files. Independent of Raft and of the callers that wait.
 *
 * - A batch is in one segment. If it does not fit, it opens the next segment, whose first record is
 *   the segment's header.
 * - The caller flushes one batch before it writes the next. A segment is therefore complete on disk
 *   before the next one contains anything.
 * - Every segment except the very first starts with the hard state and the membership, and a
 *   restarted log begins a new segment. So all files before a segment can be removed without losing
 *   either.
 */
import type { ConfState, Entry, HardState } from "../../../raft/types.ts";
import type { Disk, DiskFile } from "./wal-disk.ts";
import type { LogRestart } from "./wal-layout.ts";
import {
  confToPayload,
  encodeRecord,
  plainRecord,
  recordBytes,
  voteToPayload,
  type WalRecord,
} from "./wal-record.ts";
import { END_OF_EMPTY_LOG, type LogEnd } from "./wal-recovery.ts";
import { SPARE_NAME, segmentHeader, segmentName } from "./wal-segment.ts";

/**
 * Zeros are written and flushed in steps of this size. Preparing a segment then blocks neither the
 * event loop nor the flush of its first batch.
 */
const ZERO_STEP_BYTES: number = 1024 * 1024;
const ZEROS = new Uint8Array(ZERO_STEP_BYTES);
const HEADER_RECORD_BYTES = recordBytes(16);

export interface WriteStep {
  readonly truncateFrom: number | undefined;
  readonly entries: readonly Entry[];
  /** The log restarts here. Only the first step may have this. */
  readonly restart?: LogRestart;
  /** Files before this number are no longer needed. */
  readonly cut?: number;
  /** Its batch begins a new file. */
  readonly beginsSegment?: true;
}

/** The contents of one write, in order. The hard state comes last. */
export interface WriteSet {
  readonly steps: readonly WriteStep[];
  /** The newest hard state, and whether it must be written even if no segment begins. */
  readonly hardState: HardState;
  readonly hardStateWaits: boolean;
  /** Undefined if it is the folder's first membership. */
  readonly membership: ConfState | undefined;
}

/** Receives the place of every entry. */
export interface PositionListener {
  written(index: number, segment: number, offset: number): void;
  truncatedFrom(index: number): void;
  /** A segment begins after the entry with this index. */
  opened(segment: number, baseIndex: number, bytes: number): void;
  hardStateIn(segment: number): void;
  restarted(segment: number, baseIndex: number): void;
}

/** The next segment file, which is preallocated with zeros up to the offset `zeroed`. */
interface SpareSegment {
  readonly file: DiskFile;
  zeroed: number;
  flushing: boolean;
}

export class SegmentWriter {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #segmentBytes: number;
  readonly #positionListener: PositionListener;
  #file: DiskFile;
  #capacity: number;
  #end: LogEnd;
  #spare: SpareSegment | undefined;
  #scratch: Uint8Array = new Uint8Array(64 * 1024);

  private constructor(
    disk: Disk,
    folder: string,
    segmentBytes: number,
    places: PositionListener,
    file: DiskFile,
    end: LogEnd,
  ) {
    this.#disk = disk;
    this.#folder = folder;
    this.#segmentBytes = segmentBytes;
    this.#positionListener = places;
    this.#file = file;
    this.#capacity = file.size();
    this.#end = end;
  }

  /** Creates a new log in an empty folder. */
  static create(
    disk: Disk,
    folder: string,
    segmentBytes: number,
    places: PositionListener,
  ): SegmentWriter {
    const end: LogEnd = END_OF_EMPTY_LOG;
    const file = createZeroed(disk, `${folder}/${segmentName(end.segment)}`, segmentBytes);
    disk.syncFolder(folder);
    return new SegmentWriter(disk, folder, segmentBytes, places, file, end);
  }

  /**
   * Continues after a recovered end, and first overwrites what follows it if `wipe` is set. The
   * last batch is written again and flushed, because recovery may have read it only from the page
   * cache: the previous process may have died before its flush, or the flush may have failed and
   * left the pages marked as clean. Nothing may rely on the batch before it is known to be on disk.
   */
  static resume(
    disk: Disk,
    folder: string,
    segmentBytes: number,
    places: PositionListener,
    end: LogEnd,
    wipe: boolean,
  ): SegmentWriter {
    const file = disk.open(`${folder}/${segmentName(end.segment)}`, "write");
    file.write(end.batchOffset, file.read(end.batchOffset, end.offset - end.batchOffset));
    if (wipe) zeroFill(file, end.offset, file.size());
    file.fdatasyncSync();
    disk.syncFolder(folder);
    return new SegmentWriter(disk, folder, segmentBytes, places, file, end);
  }

  /** The file with the last write. The caller flushes it. */
  get file(): DiskFile {
    return this.#file;
  }

  /** The segment with the last write. */
  get segment(): number {
    return this.#end.segment;
  }

  /** Writes the set as one batch. It is durable only after `file` is flushed. */
  write(set: WriteSet, lastIndexBefore: { readonly index: number; readonly term: number }): void {
    const membership = set.membership === undefined ? undefined : confToPayload(set.membership);
    // Reserves room for the batch's end marker, and for a hard state with its vote of 8 bytes.
    let bytes = recordBytes(0) + recordBytes(8);
    for (const step of set.steps) bytes += stepBytes(step);
    const forcesNewSegment =
      set.steps[0]?.restart !== undefined || set.steps.some(({ beginsSegment }) => beginsSegment);
    const opensSegment =
      forcesNewSegment || this.#end.offset === 0 || this.#end.offset + bytes > this.#capacity;
    if (opensSegment)
      bytes +=
        HEADER_RECORD_BYTES + (membership === undefined ? 0 : recordBytes(membership.length));
    if (opensSegment && this.#end.offset > 0) this.#rollSegment(bytes);
    else if (bytes > this.#capacity)
      throw new Error(`a batch of ${bytes} bytes does not fit the first segment`);
    if (bytes > this.#scratch.length) this.#scratch = new Uint8Array(bytes);

    const { segment } = this.#end;
    // The arguments of `plainRecord` are type, seq, term and index. The encoder fills in the seq.
    const encoder = new BatchEncoder(this.#scratch, this.#end);
    if (opensSegment) {
      encoder.add(
        plainRecord(
          "segment",
          0,
          lastIndexBefore.term,
          lastIndexBefore.index,
          segmentHeader(segment),
        ),
      );
      this.#positionListener.opened(segment, lastIndexBefore.index, this.#capacity);
      if (membership !== undefined) encoder.add(plainRecord("membership", 0, 0, 0, membership));
    }
    for (const step of set.steps) this.#addStep(encoder, step);
    if (set.hardStateWaits || opensSegment) {
      const { term, commit, vote } = set.hardState;
      encoder.add(plainRecord("hardState", 0, term, commit, voteToPayload(vote)));
      this.#positionListener.hardStateIn(segment);
    }
    encoder.add(plainRecord("batch", 0, this.#end.seq + 1, this.#end.batch + 1));
    this.#file.write(this.#end.offset, this.#scratch.subarray(0, encoder.length));
    this.#end = encoder.end(this.#end.batch + 1);
  }

  #addStep(encoder: BatchEncoder, { restart, truncateFrom, entries, cut }: WriteStep): void {
    const { segment, offset } = this.#end;
    if (restart !== undefined) {
      encoder.add(
        plainRecord("snapshot", 0, restart.term, restart.index, confToPayload(restart.confState)),
      );
      this.#positionListener.restarted(segment, restart.index);
    }
    if (truncateFrom !== undefined) {
      encoder.add(plainRecord("truncate", 0, 0, truncateFrom));
      this.#positionListener.truncatedFrom(truncateFrom);
    }
    for (const entry of entries) {
      this.#positionListener.written(entry.index, segment, offset + encoder.length);
      encoder.add({
        type: "entry",
        entryType: entry.type,
        group: 0,
        seq: 0,
        term: entry.term,
        index: entry.index,
        payload: entry.data,
      });
    }
    const firstRetainedSegment = restart === undefined ? cut : segment;
    if (firstRetainedSegment !== undefined)
      encoder.add(plainRecord("cut", 0, 0, firstRetainedSegment));
  }

  /**
   * Call this after each flush. Once this segment is half full, prepares the next one step by step.
   * `failed` is called if a flush fails.
   */
  prepareNext(failed: (error: Error) => void): void {
    if (this.#end.offset * 2 < this.#capacity) return;
    this.#spare ??= { file: createSpare(this.#disk, this.#folder), zeroed: 0, flushing: false };
    const spare = this.#spare;
    const to = Math.min(spare.zeroed + ZERO_STEP_BYTES, this.#segmentBytes);
    if (spare.flushing || to === spare.zeroed) return;
    zeroFill(spare.file, spare.zeroed, to);
    spare.zeroed = to;
    spare.flushing = true;
    spare.file.fdatasync((error) => {
      spare.flushing = false;
      if (error !== null) failed(error);
    });
  }

  close(): void {
    this.#file.close();
    this.#spare?.file.close();
    this.#spare = undefined;
  }

  #rollSegment(bytes: number): void {
    const spare = this.#spare ?? {
      file: createSpare(this.#disk, this.#folder),
      zeroed: 0,
      flushing: false,
    };
    this.#spare = undefined;
    const capacity = Math.max(this.#segmentBytes, bytes);
    zeroFill(spare.file, spare.zeroed, capacity);
    const segment = this.#end.segment + 1;
    this.#disk.rename(`${this.#folder}/${SPARE_NAME}`, `${this.#folder}/${segmentName(segment)}`);
    this.#disk.syncFolder(this.#folder);
    this.#file.close();
    this.#file = spare.file;
    this.#capacity = capacity;
    this.#end = { ...this.#end, segment, offset: 0 };
  }
}

function stepBytes({ restart, truncateFrom, entries, cut }: WriteStep): number {
  let bytes = 0;
  if (restart !== undefined) bytes += recordBytes(confToPayload(restart.confState).length);
  if (restart !== undefined || cut !== undefined) bytes += recordBytes(0);
  if (truncateFrom !== undefined) bytes += recordBytes(0);
  for (const entry of entries) bytes += recordBytes(entry.data.length);
  return bytes;
}

/** Numbers and chains the records of one batch in a buffer that is large enough. */
class BatchEncoder {
  readonly #target: Uint8Array;
  readonly #start: LogEnd;
  #seq: number;
  #crc: number;
  length = 0;

  constructor(target: Uint8Array, start: LogEnd) {
    this.#target = target;
    this.#start = start;
    this.#seq = start.seq;
    this.#crc = start.crc;
  }

  add(record: WalRecord): void {
    this.#seq++;
    this.#crc = encodeRecord(this.#target, this.length, this.#crc, { ...record, seq: this.#seq });
    this.length += recordBytes(record.payload.length);
  }

  end(batch: number): LogEnd {
    return {
      segment: this.#start.segment,
      offset: this.#start.offset + this.length,
      seq: this.#seq,
      crc: this.#crc,
      batch,
      batchOffset: this.#start.offset,
    };
  }
}

function zeroFill(file: DiskFile, from: number, to: number): void {
  for (let at = from; at < to; at += ZERO_STEP_BYTES)
    file.write(at, ZEROS.subarray(0, Math.min(ZERO_STEP_BYTES, to - at)));
}

function createZeroed(disk: Disk, path: string, bytes: number): DiskFile {
  const file = disk.open(path, "create");
  zeroFill(file, 0, bytes);
  return file;
}

function createSpare(disk: Disk, folder: string): DiskFile {
  return createZeroed(disk, `${folder}/${SPARE_NAME}`, 0);
}
