/**
 * A lock between processes. Node has no flock, so the holder writes a file `PATH-PID-START.json`
 * that names its process. If that process is gone (kill -9, power failure), the file is ignored.
 *
 * - Each process writes its own file first and then looks for others. Of two that start at the same
 *   time, the later writer sees the earlier one, so both can never hold the lock. Each may see the
 *   other, so they try again, after a time that depends on their pids.
 * - This only works between processes that see each other's pids. Two containers that share a
 *   volume do not, so give each its own.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { identityOf, isAlive, PROC_AVAILABLE, type ProcessIdentity } from "./process-identity.ts";

const TRIES_MAX = 5;
const BACKOFF_MS_MAX = 20;
const FILE_ENDING = /^-[0-9]+-[0-9a-z]+\.json$/;

/** The content of a file. The coordinators of all releases read it. */
interface Holder {
  readonly pid: number;
  readonly startTime: string;
  /** Only without /proc. */
  readonly utcStart?: string | undefined;
  /** Empty without /proc. */
  readonly boot: string;
}

export interface ProcessLock extends Disposable {
  /** The last process that held the lock ended without releasing it. */
  readonly wasLeft: boolean;
}

/**
 * Takes the lock; disposing the returned value releases it. The parent folder must exist.
 * @param busy creates the error for a lock that is held, also by this process
 */
export function takeProcessLock(
  path: string,
  busy: (pid: number | undefined) => Error,
): ProcessLock {
  const self = toHolder(identityOf(process.pid) ?? { pid: process.pid, start: "" });
  const start = self.startTime.replace(/[^0-9a-z]/gi, "").toLowerCase() || "0";
  const ownFile = join(dirname(path), `${basename(path)}-${self.pid}-${start}.json`);
  const release = (): void => rmSync(ownFile, { force: true });
  for (let tries = 1; ; tries++) {
    if (!createFile(ownFile, self)) throw busy(process.pid);
    const others = listFiles(path).filter((file) => file !== ownFile);
    const holder = findLiveHolder(others);
    // An earlier holder has removed this process's file if it saw it half written.
    if (holder === undefined && existsSync(ownFile)) {
      for (const file of others) rmSync(file, { force: true });
      return { wasLeft: others.length > 0, [Symbol.dispose]: release };
    }
    release();
    if (tries === TRIES_MAX) throw busy(holder?.pid);
    const backoffMs = self.pid % (BACKOFF_MS_MAX - tries);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, backoffMs);
  }
}

export function isLockHeld(path: string): boolean {
  return existsSync(dirname(path)) && findLiveHolder(listFiles(path)) !== undefined;
}

/** False if the file exists. */
function createFile(file: string, holder: Holder): boolean {
  try {
    writeFileSync(file, `${JSON.stringify(holder)}\n`, { flag: "wx", mode: 0o600 });
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EEXIST") return false;
    rmSync(file, { force: true }); // A full disk leaves an empty file.
    throw error;
  }
}

function listFiles(path: string): readonly string[] {
  const [folder, prefix] = [dirname(path), basename(path)];
  return readdirSync(folder)
    .filter((name) => name.startsWith(prefix) && FILE_ENDING.test(name.slice(prefix.length)))
    .map((name) => join(folder, name));
}

const findLiveHolder = (files: readonly string[]): Holder | undefined =>
  files.map(readHolder).find((holder) => holder !== undefined && isAlive(toIdentity(holder)));

function readHolder(file: string): Holder | undefined {
  let holder: Partial<Holder> | null;
  try {
    holder = JSON.parse(readFileSync(file, "utf8"));
  } catch {
    // The file was removed since it was listed, or it is half written. A living owner looks at the
    // other files only after its own is complete.
    return undefined;
  }
  const isValid =
    Number.isSafeInteger(holder?.pid) &&
    typeof holder?.startTime === "string" &&
    typeof holder.boot === "string";
  return isValid ? (holder as Holder) : undefined;
}

function toHolder({ pid, start, utcStart }: ProcessIdentity): Holder {
  const [boot = "", startTime = ""] = PROC_AVAILABLE ? start.split(":") : ["", start];
  return { pid, startTime, utcStart, boot };
}

function toIdentity({ pid, startTime, utcStart, boot }: Holder): ProcessIdentity {
  return { pid, start: PROC_AVAILABLE ? `${boot}:${startTime}` : startTime, utcStart };
}
