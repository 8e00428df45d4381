/**
 * Selects the tasks for a bulk retry or a bulk cancellation, and describes the result. The
 * dashboard, the client and the CLI share this code, so that they select the same tasks.
 */

import { plural, whole } from "../display/figures.ts";
import { TASKS_CHANGED_MAX } from "../limits.ts";
import type { TaskStatus } from "../tasks/statuses.ts";
import type { ChangedTask, TaskRow } from "./api-types.ts";

export type TaskChange = "retry" | "cancel";

const CHANGEABLE: Readonly<Record<TaskChange, readonly TaskStatus[]>> = {
  retry: ["failed"],
  cancel: ["queued", "running", "waiting"],
};

/** Returns those of the `wanted` statuses that allow the change. An empty list means any status. */
export function changeableAmong(
  change: TaskChange,
  wanted: readonly string[] = [],
): readonly TaskStatus[] {
  return CHANGEABLE[change].filter((status) => wanted.length === 0 || wanted.includes(status));
}

/**
 * Returns the ids of the tasks whose caller is not in the list. A subagent's task is retried or
 * cancelled together with its caller, so it needs no request of its own.
 */
export function withoutCalled(
  rows: readonly Pick<TaskRow, "task" | "calledBy">[],
): readonly string[] {
  const ids = new Set(rows.map(({ task }) => task));
  return [
    ...new Set(
      rows
        .filter(({ calledBy }) => calledBy === undefined || !ids.has(calledBy.task))
        .map(({ task }) => task),
    ),
  ];
}

/** Splits the ids into batches that each fit into one request. */
export function* batchesOf(ids: readonly string[]): Generator<readonly string[]> {
  for (let from = 0; from < ids.length; from += TASKS_CHANGED_MAX)
    yield ids.slice(from, from + TASKS_CHANGED_MAX);
}

/** Describes the result, as in "41 tasks retried, 2 refused". */
export function changeWords(change: TaskChange, tasks: readonly ChangedTask[]): string {
  const refused = tasks.filter(({ error }) => error !== undefined).length;
  const late =
    change === "retry"
      ? 0
      : tasks.filter(
          ({ status }) => status === "completed" || status === "failed" || status === "expired",
        ).length;
  const done = `${plural(tasks.length - refused - late, "task")} ${change === "retry" ? "retried" : "cancelled"}`;
  return `${done}${late === 0 ? "" : `, ${whole(late)} had ended already`}${refused === 0 ? "" : `, ${whole(refused)} refused`}`;
}
