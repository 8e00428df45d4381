/**
 * Updates all counters of tasks in one place when a task opens or ends: those of the cluster, of
 * its tenant (`space`) and of its stored chat. Limits and status pages read these instead of
 * scanning tasks. Tasks that compute scores are counted apart, so that they take no room from
 * users' tasks. It also keeps the index of each tenant's open tasks, for old-signals.ts.
 */
import { END_STATUSES, type EndStatus, spaceOf, type TaskStatus } from "@triad/protocol";
import { addToShare } from "../../accounts/shares.ts";
import { countInSpace } from "../../accounts/spaces.ts";
import { countInChat } from "../../features/chats/chats.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";

/**
 * @param task the record before it is opened or reopened, or after it has ended. So a retry takes
 *   its earlier end out of the counts
 * @param change 1 if it opens, −1 if it has ended
 */
export function countTask(app: Application, task: TaskRecord, change: 1 | -1): void {
  const { tx } = app;
  const { status } = task;
  const meta = tx.meta();
  if (task.scores !== undefined) {
    tx.put(keys.meta, { ...meta, scorings: (meta.scorings ?? 0) + change });
    addToShare(tx, spaceOf(task.id), { scorings: change });
    return;
  }
  const bytes = change * (tx.input(task.id)?.bytes ?? 0);
  tx.put(keys.meta, {
    ...meta,
    running: meta.running + change,
    openBytes: meta.openBytes + bytes,
    ended: isEnd(status) ? { ...meta.ended, [status]: meta.ended[status] - change } : meta.ended,
  });
  addToShare(tx, spaceOf(task.id), { open: change, bytes });
  const indexKey = keys.spaceOpen(spaceOf(task.id), task.openedAt, task.id);
  if (change === 1) tx.put(indexKey, { openedAt: task.openedAt });
  else tx.remove(indexKey);
  countInSpace(app, task, change);
  countInChat(app, task, change);
}

const isEnd = (status: TaskStatus): status is EndStatus =>
  (END_STATUSES as readonly string[]).includes(status);

/** Call this when the input of an open task grows. The task's end subtracts its whole size. */
export function countInputBytes({ tx }: Application, { id }: TaskRecord, bytes: number): void {
  const meta = tx.meta();
  tx.put(keys.meta, { ...meta, openBytes: meta.openBytes + bytes });
  addToShare(tx, spaceOf(id), { bytes });
}
