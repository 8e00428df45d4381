/**
 * Decides when background tasks are removed. A deletion and a budget reach a background task only
 * through the task that it follows from. So retention keeps an owner for as long as one of its
 * started tasks exists, and a started task for as long as the report that it has opened.
 */
import { hasExpiredWithChat, isBeingDeleted, isRealEnd } from "../../records/deletion.ts";
import type { WorkBudget } from "../../records/long-task-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import { forgetCalled } from "../../retention/forget.ts";
import type { Application } from "../../store/application.ts";
import { resumeRetention } from "../../store/ended-tasks.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { expireTask } from "../chats/chat-retention.ts";

/** A deletion, or the expiry of a stored chat, removes the task anyway. */
export function isKeptByFollowers(tx: StateReader, task: TaskRecord): boolean {
  const { id, endedAt, background, started = [] } = task;
  if (!isRealEnd(endedAt)) return false;
  const reportId = background?.kind === "started" ? background.report : undefined;
  const report = reportId === undefined ? undefined : tx.task(reportId)?.background;
  const paysForReport = report?.kind === "report" && report.of[0] === id;
  return paysForReport || started.some((entry) => tx.task(entry.task) !== undefined);
}

/** Call this before the task is removed. If it goes early, its started tasks go with it. */
export function releaseBackground(app: Application, task: TaskRecord, budget: WorkBudget): void {
  const { background, started = [] } = task;
  for (const entry of started) {
    if (isBeingDeleted(task)) forgetCalled(app, entry.task, task, budget);
    else if (hasExpiredWithChat(task)) expireTask(app, entry.task);
    budget.records--;
  }
  if (background?.kind === "started") resumeRetention(app, background.owner);
  if (background?.kind === "report") resumeRetention(app, background.of[0] ?? "");
}
