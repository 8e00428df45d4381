/** Implements the Disk port (wal-disk.ts) with node:fs. */
import {
  closeSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import type { Disk, DiskFile, OpenMode } from "./wal-disk.ts";

const FLAGS: Readonly<Record<OpenMode, string>> = { read: "r", write: "r+", create: "wx+" };

/**
 * For an fsync faster than this, the round trip to libuv's thread pool is a large part of the time.
 */
const QUICK_FLUSH_MS = 2;

export interface NodeDiskOptions {
  /**
   * Allows a blocking fsync on this thread if the previous one was quick. That saves a tenth of a
   * hand-off's latency without other load. But if the disk stalls, the thread stalls too. So this
   * is not for a coordinator with peers, or for one inside another program.
   */
  readonly mayBlock?: boolean;
  readonly nowMs?: () => number;
}

class NodeDiskFile implements DiskFile {
  readonly #descriptor: number;
  readonly #options: Required<NodeDiskOptions>;
  #flushesInFlight = 0;
  #wasQuick = false;
  #closed = false;

  constructor(descriptor: number, options: Required<NodeDiskOptions>) {
    this.#descriptor = descriptor;
    this.#options = options;
  }

  write(position: number, bytes: Uint8Array): void {
    let written = 0;
    while (written < bytes.length) {
      const count = writeSync(
        this.#descriptor,
        bytes,
        written,
        bytes.length - written,
        position + written,
      );
      if (count === 0) throw new Error(`only ${written} of ${bytes.length} bytes were written`);
      written += count;
    }
  }

  read(position: number, length: number, reusableBuffer?: Uint8Array): Uint8Array {
    const bytes =
      reusableBuffer !== undefined && reusableBuffer.length >= length
        ? reusableBuffer.subarray(0, length)
        : new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      const count = readSync(this.#descriptor, bytes, filled, length - filled, position + filled);
      if (count === 0) break;
      filled += count;
    }
    return filled === length ? bytes : bytes.subarray(0, filled);
  }

  size(): number {
    return fstatSync(this.#descriptor).size;
  }

  fdatasync(done: (error: Error | null) => void): void {
    const { mayBlock, nowMs } = this.#options;
    const beganMs = nowMs();
    const onFlushed = (error: Error | null, atMs: number = nowMs()): void => {
      this.#wasQuick = atMs - beganMs < QUICK_FLUSH_MS;
      this.#flushesInFlight--;
      if (this.#closed && this.#flushesInFlight === 0) closeSync(this.#descriptor);
      done(error);
    };
    this.#flushesInFlight++;
    if (mayBlock && this.#wasQuick) setImmediate(onFlushed, this.#tryFlushSync(), nowMs());
    else fdatasync(this.#descriptor, (error) => onFlushed(error));
  }

  #tryFlushSync(): Error | null {
    try {
      this.fdatasyncSync();
      return null;
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error));
    }
  }

  fdatasyncSync(): void {
    fdatasyncSync(this.#descriptor);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    // Close only after the running flush. Otherwise another file could get the same descriptor
    // before the flush reaches the kernel.
    if (this.#flushesInFlight === 0) closeSync(this.#descriptor);
  }
}

export class NodeDisk implements Disk {
  readonly #options: Required<NodeDiskOptions>;

  constructor({ mayBlock = false, nowMs = () => performance.now() }: NodeDiskOptions = {}) {
    this.#options = { mayBlock, nowMs };
  }

  open(path: string, mode: OpenMode): DiskFile {
    return new NodeDiskFile(openSync(path, FLAGS[mode], 0o600), this.#options);
  }

  list(folder: string): string[] {
    try {
      return readdirSync(folder).sort();
    } catch (error) {
      if (error instanceof Error && "code" in error && error.code === "ENOENT") return [];
      throw error;
    }
  }

  makeFolder(folder: string): void {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }

  rename(from: string, to: string): void {
    renameSync(from, to);
  }

  remove(path: string): void {
    unlinkSync(path);
  }

  syncFolder(folder: string): void {
    const descriptor = openSync(folder, "r");
    try {
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }
}
