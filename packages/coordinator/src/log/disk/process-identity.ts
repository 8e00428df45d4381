/**
 * Identifies a process by its pid and its start time, because pids are reused. On Linux the start
 * time comes from /proc and includes the boot id; elsewhere `ps` reports it.
 */
import { existsSync, readFileSync } from "node:fs";
import { hasSameStart, readProcessStart } from "./process-start.ts";

export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque. Equal for the same process, different for a later process with the same pid. */
  readonly start: string;
  /** Only without /proc, where `start` depends on the time zone. */
  readonly utcStart?: string | undefined;
}

export const PROC_AVAILABLE: boolean = existsSync("/proc/self/stat");

export function readProc(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined; // the process is gone or belongs to another user: not ours in either case
  }
}

const bootId: string = PROC_AVAILABLE
  ? (readProc("/proc/sys/kernel/random/boot_id") ?? "").trim()
  : "";

/**
 * Its start in /proc. Undefined if no process has that pid. A zombie counts as ended: only
 * its parent has not collected it yet.
 */
export function startOf(pid: number): string | undefined {
  const stat = readProc(`/proc/${pid}/stat`);
  if (stat === undefined) return undefined;
  // The command's name stands in brackets and may contain spaces and brackets itself, so the fields
  // start after the last bracket.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  // A killed process shows as a zombie as soon as its main thread has ended. Its ports and locks
  // stay until the last thread has.
  const hasEnded = fields[0] === "X" || (fields[0] === "Z" && Number(fields[17]) <= 1);
  const startTicks = fields[19]; // field 22 of proc(5); the list starts at field 3
  return hasEnded || startTicks === undefined ? undefined : `${bootId}:${startTicks}`;
}

export function identityOf(pid: number): ProcessIdentity | undefined {
  if (!PROC_AVAILABLE) {
    const started = readProcessStart(pid);
    return started && { pid, ...started };
  }
  const start = startOf(pid);
  return start === undefined ? undefined : { pid, start };
}

export function isAlive(process: ProcessIdentity): boolean {
  return PROC_AVAILABLE
    ? startOf(process.pid) === process.start
    : hasSameStart(process.pid, process);
}
