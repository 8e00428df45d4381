/**
 * Cancels a background task at an agent's request, and resumes the tasks that were cancelled with
 * their owner (followers.ts) or by an undo, when that work is retried. Also restores the tasks that
 * were replaced (replaced.ts).
 */

import type { CommandResult } from "@triad/protocol";
import type { CancelBackground } from "@triad/protocol/internal";
import { type BackgroundRecord, CANCELLED } from "../../records/background-records.ts";
import { isRealEnd } from "../../records/deletion.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { removeCancelMark } from "../../store/cancel-marks.ts";
import { readRuntimeContext } from "../../store/runtime-context.ts";
import { markTaskOpen, reopenTask } from "../../tasks/lifecycle/retry.ts";
import { endTask, getConversation, startOrEnqueue } from "../../tasks/lifecycle/task-lifecycle.ts";
import { listBranches } from "../chats/chat-store.ts";
import { isCancellable, keepCancelled, listCancelledWith, noteFollowers } from "./followers.ts";
import { hasContextFor, listReplaced, markReplaced } from "./replaced.ts";

export function cancelBackground(
  app: Application,
  caller: TaskRecord,
  { started: id }: CancelBackground,
): CommandResult {
  const { tx } = app;
  const root = findRootTask(tx, caller);
  const { conversation, user } = root;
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
  if (caller.undoing !== undefined) cancelForAgent(app, markCancelledByUndo(task));
  else {
    cancelForTask(app, root, task);
    // The caller may still have the id of a replacement that was taken back, for example in a fact.
    const owner = tx.task(task.background.cancelledWith ?? "");
    if (owner !== undefined && listCancelledWith(tx, owner).length === 0)
      for (const restored of listReplaced(tx, owner)) cancelForTask(app, root, restored);
  }
  const status = isCancellable(task) ? "cancelled" : (task.undoing ?? task).status;
  return { ...ok, task: id, status };
}

function cancelForTask(app: Application, root: TaskRecord, task: TaskRecord): void {
  // A tool that runs again sends its command again.
  const kept = task.background?.cancelledBy === root.id ? task : keepCancelled(app, task);
  if (isCancellable(kept))
    cancelForAgent(app, markReplaced(app, app.tx.task(root.id) ?? root, kept));
}

function cancelForAgent(app: Application, task: TaskRecord): void {
  if (!isCancellable(task)) return;
  const ending = { error: CANCELLED.byAgent };
  endTask(app, task, getConversation(app, task), "cancelled", ending);
}

/**
 * Call this when a background task has ended. A replaced task comes back once a replacement was
 * taken back, and its own undo and those of its followers are complete. Any of them may end last.
 * @param context the encrypted `runtimeContext` that the ended task had
 */
export function restoreReplaced(app: Application, id: string, context: string | undefined): void {
  const { tx } = app;
  const { cancelledWith, cancelledBy } = tx.task(id)?.background ?? {};
  const owner = tx.task(cancelledWith ?? "");
  for (const rootId of [cancelledBy, cancelledWith, owner?.background?.cancelledBy]) {
    const root = tx.task(rootId ?? "");
    const replaced = listReplaced(tx, root).filter(canResume);
    if (root === undefined || replaced.length === 0) continue;
    if (listCancelledWith(tx, root).length === 0) continue;
    for (const task of replaced) {
      const isUndone = listCancelledWith(tx, task).every(({ phase }) => phase === "ended");
      if (isUndone && hasContextFor(task, context)) resumeWithFollowers(app, task, context);
    }
  }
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
  if (canResume(task)) resumeWithFollowers(app, task, readRuntimeContext(app.tx, caller));
}

function resumeWithFollowers(
  app: Application,
  task: TaskRecord,
  context: string | undefined,
): void {
  resume(app, task, context);
  resumeFollowers(app, app.tx.task(task.id) ?? task);
}

/** Call this after the owner was retried, and has got its new `runtimeContext`. */
export function resumeFollowers(app: Application, owner: TaskRecord): void {
  const { tx } = app;
  const resumed = listCancelledWith(tx, owner).filter(canResume);
  if (resumed.length === 0) return;
  for (const task of resumed) resume(app, task, readRuntimeContext(tx, owner));
  const cancelled = listReplaced(tx, owner).filter(isCancellable);
  for (const task of cancelled) cancelForAgent(app, task);
  const conversation = getConversation(app, owner);
  app.putConversation(noteFollowers(app, owner, conversation, { cancelled, resumed }));
}

const canResume = ({ status, endedAt }: TaskRecord): boolean =>
  status === "cancelled" && isRealEnd(endedAt);

/** @param context the encrypted `runtimeContext` that it gets */
function resume(
  app: Application,
  { background, ...fields }: TaskRecord,
  context: string | undefined,
): void {
  const {
    cancelledWith: _,
    isCancelledByUndo: _byUndo,
    ...resumed
  } = background as BackgroundRecord;
  const task: TaskRecord = { ...fields, background: resumed };
  if (context !== undefined) app.tx.put(keys.runtimeContext(task.id), { sealed: context });
  removeCancelMark(app.tx, task.id);
  if (task.failedStep !== undefined) reopenTask(app, task);
  else requeue(app, task);
}

/** Opens a task again that was cancelled before it began. */
function requeue(app: Application, ended: TaskRecord): void {
  const task = app.announce({ ...markTaskOpen(app, ended), phase: "queued" }, { event: "retried" });
  if (task.startAt === undefined) startOrEnqueue(app, task, getConversation(app, task));
  else app.putTask({ ...task, status: "queued" });
}
