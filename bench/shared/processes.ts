/**
 * Reads a process's processor time and memory from /proc. Linux only; elsewhere, the values are
 * NaN.
 */
import { readFileSync } from "node:fs";

/** The kernel's unit of processor time, the same on every Linux that Node supports. */
const TICKS_PER_SECOND = 100;
/**
 * The user and system time in /proc/<pid>/stat, counted after the process name, which can contain
 * spaces.
 */
const USER_TICKS = 11;
const SYSTEM_TICKS = 12;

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
  const stat = readProc(pid, "stat");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const ticks =
    Number(fields[USER_TICKS] ?? Number.NaN) + Number(fields[SYSTEM_TICKS] ?? Number.NaN);
  return (ticks * 1e6) / TICKS_PER_SECOND;
}

/** The same for the main thread alone. */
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

function statusMib(pid: number, field: string): number {
  return (
    Number(
      new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(readProc(pid, "status"))?.[1] ?? Number.NaN,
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
