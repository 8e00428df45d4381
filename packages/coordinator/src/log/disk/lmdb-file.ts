/**
 * Checks an lmdb file before lmdb opens it, because opening an invalid file can crash the process
 * in native code without any message. Only the header is checked. Pages have no checksums; a
 * changed record is found by comparing states between coordinators (cluster-knowledge.ts).
 */
import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";
import { TriadError } from "@triad/protocol";

/** In the first meta page, after the page's header. */
const MAGIC_OFFSET = 24;
const MAGIC = 0xbeefc0de;
/** Two meta pages of the smallest size. */
const BYTES_MIN = 8_192;

/** Throws TRIAD_STORE_CORRUPT if lmdb can't have written this file. */
export function assertLooksSound(folder: string): void {
  const path = `${folder}/data.mdb`;
  if (!existsSync(path)) return;
  const descriptor = openSync(path, "r");
  try {
    const head = Buffer.alloc(MAGIC_OFFSET + 4);
    const { size } = fstatSync(descriptor);
    readSync(descriptor, head, 0, head.length, 0);
    // An empty file was created but never written. lmdb starts a new state in it. Whether that is
    // allowed is checked later by its index.
    if (size === 0 || (size >= BYTES_MIN && head.readUInt32LE(MAGIC_OFFSET) === MAGIC)) return;
  } finally {
    closeSync(descriptor);
  }
  throw new TriadError(
    "TRIAD_STORE_CORRUPT",
    `${path} is damaged: its header is invalid. Replace this coordinator, or restore a backup if it is the only one. Do not repair the file by hand.`,
    { file: path },
  );
}
