/**
 * The tasks that an applied entry is about. They are collected once, because thousands of open
 * streams ask after each entry.
 */
import type { AppliedEntry } from "../../leader/replica.ts";

const tasksByEntry = new WeakMap<AppliedEntry, ReadonlySet<string>>();

export function tasksOf(entry: AppliedEntry): ReadonlySet<string> {
  let tasks = tasksByEntry.get(entry);
  if (tasks === undefined) {
    tasks = new Set(
      entry.events.flatMap((event) =>
        "task" in event && event.task !== undefined ? [event.task] : [],
      ),
    );
    tasksByEntry.set(entry, tasks);
  }
  return tasks;
}
