/** How many tasks there are, in the cluster and in each space. */
import { END_STATUSES, type EndStatus, spaceOf, type TaskStatus } from "@triad/protocol";
import { addToShare } from "../accounts/shares.ts";
import { countInSpace } from "../accounts/spaces.ts";
import { countInChat } from "../conversations/chats.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";

/**
 * Counts a task that is opened or opened again (1), with its record before that, or one that has
 * ended (−1), with its record after that.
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
  countInSpace(app, task, change);
  countInChat(app, task, change);
}

const isEnd = (status: TaskStatus): status is EndStatus =>
  (END_STATUSES as readonly string[]).includes(status);
