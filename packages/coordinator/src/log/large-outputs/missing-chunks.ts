/**
 * Fetches every chunk that the state refers to onto this disk. A coordinator must have them before
 * it becomes a voter, because voters count as holders of chunks.
 * A chunk that no coordinator has is retried EMPTY_FETCHES_MAX times and then given up. It must not keep
 * this coordinator from voting forever.
 */

import type { HistoryReader } from "../../ports.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { ChunkFiles } from "./ports.ts";

export interface MissingChunksPorts {
  readonly state: HistoryReader;
  readonly files: Pick<ChunkFiles, "folders" | "list">;
  /** Fetches from another coordinator. Returns false if none that answers has the chunk. */
  readonly fetch: (hash: string) => Promise<boolean>;
  readonly warn: (message: string, details: object) => void;
}

const PAGE = 1_024;
/** Most fetches per call, so that the caller can report progress in between. */
const FETCHES_MAX = 64;
/** Give up after this many calls in a row that fetched nothing. */
const EMPTY_FETCHES_MAX = 20;

export class MissingChunks {
  private readonly ports: MissingChunksPorts;
  private emptyFetchCount = 0;

  constructor(ports: MissingChunksPorts) {
    this.ports = ports;
  }

  /** Fetches some missing chunks. Returns how many are still missing. */
  async fetchSome(): Promise<number> {
    const missing = this.find();
    let fetched = 0;
    for (const hash of missing.slice(0, FETCHES_MAX)) if (await this.ports.fetch(hash)) fetched++;
    this.emptyFetchCount = fetched > 0 ? 0 : this.emptyFetchCount + 1;
    const missingCount = missing.length - fetched;
    if (missingCount === 0 || this.emptyFetchCount < EMPTY_FETCHES_MAX) return missingCount;
    this.ports.warn("some chunks are missing at all coordinators and are no longer searched for", {
      chunks: missingCount,
    });
    return 0;
  }

  private find(): readonly string[] {
    const { state, files } = this.ports;
    const localHashes = new Set(files.folders().flatMap((folder) => files.list(folder)));
    const missing: string[] = [];
    let below: string | undefined;
    for (;;) {
      const page = [...state.last(keys.chunks, PAGE, below).keys()];
      for (const key of page) {
        const hash = key.slice(keys.chunks.length);
        if (!localHashes.has(hash)) missing.push(hash);
      }
      below = page.at(-1);
      if (page.length < PAGE || below === undefined) return missing;
    }
  }
}
