/**
 * Tracks which file contains what: places of entries, and where the log may be cut. Updated record
 * by record, while writing or reading back. No I/O; the log decides when to cut and removes the
 * files.
 *
 * C1: The log may be cut at the start of a segment, unless a later segment truncates entries from
 * before that start. Replaying from there would find nothing to truncate.
 * C2: A cut must not remove the newest hard state.
 */
import type { ConfState } from "../../../raft/types.ts";
import { PlaceIndex } from "./wal-index.ts";

/** The log restarts after this entry, whose state came from a snapshot. */
export interface LogRestart {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
}

export interface CutRequest {
  /**
   * Entries up to and including this index are not needed: their state is durable, and every live
   * follower has them.
   */
  readonly upTo: number;
  /** What must remain in any case, for followers that are slightly behind. */
  readonly tailEntries: number;
  readonly tailBytes: number;
}

interface Segment {
  readonly number: number;
  readonly bytes: number;
  /** The last index before this segment, or undefined if C1 forbids a cut there. */
  baseIndex: number | undefined;
}

export interface CutPoint {
  readonly segment: number;
  readonly baseIndex: number;
}

/**
 * A segment is one file of the write-ahead log. To cut the log is to compact it, by deleting its
 * oldest segments. The writer and the recovery report each record through the first five methods.
 */
export class LogLayout {
  readonly places: PlaceIndex = new PlaceIndex();
  #segments: Segment[] = [];
  #hardStateSegment = 0;
  #restartSegment = 0;

  written(index: number, segment: number, offset: number): void {
    this.places.written(index, segment, offset);
  }

  truncatedFrom(index: number): void {
    this.places.truncatedFrom(index);
    for (const segment of this.#segments) {
      if (segment.baseIndex !== undefined && segment.baseIndex >= index)
        segment.baseIndex = undefined;
    }
  }

  opened(number: number, baseIndex: number, bytes: number): void {
    this.#segments.push({ number, bytes, baseIndex });
  }

  hardStateIn(segment: number): void {
    this.#hardStateSegment = segment;
  }

  restarted(segment: number, baseIndex: number): void {
    this.places.clear();
    this.#restartSegment = segment;
    for (const one of this.#segments)
      one.baseIndex = one.number === segment ? baseIndex : undefined;
  }

  /** The size of all files. */
  get bytes(): number {
    return this.#segments.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * The last place where the log can be cut under these conditions, or undefined if not even one
   * file could be removed.
   */
  cutPoint(request: CutRequest, lastIndex: number): CutPoint | undefined {
    let best: CutPoint | undefined;
    let remainingBytes = this.bytes;
    for (const [position, { number, bytes, baseIndex }] of this.#segments.entries()) {
      const canCutHere =
        position > 0 &&
        baseIndex !== undefined &&
        baseIndex <= request.upTo &&
        number <= this.#hardStateSegment;
      if (
        canCutHere &&
        lastIndex - baseIndex >= request.tailEntries &&
        remainingBytes >= request.tailBytes
      )
        best = { segment: number, baseIndex };
      remainingBytes -= bytes;
    }
    return best;
  }

  /** Whether a file begins after this entry or a later one, and the log may be cut there (C1). */
  hasCutPointFrom(index: number): boolean {
    return this.#segments.slice(1).some(({ baseIndex = -1 }) => baseIndex >= index);
  }

  /** The index of the last entry before a segment. */
  baseOf(segment: number): number | undefined {
    return this.#segments.find(({ number }) => number === segment)?.baseIndex;
  }

  dropFilesBeforeRestart(): readonly number[] {
    return this.dropFilesBefore(this.#restartSegment);
  }

  /** Forgets the files before this number, and returns their numbers, oldest first. */
  dropFilesBefore(number: number): readonly number[] {
    const droppedNumbers = this.#segments
      .filter((segment) => segment.number < number)
      .map((segment) => segment.number);
    this.#segments = this.#segments.slice(droppedNumbers.length);
    this.places.dropFilesBefore(number);
    return droppedNumbers;
  }
}
