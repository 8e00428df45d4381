/**
 * A cancelled task may have thousands of subagent tasks, too many to end in one command. The rest
 * get a cheap mark, and later commands end them (cancel-calls.ts). Until then, a marked task and
 * all that it has called can neither start nor record anything.
 */
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "./state-reader.ts";
import type { Transaction } from "./transaction.ts";

export const hasCancelMark = (tx: StateReader, task: string): boolean =>
  tx.meta().hasCancelMarks === true && tx.get(keys.cancelMark(task)) !== undefined;

export function markCancelled(tx: Transaction, task: string): void {
  tx.put(keys.cancelMark(task), { task });
  if (tx.meta().hasCancelMarks !== true) tx.put(keys.meta, { ...tx.meta(), hasCancelMarks: true });
}

/** Returns whether the task was marked. */
export function removeCancelMark(tx: Transaction, task: string): boolean {
  if (!hasCancelMark(tx, task)) return false;
  tx.remove(keys.cancelMark(task));
  return true;
}

/** Whether the task or one of its callers is marked. An undo that has begun goes on. */
export function isBeingCancelled(tx: StateReader, task: TaskRecord | undefined): boolean {
  if (task === undefined || (task.parent ?? task.background) === undefined) return false;
  if (tx.meta().hasCancelMarks !== true) return false;
  if (task.phase === "ended" || task.undoing !== undefined) return false;
  const caller = task.parent && tx.task(task.parent.task);
  return hasCancelMark(tx, task.id) || isBeingCancelled(tx, caller);
}
