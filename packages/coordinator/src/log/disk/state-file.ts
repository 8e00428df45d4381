/** Opens the lmdb file of a state. */
import { open, type RootDatabase } from "lmdb";
import { assertLooksSound } from "./lmdb-file.ts";
import { STATE_KEYS } from "./state-keys.ts";
import type { StateSizes } from "./state-types.ts";

export type Database = RootDatabase<Uint8Array, string>;

/** The size of lmdb's address space. The file only grows as needed. */
const MAP_BYTES = 64 * 1024 ** 3;

export function openDatabase(path: string, readOnly = false, noSync = false): Database {
  assertLooksSound(path);
  // With overlapping sync, lmdb's default, the newest state in a file may lack pages after a power
  // failure, and another machine would open an older one. Checkpoints are written one after the
  // other, so overlapping would gain no time either.
  const overlappingSync = false;
  return open({
    path,
    // Each write is an explicit batch. lmdb's own batches reject a promise that nobody can handle
    // if the disk is full, which would end a program that runs Triad in its process.
    eventTurnBatching: false,
    encoding: "binary",
    keyEncoder: STATE_KEYS,
    mapSize: MAP_BYTES,
    noSubdir: false,
    overlappingSync,
    readOnly,
    noSync,
  });
}

interface TreeStats {
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

export function sizesOf(db: Database): StateSizes {
  const stats = db.getStats() as TreeStats & {
    readonly free: TreeStats;
    readonly entryCount: number;
    readonly pageSize: number;
    readonly lastPageNumber: number;
  };
  const pagesOf = (tree: TreeStats): number =>
    tree.treeBranchPageCount + tree.treeLeafPageCount + tree.overflowPages;
  const [all, metaPages] = [stats.lastPageNumber + 1, 2];
  return {
    leafBytes: stats.treeLeafPageCount * stats.pageSize,
    records: stats.entryCount,
    stateBytes: all * stats.pageSize,
    stateFreeBytes:
      Math.max(0, all - metaPages - pagesOf(stats) - pagesOf(stats.free)) * stats.pageSize,
  };
}
