/**
 * Decides how long a request's idempotency key lasts: for as long as its task is stored, and at
 * least for `keyTtlMs` after the request. So only a key that outlives its task has to be scheduled
 * for removal. Deleting a task on request removes its keys at once, because a key may name a person.
 */
import { isBeingDeleted } from "../records/deletion.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";

/** Call this when a task is removed. It has its request's key, and those of answers in its chat. */
export function releaseKeys(app: Application, task: TaskRecord): void {
  if (task.key !== null) releaseKey(app, task, task.key);
  if (task.answered === undefined) return;
  for (const [entry, { id }] of app.tx.list(keys.answerKeys(task.id))) {
    app.tx.remove(entry);
    releaseKey(app, task, id);
  }
}

function releaseKey({ tx, at }: Application, task: TaskRecord, key: string): void {
  const record = tx.idempotency(key);
  if (record?.task !== task.id) return;
  const dueKey = keys.due("key", record.at, key);
  if (isBeingDeleted(task) || task.isTemporary || record.at + tx.config().keyTtlMs <= at) {
    tx.remove(keys.idempotency(key));
    // Level 10 scheduled a key when its task ended.
    tx.remove(dueKey);
    return;
  }
  tx.put(keys.idempotency(key), { ...record, conversation: task.conversation });
  tx.put(dueKey, { at: record.at, id: key });
  const meta = tx.meta();
  tx.put(keys.meta, { ...meta, oldestKey: Math.min(meta.oldestKey ?? record.at, record.at) });
}

/** Removes at most `countMax` scheduled keys whose time is over, and returns their number. */
export function removeDueKeys({ tx, at }: Application, countMax: number): number {
  let removed = 0;
  let oldestKey: number | null = null;
  // One more, because the first remaining record tells when the next removal is due.
  for (const [entry, due] of tx.first(keys.dues("key"), countMax + 1)) {
    if (removed >= countMax || due.at + tx.config().keyTtlMs > at) {
      oldestKey = due.at;
      break;
    }
    tx.remove(entry);
    // A key that level 10 has scheduled may still have its task.
    const record = tx.idempotency(due.id);
    if (record === undefined || tx.task(record.task)?.key !== due.id)
      tx.remove(keys.idempotency(due.id));
    removed++;
  }
  tx.put(keys.meta, { ...tx.meta(), oldestKey });
  return removed;
}
