/**
 * Writes the state into a new file while it is in use, so that the file keeps nothing of removed
 * records. lmdb leaves them in its free pages, and in the unused parts of the others.
 *
 * The copy begins at one checkpoint. The records that are written meanwhile are copied again, the
 * last of them while the store writes nothing. Then one rename replaces the old file. Both files
 * have the same checkpoint at that moment, so a crash at any point leaves a complete state.
 */
import { renameSync, rmSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { appendSlice, RecordCursor } from "./record-copy.ts";
import { type Database, openDatabase } from "./state-file.ts";
import { NodeDisk } from "./wal/wal-disk-node.ts";

/** A flush of gigabytes at once would delay the flushes of the log. */
const FLUSH_BYTES = 32 * 1024 * 1024;
/** The records that are copied again between two iterations of the event loop. */
const RECORDS_AT_ONCE = 500;

const findDraftFolder = (stateFolder: string): string => `${stateFolder}.clean`;

/** Removes what a crash has left of a rewrite. */
export function removeDraft(stateFolder: string): void {
  rmSync(findDraftFolder(stateFolder), { recursive: true, force: true });
}

export class StateRewrite {
  private readonly source: Database;
  private readonly folder: string;
  private readonly draft: string;
  private readonly stopping = new AbortController();
  private target: Database | undefined;
  /** The keys that the store has written since they were copied. */
  private changed = new Set<string>();

  constructor(source: Database, stateFolder: string) {
    this.source = source;
    this.folder = stateFolder;
    this.draft = findDraftFolder(stateFolder);
  }

  /** Call this after each transaction of the store. */
  noteWritten(keys: Iterable<string>): void {
    for (const key of keys) {
      this.changed.add(key);
    }
  }

  /** The running step then throws. */
  abort(): void {
    this.stopping.abort(new Error("the state was closed or replaced"));
  }

  /** The store may go on writing meanwhile. */
  async copy(): Promise<void> {
    removeDraft(this.folder);
    this.target = openDatabase(this.draft, false, true);
    const cursor = new RecordCursor(this.source);
    try {
      let unflushedBytes = 0;
      for (let slice = cursor.readSlice(); slice !== undefined; slice = cursor.readSlice()) {
        appendSlice(this.target, slice);
        unflushedBytes += slice.length;
        if (unflushedBytes > FLUSH_BYTES) {
          unflushedBytes = 0;
          await this.flush();
        }
        await setImmediate();
        this.stopping.signal.throwIfAborted();
      }
    } finally {
      cursor.close();
    }
    await this.copyChanges(this.target);
    await this.flush();
  }

  /** The store must not write meanwhile. Returns the new file, which is not in its place yet. */
  async finish(): Promise<Database> {
    const target = this.target as Database;
    await this.copyChanges(target);
    await target.close();
    this.target = undefined;
    await this.flush();
    this.stopping.signal.throwIfAborted();
    this.target = openDatabase(this.draft);
    return this.target;
  }

  /** Puts the new file in the place of the old one. If this throws, the process must end. */
  promote(): void {
    this.target = undefined;
    // The lock file holds nothing that outlasts a process.
    for (const name of ["lock.mdb", "data.mdb"]) {
      renameSync(`${this.draft}/${name}`, `${this.folder}/${name}`);
    }
    new NodeDisk().syncFolder(this.folder);
  }

  async cleanUp(): Promise<void> {
    await this.target?.close();
    await rm(this.draft, { recursive: true, force: true });
  }

  private async copyChanges(target: Database): Promise<void> {
    const keys = [...this.changed];
    this.changed = new Set();
    for (let at = 0; at < keys.length; at += RECORDS_AT_ONCE) {
      target.transactionSync(() => {
        for (const key of keys.slice(at, at + RECORDS_AT_ONCE)) {
          const value = this.source.getBinary(key);
          if (value === undefined) {
            target.removeSync(key);
          } else {
            target.putSync(key, value);
          }
        }
      });
      await setImmediate();
      this.stopping.signal.throwIfAborted();
    }
  }

  private async flush(): Promise<void> {
    await using file = await open(`${this.draft}/data.mdb`, "r+");
    await file.datasync();
  }
}
