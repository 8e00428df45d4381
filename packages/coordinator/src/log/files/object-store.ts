/** Where the bytes of files lie. Names are random tokens, and an object never changes. */
export interface ObjectStore {
  /**
   * Resolves when the object would survive a crash. A piece of `bytes` may be changed once the next
   * one is requested.
   */
  put(object: string, bytes: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * The bytes from `from` to below `to`. Rejects with MissingObject before the first byte if there
   * is no such object.
   */
  read(object: string, from: number, to: number): Promise<AsyncIterable<Uint8Array>>;
  /** Also removes what an interrupted `put` has left. Succeeds if nothing is there. */
  remove(object: string): Promise<void>;
}

export class MissingObject extends Error {
  constructor(object: string, cause?: unknown) {
    super(`the store has no object ${object}`, { cause });
  }
}
