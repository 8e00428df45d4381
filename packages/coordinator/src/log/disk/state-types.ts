/**
 * What the state's file offers to other folders. These types are public, and those of lmdb don't
 * compile in a project that checks its libraries. So this file does not import them.
 */

export interface StateSizes {
  /** The pages up to the last one that was ever used. */
  readonly stateBytes: number;
  /** Those among them that belong to no tree. */
  readonly stateFreeBytes: number;
  /** The pages that several records share. */
  readonly leafBytes: number;
  readonly records: number;
}

/** The records of one checkpoint (record-copy.ts). */
export interface SliceReader {
  readonly isOpen: boolean;
  /** Undefined after the last slice. The reader closes itself with that one. */
  readSlice(): Buffer | undefined;
  close(): void;
}
