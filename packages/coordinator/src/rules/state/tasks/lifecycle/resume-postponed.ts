/**
 * Ending a long task may need more records than one command may read, so the rest is postponed
 * (postponed.ts). This resumes the first such task. It either continues to prepare the task's undo,
 * or passes the answer of a completed task to its caller.
 */

import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import type { PostponedRecord } from "../../store/postponed.ts";
import { beginUndo } from "../undo/undo.ts";
import { endTask, getConversation } from "./task-lifecycle.ts";

export function resumePostponed(app: Application): void {
  const { tx } = app;
  const { hasPostponed, ...meta } = tx.meta();
  if (hasPostponed !== true) return;
  // The second entry is read only to know whether the flag `hasPostponed` can be cleared.
  const firstEntries = [...tx.first(keys.allPostponed, 2)];
  if (firstEntries.length < 2) tx.put(keys.meta, meta);
  for (const [key, record] of firstEntries.slice(0, 1)) {
    tx.remove(key);
    const task = tx.task(key.slice(keys.allPostponed.length));
    const { undo } = record as PostponedRecord;
    if (task !== undefined && undo !== undefined) resumeEnding(app, task, undo);
    // Its caller waits for the answer.
    else if (task?.phase === "ended") app.over.push({ task: task.id });
  }
}

function resumeEnding(
  app: Application,
  { undoing, ...postponedTask }: TaskRecord,
  undo: NonNullable<PostponedRecord["undo"]>,
): void {
  if (undoing === undefined) throw new Error(`task ${postponedTask.id} undoes nothing`);
  const task = { ...postponedTask, step: undo.step, deadlineAt: undo.deadlineAt };
  const conversation = getConversation(app, task);
  if (beginUndo(app, task, conversation, undoing, undo)) return;
  const { status, error, step } = undoing;
  const ending = {
    ...(error === null ? {} : { error }),
    ...(step === null ? {} : { failedStep: step }),
  };
  endTask(app, task, conversation, status, { ...ending, isUndone: true });
}
