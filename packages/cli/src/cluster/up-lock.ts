/** Allows only one `up`, `dev` or `startTriad` at a time in a data directory. */
import { dirname, join } from "node:path";
import { isAlive, type ProcessIdentity } from "@triad/coordinator/process-identity";
import { isLockHeld, takeProcessLock } from "@triad/coordinator/process-lock";
import { TriadError } from "@triad/protocol/words";
import { readJson } from "../files/durable-file.ts";
import { makeDataFolder } from "../files/make-folder.ts";

/** Takes the lock; disposing the returned value releases it. */
export function acquireDataDirLock(path: string): Disposable {
  makeDataFolder(dirname(path));
  const olderPid = findOlderHolder(path);
  if (olderPid !== undefined) throw createInUseError(path, olderPid);
  return takeProcessLock(path, (pid) => createInUseError(path, pid));
}

export const isDataDirLocked = (path: string): boolean =>
  isLockHeld(path) || findOlderHolder(path) !== undefined;

/** The pid of a running process of release 1.1.0, whose lock is a folder at this path. */
function findOlderHolder(path: string): number | undefined {
  const holder = readJson(join(path, "holder.json")) as ProcessIdentity | undefined;
  return holder?.start !== undefined && isAlive(holder) ? holder.pid : undefined;
}

function createInUseError(path: string, pid: number | undefined): TriadError {
  const who =
    pid === undefined ? "another process" : pid === process.pid ? "this process" : `process ${pid}`;
  return new TriadError(
    "TRIAD_CLUSTER_RUNNING",
    `${who} is already using the data directory ${dirname(dirname(path))}; stop it, or choose another folder`,
  );
}
