/**
 * Runs a coordinator as a process: starts it, stops it on a signal, and ends the process after a
 * fatal error.
 */
import { type ErrorCode, TriadError, untilStopped, withUniqueKeys } from "@triad/protocol";
import { pino } from "pino";
import type { CoordinatorOptions } from "./config.ts";
import { translateStoreError } from "./log/disk/state-check.ts";
import { stateFolder } from "./log/disk/state-folder.ts";
import { startCoordinator } from "./node.ts";

export type { CoordinatorOptions, CoordinatorPeer } from "./config.ts";
export { LocalNats } from "./nats/local-nats.ts";
export {
  type JoinedCluster,
  type JoinOptions,
  joinCluster,
  mustJoin,
  readJoined,
} from "./node/joining.ts";
export { assertServed } from "./node/open-folder.ts";
export { type CoordinatorNode, startCoordinator } from "./node.ts";

/** Exit code after a fatal error. Not 0, so that a supervisor restarts the process. */
const FATAL_EXIT = 70;

/**
 * Runs until SIGTERM or SIGINT, then resolves with 0. Throws TriadError if it can't start. A later
 * fatal error (disk, diverged state) ends the process immediately, before it can send anything
 * wrong.
 */
export async function runCoordinatorProcess(options: CoordinatorOptions): Promise<number> {
  const base = { id: options.id, pid: process.pid };
  const hooks = { streamWrite: withUniqueKeys };
  const log = pino(
    { level: options.logLevel ?? "info", base, hooks },
    pino.destination({ sync: true }),
  );
  const end = (error: Error, unnamed: ErrorCode): void => {
    const named = translateStoreError(stateFolder(options.dataDir), error);
    const code = named instanceof TriadError ? named.code : unnamed;
    log.fatal(
      { code, error: named instanceof Error ? named.message : error.message, stack: error.stack },
      "fatal error: this coordinator stops",
    );
    process.exit(FATAL_EXIT);
  };
  const onFatal = (error: Error): void => end(error, "TRIAD_STORE_FAILED");
  // A bug, or a damaged page in the state. Data in memory may be inconsistent now.
  process.on("uncaughtException", (error) => end(error, "TRIAD_INTERNAL"));
  const stopped = untilStopped(process, ["SIGTERM", "SIGINT"]);
  const removed = Promise.withResolvers<"removed">();
  const node = await startCoordinator(options, {
    log,
    onFatal,
    onRemoved: () => removed.resolve("removed"),
  });
  const signal = await Promise.race([stopped, removed.promise]);
  log.info({ signal }, "stopping");
  await node.stop();
  if (signal !== "removed") return 0;
  throw new TriadError(
    "TRIAD_COORDINATOR_REMOVED",
    `${options.id} was removed from the cluster; ${options.dataDir} can't be used again, and may be deleted. To bring the machine back, join with an empty folder.`,
  );
}
