/**
 * The open lmdb file of a state. lmdb maps it into memory, and the kernel maps the neighbours of each page that is read. So all that is written would
 * soon count as memory of this process. Node can't unmap pages, so the file is closed and opened again from time to time.
 */
import { statSync } from "node:fs";
import { open, type RootDatabase } from "lmdb";
import { assertLooksSound } from "./lmdb-file.ts";
import { STATE_KEYS } from "./state-keys.ts";

export type Database = RootDatabase<Uint8Array, string>;

/** The size of lmdb's address space. The file only grows as needed. */
const MAP_BYTES = 64 * 1024 ** 3;
/** The file is opened again after so many bytes were written. */
const REOPEN_BYTES = 16 * 1024 * 1024;

export function openDatabase(path: string, readOnly = false, noSync = false): Database {
  assertLooksSound(path);
  // With overlapping sync, lmdb's default, the newest state in a file may lack pages after a power failure, and another machine would open an older
  // one.
  const overlappingSync = false;
  return open({ path, encoding: "binary", keyEncoder: STATE_KEYS, mapSize: MAP_BYTES, noSubdir: false, overlappingSync, readOnly, noSync });
}

const inodeIn = (folder: string): bigint | undefined => statSync(`${folder}/data.mdb`, { bigint: true, throwIfNoEntry: false })?.ino;

export class StateFile {
  readonly home: string;
  /** Do not keep it over an `await`. */
  db: Database;
  private readonly inode: bigint | undefined;
  private bytes = 0;

  /** @param home where the folder will be moved to while it is open */
  constructor(folder: string, home: string = folder) {
    this.db = openDatabase(folder);
    this.inode = inodeIn(folder);
    this.home = home;
  }

  wrote(bytes: number): void {
    this.bytes += bytes;
  }

  /** Call this while nothing writes or copies. `db` is replaced before it returns its promise. */
  async releasePages(): Promise<void> {
    // Until a received state has been moved, its home holds the state before it.
    if (this.bytes < REOPEN_BYTES || inodeIn(this.home) !== this.inode) return;
    this.bytes = 0;
    const closed = this.db.close();
    // `close` would do this a few promises later. A read in between would fail, or would need a second handle on the same file.
    (this.db as Database & { readonly env: { close(): void } }).env.close();
    this.db = openDatabase(this.home);
    await closed;
  }
}
