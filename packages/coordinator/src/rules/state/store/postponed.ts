/**
 * Everything waits while a command is applied, so each has a budget of records. If ending a long
 * task needs more, the task is listed here. The leader then proposes one `Tick` after the other,
 * and each does one budget's worth of the work: a piece (resume-postponed.ts).
 */

import { keys } from "../records/keys.ts";
import type { PostponedEnd, WorkBudget } from "../records/long-task-records.ts";
import type { OpenStep } from "../records/records.ts";
import type { Application } from "./application.ts";
import type { StateReader } from "./state-reader.ts";

export type PostponedRecord = PostponedEnd<OpenStep>;

/**
 * How many records one command may read for one task. A task with the default limit of rounds fits
 * into one piece.
 */
export const createWorkBudget = (): WorkBudget => ({ records: 600 });

/** How many records of the budget it costs to end one task. */
export const RECORDS_OF_END = 10;

export function postponeEnd({ tx }: Application, task: string, record: PostponedRecord): void {
  tx.put(keys.postponed(task), record);
  tx.put(keys.meta, { ...tx.meta(), hasPostponed: true });
}

/**
 * Visits one piece of the tasks that are listed under a prefix. Returns the key after which the
 * next piece begins, or undefined at the end.
 * @param visit returns what its work counts, at least one record
 */
export function visitPiece(
  tx: StateReader,
  prefix: string,
  after: string,
  visit: (task: string) => number,
): string | undefined {
  let { records } = createWorkBudget();
  for (const key of [...tx.first(prefix, records, after).keys()]) {
    records -= visit(key.slice(prefix.length));
    if (records <= 0) return key;
  }
  return undefined;
}
