/**
 * Finds the files that are missing or damaged in a backup's folder of files: while they are copied
 * there (`backUpFiles`), and when the folder is checked later (`verifyFiles`).
 */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf, nameIn } from "@triad/protocol";
import type { ObjectStore } from "../log/files/object-store.ts";
import { copyFiles, type FileSource, type NamedFile } from "./backup-files.ts";
import type { FileFault, FileProblem } from "./backup-format.ts";

const CONCURRENCY = 8;
const RETRY_BACKOFFS_MS = [50, 500];
/** If so many files in a row can't even be opened, the source itself is down. */
export const UNREADABLE_IN_A_ROW_MAX = 100;

/**
 * Copies all files that the source delivers whole, and returns the others.
 * @throws if the target fails, or if the source is down
 */
export function backUpFiles(
  files: readonly NamedFile[],
  source: FileSource,
  target: ObjectStore,
): Promise<readonly FileFault[]> {
  let unreadableInARow = 0;
  return collectFaults(files, async (file) => {
    const fault = await copyWithRetries(file, source, target);
    unreadableInARow = fault?.problem === "unreadable" ? unreadableInARow + 1 : 0;
    if (unreadableInARow >= UNREADABLE_IN_A_ROW_MAX) {
      throw new Error(fault?.reason);
    }
    return fault;
  });
}

export async function copyWithRetries(
  file: NamedFile,
  source: FileSource,
  target: ObjectStore,
): Promise<FileProblem | undefined> {
  let fault = await tryCopy(file, source, target);
  for (const pauseMs of RETRY_BACKOFFS_MS) {
    if (fault === undefined || fault.problem === "missing") break;
    await pause(pauseMs);
    fault = await tryCopy(file, source, target);
  }
  return fault;
}

async function tryCopy(
  file: NamedFile,
  source: FileSource,
  target: ObjectStore,
): Promise<FileProblem | undefined> {
  // What to report if the copy fails. It is updated as the read proceeds.
  let fault: FileProblem = { problem: "missing" };
  let bytes = 0;
  // An error of the source is caught here, and just ends the stream early. So any error that
  // `copyFiles` throws comes from the target.
  async function* read(): AsyncGenerator<Uint8Array> {
    try {
      const pieces = await source(file);
      if (pieces === undefined) {
        return;
      }
      fault = describeMismatch(file, 0);
      for await (const piece of pieces) {
        bytes += piece.length;
        fault = describeMismatch(file, bytes);
        yield piece;
      }
    } catch (error) {
      const isOpened = fault.problem !== "missing";
      fault = { problem: isOpened ? "cut" : "unreadable", reason: messageOf(error) };
    }
  }

  const { missingFiles } = await copyFiles([file], async () => read(), target);
  return missingFiles === 0 ? undefined : fault;
}

/** Reads each byte of the folder's files. */
export function verifyFiles(
  files: readonly NamedFile[],
  folder: string,
): Promise<readonly FileFault[]> {
  return collectFaults(files, async (file) => {
    const hash = createHash("sha256");
    const pieces = createReadStream(join(folder, file.object));
    try {
      for await (const piece of pieces) {
        hash.update(piece);
      }
    } catch (error) {
      const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
      return isMissing
        ? { problem: "missing" }
        : { problem: "unreadable", reason: messageOf(error) };
    }
    const isIntact = hash.digest("hex") === nameIn(file.id);
    return isIntact ? undefined : describeMismatch(file, pieces.bytesRead);
  });
}

function describeMismatch(file: NamedFile, bytes: number): FileProblem {
  if (bytes < file.bytes) {
    return { problem: "cut", reason: `it has ${bytes} of ${file.bytes} bytes` };
  }
  return { problem: "changed", reason: "it does not match its SHA-256" };
}

function collectFaults(
  files: readonly NamedFile[],
  check: (file: NamedFile) => Promise<FileProblem | undefined>,
): Promise<readonly FileFault[]> {
  const listFaults = async (file: NamedFile): Promise<readonly FileFault[]> => {
    const fault = await check(file);
    return fault === undefined ? [] : [{ ...file, ...fault }];
  };
  return Readable.from(files).flatMap(listFaults, { concurrency: CONCURRENCY }).toArray();
}
