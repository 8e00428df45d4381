/** Allows only one coordinator per data folder. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { TriadError } from "@triad/protocol";
import { takeProcessLock } from "./process-lock.ts";

export interface DataDirLock {
  /** The last process that held the lock ended without releasing it. */
  readonly wasLeft: boolean;
  release(): void;
}

/**
 * Locks the folder for this process. Throws TRIAD_DATA_DIR_LOCKED if a running process holds it,
 * including this one.
 */
export function lockDataDir(folder: string): DataDirLock {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const lock = takeProcessLock(join(folder, "lock"), (pid) => {
    const who = pid === undefined ? "Another coordinator" : `Another coordinator (pid ${pid})`;
    const message = `${who} is using ${folder}. Stop it, or use another folder.`;
    return new TriadError("TRIAD_DATA_DIR_LOCKED", message, { folder, pid });
  });
  return { wasLeft: lock.wasLeft, release: () => lock[Symbol.dispose]() };
}
