/**
 * Repairs the log of a cluster's only coordinator, which has no peer to get its data from. If the
 * state has applied everything that is damaged, a new log begins after the state's last entry.
 *
 *     log.part    the new log, while it is written
 *     log.next    the complete new log, which replaces `log`, also after a crash
 */
import { existsSync, renameSync, rmSync } from "node:fs";
import { createConfState } from "../../raft/types.ts";
import { keys } from "../../rules/state/records/keys.ts";
import { lockDataDir } from "./data-dir-lock.ts";
import { type Identity, readIdentity } from "./identity.ts";
import { recoverStates, stateFolder } from "./state-folder.ts";
import { type AppliedMark, readCheckpoint, readRecord } from "./state-store.ts";
import { WriteAheadLog } from "./wal/wal.ts";
import { NodeDisk } from "./wal/wal-disk-node.ts";
import { type LogTail, salvageLog } from "./wal/wal-salvage.ts";

const disk = new NodeDisk();

interface SalvagedLog extends LogTail {
  readonly applied: AppliedMark;
}

/** What the state lacks of a damaged log. Undefined if that is lost, or if there are peers. */
export function salvageSoleLog(
  log: string,
  state: string,
  identity: Identity,
): SalvagedLog | undefined {
  const applied = readCheckpoint(state);
  if (applied === undefined) return undefined;
  const members = readRecord(state, keys.members)?.members.map(({ raftId }) => raftId);
  // A coordinator that is joining may know only of the one that it joins.
  const isAlone = (members ?? identity.confState.voters).every((id) => id === identity.raftId);
  const tail = isAlone ? salvageLog(disk, log, applied.index) : undefined;
  // Any other type of entry adds a peer.
  return tail?.entries.every(({ type }) => type === "EntryNormal")
    ? { entries: tail.entries, term: Math.max(tail.term, applied.term), applied }
    : undefined;
}

/** Returns whether the folder has an intact log now. Otherwise the log is as it was. */
export async function repairLog(dataDir: string): Promise<boolean> {
  const lock = lockDataDir(dataDir);
  try {
    const identity = readIdentity(disk, dataDir);
    if (identity === undefined) return false;
    const [log, part, next] = [`${dataDir}/log`, `${dataDir}/log.part`, `${dataDir}/log.next`];
    if (!existsSync(next)) {
      recoverStates(dataDir, identity.level);
      const salvaged = salvageSoleLog(log, stateFolder(dataDir), identity);
      if (salvaged === undefined) return false;
      await writeLog(part, identity, salvaged);
      renameSync(part, next);
      disk.syncFolder(dataDir);
    }
    rmSync(log, { recursive: true, force: true });
    renameSync(next, log);
    disk.syncFolder(dataDir);
    return true;
  } finally {
    lock.release();
  }
}

function writeLog(
  folder: string,
  { raftId }: Identity,
  { entries, term, applied }: SalvagedLog,
): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  disk.makeFolder(folder);
  return new Promise((resolve, reject) => {
    const confState = createConfState([raftId]);
    const log = WriteAheadLog.open({ disk, folder, confState, bootstrap: true, onFatal: reject });
    const snapshot = { ...applied, confState, data: new Uint8Array(0) };
    const hardState = { term, vote: 0, commit: applied.index };
    log.append({ entries, hardState, snapshot }, (error) => {
      log.close().then(() => (error === null ? resolve() : reject(error)), reject);
    });
  });
}
