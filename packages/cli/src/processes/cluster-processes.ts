/** Signals the processes of a cluster, and finds them by what they were started with. */

import { readdirSync } from "node:fs";
import {
  identityOf,
  isAlive,
  PROC_AVAILABLE,
  type ProcessIdentity,
  readProc,
} from "@triad/coordinator/process-identity";
import { TriadError } from "@triad/protocol/words";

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
