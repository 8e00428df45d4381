import { runFrozenMigration } from "./frozen.ts";
import { migrateToLevel11 } from "./level-11.ts";
import type { DeriveKey, State } from "./state.ts";

/**
 * Changes the records of the level before `level` into those of `level`. Every coordinator must
 * write the same bytes, so a released migration never changes.
 */
export function migrate(state: State, level: number, deriveKey: DeriveKey): void {
  if (level === 11) {
    migrateToLevel11(state, deriveKey);
    return;
  }
  for (const [key, record] of runFrozenMigration(state, level)) {
    if (record === undefined) state.remove(key);
    else state.put(key, record);
  }
}
