/**
 * Writes files atomically: to a temporary file beside the target, synced if asked for, then renamed
 * over it.
 */
import {
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { TriadError } from "@triad/protocol/words";
import { makeFolder } from "./make-folder.ts";

export interface WriteOptions {
  /** If true, the file survives a power cut once the write returns. */
  readonly sync: boolean;
  readonly mode?: number;
}

export function writeFileAtomically(file: string, text: string, options: WriteOptions): void {
  const folder = dirname(file);
  makeFolder(folder);
  const beside = `${file}.${process.pid}.new`;
  try {
    const handle = openSync(beside, "w", options.mode ?? 0o644);
    try {
      // writeFileSync repeats short writes. On a nearly full disk, a single write may store only a
      // part and still succeed.
      writeFileSync(handle, text);
      if (options.sync) fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
    renameSync(beside, file);
  } catch (error) {
    rmSync(beside, { force: true });
    throw error;
  }
  if (options.sync) syncFolder(folder);
}

/** Makes files that were created or renamed in the folder survive a power cut. */
export function syncFolder(folder: string): void {
  const handle = openSync(folder, "r");
  try {
    fsyncSync(handle);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EPERM") throw cause;
    throw new TriadError(
      "TRIAD_NOT_AVAILABLE",
      `this system can't sync the folder ${folder}, so a power cut could lose data; on Windows, run Triad in WSL`,
      { folder },
      { cause },
    );
  } finally {
    closeSync(handle);
  }
}

/** The file does not exist, is a folder, or has an impossible name. */
const NO_FILE: ReadonlySet<unknown> = new Set(["ENOENT", "ENOTDIR", "EISDIR", "ENAMETOOLONG"]);

/**
 * The file's JSON. Undefined if the file is missing, or not valid JSON because a power cut
 * truncated it.
 */
export function readJson(file: string): unknown {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if (error instanceof Error && "code" in error && NO_FILE.has(error.code)) return undefined;
    throw error;
  }
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
