/**
 * Checks that a report about a step comes from the worker that holds the step. A worker that was
 * declared lost may still be running, while another has its step. So each assignment has a fence
 * (fencing token), and a report counts only with the current one.
 *
 * All this applies per member: a step has one, or one for each agent of an ensemble.
 */

import type { CommandResult } from "@triad/protocol";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";
import { type Application, refuseCommand } from "../../store/application.ts";
import { isBeingCancelled } from "../../store/cancel-marks.ts";
import { hasLostWorker } from "./assignment.ts";

export interface OwnedStep {
  readonly task: TaskRecord & { readonly step: OpenStep };
  readonly member: Member;
}

type StepReport = {
  readonly task: string;
  readonly step: number;
  readonly member: number;
  readonly fence: number;
};

/**
 * Returns the open step if the report's fence still owns it. Otherwise returns the reply for the
 * worker, and changes nothing.
 */
export function findOwnedStep(app: Application, report: StepReport): OwnedStep | CommandResult {
  const task = app.tx.task(report.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${report.task}`);
  // A committed step's record contains the fences that won. The same fence again means a repeated
  // report.
  if (
    report.step <= task.steps &&
    app.tx.step(report.task, report.step)?.fences.includes(report.fence)
  )
    return { outcome: "duplicate", task: task.id };
  if (task.phase === "ended") return { outcome: "ended", task: task.id, status: task.status };
  const member = task.step?.n === report.step ? task.step.members[report.member] : undefined;
  if (task.step === null || member === undefined || member.fence !== report.fence)
    return rejectFenced(app, task, member);
  if (member.state === "finished") return { outcome: "duplicate", task: task.id };
  if (member.state !== "assigned" || hasLostWorker(app.tx, member))
    return rejectFenced(app, task, member);
  if (isBeingCancelled(app.tx, task))
    return { outcome: "ended", task: task.id, status: "cancelled" };
  return { task: task as OwnedStep["task"], member };
}

/**
 * Returns the member that may write to the journal. A finished step accepts no more effects from
 * any fence.
 */
export function findJournalWriter(
  app: Application,
  command: StepReport,
): OwnedStep | CommandResult {
  const stepOrReply = findOwnedStep(app, command);
  if (isOwned(stepOrReply) || stepOrReply.outcome !== "duplicate") return stepOrReply;
  return { outcome: "ended", task: command.task };
}

function rejectFenced(
  app: Application,
  task: TaskRecord,
  member: Member | undefined,
): CommandResult {
  app.emit({ kind: "attempt", agent: member?.agent ?? "", outcome: "fenced", serviceMs: 0 });
  return { outcome: "fenced", task: task.id };
}

export function isOwned(value: OwnedStep | CommandResult): value is OwnedStep {
  return "member" in value;
}
