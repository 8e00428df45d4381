/**
 * Opens a coordinator's data folder. After a crash during start-up, the stored state is first
 * checked for damage in another process.
 */

import { existsSync } from "node:fs";
import { SERVED_LEVEL_MIN } from "@triad/protocol";
import type { NodeClock } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { CoordinatorOptions } from "../config.ts";
import { heldTooLow } from "../leader/cluster-status/level-keeper.ts";
import { type DataDir, openDataDir } from "../log/disk/data-dir.ts";
import { readIdentity } from "../log/disk/identity.ts";
import { checkState, isDamage } from "../log/disk/state-check.ts";
import { nextStateFolder, stateFolder } from "../log/disk/state-folder.ts";
import { readCheckpoint } from "../log/disk/state-store.ts";
import { NodeDisk } from "../log/disk/wal/wal-disk-node.ts";
import { createConfState } from "../raft/types.ts";
import { endJoining } from "./joining.ts";

/**
 * Call this after a start that ended without a message. Reads the state in another process first,
 * where a damaged page can do no harm.
 */
export function checkStates(dataDir: string, logBase: number, log: Logger): void {
  const check = (folder: string): void => {
    const reading = checkState(folder);
    if (reading !== undefined)
      log.warn(
        { folder, ...reading },
        "the last start crashed, so the applied state was checked; no damage was found",
      );
  };
  check(stateFolder(dataDir));
  // A received state is opened only if the log begins after the current one. Otherwise it is
  // removed without being read.
  if ((readCheckpoint(stateFolder(dataDir))?.index ?? 0) < logBase) check(nextStateFolder(dataDir));
}

/**
 * Refuses a folder whose feature level is too low for this version, if `--hold-level` forbids
 * raising it. Nothing in the folder is changed.
 */
export function assertServed({
  dataDir,
  holdLevel,
}: Pick<CoordinatorOptions, "dataDir" | "holdLevel">): void {
  const identity =
    holdLevel === true && existsSync(dataDir) ? readIdentity(new NodeDisk(), dataDir) : undefined;
  if (identity !== undefined && (identity.level ?? 0) < SERVED_LEVEL_MIN)
    throw heldTooLow(identity.level ?? 0, dataDir);
}

/** Opens the folder. A damaged log is repaired first, if that loses nothing (log-repair.ts). */
export async function openFolder(
  options: CoordinatorOptions,
  clock: NodeClock,
  onFatal: (error: Error) => void,
  log: Pick<Logger, "warn">,
): Promise<DataDir> {
  assertServed(options);
  const { dataDir } = options;
  const repair = async (): Promise<boolean> =>
    (await import("../log/disk/log-repair.ts")).repairLog(dataDir);
  // A crash has interrupted a repair.
  if (existsSync(`${dataDir}/log.next`)) await repair();
  try {
    return openIntactFolder(options, clock, onFatal);
  } catch (error) {
    if (!isDamage(error) || !(await repair())) throw error;
    log.warn(
      { damage: error.details },
      "the log was damaged, and is repaired; no data is lost, but check the disk",
    );
    return openIntactFolder(options, clock, onFatal);
  }
}

function openIntactFolder(
  options: CoordinatorOptions,
  clock: NodeClock,
  onFatal: (error: Error) => void,
): DataDir {
  const { cluster, node, raftId } = options;
  const voters = [...(options.firstVoters ?? options.peers.map((peer) => peer.raftId))].sort(
    (a, b) => a - b,
  );
  const confState = createConfState(voters);
  const opened = openDataDir({
    disk: new NodeDisk({ mayBlock: options.mayBlock === true }),
    folder: options.dataDir,
    cluster,
    node,
    schedule: (afterMs, run) => clock.schedule(afterMs, run),
    onFatal,
    ...(options.logSegmentBytes === undefined ? {} : { segmentBytes: options.logSegmentBytes }),
    bootstrap: options.bootstrap
      ? { cluster, node, raftId, confState, level: SERVED_LEVEL_MIN }
      : undefined,
  });
  endJoining(options.dataDir);
  return opened;
}
