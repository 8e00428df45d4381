/**
 * Allows only one coordinator per data folder. Node has no flock, so the holder writes a file that
 * names its process. If that process is gone (kill -9, power failure), the file is ignored.
 *
 * - Each process writes its own file first and then looks for others. Of two that start at the same
 *   time, the later writer sees the earlier one, so both can never hold the lock. Both may be
 *   refused; the supervisor then tries again.
 * - A process is identified by pid, start time and the machine's boot id, because pids are reused.
 * - This only works between processes that see each other's pids. Two containers that share a
 *   volume do not, so give each its own.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { TriadError } from "@triad/protocol";
import { hasSameStart, readProcessStart } from "./process-start.ts";

const HAS_PROC = existsSync("/proc/self/stat");
const LOCK_NAME = /^lock-[0-9]+-[0-9a-z]+\.json$/;

interface Holder {
  readonly pid: number;
  readonly startTime: string;
  /** Only without /proc. */
  readonly utcStart?: string | undefined;
  readonly boot: string;
}

export interface DataDirLock {
  /** The last process that held the lock ended without releasing it. */
  readonly wasLeft: boolean;
  release(): void;
}

/** When the process started, in ticks since the boot. Undefined if there is no such process. */
function readStartTicks(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The process name in parentheses may contain any character, so count from the last
    // parenthesis. Field 3 is the state, field 22 the start time.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return fields[0] === "Z" ? undefined : fields[19];
  } catch {
    return undefined;
  }
}

const isAlive = ({ pid, startTime: start, utcStart }: Holder): boolean =>
  HAS_PROC ? readStartTicks(pid) === start : hasSameStart(pid, { start, utcStart });

function readBootId(): string {
  try {
    return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    return "";
  }
}

function isHolder(value: unknown): value is Holder {
  if (typeof value !== "object" || value === null) return false;
  return (
    "pid" in value &&
    Number.isSafeInteger(value.pid) &&
    "startTime" in value &&
    typeof value.startTime === "string" &&
    "boot" in value &&
    typeof value.boot === "string"
  );
}

type LockFile = { readonly kind: "live"; readonly pid: number } | { readonly kind: "stale" };

function readLockFile(path: string, boot: string): LockFile {
  let holder: unknown;
  try {
    holder = JSON.parse(readFileSync(path, "utf8"));
  } catch {
    // The file was removed since it was listed, or half written by a process that died. A living
    // owner looks at the other files only after its own is complete.
    holder = undefined;
  }
  if (!isHolder(holder) || holder.boot !== boot) return { kind: "stale" };
  return isAlive(holder) ? { kind: "live", pid: holder.pid } : { kind: "stale" };
}

/**
 * Locks the folder for this process. Throws TRIAD_DATA_DIR_LOCKED if a running process holds it,
 * including this one.
 */
export function lockDataDir(folder: string): DataDirLock {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const boot = readBootId();
  const startFromPs = HAS_PROC ? undefined : readProcessStart(process.pid);
  const startTime = startFromPs?.start ?? readStartTicks(process.pid) ?? "";
  const ownFileName = `lock-${process.pid}-${startTime.replace(/[^0-9a-z]/gi, "").toLowerCase() || "0"}.json`;
  const ownPath = join(folder, ownFileName);
  const release = (): void => {
    try {
      unlinkSync(ownPath);
    } catch (error) {
      if (!(error instanceof Error && "code" in error && error.code === "ENOENT")) throw error;
    }
  };
  try {
    writeFileSync(
      ownPath,
      `${JSON.stringify({ pid: process.pid, startTime, utcStart: startFromPs?.utcStart, boot } satisfies Holder)}\n`,
      { flag: "wx", mode: 0o600 },
    );
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EEXIST")
      throw createLockedError(folder, process.pid);
    throw error;
  }
  const stale: string[] = [];
  for (const name of readdirSync(folder)) {
    if (name === ownFileName || !LOCK_NAME.test(name)) continue;
    const lockFile = readLockFile(join(folder, name), boot);
    if (lockFile.kind === "live") {
      release();
      throw createLockedError(folder, lockFile.pid);
    }
    stale.push(join(folder, name));
  }
  for (const path of stale) {
    try {
      unlinkSync(path);
    } catch {
      // Another process removed it first.
    }
  }
  return { release, wasLeft: stale.length > 0 };
}

function createLockedError(folder: string, pid: number): TriadError {
  return new TriadError(
    "TRIAD_DATA_DIR_LOCKED",
    `Another coordinator (pid ${pid}) is using ${folder}. Stop it, or use another folder.`,
    {
      folder,
      pid,
    },
  );
}
