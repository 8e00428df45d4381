/**
 * Gives a restored cluster its own copy of each file, under a new name in the store. The old
 * cluster may still run on the same store, and each cluster deletes the objects that it names.
 */
import { hash } from "node:crypto";
import { nameIn } from "@triad/protocol";
import type { StateStore } from "../log/disk/state-store.ts";
import type { ObjectStore } from "../log/files/object-store.ts";
import { keys } from "../rules/state/records/keys.ts";
import type { StateRecord } from "../rules/state/records/tables.ts";
import { type CopiedFiles, copyFiles, type NamedFile, sourceOf } from "./backup-files.ts";
import { readBackup } from "./backup-reader.ts";

/** The archive's files are held in memory until this many can be stored in parallel. */
const BATCH_FILES = 64;
const BATCH_BYTES: number = 32 * 1024 * 1024;

export interface RestoredFile extends NamedFile {
  /** Its object in the old cluster. */
  readonly oldObject: string;
}

/** Returns the files with their new names, and adds the changes of the state to `writes`. */
export function renameObjects(
  store: StateStore,
  cluster: string,
  writes: Map<string, StateRecord | undefined>,
): readonly RestoredFile[] {
  // The old cluster may have finished these uploads, and the new one would delete them as failed.
  for (const key of store.list(keys.uploads).keys()) writes.set(key, undefined);
  return Array.from(store.list(keys.files), ([key, record]) => {
    const object = hash("sha256", `${cluster} ${record.object}`).slice(0, 32);
    writes.set(key, { ...record, object });
    const id = key.slice(keys.files.length);
    return { id, object, bytes: record.bytes, oldObject: record.object };
  });
}

/**
 * Copies the files into the target: from the archive, else from the folder of the backup's files,
 * else from the old cluster's objects in the target itself.
 */
export async function restoreFiles(
  files: readonly RestoredFile[],
  from: { readonly archive: string; readonly folder: ObjectStore | undefined },
  target: ObjectStore,
): Promise<CopiedFiles> {
  if (files.length > 0) await unpackFiles(files, from.archive, target);
  const oldObjects = new Map(files.map(({ id, oldObject }) => [id, oldObject]));
  const copyFrom = (store: ObjectStore): Promise<CopiedFiles> =>
    copyFiles(
      files,
      (file) => sourceOf(store)({ ...file, object: oldObjects.get(file.id)! }),
      target,
    );
  const copied = from.folder && (await copyFrom(from.folder));
  return copied?.missingFiles === 0 ? copied : copyFrom(target);
}

async function unpackFiles(
  files: readonly NamedFile[],
  archive: string,
  target: ObjectStore,
): Promise<void> {
  // Several tenants may have the same bytes.
  const filesByHash = Map.groupBy(files, ({ id }) => nameIn(id));
  const batch = new Map<string, Uint8Array>();
  let batchBytes = 0;
  async function* read({ id }: NamedFile): AsyncGenerator<Uint8Array> {
    yield batch.get(nameIn(id))!;
  }
  const flush = async (): Promise<void> => {
    const wanted = [...batch.keys()].flatMap((sha256) => filesByHash.get(sha256) ?? []);
    await copyFiles(wanted, async (file) => read(file), target);
    batch.clear();
    batchBytes = 0;
  };
  await readBackup(archive, {
    async takeFile(sha256, bytes) {
      batch.set(sha256, bytes);
      batchBytes += bytes.length;
      if (batch.size >= BATCH_FILES || batchBytes >= BATCH_BYTES) await flush();
    },
  });
  await flush();
}
