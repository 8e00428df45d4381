/**
 * Opens a coordinator's data folder: lock, identity, log. The order makes a crash at any point
 * recognisable.
 *
 * D1: At bootstrap the log is created first and the identity last. A folder with an identity
 * therefore once had a log. If the log is missing, data was lost, whatever flags were given.
 * D2: A log without an identity is an unfinished bootstrap only if it has no entries and no votes.
 * D3: The identity names a feature level before the folder contains anything of that level. An
 * older version reads the identity first and refuses the folder.
 */
import { FEATURE_LEVEL, levelOfEntry, TriadError } from "@triad/protocol";
import type { ConfState, Entry } from "../../raft/types.ts";
import { type DataDirLock, lockDataDir } from "./data-dir-lock.ts";
import {
  assertSameIdentity,
  type Identity,
  readIdentity,
  replaceIdentity,
  writeIdentity,
} from "./identity.ts";
import { type WalOptions, WriteAheadLog } from "./wal/wal.ts";
import type { Disk } from "./wal/wal-disk.ts";
import { segmentNumbers } from "./wal/wal-segment.ts";

const LOG_FOLDER = "log";

export interface DataDirOptions
  extends Omit<WalOptions, "folder" | "confState" | "bootstrap" | "beforeEntries"> {
  readonly folder: string;
  readonly cluster: string;
  /** The expected node id, if the caller knows it. */
  readonly node?: string;
  /** The identity for an empty folder. If undefined, the folder must not be empty. */
  readonly bootstrap: Identity | undefined;
}

export interface DataDir {
  readonly identity: Identity;
  readonly log: WriteAheadLog;
  /** The last process that used the folder ended without closing it. */
  readonly crashed: boolean;
  /** Must be called before a state of this level is put into the folder (D3). */
  noteLevel(level: number): void;
  /** Closes the log, then releases the lock. */
  close(): Promise<void>;
}

/**
 * Throws TRIAD_DATA_DIR_LOCKED, TRIAD_DATA_DIR_FOREIGN, TRIAD_STORE_EMPTY or TRIAD_STORE_CORRUPT.
 * The lock is released in that case.
 */
export function openDataDir(options: DataDirOptions): DataDir {
  options.disk.makeFolder(options.folder);
  const lock = lockDataDir(options.folder);
  try {
    const opened = openLocked(options);
    return { ...opened, crashed: lock.wasLeft, close: () => closeBoth(opened.log, lock) };
  } catch (error) {
    lock.release();
    throw error;
  }
}

async function closeBoth(log: WriteAheadLog, lock: DataDirLock): Promise<void> {
  await log.close();
  lock.release();
}

/**
 * Like openDataDir, but without the lock. For disks that are not on this machine, as in the
 * simulator.
 */
export function openLocked(options: DataDirOptions): Omit<DataDir, "close" | "crashed"> {
  const { disk, folder, bootstrap } = options;
  const logFolder = `${folder}/${LOG_FOLDER}`;
  const hasLog = segmentNumbers(disk.list(logFolder)).length > 0;
  const storedIdentity = readIdentity(disk, folder);
  const levels = new FolderLevel(disk, folder);
  const openLog = (confState: ConfState, isNew: boolean): WriteAheadLog =>
    WriteAheadLog.open({
      ...options,
      folder: logFolder,
      confState,
      bootstrap: isNew,
      beforeEntries: (entries) => levels.beforeEntries(entries),
    });
  const buildDataDir = (
    identity: Identity,
    wal: WriteAheadLog,
  ): Omit<DataDir, "close" | "crashed"> => {
    levels.begin(identity);
    return { identity, log: wal, noteLevel: (level) => levels.note(level) };
  };
  if (storedIdentity !== undefined) {
    assertSameIdentity(folder, storedIdentity, options);
    assertSupported(folder, storedIdentity);
    return buildDataDir(storedIdentity, openLog(storedIdentity.confState, false));
  }
  if (bootstrap === undefined) {
    if (hasLog)
      throw new TriadError(
        "TRIAD_STORE_CORRUPT",
        `${folder} has a log, but no identity.json. Replace this coordinator.`,
        { folder },
      );
    throw new TriadError(
      "TRIAD_STORE_EMPTY",
      `${folder} is empty, and this coordinator was not started with --bootstrap. If it had data before, the data is lost, and the ` +
        "coordinator must not vote again. Replace it: `triad coordinators replace`.",
      { folder },
    );
  }
  disk.makeFolder(logFolder);
  disk.syncFolder(folder);
  const newLog = openLog(bootstrap.confState, true);
  if (!newLog.pristine) {
    throw new TriadError(
      "TRIAD_STORE_CORRUPT",
      `${folder} has a log with entries or votes, but no identity.json. Replace this coordinator.`,
      { folder },
    );
  }
  writeIdentity(disk, folder, bootstrap);
  return buildDataDir(bootstrap, newLog);
}

function assertSupported(folder: string, { level = 0 }: Identity): void {
  if (level <= FEATURE_LEVEL) return;
  throw new TriadError(
    "TRIAD_LEVEL_UNSUPPORTED",
    `${folder} is at feature level ${level}, but this version of Triad only supports levels up to ${FEATURE_LEVEL}. Nothing was changed. Use a newer version.`,
    { folder, level, supported: FEATURE_LEVEL },
  );
}

/**
 * Raises the feature level in identity.json before data of that level is written (D3). The level
 * says which release's rules and formats the data needs.
 */
class FolderLevel {
  readonly #disk: Disk;
  readonly #folder: string;
  #identity: Identity | undefined;

  constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.#folder = folder;
  }

  begin(identity: Identity): void {
    this.#identity = identity;
  }

  beforeEntries(entries: readonly Entry[]): void {
    for (const { type, data } of entries) {
      const level = type === "EntryNormal" ? levelOfEntry(data) : undefined;
      if (level !== undefined) this.note(level);
    }
  }

  note(level: number): void {
    const identity = this.#identity;
    if (identity === undefined) throw new Error("the folder is not open yet");
    if (level <= (identity.level ?? 0)) return;
    this.#identity = { ...identity, level };
    replaceIdentity(this.#disk, this.#folder, this.#identity);
  }
}
