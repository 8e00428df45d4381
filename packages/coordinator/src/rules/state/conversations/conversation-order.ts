/**
 * Tells whether a task is working or only waiting. The tasks of a conversation run one at a time,
 * as if under a lock. But a task that only waits, for example for an approval, lets others run, and
 * later continues before those in the queue.
 *
 * A step has one member for each agent that works on it: usually one, and several in an ensemble. A
 * member in the state `parked` is suspended and has no worker. If its flag `awaits` is set, it
 * waits for subagents' tasks. Otherwise it waits for a person, a signal or a timer.
 */

import { MESSAGE_APPROVAL } from "@triad/protocol";
import { isReport } from "../records/background-records.ts";
import { keys } from "../records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import { listStepQuestions, readAskedEffects } from "../store/journal.ts";
import { readOpenCalls } from "../store/journal-index.ts";
import type { StateReader } from "../store/state-reader.ts";

/**
 * Whether the task can do nothing until something outside happens: a person answers, a signal
 * arrives or a timer fires. That includes a task whose unfinished subagents all wait in this way.
 * @param followsQueues whether a call also waits in this way if the message that occupies its actor
 * does. Only one queue is followed, because thousands of actors may wait for each other
 */
export function waitsForOutsideEvent(
  tx: StateReader,
  task: TaskRecord | undefined,
  followsQueues = true,
): boolean {
  if (followsQueues && task?.phase === "queued" && task.parent?.isMessage)
    return waitsForOutsideEvent(tx, tx.task(tx.conversation(task.conversation)?.busy ?? ""), false);
  if (task?.phase !== "open" || task.step === null) return false;
  const { id, step } = task;
  const unfinished = step.members.filter(({ state }) => state !== "finished");
  if (unfinished.length === 0) return false;
  return unfinished.every(({ member, state, awaits }) => {
    // A member that has failed does no more work, so it does not keep the task active.
    if (state === "failed" || (state === "parked" && awaits !== true)) return true;
    const journalAddress = { task: id, step: step.n, member };
    if (state !== "parked") return false;
    let hasWaitingSubagent = false;
    for (const subagentTaskId of readOpenCalls(tx, journalAddress, "newestFirst")) {
      const subagentTask = tx.task(subagentTaskId);
      // A call that was cancelled before a retry never gets an outcome.
      if (subagentTask?.phase === "ended") continue;
      // An undo (saga compensation) has two passes: first all that needs no person, and then, with
      // `mayAsk` set, what needs a person's answer (undo-passes.ts). A caller in its first pass
      // does not wait for a subagent in its second, so the caller still has work to do.
      if (subagentTask?.undoing?.mayAsk && task.undoing !== undefined && !task.undoing.mayAsk)
        return false;
      if (!waitsForOutsideEvent(tx, subagentTask, followsQueues)) return false;
      hasWaitingSubagent = true;
    }
    return hasWaitingSubagent;
  });
}

/**
 * The status of a task whose step is open. A question makes it `waiting`, whatever the step does
 * meanwhile.
 */
export function getOpenStatus(tx: StateReader, { id, step }: TaskRecord): "running" | "waiting" {
  if (step === null) return "running";
  const isSuspended = step.members.some(
    ({ state, awaits }) => state === "parked" && awaits !== true,
  );
  return isSuspended || listStepQuestions(tx, id, step).length > 0 ? "waiting" : "running";
}

/**
 * The log time until which the task sleeps. Undefined if it waits for a person or is still running.
 */
export function findWakeTime(task: TaskRecord): number | undefined {
  if (task.status !== "waiting") return undefined;
  const suspendedMembers = (task.step?.members ?? []).filter(
    ({ state, awaits }) => state === "parked" && awaits !== true,
  );
  const wakeTimes = suspendedMembers.flatMap((member) => member.sleepsUntil ?? []);
  return wakeTimes.length === 0 || wakeTimes.length < suspendedMembers.length
    ? undefined
    : Math.min(...wakeTimes);
}

/** Whether the task has a question for a person. */
export function isAsking(task: TaskRecord): boolean {
  return task.status === "waiting" && findWakeTime(task) === undefined;
}

/** Whether another task of the conversation may run now. An actor handles one message at a time. */
export function isFree(tx: StateReader, { busy, actor }: ConversationRecord): boolean {
  if (busy === null) return true;
  return (actor === undefined ? waitsForOutsideEvent : awaitsApproval)(tx, tx.task(busy));
}

/** A message that waits for its own approval has not read the actor's state yet. */
function awaitsApproval(tx: StateReader, task: TaskRecord | undefined): boolean {
  if (task?.step?.members[0]?.state !== "parked") return false;
  const questions = readAskedEffects(tx, { task: task.id, step: task.step.n, member: 0 });
  return questions.some(({ toolCall }) => toolCall === MESSAGE_APPROVAL);
}

/** Whether the task reports results of background tasks, and has not begun. */
export const isQueuedReport = (task: TaskRecord): boolean =>
  isReport(task) && task.phase === "queued" && task.step === null;

/**
 * The last of the reports that directly follow the task, or else the task itself. A chat client may
 * not have seen those reports, but its next message belongs after them.
 */
export function skipLaterReports(tx: StateReader, task: TaskRecord): TaskRecord {
  for (let last = task; ; ) {
    const entry = tx.get(keys.conversationTask(last.conversation, last.place + 1));
    const next = entry && tx.task(entry.task);
    if (next === undefined || !isReport(next)) return last;
    last = next;
  }
}
