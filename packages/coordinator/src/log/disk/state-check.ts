/**
 * Checks in a separate process whether the applied state can be read. lmdb's pages have no
 * checksums, and a damaged page can crash its reader in native code, without any message. After
 * such a crash, the next start runs this check first and refuses with an error code.
 *
 * K1: The file `state.opening` exists from before the state is opened until the coordinator is up.
 * If a start finds it, the previous start crashed in between, so the whole state is read before it
 * is opened. If the start is refused, the file stays, so that the next start checks again.
 * K2: A state that passes may still contain a record that was changed in place. Comparing states
 * between coordinators finds that (diverged.ts).
 */
import { spawnSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { messageOf, TriadError } from "@triad/protocol";

/**
 * Reading stops after this time, and the rest counts as undamaged, because a start must not take an
 * hour. This covers some ten gigabytes on an idle disk.
 */
const READ_MS_MAX = 30_000;
/**
 * The reader checks the time between records. If it takes this much longer, it is caught in a loop
 * of damaged pages.
 */
const GRACE_MS = 15_000;
const MARKER_FILE = "state.opening";

export interface StateReading {
  readonly records: number;
  /** False if the time was up before the end. */
  readonly complete: boolean;
  readonly problem?: string;
}

/**
 * Signals that damaged pages can cause. Any other end tells nothing about the state: the reader may
 * have run out of memory or been killed.
 */
const FAULTS: ReadonlySet<string> = new Set([
  "SIGSEGV",
  "SIGBUS",
  "SIGABRT",
  "SIGILL",
  "SIGFPE",
  "SIGTRAP",
]);

/**
 * Reads the state in `folder` and returns the result, or undefined if there is no state. `node` is
 * the program that runs the reader.
 * @throws TriadError TRIAD_STORE_CORRUPT if the state can't be read; TRIAD_STORE_UNREAD if the
 *   check itself failed
 */
export function checkState(
  folder: string,
  node: string = process.execPath,
): StateReading | undefined {
  if (!existsSync(`${folder}/data.mdb`)) return undefined;
  const suffix = import.meta.url.endsWith(".ts") ? "ts" : "js";
  const reader = fileURLToPath(new URL(`./state-reader.${suffix}`, import.meta.url));
  const { status, signal, stdout, error } = spawnSync(node, [reader, folder, String(READ_MS_MAX)], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
    timeout: READ_MS_MAX + GRACE_MS,
    killSignal: "SIGKILL",
  });
  if (signal !== null && FAULTS.has(signal))
    throw createCorruptError(folder, `a process that reads it crashes with ${signal}`);
  if (error !== undefined || status !== 0 || stdout === "") {
    const how =
      error?.message ??
      (signal === null
        ? `its process exited with code ${status}`
        : `its process was ended by ${signal}`);
    const message = `The check of the state in ${folder} failed: ${how}. The state may be intact; start again.`;
    throw new TriadError("TRIAD_STORE_UNREAD", message, { folder, how });
  }
  const reading = JSON.parse(stdout) as StateReading;
  if (reading.problem !== undefined) throw createCorruptError(folder, reading.problem);
  return reading;
}

/**
 * Converts lmdb errors that mean damage to TRIAD_STORE_CORRUPT, because lmdb's messages name
 * neither the file nor what to do.
 */
export function translateStoreError(folder: string, error: unknown): unknown {
  const message = error instanceof Error ? error.message : "";
  return /^MDB_(?:CORRUPTED|PAGE_NOTFOUND|INVALID|PANIC|VERSION_MISMATCH|BAD_\w+)\b/.test(message)
    ? createCorruptError(folder, message)
    : error;
}

export const isDamage = (error: unknown): error is TriadError =>
  error instanceof TriadError && error.code === "TRIAD_STORE_CORRUPT";

/** The error of a failed write to the state: TRIAD_STORE_FAILED, unless it means damage. */
export function translateWriteError(folder: string, cause: unknown): TriadError {
  const error = translateStoreError(folder, cause);
  if (error instanceof TriadError) return error;
  const message = `A write or sync to disk failed in ${folder}: ${messageOf(cause)}`;
  return new TriadError("TRIAD_STORE_FAILED", message, undefined, { cause });
}

/** lmdb gives the reason for a failed commit as a promise, whose rejection would end the process. */
export async function readCommitError(error: unknown): Promise<unknown> {
  try {
    await Object(error).commitError;
    return error;
  } catch (reason) {
    return reason;
  }
}

function createCorruptError(folder: string, why: string): TriadError {
  return new TriadError(
    "TRIAD_STORE_CORRUPT",
    `The applied state in ${folder} is damaged: ${why}. Replace this coordinator, or restore a backup if it is the only one. Do not repair the file by hand.`,
    { folder, why },
  );
}

/**
 * The marker file that exists while a coordinator starts, and so reveals a crash during the start
 * (K1).
 */
export class OpeningMark {
  readonly #file: string;
  /** Whether the previous start crashed before the coordinator was up. */
  readonly left: boolean;

  constructor(dataDir: string) {
    this.#file = `${dataDir}/${MARKER_FILE}`;
    this.left = existsSync(this.#file);
  }

  /**
   * Not synced. The file survives a crash in native code, and after a power failure it is not
   * needed.
   */
  set(): void {
    writeFileSync(
      this.#file,
      "This coordinator is starting, or crashed while it started. In that case, the next start checks the state first.\n",
    );
  }

  clear(): void {
    rmSync(this.#file, { force: true });
  }
}
