/**
 * Reads a process's processor time and memory from /proc. Linux only; elsewhere, the values are
 * NaN.
 */
import { readdirSync, readFileSync } from "node:fs";

/** The kernel's unit of processor time, the same on every Linux that Node supports. */
const TICKS_PER_SECOND = 100;
/**
 * The user and system time in /proc/<pid>/stat, counted after the process name, which can contain
 * spaces.
 */
const USER_TICKS = 11;
/** The same pair for the children that have ended. */
const CHILDREN_USER_TICKS = 13;
const PARENT_PID = 1;

/**
 * A process of the cluster and its name in tables: `leader`, `follower c1`, `worker w2`, `nats`.
 */
export interface NamedProcess {
  readonly name: string;
  readonly pid: number;
}

/**
 * The processor time of all threads since the process started, in microseconds. NaN if the process
 * has ended.
 */
export function cpuUs(pid: number): number {
  return readTimeUs(pid, USER_TICKS);
}

/** The processor time of the process's children that have ended, in microseconds. */
export function endedChildrenUs(pid: number): number {
  return readTimeUs(pid, CHILDREN_USER_TICKS);
}

export function listChildren(parent: number): readonly number[] {
  return readdirSync("/proc")
    .map(Number)
    .filter((pid) => pid > 0 && Number(readStat(pid)[PARENT_PID]) === parent);
}

/** Adds the user time in this field and the system time in the next one. */
function readTimeUs(pid: number, field: number): number {
  const [user, system] = readStat(pid).slice(field);
  return ((Number(user) + Number(system)) * 1e6) / TICKS_PER_SECOND;
}

function readStat(pid: number): readonly string[] {
  const stat = readProc(pid, "stat");
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

/** The processor time of the main thread alone, in microseconds. */
export function mainThreadUs(pid: number): number {
  return Number.parseInt(readProc(pid, "schedstat"), 10) / 1_000;
}

/** The resident memory in MiB. */
export function rssMib(pid: number): number {
  return statusMib(pid, "VmRSS");
}

/** The most resident memory that the process has had, in MiB. */
export function peakRssMib(pid: number): number {
  return statusMib(pid, "VmHWM");
}

/** The resident memory in MiB without the pages of files, which the kernel can reclaim. */
export function anonymousMib(pid: number): number {
  return statusMib(pid, "RssAnon");
}

/** The resident memory in MiB, with each shared page divided among the processes that use it. */
export function proportionalMib(pid: number): number {
  return statusMib(pid, "Pss", "smaps_rollup");
}

function statusMib(pid: number, field: string, file = "status"): number {
  return (
    Number(
      new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(readProc(pid, file))?.[1] ?? Number.NaN,
    ) / 1024
  );
}

/** Reads a value of each process, by name. */
export function byName(
  processes: readonly NamedProcess[],
  read: (pid: number) => number,
): Record<string, number> {
  return Object.fromEntries(processes.map(({ name, pid }) => [name, read(pid)]));
}

function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
