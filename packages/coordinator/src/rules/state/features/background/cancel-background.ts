/**
 * Cancels a background task at an agent's request, and resumes the tasks that were cancelled with
 * their owner (followers.ts) when that owner is retried.
 */

import type { CommandResult } from "@triad/protocol";
import type { CancelBackground } from "@triad/protocol/internal";
import type { BackgroundRecord } from "../../records/background-records.ts";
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

const BY_AGENT = { code: "TRIAD_CANCELLED", message: "an agent has cancelled it" };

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
  // A retry reverses an undo, and so also the cancellation that the undo has asked for.
  const kept = caller.undoing === undefined ? keepCancelled(app, task) : task;
  if (!isCancellable(task)) return { ...ok, task: id, status: task.undoing?.status ?? task.status };
  endTask(app, kept, getConversation(app, task), "cancelled", { error: BY_AGENT, picks: [] });
  return { ...ok, task: id, status: "cancelled" };
}

/** Call this after the owner was retried, and has got its new `runtimeContext`. */
export function resumeFollowers(app: Application, owner: TaskRecord): void {
  const cancelled = listCancelledWith(app.tx, owner).filter(
    ({ status, endedAt }) => status === "cancelled" && isRealEnd(endedAt),
  );
  for (const { background, ...fields } of cancelled) {
    const { cancelledWith: _, ...resumed } = background as BackgroundRecord;
    const task: TaskRecord = { ...fields, background: resumed };
    copyRuntimeContext(app, owner, task.id);
    removeCancelMark(app.tx, task.id);
    if (task.failedStep !== undefined) reopenTask(app, task, []);
    else requeue(app, task);
  }
  if (cancelled.length === 0) return;
  const conversation = getConversation(app, owner);
  app.putConversation(noteFollowers(app, owner, conversation, cancelled, "are running again"));
}

/** Opens a task again that was cancelled before it began. */
function requeue(app: Application, ended: TaskRecord): void {
  const task = app.announce({ ...markTaskOpen(app, ended), phase: "queued" }, { event: "retried" });
  if (task.startAt === undefined) startOrEnqueue(app, task, getConversation(app, task), []);
  else app.putTask({ ...task, status: "queued" });
}
