/**
 * The disk operations that the write-ahead log needs. The simulator implements them too, and loses
 * or tears unsynced writes at a crash. Reads and writes are synchronous, because they only touch
 * the page cache. Only a flush takes time, so it also has an asynchronous form.
 */

export interface DiskFile {
  /**
   * Writes all of `bytes` at `position`, or throws. The bytes are durable only after a flush that
   * began later has ended.
   */
  write(position: number, bytes: Uint8Array): void;
  /**
   * Reads up to `length` bytes from `position`. Returns fewer only at the end of the file. The
   * result may be a part of `spare`.
   */
  read(position: number, length: number, spare?: Uint8Array): Uint8Array;
  size(): number;
  /** Flushes data and size. `done` is called in a later iteration of the event loop. */
  fdatasync(done: (error: Error | null) => void): void;
  fdatasyncSync(): void;
  close(): void;
}

export type OpenMode = "read" | "write" | "create";

export interface Disk {
  /**
   * `read` and `write` need an existing file. `create` makes an empty one and fails if the file
   * exists.
   */
  open(path: string, mode: OpenMode): DiskFile;
  /** The sorted names in the folder. Empty if the folder does not exist. */
  list(folder: string): string[];
  makeFolder(folder: string): void;
  rename(from: string, to: string): void;
  remove(path: string): void;
  /** Makes created, renamed and removed files in the folder durable. */
  syncFolder(folder: string): void;
}
