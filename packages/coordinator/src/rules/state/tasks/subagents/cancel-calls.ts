/**
 * Cancels the subagent tasks that a step no longer waits for. For example, it has asked ten agents
 * and finished with the first answer, or its own task was cancelled.
 *
 * There may be thousands, so a command ends only one batch. It marks the others (cancel-marks.ts),
 * and each tick (an empty command of the leader) ends the next batch. Background tasks that are
 * cancelled with their owner get the same marks.
 */

import { chargeCallers } from "../../accounts/paid-calls.ts";
import { CANCELLED } from "../../records/background-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { markCancelled, removeCancelMark } from "../../store/cancel-marks.ts";
import { putJournal, readJournal } from "../../store/journal.ts";
import { readOpenCalls } from "../../store/journal-index.ts";
import { RECORDS_OF_END } from "../../store/postponed.ts";
import { keepsCalledWork } from "../call-history/work-states.ts";
import { countMembers } from "../execution/members.ts";
import { endTask } from "../lifecycle/task-lifecycle.ts";

const ERROR = { code: "TRIAD_CANCELLED", message: "the step that called it is over" };
/** How many records one command may spend on ending subagent tasks. */
const BATCH_RECORDS = 600;

const hasBudgetLeft = (app: Application): boolean => app.cancelledRecords < BATCH_RECORDS;

export function cancelCalls(app: Application, task: TaskRecord, step: number): void {
  const { tx } = app;
  for (let member = 0; member < countMembers(task); member++) {
    const address = { task: task.id, step, member };
    if ((readJournal(tx, address).calls ?? 0) === 0) continue;
    for (const call of [...readOpenCalls(tx, address)]) {
      if (hasBudgetLeft(app)) cancelCall(app, call);
      else markCancelled(tx, call);
    }
    putJournal(app, address, { ...readJournal(tx, address), calls: 0 });
  }
}

function cancelCall(app: Application, id: string): void {
  const called = app.tx.task(id);
  if (called === undefined || called.phase === "ended" || called.undoing !== undefined) return;
  const conversation = app.tx.conversation(called.conversation);
  if (conversation === undefined) return;
  const effects = app.tx.journal(id, called.steps + 1, 0)?.count ?? 0;
  app.cancelledRecords += RECORDS_OF_END + effects;
  const { task = "", step = 0 } = called.parent ?? {};
  const caller = app.tx.task(task);
  const keepsWork = caller !== undefined && keepsCalledWork(caller, step);
  const error = called.background === undefined ? ERROR : CANCELLED.withOwner;
  const ending = { error, ...(keepsWork && { keepsWork }) };
  endTask(app, called, conversation, "cancelled", ending);
}

/** Ends the next batch of the marked tasks. */
export function cancelSomeCalls(app: Application): void {
  const { tx } = app;
  if (tx.meta().hasCancelMarks !== true) return;
  for (const key of [...tx.first(keys.cancelMarks, BATCH_RECORDS / RECORDS_OF_END).keys()])
    if (hasBudgetLeft(app)) cancelMarkedCall(app, key.slice(keys.cancelMarks.length));
  if (tx.first(keys.cancelMarks, 1).size > 0) return;
  const { hasCancelMarks: _, ...meta } = tx.meta();
  tx.put(keys.meta, meta);
}

/** Ends the task now, if it is marked. */
export function cancelMarkedCall(app: Application, id: string): void {
  if (!removeCancelMark(app.tx, id)) return;
  const overCountBefore = app.over.length;
  cancelCall(app, id);
  const called = app.tx.task(id);
  if (called?.phase !== "ended" || !isCallerRetried(app, called)) return;
  // The caller was retried after it set the mark, and must not get this cancellation as a result.
  // So the end is taken off the list of those to report. The caller's replay resumes the task.
  app.over.length = overCountBefore;
  cancelCalls(app, called, called.steps + 1);
  chargeCallers(app, id);
}

function isCallerRetried({ tx }: Application, { parent }: TaskRecord): boolean {
  if (parent === undefined) return false;
  const caller = tx.task(parent.task);
  return caller?.step != null && caller.undoing === undefined && caller.step.n <= parent.step;
}
