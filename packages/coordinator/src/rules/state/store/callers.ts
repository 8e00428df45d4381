/**
 * An agent may call a subagent, which runs as a task of its own with the caller as its `parent`.
 * This follows those links, for rules that concern all callers of a task.
 */
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "./state-reader.ts";

/** The task, the task that called it, and so on. An actor owns its work, so its message is the last. */
export function listCallChain(tx: StateReader, task: TaskRecord): readonly TaskRecord[] {
  const { parent } = task;
  const caller = parent === undefined || parent.isMessage ? undefined : tx.task(parent.task);
  return caller === undefined ? [task] : [task, ...listCallChain(tx, caller)];
}

/**
 * Like `listCallChain`, but also leads from a background task to the task that has started it, and
 * from a report to the reported task. The last one is the task of the original request.
 */
export function listOrigins(tx: StateReader, task: TaskRecord): readonly TaskRecord[] {
  const origins: TaskRecord[] = [];
  for (let one: TaskRecord | undefined = task; one !== undefined; one = findOrigin(tx, one))
    origins.push(one);
  return origins;
}

/** The task of the request from which this one follows. */
export const findRequest = (tx: StateReader, task: TaskRecord): TaskRecord =>
  listOrigins(tx, task).at(-1) ?? task;

export function findOrigin(
  tx: StateReader,
  { parent, background }: TaskRecord,
): TaskRecord | undefined {
  if (background === undefined) return parent && tx.task(parent.task);
  if (background.kind === "report") return tx.task(background.of[0] ?? "");
  if (background.kind !== "started") return undefined;
  // Retention keeps the owner for its started tasks, but not its subagents.
  return tx.task(background.caller) ?? tx.task(background.owner);
}

/** Whether an agent gets the task's answer, as the result of its call or in a report. */
export const answersAgent = ({ parent, background }: TaskRecord): boolean =>
  parent !== undefined || (background?.kind === "started" && background.reportTo !== undefined);

/** The last task of the call chain: one that was opened from outside, or a message to an actor. */
export function findRootTask(tx: StateReader, task: TaskRecord): TaskRecord {
  const { parent } = task;
  const caller = parent === undefined || parent.isMessage ? undefined : tx.task(parent.task);
  return caller === undefined ? task : findRootTask(tx, caller);
}

export const isCompletedMessage = ({ parent, status }: TaskRecord): boolean =>
  parent?.isMessage === true && status === "completed";
