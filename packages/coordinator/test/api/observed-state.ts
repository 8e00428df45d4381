/** The state in a map, with the observer's backward reads. */

import type { HistoryReader } from "../../src/ports.ts";
import type { RecordAt, StateRecord } from "../../src/rules/state/records/tables.ts";
import { MemoryState } from "../state/memory-state.ts";

export class ObservedState extends MemoryState implements HistoryReader {
  /** The number of single reads. */
  gets = 0;

  override get<K extends string>(key: K): RecordAt<K> | undefined;
  override get(key: string): StateRecord | undefined {
    this.gets++;
    return super.get(key);
  }

  last<K extends string>(
    prefix: K,
    limit: number,
    below?: string,
  ): ReadonlyMap<string, RecordAt<K>>;
  last(prefix: string, limit: number, below?: string): ReadonlyMap<string, StateRecord> {
    const found = [...this.list(prefix)].filter(([key]) => below === undefined || key < below);
    return new Map(found.reverse().slice(0, limit));
  }
}

/** Counts the turns of the event loop until the work is done, to test work in slices. */
export async function turnsOf<T>(
  work: Promise<T>,
): Promise<{ readonly value: T; readonly turns: number }> {
  let turns = 0;
  let isOver = false;
  const count = (): void => {
    turns++;
    if (!isOver) setImmediate(count);
  };
  setImmediate(count);
  const value = await work;
  isOver = true;
  return { value, turns };
}
