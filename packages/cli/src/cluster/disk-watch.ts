/**
 * Detects that a starting cluster has no disk space. On a full disk its processes die one after
 * another, and neither the state file nor the logs can record why. Without this check, `up` would
 * wait until its timeout and report no reason.
 */
import { statfsSync } from "node:fs";

/** With less free space, neither a state file nor a log line can be written. */
const ROOM_BYTES_MIN = 64 * 1024;
/** Trimming a log or removing a copy frees space again, so only a lasting shortage counts. */
const FULL_MS = 3_000;

export class DiskWatch {
  readonly #folder: string;
  readonly #freeBytes: (folder: string) => number;
  #fullSinceMs: number | undefined;

  constructor(folder: string, freeBytes: (folder: string) => number = freeBytesOf) {
    this.#folder = folder;
    this.#freeBytes = freeBytes;
  }

  isFull(nowMs: number = performance.now()): boolean {
    if (this.#freeBytes(this.#folder) >= ROOM_BYTES_MIN) this.#fullSinceMs = undefined;
    else this.#fullSinceMs ??= nowMs;
    return this.#fullSinceMs !== undefined && nowMs - this.#fullSinceMs >= FULL_MS;
  }
}

function freeBytesOf(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}
