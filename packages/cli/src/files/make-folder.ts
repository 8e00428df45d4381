/**
 * Like `mkdir -p`. Node's recursive mkdir loops forever if an existing parent folder reports ENOENT
 * for a new folder, as /proc does. This function throws instead.
 */
import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf, TriadError } from "@triad/protocol/words";

export function makeFolder(folder: string, mode = 0o777): void {
  try {
    mkdirSync(folder, { mode });
  } catch (error) {
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code === "EEXIST" && statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true)
      return;
    if (code !== "ENOENT" || existsSync(dirname(folder))) throw error;
    makeFolder(dirname(folder), mode);
    makeFolder(folder, mode);
  }
}

/** For a folder that the user chose to keep data in. @throws TriadError TRIAD_UP_FAILED */
export function makeDataFolder(folder: string, mode?: number): void {
  try {
    makeFolder(folder, mode);
  } catch (cause) {
    const message = `the data directory can't be written: ${messageOf(cause)}; choose another folder, or let this user write to it`;
    throw new TriadError("TRIAD_UP_FAILED", message, undefined, { cause });
  }
}
