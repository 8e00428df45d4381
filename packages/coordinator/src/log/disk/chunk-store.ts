/**
 * Stores the chunks of large texts as files: `<folder>/<first two characters of the hash>/<hash>`,
 * named by the SHA-256 of their content. They are not in lmdb, because a chunk is written once and
 * reading it must not go through the cache of the applied state.
 *
 * H1: A chunk counts as stored only after its bytes were flushed under a temporary name, the file
 * was renamed, and the folder was flushed. After a crash, a file with the chunk's name is therefore
 * complete.
 * H2: Chunks are checked against their hash when read, so a damaged file is never passed on. It
 * counts as missing, and storing the chunk again replaces it.
 * H3: An existing file is flushed again before success is reported, because the process that wrote
 * it may have died before flushing.
 */
import type { Disk, DiskFile } from "./wal/wal-disk.ts";

export interface ChunkStoreOptions {
  readonly disk: Disk;
  readonly folder: string;
  readonly sha256: (bytes: Uint8Array) => string;
}

/**
 * The disk has no room for a chunk. Nothing of it was kept, and the process can continue without
 * it.
 */
export class NoRoomError extends Error {
  constructor(cause: unknown) {
    super("there is no room for a chunk", { cause });
    this.name = "NoRoomError";
  }
}

export type StoredChunk =
  | { readonly kind: "whole"; readonly bytes: Uint8Array }
  /** The file does not exist, or its content does not match its name. */
  | { readonly kind: "missing" | "damaged" };

const HASH = /^[0-9a-f]{64}$/;
const FOLDER_NAME_LENGTH = 2;
const NO_ROOM = new Set(["ENOSPC", "EDQUOT"]);

export class ChunkStore {
  private readonly options: ChunkStoreOptions;
  private readonly pendingWrites = new Map<string, Promise<void>>();
  private readonly createdFolders = new Set<string>();
  private readonly temporaryNames = new Set<string>();
  private temporaryCounter = 0;

  constructor(options: ChunkStoreOptions) {
    this.options = options;
  }

  /**
   * Resolves once the chunk is durable (H1). Rejects with NoRoomError if the disk is full. After
   * any other disk error, nothing on this disk can be relied on.
   */
  write(hash: string, bytes: Uint8Array): Promise<void> {
    const running = this.pendingWrites.get(hash);
    if (running !== undefined) return running;
    const write = this.store(hash, bytes).finally(() => this.pendingWrites.delete(hash));
    this.pendingWrites.set(hash, write);
    return write;
  }

  read(hash: string): StoredChunk {
    const path = this.getPath(hash);
    if (!this.exists(hash)) return { kind: "missing" };
    const file = this.options.disk.open(path, "read");
    try {
      const bytes = file.read(0, file.size());
      return this.options.sha256(bytes) === hash ? { kind: "whole", bytes } : { kind: "damaged" };
    } finally {
      file.close();
    }
  }

  /**
   * Removes the chunk if it exists. If a crash undoes the removal, the next sweep for unreferenced
   * chunks finds it again.
   */
  remove(hash: string): void {
    if (!this.pendingWrites.has(hash) && this.exists(hash))
      this.options.disk.remove(this.getPath(hash));
  }

  /** The folders that contain chunks. */
  folders(): readonly string[] {
    return this.options.disk.list(this.options.folder).filter((name) => /^[0-9a-f]{2}$/.test(name));
  }

  /** The hashes of the chunks in one folder. Also removes leftovers of interrupted writes. */
  list(folder: string): readonly string[] {
    const { disk } = this.options;
    const path = `${this.options.folder}/${folder}`;
    const names = disk.list(path);
    for (const name of names)
      if (!HASH.test(name) && !this.temporaryNames.has(name)) disk.remove(`${path}/${name}`);
    return names.filter((name) => HASH.test(name));
  }

  private exists(hash: string): boolean {
    return this.options.disk.list(this.getFolder(hash)).includes(hash);
  }

  private getFolder(hash: string): string {
    return `${this.options.folder}/${hash.slice(0, FOLDER_NAME_LENGTH)}`;
  }

  private getPath(hash: string): string {
    return `${this.getFolder(hash)}/${hash}`;
  }

  private async store(hash: string, bytes: Uint8Array): Promise<void> {
    const folder = this.getFolder(hash);
    this.makeFolder(folder);
    if (this.read(hash).kind === "whole") await this.flushAgain(hash);
    else await this.writeNew(hash, bytes);
    this.options.disk.syncFolder(folder);
  }

  private makeFolder(folder: string): void {
    if (this.createdFolders.has(folder)) return;
    const { disk, folder: root } = this.options;
    disk.makeFolder(folder);
    disk.syncFolder(root.slice(0, root.lastIndexOf("/")));
    disk.syncFolder(root);
    // Removes leftovers of an earlier process, which would block the names of new temporary files.
    this.list(folder.slice(root.length + 1));
    this.createdFolders.add(folder);
  }

  private async writeNew(hash: string, bytes: Uint8Array): Promise<void> {
    const { disk } = this.options;
    const folder = this.getFolder(hash);
    const name = `new-${++this.temporaryCounter}`;
    const path = `${folder}/${name}`;
    this.temporaryNames.add(name);
    try {
      const file = disk.open(path, "create");
      try {
        file.write(0, bytes);
        await syncFile(file);
      } finally {
        file.close();
      }
      disk.rename(path, this.getPath(hash));
    } catch (error) {
      if (!isNoRoom(error)) throw error;
      if (disk.list(folder).includes(name)) disk.remove(path);
      throw new NoRoomError(error);
    } finally {
      this.temporaryNames.delete(name);
    }
  }

  /** Flushes an existing file, whose writer may have died before its flush (H3). */
  private async flushAgain(hash: string): Promise<void> {
    const file = this.options.disk.open(this.getPath(hash), "write");
    try {
      await syncFile(file);
    } finally {
      file.close();
    }
  }
}

function syncFile(file: DiskFile): Promise<void> {
  return new Promise((resolve, reject) => {
    file.fdatasync((error) => (error === null ? resolve() : reject(error)));
  });
}

function isNoRoom(error: unknown): boolean {
  return (
    error instanceof Error &&
    "code" in error &&
    typeof error.code === "string" &&
    NO_ROOM.has(error.code)
  );
}
