/**
 * Stores the detached questions of each task. Such a question asks an operator whether a call with
 * `onDoubt: "ask"` has happened, although no step waits for the answer: the step is over, or belongs
 * to a chat agent. tasks/waits/detach-questions.ts opens and answers them.
 *
 * Retention keeps the task until the last answer. It also keeps the task's callers, because the
 * deletion of a conversation finds a subagent only through its caller.
 */
import { isRealEnd } from "../records/deletion.ts";
import type { DetachedQuestion, DetachedRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "./application.ts";
import { resumeRetention } from "./ended-tasks.ts";
import { type JournalAddress, listStepQuestions } from "./journal.ts";
import type { StateReader } from "./state-reader.ts";

type Position = Pick<DetachedQuestion, "step" | "member" | "n">;

const EMPTY: DetachedRecord = { questions: [], subagents: [] };

const formatPosition = ({ step, member, n }: Position): string => `${step} ${member} ${n}`;

function omitPositions(
  questions: readonly DetachedQuestion[],
  positions: readonly Position[],
): readonly DetachedQuestion[] {
  const omitted = new Set(positions.map(formatPosition));
  return questions.filter((question) => !omitted.has(formatPosition(question)));
}

export const readDetached = (tx: StateReader, task: string): DetachedRecord =>
  tx.get(keys.detached(task)) ?? EMPTY;

/** Includes the questions of the task's subagents. */
export const hasDetachedQuestions = (tx: StateReader, task: string): boolean =>
  tx.get(keys.detached(task)) !== undefined;

export const isDetached = (
  tx: StateReader,
  { task, step, member }: JournalAddress,
  n: number,
): boolean =>
  readDetached(tx, task).questions.some(
    (one) => one.step === step && one.member === member && one.n === n,
  );

/** A deletion, or the expiry of a stored chat, removes a task despite its questions. */
export const isKeptByQuestion = (tx: StateReader, { id, endedAt }: TaskRecord): boolean =>
  isRealEnd(endedAt) && hasDetachedQuestions(tx, id);

/** Leaves out the questions for which a step waits again, as after a retry of the task. */
export function listDetachedQuestions(
  tx: StateReader,
  { id, step }: TaskRecord,
): readonly DetachedQuestion[] {
  const { questions } = readDetached(tx, id);
  if (step === null || questions.length === 0) return questions;
  const awaited = listStepQuestions(tx, id, step).map(({ member: { member }, effect: { n } }) => ({
    step: step.n,
    member,
    n,
  }));
  return omitPositions(questions, awaited);
}

export function addDetached(
  app: Application,
  task: TaskRecord,
  added: readonly DetachedQuestion[],
): void {
  if (added.length === 0) return;
  const record = readDetached(app.tx, task.id);
  putDetached(app, task, {
    ...record,
    questions: [...omitPositions(record.questions, added), ...added],
  });
}

export function removeDetached(app: Application, task: TaskRecord, position: Position): void {
  const record = readDetached(app.tx, task.id);
  putDetached(app, task, { ...record, questions: omitPositions(record.questions, [position]) });
}

/** Call this after the task's own record was removed. */
export function removeAllDetached(app: Application, task: TaskRecord): void {
  putDetached(app, task, EMPTY);
}

function putDetached(app: Application, { id, parent }: TaskRecord, record: DetachedRecord): void {
  const { tx } = app;
  const existed = hasDetachedQuestions(tx, id);
  const exists = record.questions.length + record.subagents.length > 0;
  if (exists) tx.put(keys.detached(id), record);
  if (exists === existed) return;
  if (!exists) {
    tx.remove(keys.detached(id));
    resumeRetention(app, id);
  }

  const caller = parent && tx.task(parent.task);
  if (caller === undefined) return;
  const { questions, subagents } = readDetached(tx, caller.id);
  putDetached(app, caller, {
    questions,
    subagents: exists ? [...subagents, id] : subagents.filter((other) => other !== id),
  });
}
