/**
 * An undo goes through its task twice, so that no question holds back the undo of another call. For
 * example, step 1 has booked a hotel, and step 2 has got a 503 for a flight. The first pass asks
 * nobody: it puts step 2 off, and cancels the hotel. The second pass opens step 2 again, and asks
 * an operator about the flight.
 *
 * A subagent makes both passes itself. Once it waits for a person, its caller goes on without it,
 * and waits for it in its own second pass.
 */
import { waitsForOutsideEvent } from "../../conversations/conversation-order.ts";
import type { OpenStep, TaskRecord, Undoing } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import {
  type JournalAddress,
  putJournal,
  readAskedEffects,
  readJournal,
} from "../../store/journal.ts";
import { readOpenCalls } from "../../store/journal-index.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { createMember } from "../execution/members.ts";
import { claimUndos, findStepToUndo } from "./undoable.ts";

interface NextUndo {
  readonly step: OpenStep;
  readonly undoing: Undoing;
}

export const isInFirstPass = ({ undoing }: TaskRecord): boolean =>
  undoing !== undefined && undoing.mayAsk !== true;

/** Whether the task's undo waits for an answer. A backoff before a retry does not count. */
export const isUndoWaiting = (tx: StateReader, task: TaskRecord | undefined): boolean =>
  task?.undoing?.mayAsk === true && waitsForOutsideEvent(tx, task);

/** The step to undo after step `n`. The second pass begins with the newest step again. */
export function findNextUndo(
  tx: StateReader,
  task: TaskRecord,
  undoing: Undoing,
  n: number,
): NextUndo | undefined {
  const step = findStepToUndo(tx, { ...task, undoing, step: undoing.step }, n);
  if (step !== undefined) {
    return { step, undoing };
  }
  if (undoing.mayAsk) {
    return undefined;
  }
  return findNextUndo(tx, task, { ...undoing, mayAsk: true }, task.steps + 1);
}

export function openUndoStep(app: Application, task: TaskRecord, next: NextUndo): void {
  app.putTask({ ...task, ...next, status: "running" });
  claimUndos(app, task, next.step.n);
  app.waiting.add(task.id);
  app.undoing.push(task.id);
}

/** Whether the open step has ended its first pass without a subagent that still undoes its work. */
export function hasSkippedSubagent(tx: StateReader, { id, step }: TaskRecord): boolean {
  const effects = step === null ? [] : tx.effects(id, step.n, step.members.length - 1);
  return effects.some(({ call }) => call !== undefined && tx.task(call)?.undoing !== undefined);
}

/** Leaves the open step for the second pass. Returns the next one, which may be the same. */
export function deferStepUndo(app: Application, task: TaskRecord): NextUndo | undefined {
  const { undoing, step } = task;
  const member = step?.members.at(-1);
  if (undoing === undefined || step === null || member === undefined) {
    throw new Error(`task ${task.id} undoes nothing`);
  }
  const address = { task: task.id, step: step.n, member: member.member };
  putJournal(app, address, { ...readJournal(app.tx, address), putOffStart: member.start });
  return findNextUndo(app.tx, task, undoing, step.n);
}

/**
 * Call this for each task that a command has suspended. If the task or a caller is in its first
 * pass and only awaits subagents that wait for a person, its step runs again and skips them.
 */
export function skipWaitingSubagents(app: Application, id: string): void {
  const { tx } = app;
  let task = tx.task(id);
  while (task?.parent !== undefined && isUndoWaiting(tx, task)) {
    task = tx.task(task.parent.task);
  }
  const member = task?.step?.members.at(-1);
  if (task?.undoing === undefined || task.step === null || !isInFirstPass(task)) {
    return;
  }
  if (member?.state !== "parked" || member.awaits !== true) {
    return;
  }
  if (!awaitsOnlyPeople(tx, { task: task.id, step: task.step.n, member: member.member })) {
    return;
  }

  const { agent, attempt, start } = member;
  const members = task.step.members.with(-1, {
    ...createMember(member.member, agent),
    attempt,
    start,
  });
  openUndoStep(app, task, { undoing: task.undoing, step: { ...task.step, members } });
}

function awaitsOnlyPeople(tx: StateReader, address: JournalAddress): boolean {
  let awaitsAny = false;
  for (const call of readOpenCalls(tx, address, "newestFirst")) {
    const called = tx.task(call);
    if (isUndoWaiting(tx, called)) {
      awaitsAny = true;
    } else if (called?.phase !== "ended") {
      return false;
    }
  }
  // An open wait is the backoff before a retry of an undo, after which the step starts anyway.
  return awaitsAny && readAskedEffects(tx, address).length === 0;
}
