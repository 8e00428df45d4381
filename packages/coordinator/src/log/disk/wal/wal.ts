/**
 * The write-ahead log: stores Raft's entries and votes durably. It uses group commit: everything
 * appended during a flush becomes one write and one flush.
 *
 * The file format is in wal-writer and wal-record, reading in wal-recovery and wal-entry-source,
 * and Raft's rules are in raft.
 *
 * L1: `done(null)` of a batch is called after a flush that began after the batch was written, in
 * the order of the appends.
 * L2: There is one flush at a time, and the next batch is written only when the previous one is
 * durable. Recovery relies on this.
 * L3: After a failed write or flush, the log stops for good. The kernel may drop the dirty pages
 * and report success the next time, so no later flush can be trusted. `onFatal` is called before
 * any waiting `done`.
 * L4: Each write takes everything that waits. After it, everything appended has been written.
 * L5: A file is removed only after a record that says so is durable, oldest first, so the remaining
 * files never have a gap.
 * L6: A flushed batch is followed by another one within SEAL_MS: the next batch or an empty one, a
 * seal. This proves that the batch was flushed, so damage in it can be told from an incomplete
 * write.
 */
import { TriadError } from "@triad/protocol";
import {
  type ConfState,
  type Entry,
  type HardState,
  RaftStorageError,
  type Snapshot,
} from "../../../raft/types.ts";
import type { DurableLog, LogBatch } from "../../driver/ports.ts";
import { corruptState } from "../state-folder.ts";
import type { Disk } from "./wal-disk.ts";
import { EntrySource } from "./wal-entry-source.ts";
import type { TermRuns } from "./wal-index.ts";
import type { CutRequest, LogLayout, LogRestart } from "./wal-layout.ts";
import { type RecoveredLog, recoverLog } from "./wal-recovery.ts";
import { removeRemains } from "./wal-remains.ts";
import { LogReplay } from "./wal-replay.ts";
import { segmentName, segmentNumbers } from "./wal-segment.ts";
import { EntryWindow } from "./wal-window.ts";
import { SegmentWriter, type WriteSet, type WriteStep } from "./wal-writer.ts";

const SEGMENT_BYTES_DEFAULT: number = 8 * 1024 * 1024;
/** A segment must hold the first batch, and consist of whole sectors. */
export const SEGMENT_BYTES_MIN = 4096;
const WINDOW_BYTES_DEFAULT: number = 8 * 1024 * 1024;
/**
 * Longer than the time between two batches under load, which prove each other. Short enough that a
 * batch is rarely without proof.
 */
export const SEAL_MS = 100;

export interface WalOptions {
  readonly disk: Disk;
  readonly folder: string;
  readonly confState: ConfState;
  /**
   * Allows an empty folder. Without it, an empty folder causes TRIAD_STORE_EMPTY, because a node
   * that lost its vote must not return as a voter.
   */
  readonly bootstrap: boolean;
  readonly segmentBytes?: number;
  /** Size of the newest entries kept in memory. */
  readonly windowBytes?: number;
  /**
   * Runs a callback once, later, and returns a cancel function. If absent, only `close()` writes a
   * seal.
   */
  readonly schedule?: (afterMs: number, run: () => void) => () => void;
  /**
   * The log has failed and the process must end. Called once, before the waiting callers get their
   * error.
   */
  readonly onFatal: (error: Error) => void;
  /**
   * Called with entries before they are written. If it throws, the log stops as after a disk error.
   */
  readonly beforeEntries?: (entries: readonly Entry[]) => void;
}

/** The empty batch of L6. Losing it loses nothing. */
const SEAL: WriteStep = { truncateFrom: undefined, entries: [] };

interface PendingWrite extends WriteStep {
  readonly done: (error: Error | null) => void;
}

export class WriteAheadLog implements DurableLog {
  /**
   * The number of the last record at this start. Peers use it to drop frames of an earlier process.
   */
  readonly bootEpoch: number;
  /** Whether an incomplete last batch was found and removed. */
  readonly tailWasCut: boolean;
  readonly #options: WalOptions;
  readonly #terms: TermRuns;
  readonly #window: EntryWindow;
  readonly #layout: LogLayout;
  readonly #source: EntrySource;
  readonly #writer: SegmentWriter;
  #membership: ConfState | undefined;
  #latestSnapshot: () => Snapshot | undefined = () => undefined;
  #hardState: HardState;
  #isHardStateDirty = false;
  #queuedWrites: PendingWrite[] = [];
  /** The batch whose flush is running. Meanwhile new writes collect in `#queuedWrites`. */
  #flushingWrites: PendingWrite[] | undefined;
  #lastWritten: { readonly index: number; readonly term: number };
  #failure: Error | undefined;
  /** Whether losing the last batch would lose nothing. */
  #sealed: boolean;
  /** The last written term and vote. */
  #writtenHardState: HardState;
  #batchCount = 0;
  /** Cancels the timer that checks whether a seal is due. */
  #cancelSeal: (() => void) | undefined;
  /** Set by `close`, and called after the last flush. */
  #finishClose: (() => void) | undefined;

  private constructor(
    options: WalOptions,
    replay: LogReplay,
    writer: SegmentWriter,
    recovered: RecoveredLog,
  ) {
    this.#options = options;
    this.#terms = replay.terms;
    this.#window = replay.window;
    this.#hardState = replay.hardState;
    this.#writtenHardState = replay.hardState;
    this.#sealed = recovered.end.batch === 0;
    this.#layout = replay.layout;
    this.#membership = replay.membership;
    this.#source = new EntrySource(options.disk, options.folder, replay.layout.places);
    this.#writer = writer;
    this.#lastWritten = { index: replay.terms.lastIndex, term: replay.terms.lastTerm };
    this.bootEpoch = recovered.end.seq;
    this.tailWasCut = recovered.dirtyTail;
  }

  /**
   * Opens the log and removes an incomplete last batch. Throws TRIAD_STORE_EMPTY or
   * TRIAD_STORE_CORRUPT.
   */
  static open(options: WalOptions): WriteAheadLog {
    const { disk, folder } = options;
    const segmentBytes = options.segmentBytes ?? SEGMENT_BYTES_DEFAULT;
    if (segmentBytes < SEGMENT_BYTES_MIN)
      throw new RangeError(`segmentBytes must be at least ${SEGMENT_BYTES_MIN}`);
    const windowBytes = options.windowBytes ?? WINDOW_BYTES_DEFAULT;
    const lastSegment = segmentNumbers(disk.list(folder)).at(-1) ?? 0;
    const replay = new LogReplay(
      new EntryWindow(windowBytes),
      lastSegment - Math.ceil(windowBytes / segmentBytes),
    );
    const recovered = recoverLog(disk, folder, replay.visit);
    replay.assertSound(folder);
    const { end } = recovered;
    if (end.batch === 0 && !options.bootstrap) {
      throw new TriadError(
        "TRIAD_STORE_EMPTY",
        `${folder} has no log, and this coordinator was not started with --bootstrap. Its data is lost, so it must not vote ` +
          "again. Restore the folder, or replace the coordinator: `triad coordinators replace`.",
        { folder },
      );
    }
    removeRemains(disk, folder, recovered);
    replay.forgetFilesBefore(recovered.firstKept);
    const writer =
      end.batch === 0
        ? SegmentWriter.create(disk, folder, segmentBytes, replay.layout)
        : SegmentWriter.resume(disk, folder, segmentBytes, replay.layout, end, recovered.dirtyTail);
    const log = new WriteAheadLog(options, replay, writer, recovered);
    if (end.batch === 0) log.#writeFirstBatch();
    else log.#scheduleSeal();
    return log;
  }

  /** Whether the log has no entry and no vote, as after bootstrap. */
  get pristine(): boolean {
    return this.#terms.lastIndex === 0 && this.#hardState.term === 0;
  }

  initialState(): { readonly hardState: HardState; readonly confState: ConfState } {
    return { hardState: this.#hardState, confState: this.#membership ?? this.#options.confState };
  }

  firstIndex(): number {
    return this.#terms.firstIndex;
  }

  lastIndex(): number {
    return this.#terms.lastIndex;
  }

  term(index: number): number {
    const term = this.#terms.term(index);
    if (term !== undefined) return term;
    throw new RaftStorageError(index > this.#terms.lastIndex ? "unavailable" : "compacted");
  }

  entries(low: number, high: number, maxBytes: number): readonly Entry[] {
    if (low < this.#terms.firstIndex) throw new RaftStorageError("compacted");
    if (high > this.#terms.lastIndex + 1) throw new RaftStorageError("unavailable");
    if (low >= high) return [];
    const firstInMemory = this.#window.first ?? Number.MAX_SAFE_INTEGER;
    if (low >= firstInMemory) return this.#window.read(low, high, maxBytes);
    return this.#source.read(low, Math.min(high, firstInMemory), maxBytes);
  }

  /** Sets the source of `snapshot()`. It returns undefined while a snapshot is being created. */
  useSnapshots(latest: () => Snapshot | undefined): void {
    this.#latestSnapshot = latest;
  }

  snapshot(): Snapshot {
    const latest = this.#latestSnapshot();
    // The core then asks again later.
    if (latest === undefined) throw new RaftStorageError("snapshotTemporarilyUnavailable");
    return latest;
  }

  /** The size of the log's files. */
  get bytes(): number {
    return this.#layout.bytes;
  }

  /**
   * Checks at the start that the log covers the applied index, and raises the commit index to it.
   */
  noteApplied(index: number): void {
    if (index < this.#terms.firstIndex - 1)
      throw corruptState(this.#options.folder, index, this.#terms.firstIndex);
    if (index > this.#terms.lastIndex) {
      throw new TriadError(
        "TRIAD_STORE_CORRUPT",
        `${this.#options.folder} ends at entry ${this.#terms.lastIndex}, but entry ${index} was applied from it. The end of the log is ` +
          "missing, so this coordinator must not vote or answer. Replace this coordinator, or restore a backup if it is the only one.",
        { folder: this.#options.folder, lastIndex: this.#terms.lastIndex, applied: index },
      );
    }
    if (index > this.#hardState.commit) this.#hardState = { ...this.#hardState, commit: index };
  }

  append(batch: LogBatch, done: (error: Error | null) => void): void {
    if (this.#failure !== undefined || this.#finishClose !== undefined) {
      done(this.#failure ?? new Error("the log is closed"));
      return;
    }
    const { hardState, snapshot } = batch;
    const restart = snapshot === undefined ? undefined : this.#restartAfterSnapshot(snapshot);
    const truncateFrom = this.#appendInMemory(batch.entries);
    let needsFlush = batch.entries.length > 0 || restart !== undefined;
    if (hardState !== undefined) {
      needsFlush ||=
        hardState.term !== this.#hardState.term || hardState.vote !== this.#hardState.vote;
      this.#hardState = hardState;
      this.#isHardStateDirty = true;
    }
    const item: PendingWrite =
      restart === undefined
        ? { truncateFrom, entries: batch.entries, done }
        : {
            restart,
            truncateFrom,
            entries: batch.entries,
            done: (error) => this.#onRestartDurable(error, done),
          };
    // A new commit index alone needs no flush, but its callback must not overtake earlier ones
    // (L1).
    if (needsFlush || this.#queuedWrites.length > 0) {
      this.#queuedWrites.push(item);
      this.#writeNextBatch();
    } else if (this.#flushingWrites !== undefined) {
      this.#flushingWrites.push(item);
    } else {
      done(null);
    }
  }

  /**
   * Removes whole files of entries that are no longer needed. Returns the new last index before the
   * log, or undefined if nothing can be removed. The files are deleted once the log has recorded
   * the cut durably.
   */
  cut(request: CutRequest): number | undefined {
    if (this.#failure !== undefined || this.#finishClose !== undefined) return undefined;
    const point = this.#layout.cutPoint(request, this.#terms.lastIndex);
    if (point === undefined) return undefined;
    if (!this.#terms.cutTo(point.baseIndex))
      throw new Error(`the log cannot be cut at ${point.baseIndex}: it does not reach there`);
    this.#window.dropBefore(point.baseIndex + 1);
    const obsoleteSegments = this.#layout.dropFilesBefore(point.segment);
    const done = (error: Error | null): void => {
      if (error === null) this.#removeFiles(obsoleteSegments);
    };
    this.#queuedWrites.push({ truncateFrom: undefined, entries: [], cut: point.segment, done });
    this.#writeNextBatch();
    return point.baseIndex;
  }

  /**
   * Makes it possible to cut the log behind this entry, which must have been written. Only whole files
   * are removed, so this begins a new file if no later one exists.
   */
  prepareCut(index: number): void {
    if (this.#failure !== undefined || this.#finishClose !== undefined) return;
    if (
      this.#layout.hasCutPointFrom(index) ||
      this.#queuedWrites.some((step) => step.beginsSegment)
    )
      return;
    this.#queuedWrites.push({ ...SEAL, beginsSegment: true, done: () => undefined });
    this.#writeNextBatch();
  }

  /**
   * Writes what still waits, then closes. Resolves when no flush is running any more, also if the
   * log has failed.
   */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#cancelSeal?.();
      // This also writes the last commit index, which saves a round trip at the next start.
      if ((this.#isHardStateDirty || !this.#sealed) && this.#queuedWrites.length === 0)
        this.#queuedWrites.push({ ...SEAL, done: () => undefined });
      this.#finishClose = () => {
        this.#source.close();
        this.#writer.close();
        resolve();
      };
      this.#writeNextBatch();
      if (this.#flushingWrites === undefined) this.#finishClose();
    });
  }

  /**
   * Restarts the log after the snapshot's entry. Waiting writes belong to the old log and are no
   * longer needed.
   */
  #restartAfterSnapshot({ index, term, confState }: Snapshot): LogRestart {
    if (index <= this.#hardState.commit)
      throw new Error(`snapshot ${index} is not newer than what is committed here`);
    this.#terms.restart(index, term);
    this.#window.clear();
    this.#membership = confState;
    this.#queuedWrites = this.#queuedWrites.map(({ done }) => ({
      truncateFrom: undefined,
      entries: [],
      done,
    }));
    return { index, term, confState };
  }

  /**
   * Adds the entries to the logical log. Returns the index from which it had to be truncated, if
   * any.
   */
  #appendInMemory(entries: readonly Entry[]): number | undefined {
    const first = entries[0];
    if (first === undefined) return undefined;
    const truncateFrom = first.index <= this.#terms.lastIndex ? first.index : undefined;
    if (truncateFrom !== undefined) {
      if (truncateFrom <= this.#hardState.commit)
        throw new Error(`entry ${truncateFrom} is committed and must not be replaced`);
      if (!this.#terms.truncateFrom(truncateFrom))
        throw new Error(`entry ${first.index} lies before the log`);
      this.#window.truncateFrom(truncateFrom);
    }
    for (const entry of entries) {
      if (!this.#terms.append(entry.index, entry.term)) {
        throw new Error(
          `entry ${entry.index} of term ${entry.term} does not follow ${this.#terms.lastIndex} of term ${this.#terms.lastTerm}`,
        );
      }
      this.#window.append(entry);
    }
    return truncateFrom;
  }

  #writeNextBatch(): void {
    if (
      this.#flushingWrites !== undefined ||
      this.#queuedWrites.length === 0 ||
      this.#failure !== undefined
    )
      return;
    const batch = this.#queuedWrites;
    this.#queuedWrites = [];
    this.#flushingWrites = batch;
    try {
      for (const { entries } of batch) this.#options.beforeEntries?.(entries);
      this.#write(batch);
      this.#writer.file.fdatasync((error) => this.#flushed(error));
    } catch (error) {
      this.#fail(error);
    }
  }

  #write(steps: readonly PendingWrite[]): void {
    // Steps before a restart are empty now, and the writer needs the restart to come first.
    const restartIndex = steps.findIndex(({ restart }) => restart !== undefined);
    const set: WriteSet = {
      steps: restartIndex < 0 ? steps : steps.slice(restartIndex),
      hardState: this.#hardState,
      hardStateWaits: this.#isHardStateDirty,
      membership: this.#membership,
    };
    this.#isHardStateDirty = false;
    this.#sealed = !this.#needsSeal(steps);
    this.#writtenHardState = this.#hardState;
    this.#batchCount++;
    this.#writer.write(set, this.#lastWritten);
    this.#lastWritten = { index: this.#terms.lastIndex, term: this.#terms.lastTerm };
    this.#window.written(this.#terms.lastIndex);
  }

  #flushed(error: Error | null): void {
    if (this.#failure !== undefined) return;
    if (error !== null) {
      this.#fail(error);
      return;
    }
    const batch = this.#flushingWrites ?? [];
    this.#flushingWrites = undefined;
    // Start the next write before calling the callbacks, so that the disk does not wait for them.
    this.#writeNextBatch();
    for (const { done } of batch) done(null);
    if (this.#finishClose === undefined) {
      this.#preallocateNextSegment();
      this.#scheduleSeal();
    } else if (this.#flushingWrites === undefined) this.#finishClose();
  }

  /** Whether losing this batch would matter. A commit index alone is found again. */
  #needsSeal(steps: readonly PendingWrite[]): boolean {
    const { term, vote } = this.#writtenHardState;
    if (term !== this.#hardState.term || vote !== this.#hardState.vote) return true;
    return steps.some(
      (step) =>
        step.entries.length + (step.truncateFrom ?? 0) + (step.cut ?? 0) > 0 ||
        step.restart !== undefined,
    );
  }

  /**
   * Ensures L6. Only one timer runs at a time. If other batches came meanwhile, it starts again.
   */
  #scheduleSeal(): void {
    if (this.#sealed || this.#cancelSeal !== undefined) return;
    const batches = this.#batchCount;
    this.#cancelSeal = this.#options.schedule?.(SEAL_MS, () => {
      this.#cancelSeal = undefined;
      if (
        this.#failure !== undefined ||
        this.#finishClose !== undefined ||
        this.#flushingWrites !== undefined
      )
        return;
      if (this.#batchCount !== batches) this.#scheduleSeal();
      else {
        this.#queuedWrites.push({ ...SEAL, done: () => undefined });
        this.#writeNextBatch();
      }
    });
  }

  #preallocateNextSegment(): void {
    try {
      this.#writer.prepareNext((error) => {
        if (this.#finishClose === undefined) this.#fail(error);
      });
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(cause: unknown): void {
    if (this.#failure !== undefined) return;
    const reason = cause instanceof Error ? cause.message : String(cause);
    const message = `A write or sync to disk failed in ${this.#options.folder}: ${reason}`;
    const failure = new TriadError("TRIAD_STORE_FAILED", message, undefined, { cause });
    this.#failure = failure;
    this.#options.onFatal(failure);
    const abandoned = [...(this.#flushingWrites ?? []), ...this.#queuedWrites];
    this.#flushingWrites = undefined;
    this.#queuedWrites = [];
    for (const { done } of abandoned) done(failure);
    this.#finishClose?.();
  }

  /** The restart is durable, so the files before it can be removed. */
  #onRestartDurable(error: Error | null, done: (error: Error | null) => void): void {
    if (error === null) this.#removeFiles(this.#layout.dropFilesBeforeRestart());
    done(error);
  }

  #removeFiles(numbers: readonly number[]): void {
    try {
      this.#source.forgetFilesBefore((numbers.at(-1) ?? 0) + 1);
      for (const number of numbers)
        this.#options.disk.remove(`${this.#options.folder}/${segmentName(number)}`);
      if (numbers.length > 0) this.#options.disk.syncFolder(this.#options.folder);
    } catch (error) {
      this.#fail(error);
    }
  }

  /**
   * Synchronous, because nothing else is running yet. The first batch tells a new log from one that
   * lost everything.
   */
  #writeFirstBatch(): void {
    this.#isHardStateDirty = true;
    this.#write([]);
    this.#writer.file.fdatasyncSync();
  }
}
