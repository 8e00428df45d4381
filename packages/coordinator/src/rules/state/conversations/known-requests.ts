/**
 * Maps the digest of a request to the tasks that it has opened. So a client that repeats a request
 * without an idempotency key can get the same task (requests.ts). Each task also lists its digests,
 * so that these entries are removed with it.
 *
 * A request's record has only its newest tasks. Each older one has a record of its own, because a
 * chat without an id must know all tasks with its history to tell which one is its own.
 */
import { limits } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { RequestedTask } from "../records/request-records.ts";
import type { Application } from "../store/application.ts";

/** Adds the task to the request, as its newest one. */
export function addRequestTask(app: Application, digest: string, entry: RequestedTask): void {
  const task = app.tx.task(entry.task);
  const isKnown = task?.requests?.includes(digest) === true;
  const { requests = [] } = task ?? {};
  if (task === undefined || (!isKnown && requests.length >= limits.REQUESTS_KEPT)) return;
  const others = (app.tx.request(digest)?.tasks ?? []).filter((other) => other.task !== entry.task);
  const all = [...others, entry];
  for (const older of all.slice(0, -limits.REQUESTS_KEPT))
    app.tx.put(keys.olderRequest(digest, older.task), { task: older.task });
  putRequestTasks(app, digest, all.slice(-limits.REQUESTS_KEPT));
  if (!isKnown) app.putTask({ ...task, requests: [...requests, digest] });
}

export function putRequestTasks(
  { tx }: Application,
  digest: string,
  tasks: readonly RequestedTask[],
): void {
  if (tasks.length === 0) tx.remove(keys.request(digest));
  else tx.put(keys.request(digest), { tasks });
}

/** The record of a request is removed with its last task. */
export function forgetRequests(app: Application, { id, requests = [] }: TaskRecord): void {
  for (const digest of requests) {
    const tasks = app.tx.request(digest)?.tasks;
    if (tasks !== undefined)
      putRequestTasks(
        app,
        digest,
        tasks.filter(({ task }) => task !== id),
      );
    const olderKey = keys.olderRequest(digest, id);
    if (app.tx.get(olderKey) !== undefined) app.tx.remove(olderKey);
  }
}
