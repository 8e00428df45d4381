/**
 * The queue of an actor, which may be far longer than a conversation's. Its waiting messages are
 * the conversation's tasks from the position `backlog` on, so no list is stored. They move to the
 * conversation's `queue` one at a time.
 */
import { keys } from "../../records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** Messages that were cancelled in the queue count until their turn. */
export const countBacklog = ({ opened, backlog = opened + 1 }: ConversationRecord): number =>
  opened + 1 - backlog;

/**
 * Returns the actor with the task at the end of its queue. A task with a start time has got its
 * position when it was opened, so it may need a later one.
 */
export function appendToBacklog(
  app: Application,
  actor: ConversationRecord,
  task: TaskRecord,
): ConversationRecord {
  const { id, opened, backlog = opened } = actor;
  const place = task.place >= backlog ? task.place : opened + 1;
  if (place !== task.place) {
    app.tx.remove(keys.conversationTask(id, task.place));
    app.tx.put(keys.conversationTask(id, place), { task: task.id });
  }
  app.putTask({ ...task, place, status: "queued" });
  return { ...actor, opened: Math.max(opened, place), backlog: actor.backlog ?? place };
}

/** The waiting messages, the oldest first. */
export function* listBacklog(
  tx: StateReader,
  { id, opened, backlog = opened + 1 }: ConversationRecord,
): Generator<TaskRecord> {
  for (let place = backlog; place <= opened; place++) {
    const entry = tx.get(keys.conversationTask(id, place));
    const task = entry && tx.task(entry.task);
    if (task?.phase === "queued" && task.step === null && task.startAt === undefined) yield task;
  }
}

/** Returns the actor with its oldest waiting message in `queue`. */
export function takeFromBacklog(app: Application, actor: ConversationRecord): ConversationRecord {
  const [next] = listBacklog(app.tx, actor);
  const { backlog: _, ...rest } = actor;
  if (next === undefined) return rest;
  if (app.tx.agent(next.to ?? "") === undefined) {
    // The message will fail at once, and so will thousands behind it. With a start time, each of them
    // gets a command of its own (`startDue`).
    app.putTask({ ...next, startAt: app.at });
    return actor;
  }
  const queue = [...actor.queue, next.id];
  return { ...rest, queue, ...(next.place < actor.opened && { backlog: next.place + 1 }) };
}
