/**
 * Rebuilds the log's in-memory state from its records: terms, places, hard state and newest
 * entries. Used by the log and by the offline reader.
 */
import type { ConfState, HardState } from "../../../raft/types.ts";
import { TermRuns } from "./wal-index.ts";
import { LogLayout } from "./wal-layout.ts";
import { confFromPayload, voteFromPayload, type WalRecord } from "./wal-record.ts";
import type { RecordVisitor } from "./wal-recovery.ts";
import { corruptLog, SEGMENT_NUMBER_FIRST } from "./wal-segment.ts";
import type { EntryWindow } from "./wal-window.ts";

export class LogReplay {
  readonly terms: TermRuns = new TermRuns(0, 0);
  readonly window: EntryWindow;
  readonly layout: LogLayout = new LogLayout();
  hardState: HardState = { term: 0, vote: 0, commit: 0 };
  /** Undefined if the log only has the folder's first membership. */
  membership: ConfState | undefined;
  readonly #windowFrom: number;
  #hasSeenSegment = false;

  /** @param windowFrom entries of earlier segments are not copied into the window */
  constructor(window: EntryWindow, windowFrom: number) {
    this.window = window;
    this.#windowFrom = windowFrom;
  }

  readonly visit: RecordVisitor = (record, segment, offset, _previous, fileBytes) => {
    switch (record.type) {
      case "segment":
        return this.#visitSegmentHeader(record, segment, fileBytes);
      case "entry":
        if (!this.terms.append(record.index, record.term))
          return `entry ${record.index} of term ${record.term} does not follow the log`;
        this.layout.written(record.index, segment, offset);
        if (segment < this.#windowFrom) return undefined;
        this.window.append({
          term: record.term,
          index: record.index,
          type: record.entryType,
          data: record.payload.slice(),
        });
        this.window.written(record.index);
        return undefined;
      case "truncate":
        if (!this.terms.truncateFrom(record.index))
          return `entries from ${record.index} on are removed, but the log ends before them`;
        this.layout.truncatedFrom(record.index);
        this.window.truncateFrom(record.index);
        return undefined;
      case "hardState": {
        const vote = voteFromPayload(record.payload);
        if (vote === undefined) return "a vote is invalid";
        if (record.term < this.hardState.term) return "the term decreases";
        this.hardState = { term: record.term, vote, commit: record.index };
        this.layout.hardStateIn(segment);
        return undefined;
      }
      case "snapshot":
        this.terms.restart(record.index, record.term);
        this.window.clear();
        this.layout.restarted(segment, record.index);
        return this.#visitMembership(record);
      case "membership":
        return this.#visitMembership(record);
      case "cut":
      case "batch":
        return undefined;
    }
  };

  #visitSegmentHeader(record: WalRecord, segment: number, fileBytes: number): string | undefined {
    if (!this.#hasSeenSegment && segment > SEGMENT_NUMBER_FIRST)
      this.terms.restart(record.index, record.term);
    this.#hasSeenSegment = true;
    if (record.index !== this.terms.lastIndex || record.term !== this.terms.lastTerm)
      return "the segment does not continue after the log's last entry";
    this.layout.opened(segment, record.index, fileBytes);
    return undefined;
  }

  #visitMembership(record: WalRecord): string | undefined {
    this.membership = confFromPayload(record.payload);
    return this.membership === undefined ? "a membership is invalid" : undefined;
  }

  /** Forgets files before this number, which are gone or about to be removed. */
  forgetFilesBefore(segment: number): void {
    const base = this.layout.baseOf(segment);
    this.layout.dropFilesBefore(segment);
    if (base === undefined || base < this.terms.firstIndex) return;
    this.terms.cutTo(base);
    this.window.dropBefore(base + 1);
  }

  /** Checks that need more than one record. */
  assertSound(folder: string): void {
    if (this.hardState.commit > this.terms.lastIndex) {
      throw corruptLog(
        folder,
        0,
        `entry ${this.hardState.commit} was committed, but the log ends at ${this.terms.lastIndex}`,
      );
    }
    if (this.terms.lastTerm > this.hardState.term) {
      throw corruptLog(
        folder,
        0,
        `the last entry is of term ${this.terms.lastTerm}, above the current term ${this.hardState.term}`,
      );
    }
  }
}
