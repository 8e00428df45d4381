/** Record types of files. From level 3 on. */

export interface FileRecord {
  /**
   * Its name in the store. That is random, so removing it never meets a new upload of the same
   * bytes.
   */
  readonly object: string;
  readonly type: string;
  readonly bytes: number;
  /** The conversations that have it. */
  readonly uses: number;
  /** The latest upload waits for a task until this time. Absent once a task has taken it. */
  readonly until?: number;
  /** Uploads of several senders wait. From level 5 on. */
  readonly isShared?: true;
}

/** An object that is being written. */
export interface UploadRecord {
  readonly by: string;
  readonly until: number;
}

/** An object that the store must remove. */
export interface GarbageRecord {
  readonly at: number;
  /** The file whose bytes it has, if it is whole. From level 4 on. */
  readonly file?: string;
}

/** A file that a conversation has. */
export interface FileMark {
  /** From level 5 on. */
  readonly name?: string;
  readonly at: number;
}

/** The sum of a space's files. */
export interface StoredRecord {
  readonly storedBytes: number;
}

export type FileRecords = FileRecord | UploadRecord | GarbageRecord | FileMark | StoredRecord;
