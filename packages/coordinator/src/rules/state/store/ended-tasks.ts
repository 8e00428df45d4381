/**
 * Maintains the indexes of ended tasks, sorted by the time of their end: one for the cluster, and
 * one for each tenant. Retention removes tasks in this order.
 */

import { spaceOf } from "@triad/protocol";
import { isRealEnd } from "../records/deletion.ts";
import { keys } from "../records/keys.ts";
import type { Application } from "./application.ts";

/** Adds a task to the cluster's index, and to the index of its tenant. */
export function addEndedTask({ tx }: Application, id: string, at: number): void {
  tx.put(keys.due("task", at, id), { at, id });
  if (spaceOf(id) !== "") tx.put(keys.spaceEnd(spaceOf(id), at, id), { at, id });
}

export function removeEndedTask({ tx }: Application, id: string, at: number): void {
  tx.remove(keys.due("task", at, id));
  if (spaceOf(id) !== "") tx.remove(keys.spaceEnd(spaceOf(id), at, id));
}

/** If the task became due while it was kept, retention has taken it off its list. */
export function resumeRetention(app: Application, id: string): void {
  const { endedAt = null, scores } = app.tx.task(id) ?? {};
  // A scoring task is removed with the task that it has scored.
  if (!isRealEnd(endedAt) || scores !== undefined) return;
  addEndedTask(app, id, endedAt);
  const meta = app.tx.meta();
  app.tx.put(keys.meta, { ...meta, oldestTask: Math.min(meta.oldestTask ?? endedAt, endedAt) });
}
