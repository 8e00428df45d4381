/**
 * Measures the room on a coordinator's disk. All coordinators store the same, so equal disks fill
 * up together, and a full one can't even record a deletion.
 *
 * - S1: A reserve is kept for the tasks that run. Below it, the disk is short of room.
 * - S2: The state's file never shrinks, so its free pages count as room. The log can't use them, so
 *   half of the reserve must really be free.
 */
import { statfsSync } from "node:fs";
import type { DiskStatus } from "@triad/protocol";
import type { StateStore } from "./state-store.ts";

const MIB = 1024 * 1024;
const RESERVE_BYTES_DEFAULT = 512 * MIB;

export interface DiskFigures {
  readonly freeBytes: number;
  readonly reserveBytes: number;
  readonly stateBytes: number;
  readonly stateFreeBytes: number;
}

/** Follows S1 and S2. Negative below the reserve. */
export const roomOf = ({ freeBytes, reserveBytes, stateFreeBytes }: DiskFigures): number =>
  freeBytes + Math.min(stateFreeBytes - reserveBytes, -reserveBytes / 2);

export class DiskSpace {
  readonly totalBytes: number;
  private readonly folder: string;
  private readonly store: Pick<StateStore, "durableIndex" | "sizes">;
  private readonly reserveBytes: number;
  private measuredIndex = -1;
  private sizes = { stateBytes: 0, stateFreeBytes: 0 };
  figures: DiskFigures;

  /** @param reserveBytes by default, at most a quarter of the disk */
  constructor(
    folder: string,
    store: Pick<StateStore, "durableIndex" | "sizes">,
    reserveBytes?: number,
  ) {
    const { blocks, bsize } = statfsSync(folder);
    this.folder = folder;
    this.store = store;
    this.totalBytes = blocks * bsize;
    this.reserveBytes =
      reserveBytes ?? Math.min(RESERVE_BYTES_DEFAULT, Math.floor(this.totalBytes / 4));
    this.figures = this.measure();
  }

  measure(): DiskFigures {
    const { durableIndex } = this.store;
    if (durableIndex !== this.measuredIndex) this.sizes = this.store.sizes();
    this.measuredIndex = durableIndex;
    const { bavail, bsize } = statfsSync(this.folder);
    this.figures = { freeBytes: bavail * bsize, reserveBytes: this.reserveBytes, ...this.sizes };
    return this.figures;
  }

  /** In whole MiB, because a status is published less often while nothing in it changes. */
  get status(): DiskStatus {
    return {
      freeBytes: Math.floor(this.figures.freeBytes / MIB) * MIB,
      isFull: roomOf(this.figures) < 0,
    };
  }
}
