/**
 * Marks the called tasks that are cancelled, but that no command has ended yet. Such a task, and
 * all that it has called, can neither start nor record anything. From level 5 on.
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

/** Returns whether the task had one. */
export function removeCancelMark(tx: Transaction, task: string): boolean {
  if (!hasCancelMark(tx, task)) return false;
  tx.remove(keys.cancelMark(task));
  return true;
}

/** Whether the task or one of its callers is marked. An undo that has begun goes on. */
export function isBeingCancelled(tx: StateReader, task: TaskRecord | undefined): boolean {
  if (task?.parent === undefined || tx.meta().hasCancelMarks !== true) return false;
  if (task.phase === "ended" || task.undoing !== undefined) return false;
  return hasCancelMark(tx, task.id) || isBeingCancelled(tx, tx.task(task.parent.task));
}
