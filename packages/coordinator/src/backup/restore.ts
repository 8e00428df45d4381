/**
 * Creates the data folders of new coordinators from a backup. All start with the same state and an
 * empty log after the state's last entry, in that entry's term and without a vote, as if each had
 * installed the state as a snapshot. They get new identities, so that no coordinator of the old
 * cluster takes them for its own peers.
 */
import { constants, copyFileSync, mkdirSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { TriadError } from "@triad/protocol";
import { openDataDir } from "../log/disk/data-dir.ts";
import type { Identity } from "../log/disk/identity.ts";
import { checkState } from "../log/disk/state-check.ts";
import { levelIn, stateFolder } from "../log/disk/state-folder.ts";
import { readCheckpoint, StateStore } from "../log/disk/state-store.ts";
import { NodeDisk } from "../log/disk/wal/wal-disk-node.ts";
import { type ConfState, createConfState } from "../raft/types.ts";
import { keys } from "../rules/state/records/keys.ts";
import type { StateRecord } from "../rules/state/records/tables.ts";
import { countOverdueChats } from "../rules/state/retention/overdue.ts";
import { takeCheckpoint } from "../rules/state/store/checkpoint.ts";
import { sha256 } from "../sha256.ts";
import { type BackupContents, invalidBackup } from "./backup-format.ts";
import { type BackupReading, readBackup } from "./backup-reader.ts";
import { type RestoredFile, renameObjects } from "./restored-files.ts";
import { StateWriter } from "./state-writer.ts";
import { withFile } from "./with-file.ts";

const disk = new NodeDisk();
export interface NewMember {
  /** Must not exist yet. */
  readonly folder: string;
  readonly node: string;
  readonly raftId: number;
}

export interface RestoreOptions {
  readonly file: string;
  readonly cluster: string;
  readonly members: readonly NewMember[];
  readonly progress?: BackupReading["progress"];
}

/**
 * The file must have been read without an error before. If this throws, remove the folders.
 * @returns the files that the new cluster's store must get
 */
export async function restoreMembers({
  file,
  cluster,
  members,
  progress,
}: RestoreOptions): Promise<readonly RestoredFile[]> {
  const folders = members.map(({ folder }) => folder);
  for (const folder of folders) mkdirSync(stateFolder(folder), { recursive: true, mode: 0o700 });
  const contents = await unpack(file, folders, progress);
  const [firstStateFolder = "", ...others] = folders.map(stateFolder);
  const checkResult = checkState(firstStateFolder);
  const checkpoint = readCheckpoint(firstStateFolder);
  if (
    checkResult === undefined ||
    checkpoint?.index !== contents.index ||
    checkpoint.term !== contents.term
  )
    throw invalidBackup(file, `its state does not belong to entry ${contents.index}`);
  const files = await separateFromOldCluster(firstStateFolder, cluster);
  const level = levelIn(firstStateFolder);
  for (const other of others) {
    copyFileSync(`${firstStateFolder}/data.mdb`, `${other}/data.mdb`, constants.COPYFILE_FICLONE);
    await withFile(`${other}/data.mdb`, "r+", (copy) => copy.sync());
  }
  const voters = members.map(({ raftId }) => raftId).sort((a, b) => a - b);
  const confState = createConfState(voters);
  for (const { folder, node, raftId } of members) {
    await createLog(
      folder,
      { cluster, node, raftId, confState, ...(level === 0 ? {} : { level }) },
      contents,
    );
    disk.syncFolder(stateFolder(folder));
    disk.syncFolder(folder);
  }
  return files;
}

/** The new cluster starts with its own members, and its own objects in the file store. */
function separateFromOldCluster(folder: string, cluster: string): Promise<readonly RestoredFile[]> {
  return withStore(folder, (store) => {
    const writes = new Map<string, StateRecord | undefined>();
    if (store.get(keys.members) !== undefined) writes.set(keys.members, undefined);
    const files = renameObjects(store, cluster, writes);
    if (writes.size > 0) {
      store.commit(writes, store.applied);
      takeCheckpoint(store, sha256);
    }
    return files;
  });
}

/** The chats that the retention of the restored team would remove now. */
export const countOverdueIn = (folder: string): Promise<number> =>
  withStore(folder, (store) => countOverdueChats(store, Date.now()));

async function withStore<T>(folder: string, use: (store: StateStore) => T): Promise<T> {
  let failure: Error | undefined;
  const store = StateStore.open(folder, (error) => {
    failure = error;
  });
  let result: T;
  try {
    result = use(store);
  } finally {
    await store.close();
  }
  if (failure !== undefined) throw failure;
  return result;
}

/** Writes the state to the first folder only, and the chunks to all. */
async function unpack(
  file: string,
  folders: readonly string[],
  progress: BackupReading["progress"],
): Promise<BackupContents> {
  await using state = new StateWriter(stateFolder(folders[0]!));
  const foldersToSync = new Set<string>();
  let openChunk: { readonly name: string; readonly files: readonly FileHandle[] } = {
    name: "",
    files: [],
  };
  const closeChunkFiles = async (): Promise<void> => {
    const { files } = openChunk;
    openChunk = { name: "", files: [] };
    try {
      for (const one of files) await one.sync();
    } finally {
      for (const one of files) await one.close();
    }
  };
  try {
    const contents = await readBackup(file, {
      ...(progress === undefined ? {} : { progress }),
      take: async (part, bytes) => {
        // A part of the backup is the state, or one chunk of a large text that is stored outside
        // it.
        if (typeof part === "string") return state.write(part, bytes);
        const name = part.chunk;
        if (name !== openChunk.name) {
          await closeChunkFiles();
          const paths = folders.map((folder) => chunkPath(folder, part.chunk, foldersToSync));
          openChunk = {
            name,
            files: await Promise.all(paths.map((path) => open(path, "wx", 0o600))),
          };
        }
        for (const one of openChunk.files) await one.writeFile(bytes);
      },
    });
    await closeChunkFiles();
    for (const folder of foldersToSync) disk.syncFolder(folder);
    return contents;
  } finally {
    await closeChunkFiles().catch(() => undefined);
  }
}

/** The path where the chunk store expects the chunk. Creates its folder. */
function chunkPath(folder: string, chunk: string, foldersToSync: Set<string>): string {
  const shardFolder = `${folder}/chunks/${chunk.slice(0, 2)}`;
  if (!foldersToSync.has(shardFolder)) disk.makeFolder(shardFolder);
  foldersToSync.add(shardFolder).add(`${folder}/chunks`);
  return `${shardFolder}/${chunk}`;
}

function createLog(
  folder: string,
  identity: Identity & { readonly confState: ConfState },
  { index, term }: BackupContents,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const { cluster, confState } = identity;
    const dir = openDataDir({ disk, folder, cluster, bootstrap: identity, onFatal: reject });
    const snapshot = { index, term, confState, data: new Uint8Array(0) };
    dir.log.append(
      { entries: [], hardState: { term, vote: 0, commit: index }, snapshot },
      (error) => {
        dir.close().then(() => (error === null ? resolve() : reject(error)), reject);
      },
    );
  });
}

/** Gives disk errors an error code. */
export function failedRestore(folder: string, error: unknown): unknown {
  if (error instanceof TriadError && error.code !== "TRIAD_STORE_FAILED") return error;
  const reason = error instanceof Error ? error.message : String(error);
  return new TriadError(
    "TRIAD_BACKUP_FAILED",
    `nothing was restored into ${folder}: ${reason}`,
    { folder },
    { cause: error },
  );
}
