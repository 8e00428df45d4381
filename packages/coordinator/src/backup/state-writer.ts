/**
 * Writes the state of a backup into an empty folder. It accepts both formats: an LMDB file (format
 * 1), and slices of records (format 2).
 */
import { type FileHandle, open } from "node:fs/promises";
import { appendSlice } from "../log/disk/record-copy.ts";
import { type Database, openDatabase } from "../log/disk/state-file.ts";
import type { StatePart } from "./backup-reader.ts";
import { withFile } from "./with-file.ts";

export class StateWriter implements AsyncDisposable {
  readonly #folder: string;
  readonly #prefix: string;
  #file: FileHandle | undefined;
  #db: Database | undefined;

  /** @param prefix only the records with such keys are needed */
  constructor(folder: string, prefix: string = "") {
    this.#folder = folder;
    this.#prefix = prefix;
  }

  async write(part: StatePart, piece: Uint8Array): Promise<void> {
    if (part === "state") {
      this.#file ??= await open(`${this.#folder}/data.mdb`, "wx", 0o600);
      await this.#file.writeFile(piece);
    } else {
      this.#db ??= openDatabase(this.#folder, false, true);
      appendSlice(
        this.#db,
        Buffer.from(piece.buffer, piece.byteOffset, piece.length),
        this.#prefix,
      );
    }
  }

  /** Closes the file, and syncs it. */
  async [Symbol.asyncDispose](): Promise<void> {
    const written = this.#file ?? this.#db;
    if (written === undefined) return;
    await written.close();
    await withFile(`${this.#folder}/data.mdb`, "r+", (file) => file.sync());
  }
}
