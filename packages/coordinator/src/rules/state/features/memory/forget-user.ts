/**
 * Deletes a user's long-term memory on request: facts with their earlier values, and remembered
 * messages (exchanges).
 *
 * That may be thousands of records, too many for one command. So each command deletes a batch, and
 * a marker in the state lets later commands continue, under any leader.
 */

import type { CommandResult, ForgetUser } from "@triad/protocol";
import { noteMemoryDeleted } from "../../accounts/memory-deletions.ts";
import { toPersonKey } from "../../accounts/person.ts";
import { markRemovalPending } from "../../records/deletion.ts";
import { keys } from "../../records/keys.ts";
import type { WorkBudget } from "../../records/long-task-records.ts";
import { type Application, ok } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { forgetItems, listFactNames, readUser } from "./user-memory.ts";

/** How many records the `ForgetUser` command itself may change. Later commands do the rest. */
const FIRST_BATCH_RECORDS = 512;
const ITEMS_AT_ONCE = 32;

export function forgetUser(app: Application, { space, user }: ForgetUser): CommandResult {
  const { tx } = app;
  const person = toPersonKey(space, user);
  // The memory may be empty only because the step that has set a fact still waits.
  const isNoted = noteMemoryDeleted(app, person);
  if (readUser(tx, person) === undefined) return isNoted ? ok : { outcome: "duplicate" };
  if (forgetBatch(app, person, { records: FIRST_BATCH_RECORDS })) return ok;
  tx.put(keys.forgetUser(person), { at: app.at });
  tx.put(keys.meta, markRemovalPending(tx.meta(), "deleted"));
  return ok;
}

export const isForgettingUsers = (tx: StateReader): boolean =>
  tx.first(keys.forgetUsers, 1).size > 0;

/** Continues the deletions of users that earlier commands have not finished. */
export function forgetSomeUsers(app: Application, budget: WorkBudget): void {
  while (budget.records > 0) {
    const [key] = app.tx.first(keys.forgetUsers, 1).keys();
    if (key === undefined || !forgetBatch(app, key.slice(keys.forgetUsers.length), budget)) return;
    app.tx.remove(key);
  }
}

/** Deletes one batch, and returns whether nothing is left. */
function forgetBatch(app: Application, person: string, budget: WorkBudget): boolean {
  for (let user = readUser(app.tx, person); user !== undefined; user = readUser(app.tx, person)) {
    if (budget.records <= 0) return false;
    const { first, next } = user;
    const exchangeNumbers = Array.from(
      { length: Math.min(ITEMS_AT_ONCE, next - first) },
      (_, i) => first + i,
    );
    const items = [...listFactNames(user).slice(0, ITEMS_AT_ONCE), ...exchangeNumbers];
    forgetItems(app, person, items);
    // An estimate of the writes: a fixed cost for the user, and each item with its back reference.
    budget.records -= 4 + 2 * items.length;
  }
  return true;
}
