/**
 * Reads a log that is not in use, for offline checks such as comparing the logs of three
 * coordinators. The folder is not changed. An incomplete last write is skipped; damage throws
 * TRIAD_STORE_CORRUPT.
 */
import type { Entry, HardState } from "../../../raft/types.ts";
import type { Disk } from "./wal-disk.ts";
import { NodeDisk } from "./wal-disk-node.ts";
import { EntrySource } from "./wal-entry-source.ts";
import { recoverLog } from "./wal-recovery.ts";
import { LogReplay } from "./wal-replay.ts";
import { EntryWindow } from "./wal-window.ts";

const PAGE_BYTES: number = 1024 * 1024;

export interface OfflineLog {
  /**
   * Its commit index is a lower bound, because later commits may not have been written before the
   * process ended.
   */
  readonly hardState: HardState;
  /** Greater than 1 if the log was cut. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The log's final entries in order, committed or not. */
  entries(): Generator<Entry, void, undefined>;
}

export function readLog(folder: string, disk: Disk = new NodeDisk()): OfflineLog {
  const replay = new LogReplay(new EntryWindow(0), Number.POSITIVE_INFINITY);
  recoverLog(disk, folder, replay.visit);
  replay.assertSound(folder);
  const { firstIndex, lastIndex, lastTerm } = replay.terms;
  return {
    hardState: replay.hardState,
    firstIndex,
    lastIndex,
    lastTerm,
    *entries() {
      const source = new EntrySource(disk, folder, replay.layout.places);
      try {
        for (let next = firstIndex; next <= lastIndex; ) {
          for (const entry of source.read(next, lastIndex + 1, PAGE_BYTES)) {
            yield entry;
            next = entry.index + 1;
          }
        }
      } finally {
        source.close();
      }
    },
  };
}
