/**
 * Manages the folders of the applied state, and replaces one state with another such that a crash
 * at any point leaves one of them intact.
 *
 *     state           the applied state
 *     state.next      a received state, complete, checked and synced, that will replace it
 *     state.old       the replaced state
 *
 * F1: `state.next` appears by a single rename.
 * F2: The log restarts after the new state's index before that state replaces `state`. At a start,
 * `state.next` is therefore used if, and only if, the log begins after the last entry applied to
 * `state`.
 */
import { existsSync, renameSync, rmSync } from "node:fs";
import { FEATURE_LEVEL, TriadError } from "@triad/protocol";
import { keys } from "../../rules/state/records/keys.ts";
import { loadMigrations } from "../load-migrations.ts";
import { assertLooksSound } from "./lmdb-file.ts";
import { type AppliedMark, readCheckpoint, readRecord } from "./state-store.ts";
import { NodeDisk } from "./wal/wal-disk-node.ts";

const disk = new NodeDisk();

export const stateFolder = (dataDir: string): string => `${dataDir}/state`;
export const nextStateFolder = (dataDir: string): string => `${dataDir}/state.next`;
const oldStateFolder = (dataDir: string): string => `${dataDir}/state.old`;

/**
 * The applied state ends before the log begins. The entries in between are lost on this machine.
 */
export function corruptState(folder: string, applied: number, firstIndex: number): TriadError {
  return new TriadError(
    "TRIAD_STORE_CORRUPT",
    `The applied state next to ${folder} ends at entry ${applied}, but the log begins at entry ${firstIndex}. The entries between are lost, ` +
      "so this coordinator must not vote or answer. If the state folder was removed by hand, put it back. Otherwise replace this coordinator, " +
      "or restore a backup if it is the only one.",
    { folder, applied, firstIndex },
  );
}

/**
 * Called at a start, before anything reads the states. Prepares the files of an older release,
 * whatever state a power failure left them in.
 * @param level the feature level in the folder's identity
 */
export function recoverStates(dataDir: string, level: number = 0): void {
  if (level >= FEATURE_LEVEL) return;
  prepareOldState(stateFolder(dataDir), "settleSyncs");
  prepareOldState(nextStateFolder(dataDir), "acceptCopy"); // Complete because of F1.
}

function prepareOldState(folder: string, how: "settleSyncs" | "acceptCopy"): void {
  if (!existsSync(`${folder}/data.mdb`)) return;
  assertLooksSound(folder);
  loadMigrations()[how](folder);
}

/** The feature level of a state. The state must not be open. */
export function levelIn(folder: string): number {
  return readRecord(folder, keys.level)?.level ?? 0;
}

/** Marks a received and synced folder as the next state. */
export function stageState(dataDir: string, received: string): void {
  if (levelIn(received) < FEATURE_LEVEL) prepareOldState(received, "acceptCopy");
  rmSync(nextStateFolder(dataDir), { recursive: true, force: true });
  renameSync(received, nextStateFolder(dataDir));
  disk.syncFolder(dataDir);
}

/**
 * Throws TRIAD_STORE_CORRUPT if a received state belongs to another entry than announced, because
 * the log continues after the announced one.
 */
export function assertAnnounced(folder: string, opened: AppliedMark, announced: AppliedMark): void {
  if (opened.index === announced.index && opened.term === announced.term) return;
  throw new TriadError(
    "TRIAD_STORE_CORRUPT",
    `The received state in ${folder} should end at entry ${announced.index} (term ${announced.term}), but it ends at entry ${opened.index} ` +
      `(term ${opened.term}), so this coordinator can't use it. The others keep running; replace this one.`,
    {
      folder,
      opened: { index: opened.index, term: opened.term },
      announced: { index: announced.index, term: announced.term },
    },
  );
}

/**
 * Replaces `state` with `state.next`. A process that has `state` open keeps using the old files.
 */
export function promoteState(dataDir: string): void {
  const [current, old] = [stateFolder(dataDir), oldStateFolder(dataDir)];
  rmSync(old, { recursive: true, force: true });
  if (existsSync(current)) renameSync(current, old);
  renameSync(nextStateFolder(dataDir), current);
  disk.syncFolder(dataDir);
  rmSync(old, { recursive: true, force: true });
}

/**
 * Called at a start. Completes a replacement that a crash interrupted. `logBase` is the index of
 * the last entry before the log. Throws TRIAD_STORE_CORRUPT if neither folder reaches it.
 */
export function settleState(dataDir: string, logBase: number): void {
  const applied = readCheckpoint(stateFolder(dataDir))?.index ?? 0;
  if (applied < logBase) {
    const next = readCheckpoint(nextStateFolder(dataDir))?.index;
    if (next === undefined || next < logBase)
      throw corruptState(`${dataDir}/log`, applied, logBase + 1);
    promoteState(dataDir);
  }
  rmSync(nextStateFolder(dataDir), { recursive: true, force: true });
  rmSync(oldStateFolder(dataDir), { recursive: true, force: true });
}
