/**
 * Writes a backup file atomically: writes to a temporary file, syncs it, reads it again and checks
 * it, then renames it.
 */
import { closeSync, existsSync, openSync, readSync, rmSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { TriadError } from "@triad/protocol";
import { NodeDisk } from "../log/disk/wal/wal-disk-node.ts";
import { type BackupContents, PARTS } from "./backup-format.ts";
import { readBackup } from "./backup-reader.ts";
import { withFile } from "./with-file.ts";

export interface BackupProgress {
  readonly written?: (bytes: number) => void;
  readonly checked?: (bytes: number, size: number) => void;
}

/**
 * @throws TriadError TRIAD_USAGE, before anything is read, if the file exists and is not a backup;
 *   TRIAD_BACKUP_FAILED
 */
export async function writeBackup(
  file: string,
  source: () => Promise<AsyncIterable<Uint8Array>>,
  progress: BackupProgress = {},
): Promise<BackupContents> {
  assertReplaceable(file);
  const beside = `${file}.part`;
  try {
    await writeSynced(beside, await source(), progress);
    const contents = await readBackup(
      beside,
      progress.checked === undefined ? {} : { progress: progress.checked },
    );
    const disk = new NodeDisk();
    disk.rename(beside, file);
    disk.syncFolder(dirname(resolve(file)));
    return contents;
  } catch (error) {
    rmSync(beside, { force: true });
    throw failedBackup(file, error);
  }
}

function writeSynced(
  file: string,
  source: AsyncIterable<Uint8Array>,
  { written }: BackupProgress,
): Promise<void> {
  // Overwrites what an interrupted run left there.
  return withFile(file, "w", async (handle) => {
    let bytes = 0;
    for await (const piece of source) {
      await handle.writeFile(piece);
      bytes += piece.length;
      written?.(bytes);
    }
    await handle.sync();
  });
}

/** A typing mistake must not overwrite some other file. */
function assertReplaceable(file: string): void {
  if (!existsSync(file)) return;
  const head = Buffer.alloc(PARTS.head.length);
  try {
    const descriptor = openSync(file, "r");
    try {
      readSync(descriptor, head);
    } finally {
      closeSync(descriptor);
    }
  } catch {
    // A folder, or a file that can't be read, is not a backup.
  }
  if (head.toString() !== PARTS.head)
    throw new TriadError("TRIAD_USAGE", `${file} exists and is not a backup; choose another file`);
}

/**
 * Errors that a person can fix already have a code. All others come from the disk, or from a
 * coordinator that broke off, and become TRIAD_BACKUP_FAILED.
 */
function failedBackup(file: string, error: unknown): unknown {
  if (
    error instanceof TriadError &&
    error.code !== "TRIAD_BACKUP_INVALID" &&
    error.code !== "TRIAD_BACKUP_NOT_FOUND"
  )
    return error;
  const why = error instanceof Error ? error.message : String(error);
  return new TriadError(
    "TRIAD_BACKUP_FAILED",
    `${file} was not written: ${why}`,
    { file },
    { cause: error },
  );
}
