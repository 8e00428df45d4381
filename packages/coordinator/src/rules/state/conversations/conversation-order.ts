/**
 * Decides which task of a conversation may run. Tasks run one after the other. A task that waits
 * for a person lets others run, and later continues before those in the queue.
 *
 * A step has a member for each of its agents. A `parked` member is suspended and has no worker.
 * With `awaits`, it waits for subagent tasks; otherwise for a person, a signal or a time. A
 * `waiting` member only needs a worker.
 */

import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import { listStepQuestions } from "../store/journal.ts";
import { readOpenCalls } from "../store/journal-index.ts";
import type { StateReader } from "../store/state-reader.ts";

/**
 * Whether the task does nothing until a person has answered or a time has come. The same holds for
 * a task that only awaits such tasks.
 */
export function waitsForPeople(tx: StateReader, task: TaskRecord | undefined): boolean {
  if (task?.phase !== "open" || task.step === null) return false;
  const { id, step } = task;
  const unfinished = step.members.filter(({ state }) => state !== "finished");
  if (unfinished.length === 0) return false;
  return unfinished.every(({ member, state, awaits }) => {
    if (state === "failed" || (state === "parked" && awaits !== true)) return true;
    const address = { task: id, step: step.n, member };
    if (state !== "parked") return false;
    let awaitsPeople = false;
    for (const call of readOpenCalls(tx, address, "newestFirst")) {
      const called = tx.task(call);
      // A call that was cancelled before a retry never gets an outcome.
      if (called?.phase === "ended") continue;
      // The first pass of an undo goes on without such a subagent (undo-passes.ts).
      if (called?.undoing?.mayAsk && task.undoing !== undefined && !task.undoing.mayAsk)
        return false;
      if (!waitsForPeople(tx, called)) return false;
      awaitsPeople = true;
    }
    return awaitsPeople;
  });
}

/**
 * The status of a task whose step is open. A question makes it `waiting`, whatever the step does
 * meanwhile.
 */
export function getOpenStatus(tx: StateReader, { id, step }: TaskRecord): "running" | "waiting" {
  if (step === null) return "running";
  const isIdle = step.members.some(({ state, awaits }) => state === "parked" && awaits !== true);
  return isIdle || listStepQuestions(tx, id, step).length > 0 ? "waiting" : "running";
}

/**
 * The log time until which the task sleeps. Undefined if it waits for a person or is still running.
 */
export function findWakeTime(task: TaskRecord): number | undefined {
  if (task.status !== "waiting") return undefined;
  const parked = (task.step?.members ?? []).filter(
    ({ state, awaits }) => state === "parked" && awaits !== true,
  );
  const ends = parked.flatMap((member) => member.sleepsUntil ?? []);
  return ends.length === 0 || ends.length < parked.length ? undefined : Math.min(...ends);
}

/** Whether the task has a question for a person. */
export function isAsking(task: TaskRecord): boolean {
  return task.status === "waiting" && findWakeTime(task) === undefined;
}

/** Whether another task of the conversation may run now. */
export function isFree(tx: StateReader, { busy }: ConversationRecord): boolean {
  return busy === null || waitsForPeople(tx, tx.task(busy));
}
