/**
 * Keeps the newest entries of the log in memory, so that replication and apply need not read the
 * disk. Limited in bytes, but entries not yet written to the files are never evicted, because they
 * exist nowhere else. The entries are consecutive and end at the log's last index.
 */
import { sliceWithinBytes } from "../../../raft/entry-size.ts";
import type { Entry } from "../../../raft/types.ts";

/**
 * Takes the place of an evicted entry's bytes, so that they are freed before the array is
 * compacted.
 */
const NO_DATA = new Uint8Array();

export class EntryWindow {
  readonly #bytesMax: number;
  #entries: Entry[] = [];
  /**
   * Entries before this position are evicted. The array is only compacted now and then, so that an
   * eviction does not copy it.
   */
  #head = 0;
  #bytes = 0;
  #evictableTo = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The index of the first entry in memory, or undefined if there is none. */
  get first(): number | undefined {
    return this.#entries[this.#head]?.index;
  }

  append(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += entry.data.length;
  }

  truncateFrom(index: number): void {
    for (
      let last = this.#entries.at(-1);
      this.#entries.length > this.#head && last !== undefined && last.index >= index;
      last = this.#entries.at(-1)
    ) {
      this.#bytes -= last.data.length;
      this.#entries.pop();
    }
    this.#evictableTo = Math.min(this.#evictableTo, index - 1);
  }

  /** Removes entries below `index`, which the log has cut. */
  dropBefore(index: number): void {
    for (
      let entry = this.#entries[this.#head];
      entry !== undefined && entry.index < index;
      entry = this.#entries[this.#head]
    ) {
      this.#evict(entry);
    }
    this.#compact();
  }

  clear(): void {
    this.#entries = [];
    this.#head = 0;
    this.#bytes = 0;
  }

  /** Everything up to `index` is in the files now. */
  written(index: number): void {
    this.#evictableTo = index;
    while (this.#bytes > this.#bytesMax) {
      const entry = this.#entries[this.#head];
      if (entry === undefined || entry.index > this.#evictableTo) break;
      this.#evict(entry);
    }
    this.#compact();
  }

  #evict(entry: Entry): void {
    this.#bytes -= entry.data.length;
    this.#entries[this.#head++] = { ...entry, data: NO_DATA };
  }

  #compact(): void {
    if (this.#head <= 1024 || this.#head * 2 <= this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#head);
    this.#head = 0;
  }

  /**
   * Returns the entries in [low, high) up to `maxBytes`, but at least one. All of them must be in
   * memory.
   */
  read(low: number, high: number, maxBytes: number): readonly Entry[] {
    const shift = this.#head - (this.first ?? high);
    return sliceWithinBytes(this.#entries, low + shift, high + shift, maxBytes);
  }
}
