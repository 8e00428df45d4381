/**
 * Splits long reads into slices that yield to the event loop. The same coordinator must send
 * heartbeats and write its log meanwhile.
 */
import { setImmediate } from "node:timers/promises";

/** Reads per slice. They take a millisecond or two. */
const READS = 100;
/** Text per slice, in UTF-16 units. One record may hold 128 KiB. */
const LENGTH = 512 * 1024;

/** Yields to the event loop. */
export const nextIteration = (): Promise<void> => setImmediate();

export class Pace {
  private reads = 0;
  private length = 0;

  /**
   * Call this after each read, with the length of the text in the record. If it returns true, the
   * slice is full and `yield` must be awaited.
   */
  shouldYield(length = 0, reads = 1): boolean {
    this.length += length;
    this.reads += reads;
    return this.reads >= READS || this.length >= LENGTH;
  }

  async yield(): Promise<void> {
    this.reads = 0;
    this.length = 0;
    await nextIteration();
  }
}
