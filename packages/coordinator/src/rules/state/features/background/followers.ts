/**
 * If a task does not complete, the background tasks that follow from it are cancelled too, at any
 * depth. Those that have ended stay. This file only marks them, because there may be a hundred.
 * cancel-calls.ts then ends them in batches, beginning in the same command.
 */
import { appendNote } from "../../conversations/notes.ts";
import type { BackgroundRecord } from "../../records/background-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { markCancelled } from "../../store/cancel-marks.ts";
import { isHeldByGuardrail } from "../../store/guardrail-state.ts";
import { readRuntimeContext } from "../../store/runtime-context.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { hasContextFor, isCancelled, listReplaced } from "./replaced.ts";

export const isCancellable = (task: TaskRecord): boolean =>
  task.phase !== "ended" && task.undoing === undefined;

/**
 * The owner's started tasks at any depth, and the reports that those get. The reports to the owner
 * itself are left out, because their results must still reach its conversation.
 */
export function listFollowers(tx: StateReader, owner: TaskRecord): readonly TaskRecord[] {
  const ids = new Set(owner.started?.map(({ task }) => task));
  const followers: TaskRecord[] = [];
  // A set may grow while it is iterated. Added tasks are visited too.
  for (const id of ids) {
    const task = tx.task(id);
    if (task?.background === undefined) continue;
    followers.push(task);
    for (const entry of task.started ?? []) ids.add(entry.task);
    if (task.background.kind === "started" && task.started !== undefined)
      for (const entry of tx.conversationTasks(task.conversation)) ids.add(entry.task);
  }
  return followers;
}

/** Call this when the owner ends early. Returns its conversation, with a note for the model. */
export function cancelFollowers(
  app: Application,
  owner: TaskRecord,
  conversation: ConversationRecord,
): ConversationRecord {
  // If this task is a follower itself, its own followers are already marked.
  if (owner.started === undefined || owner.background?.cancelledWith !== undefined)
    return conversation;
  const open = listFollowers(app.tx, owner).filter(
    (task) => isCancellable(task) && task.background?.cancelledWith === undefined,
  );
  for (const task of open) {
    const background = { ...(task.background as BackgroundRecord), cancelledWith: owner.id };
    app.putTask({ ...task, background });
    markCancelled(app.tx, task.id);
    app.hasMarkedFollowers = true;
  }
  const context = readRuntimeContext(app.tx, owner);
  const restored = listReplaced(app.tx, owner).filter(
    (task) => open.length > 0 && isCancelled(task) && hasContextFor(task, context),
  );
  return noteFollowers(app, owner, conversation, { cancelled: open, resumed: restored });
}

export const listCancelledWith = (tx: StateReader, owner: TaskRecord): readonly TaskRecord[] =>
  listFollowers(tx, owner).filter(({ background }) => background?.cancelledWith === owner.id);

/**
 * Call this when somebody cancels a task. If its owner's end, an undo or another task has cancelled it
 * already, nothing must now resume the task or its followers. Returns its new record.
 */
export function keepCancelled(app: Application, task: TaskRecord): TaskRecord {
  if (task.background === undefined) return task;
  const { cancelledWith: owner, isCancelledByUndo, cancelledBy, ...background } = task.background;
  if ((owner ?? isCancelledByUndo ?? cancelledBy) === undefined) return task;
  for (const follower of owner === undefined ? [] : listFollowers(app.tx, task))
    if (follower.background !== undefined && follower.background.cancelledWith === owner)
      app.putTask({ ...follower, background: { ...follower.background, cancelledWith: task.id } });
  const kept = { ...task, background };
  app.putTask(kept);
  return kept;
}

/** A task that is still being undone could not be resumed, so a retry must wait for it. */
export function findEndingFollower(tx: StateReader, retried: TaskRecord): TaskRecord | undefined {
  const undone = listFollowers(tx, findRootTask(tx, retried))
    .filter(({ background }) => background?.isCancelledByUndo)
    .flatMap((task) => [task, ...listCancelledWith(tx, task)]);
  return [...listCancelledWith(tx, retried), ...undone].find(({ phase }) => phase !== "ended");
}

/** The model knows only the tasks that its own conversation has started. */
export function noteFollowers(
  app: Application,
  owner: TaskRecord,
  conversation: ConversationRecord,
  { cancelled, resumed }: Readonly<Record<"cancelled" | "resumed", readonly TaskRecord[]>>,
): ConversationRecord {
  const describe = (tasks: readonly TaskRecord[], state: string): readonly string[] => {
    const ids = tasks.flatMap(({ id, background }) =>
      background?.kind === "started" &&
      (background.owner === owner.id || background.cancelledBy === owner.id)
        ? id
        : [],
    );
    return ids.length === 0 ? [] : [`These background tasks ${state}: ${ids.join(", ")}`];
  };
  const text = [
    ...describe(cancelled, "are cancelled, and send no result"),
    ...describe(resumed, "are running again"),
  ].join("\n");
  if (text === "" || isHeldByGuardrail(owner)) return conversation;
  return appendNote(app, conversation, { task: owner.id, step: 0, text });
}
