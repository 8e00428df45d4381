/**
 * Cancels a background task at an agent's request, and resumes the tasks that were cancelled with
 * their owner (followers.ts) or by an undo, when that work is retried.
 */

import type { CommandResult } from "@triad/protocol";
import type { CancelBackground } from "@triad/protocol/internal";
import { type BackgroundRecord, CANCELLED } from "../../records/background-records.ts";
import { isRealEnd } from "../../records/deletion.ts";
import type { TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { removeCancelMark } from "../../store/cancel-marks.ts";
import { markTaskOpen, reopenTask } from "../../tasks/lifecycle/retry.ts";
import { endTask, getConversation, startOrEnqueue } from "../../tasks/lifecycle/task-lifecycle.ts";
import { listBranches } from "../chats/chat-store.ts";
import { copyRuntimeContext } from "./background-order.ts";
import { isCancellable, keepCancelled, listCancelledWith, noteFollowers } from "./followers.ts";

export function cancelBackground(
  app: Application,
  caller: TaskRecord,
  { started: id }: CancelBackground,
): CommandResult {
  const { tx } = app;
  const { conversation, user } = findRootTask(tx, caller);
  const task = tx.task(id);
  const isOwn =
    task?.background?.kind === "started" &&
    listBranches(tx, conversation).includes(task.background.conversation) &&
    task.user === user;
  if (!isOwn)
    return refuseCommand(
      "TRIAD_TASK_NOT_FOUND",
      `this user has not started a task ${id} from this conversation`,
    );
  const kept = caller.undoing === undefined ? keepCancelled(app, task) : markCancelledByUndo(task);
  if (!isCancellable(task)) return { ...ok, task: id, status: task.undoing?.status ?? task.status };
  endTask(app, kept, getConversation(app, task), "cancelled", {
    error: CANCELLED.byAgent,
    picks: [],
  });
  return { ...ok, task: id, status: "cancelled" };
}

/** A retry reverses an undo, and so also the cancellation that the undo has asked for. */
function markCancelledByUndo(task: TaskRecord): TaskRecord {
  const { background } = task;
  if (background === undefined || background.cancelledWith !== undefined) return task;
  return { ...task, background: { ...background, isCancelledByUndo: true } };
}

/** Call this when the start of a task runs again. An undo of that start may have cancelled it. */
export function resumeIfUndone(app: Application, caller: TaskRecord, id: string): void {
  const task = app.tx.task(id);
  if (caller.undoing !== undefined || !task?.background?.isCancelledByUndo) return;
  if (!canResume(task)) return;
  resume(app, caller, task);
  resumeFollowers(app, app.tx.task(id) ?? task);
}

/** Call this after the owner was retried, and has got its new `runtimeContext`. */
export function resumeFollowers(app: Application, owner: TaskRecord): void {
  const cancelled = listCancelledWith(app.tx, owner).filter(canResume);
  for (const task of cancelled) resume(app, owner, task);
  if (cancelled.length === 0) return;
  const conversation = getConversation(app, owner);
  app.putConversation(noteFollowers(app, owner, conversation, cancelled, "are running again"));
}

const canResume = ({ status, endedAt }: TaskRecord): boolean =>
  status === "cancelled" && isRealEnd(endedAt);

/** @param origin the task whose `runtimeContext` it gets */
function resume(app: Application, origin: TaskRecord, { background, ...fields }: TaskRecord): void {
  const {
    cancelledWith: _,
    isCancelledByUndo: _byUndo,
    ...resumed
  } = background as BackgroundRecord;
  const task: TaskRecord = { ...fields, background: resumed };
  copyRuntimeContext(app, origin, task.id);
  removeCancelMark(app.tx, task.id);
  if (task.failedStep !== undefined) reopenTask(app, task, []);
  else requeue(app, task);
}

/** Opens a task again that was cancelled before it began. */
function requeue(app: Application, ended: TaskRecord): void {
  const task = app.announce({ ...markTaskOpen(app, ended), phase: "queued" }, { event: "retried" });
  if (task.startAt === undefined) startOrEnqueue(app, task, getConversation(app, task), []);
  else app.putTask({ ...task, status: "queued" });
}
