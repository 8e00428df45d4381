/**
 * A task is suspended (`rests`) if it only waits for a person, a signal or a time. That may take
 * weeks, and there may be millions. So suspended tasks don't count against the limit of running
 * ones, and coordinators keep them on disk.
 *
 * - R1: An unfinished task is listed either under `keys.open`, or under `keys.rest`. In the second
 *   case, its record has `rests`.
 * - R2: A caller is suspended if all tasks that it waits for are.
 * - R3: `rests` changes only at the end of a command. So the rules may write a task's record again
 *   and again without regard to it.
 */
import { isSleep, spaceOf } from "@triad/protocol";
import { addToShare } from "../../accounts/shares.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { ListedQuestion, Rest } from "../../records/rest-records.ts";
import { listStepQuestions, readAskedEffects } from "../../store/journal.ts";
import { readOpenCalls } from "../../store/journal-index.ts";
import type { StateReader } from "../../store/state-reader.ts";
import type { Transaction } from "../../store/transaction.ts";

/**
 * Moves the task between the open and the suspended ones, and updates the counts. Call this for
 * each task that a command has written.
 */
export function updateIdleState(tx: Transaction, id: string): void {
  const task = tx.task(id);
  if (task === undefined || task.scores !== undefined) return;
  const rests = computeIdleState(tx, task);
  if (rests === undefined && task.rests === undefined) return;
  const { rests: before, ...activeTask } = task;
  const { openedAt, parent } = task;
  if (rests === undefined) {
    tx.put(keys.task(id), activeTask);
    tx.remove(keys.rest(id));
    if (task.phase !== "ended") tx.put(keys.open(id), { openedAt });
  } else {
    tx.put(keys.task(id), { ...activeTask, rests });
    tx.remove(keys.open(id));
    tx.put(keys.rest(id), { ...rests, openedAt });
  }
  // Each change is 1, 0 or -1. The input of a suspended task does not count among the open bytes.
  const idleChange = Number(rests !== undefined) - Number(before !== undefined);
  const forPeopleChange =
    Number(rests?.isForPerson === true) - Number(before?.isForPerson === true);
  if (idleChange === 0 && forPeopleChange === 0) return;
  const openBytesChange = -idleChange * (tx.input(id)?.bytes ?? 0);
  const meta = tx.meta();
  tx.put(keys.meta, {
    ...meta,
    resting: (meta.resting ?? 0) + idleChange,
    openBytes: meta.openBytes + openBytesChange,
  });
  addToShare(tx, spaceOf(id), {
    resting: idleChange,
    bytes: openBytesChange,
    forPeople: parent === undefined ? forPeopleChange : 0,
  });
  if (parent === undefined) return;
  // Its caller may now be suspended or wake too (R2). A task that wakes changes nothing for a
  // caller that is awake.
  const hasWoken = rests === undefined && task.phase !== "ended";
  if (!hasWoken || tx.task(parent.task)?.rests !== undefined) updateIdleState(tx, parent.task);
}

/**
 * What the task waits for, and when it must be woken (`dueAt`). Undefined if the task is not
 * suspended.
 */
function computeIdleState(tx: StateReader, task: TaskRecord): Rest | undefined {
  const { id, phase, step, startAt, deadlineAt } = task;
  if (phase === "queued" && startAt !== undefined)
    return { isForPerson: false, dueAt: pickEarlierTime(deadlineAt, startAt), questions: [] };
  // A member in the state "waiting" waits for a worker. Only a "parked" one can be suspended.
  if (
    phase !== "open" ||
    step === null ||
    step.members.some(({ state }) => state === "waiting" || state === "assigned")
  )
    return undefined;
  let isForPerson = false;
  let isForSignal = false;
  let isForUser = false;
  let dueAt = deadlineAt;
  for (const { member, state, wakeAt } of step.members) {
    if (state !== "parked") continue;
    dueAt = pickEarlierTime(dueAt, wakeAt);
    const address = { task: id, step: step.n, member };
    for (const called of readOpenCalls(tx, address, "newestFirst")) {
      const subagentIdleState = tx.task(called)?.rests;
      if (subagentIdleState === undefined) return undefined;
      isForPerson ||= subagentIdleState.isForPerson;
    }
    for (const effect of readAskedEffects(tx, address)) {
      isForPerson ||= !isSleep(effect);
      isForSignal ||= effect.signal !== undefined;
      isForUser ||= effect.answer?.answeredBy === "user";
      dueAt = pickEarlierTime(dueAt, effect.until);
    }
  }
  return {
    isForPerson,
    ...(isForSignal && { isForSignal }),
    ...(isForUser && { isForUser }),
    dueAt,
    questions: isForPerson ? listInboxQuestions(tx, task) : [],
  };
}

/** The task's questions for the reviewers' inbox, without those that only the user may answer. */
export function listInboxQuestions(
  tx: StateReader,
  { id, step, openedAt, deadlineAt }: TaskRecord,
): readonly ListedQuestion[] {
  if (step === null) return [];
  const questions = listStepQuestions(tx, id, step).filter(
    ({ effect }) => effect.answer?.answeredBy !== "user",
  );
  return questions.map(
    ({ member: { member, agent }, effect: { n, until, stop, startedAt: askedAt = openedAt } }) => {
      return {
        step: step.n,
        member,
        n,
        agent: agent ?? "",
        askedAt,
        ...(stop && { stop: stop.group }),
        dueAt: pickEarlierTime(deadlineAt, until),
      };
    },
  );
}

const pickEarlierTime = (a: number | null, b: number | undefined): number | null =>
  b === undefined ? a : Math.min(a ?? b, b);
