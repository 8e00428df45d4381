/**
 * An agent may call a subagent, which runs as a task of its own with the caller as its `parent`.
 * This follows those links, for rules that concern all callers of a task.
 */
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "./state-reader.ts";

/** The task, the task that called it, and so on. */
export function listCallChain(tx: StateReader, task: TaskRecord): readonly TaskRecord[] {
  const caller = task.parent === undefined ? undefined : tx.task(task.parent.task);
  return caller === undefined ? [task] : [task, ...listCallChain(tx, caller)];
}
