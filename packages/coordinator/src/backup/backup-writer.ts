/** Writes a backup as a stream of bytes, at the reader's pace. */
import { createHash, hash } from "node:crypto";
import { createTarPacker, type TarPackController } from "modern-tar";
import { readKeys, readRecord } from "../log/disk/state-store.ts";
import { keys } from "../rules/state/records/keys.ts";
import type { LevelRecord } from "../rules/state/records/records.ts";
import { type BackupContents, type BackupOrigin, headText, PARTS } from "./backup-format.ts";
import { withFile } from "./with-file.ts";

const READ_BYTES: number = 1024 * 1024;

export interface BackupSource {
  readonly origin: BackupOrigin;
  readonly index: number;
  readonly term: number;
  /** The feature level of the state. */
  readonly level: number;
  /** The lmdb file. It must not change while it is read. */
  readonly stateFile: string;
  /** Hashes of all chunks that the state refers to. */
  readonly chunks: readonly string[];
  /** Returns a chunk whose bytes match its hash, or undefined if it is unavailable. */
  readonly readChunk: (hash: string) => Promise<Uint8Array | undefined>;
}

/**
 * The bytes of the archive. If the source fails, the stream fails too, and what was read so far is
 * not a valid backup.
 */
export function packBackup(source: BackupSource): ReadableStream<Uint8Array> {
  const { readable, controller } = createTarPacker();
  packParts(source, controller).then(
    () => controller.finalize(),
    (error: unknown) => controller.error(error),
  );
  return readable;
}

async function packParts(source: BackupSource, controller: TarPackController): Promise<void> {
  const { origin, index, term } = source;
  await addText(controller, PARTS.head, headText(source.level));
  const state = await addFile(controller, PARTS.state, source.stateFile);
  const names = createHash("sha256");
  let [count, bytes, missingChunks] = [0, 0, 0];
  for (const chunk of source.chunks) {
    const found = await source.readChunk(chunk);
    if (found === undefined) {
      missingChunks++;
      continue;
    }
    await addBytes(controller, `${PARTS.chunks}${chunk}`, found);
    names.update(chunk);
    count++;
    bytes += found.length;
  }
  const chunks = { count, bytes, sha256: names.digest("hex") };
  const contents: BackupContents = {
    ...origin,
    takenAt: new Date().toISOString(),
    index,
    term,
    state,
    chunks,
    missingChunks,
  };
  const text = `${JSON.stringify(contents, undefined, 2)}\n`;
  await addText(controller, PARTS.contents, text);
  await addText(controller, PARTS.contentsDigest, `${hash("sha256", text)}\n`);
}

function addText(controller: TarPackController, name: string, text: string): Promise<void> {
  return addBytes(controller, name, new TextEncoder().encode(text));
}

async function addBytes(
  controller: TarPackController,
  name: string,
  bytes: Uint8Array,
): Promise<void> {
  const writer = controller.add({ name, size: bytes.length }).getWriter();
  await writer.write(bytes);
  await writer.close();
}

function addFile(
  controller: TarPackController,
  name: string,
  path: string,
): Promise<BackupContents["state"]> {
  return withFile(path, "r", async (file) => {
    const { size } = await file.stat();
    const writer = controller.add({ name, size }).getWriter();
    const digest = createHash("sha256");
    for (let at = 0; at < size; ) {
      // Uses a new buffer each time, because the reader may still hold the previous one.
      const { buffer, bytesRead } = await file.read(
        new Uint8Array(Math.min(READ_BYTES, size - at)),
        0,
        undefined,
        at,
      );
      if (bytesRead === 0) throw new Error(`${path} became shorter while it was read`);
      const piece = buffer.subarray(0, bytesRead);
      digest.update(piece);
      await writer.write(piece);
      at += bytesRead;
    }
    await writer.close();
    return { bytes: size, sha256: digest.digest("hex") };
  });
}

/** Hashes of the chunks that a state refers to. The state must not be open. */
export function chunksIn(folder: string): readonly string[] {
  return readKeys(folder, keys.chunks).map((key) => key.slice(keys.chunks.length));
}

/** The feature level of a state. The state must not be open. */
export function levelIn(folder: string): number {
  return (readRecord(folder, keys.level) as LevelRecord | undefined)?.level ?? 0;
}
