/**
 * A task that cancels one background task and starts another has replaced the first, for example to
 * move a reminder. Both halves are taken back together: the replaced tasks run for exactly as long as
 * the replacing task's early end keeps some of its own background tasks cancelled.
 *
 * A task that has only cancelled restores nothing, because "stop that payment" must hold even if the
 * task then fails. This file finds the replaced tasks. cancel-background.ts resumes and cancels them.
 */
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** It bounds the work of the command that resumes them. Further cancellations are final. */
export const REPLACED_MAX = 100;

/** Call this when a step of `root` cancels an open task. Returns the new record of that task. */
export function markReplaced(app: Application, root: TaskRecord, task: TaskRecord): TaskRecord {
  const { background } = task;
  if (background?.kind !== "started" || background.owner === root.id) return task;
  const cancelled = [...new Set(root.cancelled).add(task.id)];
  if (cancelled.length > REPLACED_MAX) return task;
  app.putTask({ ...root, cancelled });
  return { ...task, background: { ...background, cancelledBy: root.id } };
}

/** The tasks that `root` was the last to cancel. None of them outlives an owner that has failed. */
export function listReplaced(tx: StateReader, root: TaskRecord | undefined): readonly TaskRecord[] {
  return (root?.cancelled ?? []).flatMap((id) => {
    const task = tx.task(id);
    if (task?.background?.kind !== "started" || task.background.cancelledBy !== root?.id) return [];
    return keepsStarts(tx.task(task.background.owner)) ? [task] : [];
  });
}

function keepsStarts(owner: TaskRecord | undefined): boolean {
  if (owner === undefined || owner.undoing !== undefined) return false;
  return owner.phase !== "ended" || owner.status === "completed" || owner.keepsWork === true;
}

export const isCancelled = (task: TaskRecord): boolean =>
  (task.undoing ?? task).status === "cancelled";

/** Without its `runtimeContext`, a task's code could fall back on the operator's key or token. */
export const hasContextFor = (task: TaskRecord, context: string | undefined): boolean =>
  context !== undefined || task.hasLostContext !== true;
