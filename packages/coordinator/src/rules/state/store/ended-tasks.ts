/**
 * Maintains the indexes of ended tasks, sorted by the time of their end: one for the cluster, and
 * one for each tenant. Retention removes tasks in this order.
 */
import { spaceOf } from "@triad/protocol";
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
