/**
 * Receives snapshot images, one folder per digest, written from beginning to end. After a crash,
 * the file's length tells how much has arrived. The digest is checked at the end, so nothing is
 * synced before that.
 */
import { closeSync, fstatSync, mkdirSync, openSync, readdirSync, rmSync, writeSync } from "node:fs";
import { open } from "node:fs/promises";
import type { Snapshot } from "../../raft/types.ts";
import type { ImageInbox, IncomingImage } from "../snapshot/ports.ts";
import { digestOf } from "./snapshot-images.ts";
import { stageState } from "./state-folder.ts";
import { readCheckpoint } from "./state-store.ts";
import { NodeDisk } from "./wal/wal-disk-node.ts";

const FOLDER = "snapshot.in";

class FileInbox implements IncomingImage {
  readonly #folder: string;
  readonly #digest: Uint8Array;
  readonly #snapshot: Snapshot;
  readonly #descriptor: number;
  #open = true;
  offset: number;

  constructor(folder: string, digest: Uint8Array, snapshot: Snapshot) {
    this.#folder = folder;
    this.#digest = digest;
    this.#snapshot = snapshot;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#descriptor = openSync(`${folder}/data.mdb`, "a", 0o600);
    this.offset = fstatSync(this.#descriptor).size;
  }

  append(bytes: Uint8Array): void {
    for (let written = 0; written < bytes.length; )
      written += writeSync(this.#descriptor, bytes, written);
    this.offset += bytes.length;
  }

  /**
   * Verifies and syncs the image, which is a copy of the sender's lmdb file. If it is not the
   * announced one, deletes it and returns false.
   */
  async complete(): Promise<boolean> {
    this.close();
    const file = await open(`${this.#folder}/data.mdb`, "r+");
    try {
      const { digest } = await digestOf(file);
      if (Buffer.compare(digest, this.#digest) !== 0) return this.#discard();
      await file.sync();
    } finally {
      await file.close();
    }
    const checkpoint = readCheckpoint(this.#folder);
    if (checkpoint?.index !== this.#snapshot.index || checkpoint.term !== this.#snapshot.term)
      return this.#discard();
    new NodeDisk().syncFolder(this.#folder);
    return true;
  }

  close(): void {
    if (!this.#open) return;
    this.#open = false;
    closeSync(this.#descriptor);
  }

  #discard(): false {
    rmSync(this.#folder, { recursive: true, force: true });
    return false;
  }
}

export class StateInbox implements ImageInbox {
  readonly #dataDir: string;
  #latest: { readonly folder: string; readonly snapshot: Snapshot } | undefined;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  open(digest: Uint8Array, snapshot: Snapshot): IncomingImage {
    const name = Buffer.from(digest).toString("hex");
    const root = `${this.#dataDir}/${FOLDER}`;
    mkdirSync(root, { recursive: true, mode: 0o700 });
    for (const other of readdirSync(root))
      if (other !== name) rmSync(`${root}/${other}`, { recursive: true, force: true });
    const folder = `${root}/${name}`;
    this.#latest = { folder, snapshot };
    return new FileInbox(folder, digest, snapshot);
  }

  /** The folder with the complete image of this snapshot. */
  folderOf({ index, term }: Snapshot): string {
    const latest = this.#latest;
    if (latest?.snapshot.index !== index || latest.snapshot.term !== term)
      throw new Error(`no state of entry ${index} was received`);
    return latest.folder;
  }

  /** Marks the complete image as the next state. */
  stage(snapshot: Snapshot): void {
    const folder = this.folderOf(snapshot);
    this.#latest = undefined;
    stageState(this.#dataDir, folder);
  }
}
