/** The lists of ended tasks, by their end. Retention removes tasks in this order. */
import { spaceOf } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { Application } from "./application.ts";

/** Adds a task to the ended ones of the cluster, and to those of its tenant. */
export function addEndedTask({ tx }: Application, id: string, at: number): void {
  tx.put(keys.due("task", at, id), { at, id });
  if (spaceOf(id) !== "") tx.put(keys.spaceEnd(spaceOf(id), at, id), { at, id });
}

export function removeEndedTask({ tx }: Application, id: string, at: number): void {
  tx.remove(keys.due("task", at, id));
  if (spaceOf(id) !== "") tx.remove(keys.spaceEnd(spaceOf(id), at, id));
}
