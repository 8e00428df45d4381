/**
 * Estimates the room that removed records have left inside the state's pages. Ids are random, so old
 * and new chats share pages, and a removal empties few of them. New records fill these gaps, but lmdb
 * does not report them.
 *
 * For example, the state once had 1,000 records in 100 pages, and now has 700 in 95. They need 70, so
 * there is room for 25 pages. That peak is kept in a file, so that a restart does not lose the room.
 */
import { existsSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import type { StateSizes } from "./state-types.ts";

type Filling = Pick<StateSizes, "records" | "leafBytes">;

/** The file is written again when the peak has grown by this factor. */
const SAVED_GROWTH = 1.01;
const SAVED_RECORDS_MIN = 1_000;

export class PageGaps {
  private readonly file: string;
  private peak: Filling;
  private savedRecords: number;

  constructor(file: string) {
    this.file = file;
    const [, records = 0, leafBytes = 0] =
      /^(\d+) (\d+)\n/.exec(existsSync(file) ? readFileSync(file, "utf8") : "") ?? [];
    this.peak = { records: Number(records), leafBytes: Number(leafBytes) };
    this.savedRecords = this.peak.records;
  }

  /** In bytes. */
  estimate(now: Filling): number {
    if (now.records >= this.peak.records) {
      this.peak = now;
      return 0;
    }
    const { records, leafBytes } = this.peak;
    const neededBytes = Math.ceil((now.records / records) * leafBytes);
    return Math.max(0, Math.min(now.leafBytes, leafBytes) - neededBytes);
  }

  async save(): Promise<void> {
    const { records, leafBytes } = this.peak;
    if (records < this.savedRecords * SAVED_GROWTH + SAVED_RECORDS_MIN) return;
    this.savedRecords = records;
    await writeFile(this.file, `${records} ${leafBytes}\n`, { mode: 0o600 });
  }
}
