/**
 * Identifies a process by its pid and its start time, because pids are reused. On Linux the start
 * time comes from /proc and includes the boot id; elsewhere `ps` reports it.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { hasSameStart, readProcessStart } from "@triad/coordinator/process-start";
import { TriadError } from "@triad/protocol/words";

export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque. Equal for the same process, different for a later process with the same pid. */
  readonly start: string;
  /** Only without /proc, where `start` depends on the time zone. */
  readonly utcStart?: string | undefined;
}

export const PROC_AVAILABLE: boolean = existsSync("/proc/self/stat");

function readProc(path: string): string | undefined {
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

/**
 * Signals exactly this process, and returns false if it is gone. Throws if it belongs to another
 * user, because waiting for its end would never succeed.
 */
export function signal(target: ProcessIdentity, name: NodeJS.Signals): boolean {
  if (!isAlive(target)) return false;
  try {
    process.kill(target.pid, name);
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EPERM")
      throw new TriadError(
        "TRIAD_CLUSTER_RUNNING",
        `process ${target.pid} of the cluster belongs to another user; run this command as that user`,
      );
    return false; // it ended between the check and the signal
  }
}

/** An environment variable that the process was started with. Undefined outside Linux. */
export const variableOf = (pid: number, name: string): string | undefined =>
  valueIn(readProc(`/proc/${pid}/environ`)?.split("\0") ?? [], name);

/** The variables that the process was started with. Empty outside Linux. */
export function readEnvironment(pid: number): ReadonlyMap<string, string> {
  const pairs = readProc(`/proc/${pid}/environ`)?.matchAll(/([^=\0]+)=([^\0]*)/g) ?? [];
  return new Map(Array.from(pairs, ([, name = "", value = ""]) => [name, value]));
}

/** The command line of the process's parent. Empty outside Linux. */
export function readParentCommand(pid: number): readonly string[] {
  const [, parent] = /^PPid:\s+(\d+)/m.exec(readProc(`/proc/${pid}/status`) ?? "") ?? [];
  return readProc(`/proc/${parent}/cmdline`)?.split("\0") ?? [];
}

const valueIn = (environment: readonly string[], name: string): string | undefined =>
  environment.find((line) => line.startsWith(`${name}=`))?.slice(name.length + 1);

/**
 * Finds live processes with `name=value` in their environment, except this one, and reads their
 * `roleName` variable. Finds none outside Linux.
 */
export function findByEnvironment(
  name: string,
  value: string,
  roleName: string,
): (ProcessIdentity & { readonly role: string })[] {
  if (!PROC_AVAILABLE) return [];
  const wanted = `${name}=${value}`;
  const found: (ProcessIdentity & { role: string })[] = [];
  for (const entry of readdirSync("/proc")) {
    if (!/^\d+$/.test(entry) || Number(entry) === process.pid) continue;
    const environment = readProc(`/proc/${entry}/environ`)?.split("\0");
    if (environment === undefined || !environment.includes(wanted)) continue;
    const identity = identityOf(Number(entry));
    const role = valueIn(environment, roleName) ?? "";
    if (identity !== undefined) found.push({ ...identity, role });
  }
  return found;
}
