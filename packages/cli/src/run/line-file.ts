/**
 * An append-only file of lines. It can be read back after any crash of its writer. A line that was
 * reported as written is on disk.
 *
 * - L1: A line counts only with its newline. Anything after the last newline is cut off before the
 *   next append.
 * - L2: Lines that arrive during a sync share the next sync.
 * - L3: After a failed write nothing more is written, because the file may end in the middle of a
 *   line.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { dirname } from "node:path";
import { syncFolder } from "../files/durable-file.ts";

const CHUNK_BYTES: number = 1024 * 1024;
const NEWLINE = 0x0a;

/**
 * Calls `take` with every complete line of an existing file; `line` starts at 1. Returns the length
 * in bytes of the complete lines.
 */
export function readLines(file: string, take: (text: string, line: number) => void): number {
  const handle = openSync(file, "r");
  try {
    let completeBytes = 0;
    let line = 0;
    let parts: Buffer[] = [];
    for (let offset = 0; ; ) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const read = readSync(handle, chunk, 0, CHUNK_BYTES, offset);
      if (read === 0) return completeBytes;
      let start = 0;
      for (
        let end = chunk.indexOf(NEWLINE);
        end >= 0 && end < read;
        end = chunk.indexOf(NEWLINE, start)
      ) {
        const text = Buffer.concat([...parts, chunk.subarray(start, end)]).toString("utf8");
        parts = [];
        start = end + 1;
        completeBytes = offset + start;
        take(text, ++line);
      }
      parts.push(chunk.subarray(start, read));
      offset += read;
    }
  } finally {
    closeSync(handle);
  }
}

/** L1. Returns the number of bytes that were removed. */
export function cutTornLine(file: string, completeBytes: number): number {
  const handle = openSync(file, "r+");
  try {
    const torn = fstatSync(handle).size - completeBytes;
    if (torn > 0) ftruncateSync(handle, completeBytes);
    return torn;
  } finally {
    closeSync(handle);
  }
}

export class LineAppender {
  readonly #handle: FileHandle;
  readonly #sync: boolean;
  #waiting: string[] = [];
  #flushing: Promise<void> | undefined;

  private constructor(handle: FileHandle, sync: boolean) {
    this.#handle = handle;
    this.#sync = sync;
  }

  /**
   * Creates the file if needed. With `sync`, appended lines survive a power cut; without it, only
   * the end of this process.
   */
  static async open(file: string, options: { readonly sync: boolean }): Promise<LineAppender> {
    const handle = await open(file, "a");
    if (options.sync) syncFolder(dirname(file));
    return new LineAppender(handle, options.sync);
  }

  /** Resolves when the line is written (L2). */
  append(line: string): Promise<void> {
    this.#waiting.push(line);
    // A running flush has already taken its lines, so this line goes with the next one.
    this.#flushing =
      this.#flushing === undefined ? this.#flush() : this.#flushing.then(() => this.#flush()); // L3: a rejection stays
    return this.#flushing;
  }

  async #flush(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const text = this.#waiting.map((line) => `${line}\n`).join("");
    this.#waiting = [];
    await this.#handle.appendFile(text);
    if (this.#sync) await this.#handle.datasync();
  }

  async close(): Promise<void> {
    try {
      await this.#flushing;
    } finally {
      await this.#handle.close();
    }
  }
}
