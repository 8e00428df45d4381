/**
 * The tasks that an applied entry is about. They are collected once, because thousands of open
 * streams ask after each entry.
 */
import type { AppliedEntry } from "../../leader/replica.ts";

const collected = new WeakMap<AppliedEntry, ReadonlySet<string>>();

export function tasksOf(notice: AppliedEntry): ReadonlySet<string> {
  let tasks = collected.get(notice);
  if (tasks === undefined) {
    tasks = new Set(
      notice.events.flatMap((event) =>
        "task" in event && event.task !== undefined ? [event.task] : [],
      ),
    );
    collected.set(notice, tasks);
  }
  return tasks;
}
