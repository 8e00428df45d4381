/**
 * Reads the files that go into a backup's archive. A part of the archive can't be taken back, so
 * each file is read completely and checked before it is written.
 */
import { Readable } from "node:stream";
import { MissingObject, type ObjectStore } from "../log/files/object-store.ts";
import type { FileSource, NamedFile } from "./backup-files.ts";
import type { FileFault } from "./backup-format.ts";
import { copyWithRetries, UNREADABLE_IN_A_ROW_MAX } from "./file-faults.ts";

/** Small files are read ahead, because a store has a long latency. Larger ones would fill memory. */
const READ_AHEAD_FILES = 8;
const READ_AHEAD_BYTES_MAX: number = 4 * 1024 * 1024;

export type FilePart =
  | { readonly file: NamedFile; readonly pieces: readonly Uint8Array[] }
  | { readonly fault: FileFault };

/** Yields each file, or why the source has not delivered it. */
export async function* readFileParts(
  files: readonly NamedFile[],
  source: FileSource,
): AsyncGenerator<FilePart> {
  let unreadableInARow = 0;
  const read = async (file: NamedFile): Promise<FilePart> => {
    // The state is worth saving also if the store is down.
    if (unreadableInARow >= UNREADABLE_IN_A_ROW_MAX)
      return { fault: { ...file, problem: "unreadable", reason: "the store is down" } };
    const pieces: Uint8Array[] = [];
    const problem = await copyWithRetries(file, source, collectIn(pieces));
    unreadableInARow = problem?.problem === "unreadable" ? unreadableInARow + 1 : 0;
    return problem === undefined ? { file, pieces } : { fault: { ...file, ...problem } };
  };
  const small = files.filter(({ bytes }) => bytes <= READ_AHEAD_BYTES_MAX);
  yield* Readable.from(small).map(read, { concurrency: READ_AHEAD_FILES });
  for (const file of files) if (file.bytes > READ_AHEAD_BYTES_MAX) yield await read(file);
}

/** A target for the copy of one file. */
function collectIn(pieces: Uint8Array[]): ObjectStore {
  return {
    async put(_object, bytes) {
      for await (const piece of bytes) pieces.push(Buffer.from(piece));
    },
    read: (object) => Promise.reject(new MissingObject(object)),
    async remove() {
      pieces.length = 0;
    },
  };
}
