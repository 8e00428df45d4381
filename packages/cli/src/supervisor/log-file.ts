/**
 * Logs of child processes: opens and rotates them, also while the process writes, and finds the
 * last error in them.
 */
import {
  closeSync,
  copyFileSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { makeFolder } from "../files/make-folder.ts";

/** A process's logs take at most twice this on disk, plus what is written between two checks. */
export const LOG_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * Returns a descriptor to append to. A file above the limit is first renamed to `<file>.1`,
 * replacing the one before.
 */
export function openLog(file: string, bytesMax: number = LOG_BYTES_MAX): number {
  makeFolder(dirname(file));
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size > bytesMax) renameSync(file, `${file}.1`);
  return openSync(file, "a", 0o640);
}

/** How often the size of the logs is checked. */
export const LOG_LOOK_MS = 5_000;

/**
 * Rotates a log while its process keeps writing. The process holds an open descriptor, so the file
 * is copied and truncated instead of renamed. Lines written in the microseconds between the two are
 * lost. The alternative, a pipe through the supervisor, would lose all logging if the supervisor
 * died.
 */
export function rotateLog(file: string, bytesMax: number = LOG_BYTES_MAX): boolean {
  if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) <= bytesMax) return false;
  const aside = `${file}.1`;
  copyFileSync(file, aside);
  appendSince(file, aside, statSync(aside).size);
  truncateSync(file, 0);
  return true;
}

/** Adds what was written while the copy was made. */
function appendSince(file: string, aside: string, from: number): void {
  const more = Buffer.alloc(Math.max(0, statSync(file).size - from));
  if (more.length === 0) return;
  const [source, target] = [openSync(file, "r"), openSync(aside, "a")];
  try {
    writeSync(target, more, 0, readSync(source, more, 0, more.length, from));
  } finally {
    closeSync(source);
    closeSync(target);
  }
}

/** How much of a log's end is searched for the cause of a death. */
const TAIL_BYTES = 16 * 1024;

/** The last line with a TRIAD_ code, else the last line. Undefined for an empty log. */
export function readLastError(file: string): string | undefined {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0) return undefined;
  const handle = openSync(file, "r");
  try {
    const tail = Buffer.alloc(Math.min(size, TAIL_BYTES));
    readSync(handle, tail, 0, tail.length, size - tail.length);
    const lines = tail
      .toString("utf8")
      .split("\n")
      .map(plain)
      .filter((line) => line !== "");
    return lines.findLast((line) => /\bTRIAD_[A-Z_]+/.test(line)) ?? lines.at(-1);
  } finally {
    closeSync(handle);
  }
}

/** The message of a pino line; any other line unchanged. */
function plain(line: string): string {
  if (!line.startsWith("{")) return line.trim();
  try {
    const entry = JSON.parse(line) as { msg?: unknown };
    return typeof entry.msg === "string" ? entry.msg : line;
  } catch {
    return line;
  }
}
