/**
 * Lists the tasks for which a command would have had to read too many records. The leader proposes
 * one `Tick` after the other while there is one, and each reads a piece (go-on-postponed.ts).
 */

import { keys } from "../records/keys.ts";
import type { Budget, Postponed } from "../records/long-task-records.ts";
import type { OpenStep } from "../records/records.ts";
import type { Application } from "./application.ts";

export type PostponedRecord = Postponed<OpenStep>;

/**
 * What one command reads for one task. A task with the default limit of rounds needs no second
 * piece.
 */
export const onePiece = (): Budget => ({ records: 600 });

export function postpone({ tx }: Application, task: string, record: PostponedRecord): void {
  tx.put(keys.postponed(task), record);
  tx.put(keys.meta, { ...tx.meta(), hasPostponed: true });
}
