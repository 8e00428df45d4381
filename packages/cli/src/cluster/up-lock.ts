/** Allows only one `up`, `dev` or `startTriad` at a time in a data directory. */
import { dirname } from "node:path";
import { TriadError } from "@triad/protocol/words";
import { makeDataFolder } from "../files/make-folder.ts";
import { takeProcessLock } from "../processes/process-lock.ts";

/** Takes the lock; disposing the returned value releases it. */
export function acquireDataDirLock(file: string): Disposable {
  makeDataFolder(dirname(file));
  return takeProcessLock(file, (pid) => {
    const who =
      pid === undefined
        ? "another process"
        : pid === process.pid
          ? "this process"
          : `process ${pid}`;
    const folder = dirname(dirname(file));
    return new TriadError(
      "TRIAD_CLUSTER_RUNNING",
      `${who} is already using the data directory ${folder}; stop it, or choose another folder`,
    );
  });
}
