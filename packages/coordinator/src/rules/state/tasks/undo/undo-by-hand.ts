/**
 * Asks a person to undo a step's calls, such as a booking, if its own code can't. Its agent may
 * have left the team, or its code may crash each time. The question lists the calls and is added to
 * the step's journal. The step is suspended (parked) until somebody answers.
 */
import { cutWithMark, limits, type TaskError } from "@triad/protocol";
import type { EffectRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { putJournal, readJournal } from "../../store/journal.ts";
import { indexOpenWait } from "../../store/journal-index.ts";
import { abortOtherMembers, replaceMember } from "../execution/assignment.ts";
import { continueUndo, freeConversation } from "../lifecycle/task-lifecycle.ts";
import { announceQuestion } from "../waits/announce-question.ts";
import { deferStepUndo, isInFirstPass, openUndoStep } from "./undo-passes.ts";
import { mustUndo } from "./undoable.ts";

const WHY_LENGTH_MAX = 500;

/**
 * Addresses a question about repairing a call to an operator (`staff`). A customer can neither undo
 * a call nor know its outcome, and must not read the service's error.
 */
export const FOR_OPERATOR: Pick<EffectRecord, "answer"> = { answer: { answeredBy: "staff" } };

export function askIfAgentIsGone(app: Application, id: string): void {
  const task = app.tx.task(id);
  const agent = task?.undoing === undefined ? undefined : task.step?.members.at(-1)?.agent;
  if (task === undefined || agent == null || app.tx.agent(agent) !== undefined) return;
  askToUndo(app, task, {
    code: "TRIAD_AGENT_UNKNOWN",
    message: `agent "${agent}" is no longer in the team`,
  });
}

/**
 * Asks a person to undo the open step by hand. Their answer ends the undo of this step, unless they
 * answer with `--repeat`, which runs the undo again.
 */
export function askToUndo(app: Application, task: TaskRecord, why: TaskError): void {
  const { step } = task;
  // A step that is opened for an undo has the member to undo as its last.
  const member = step?.members.at(-1);
  if (step === null || member === undefined) throw new Error(`task ${task.id} undoes nothing`);
  // The undo has not found its first step yet.
  if (app.tx.get(keys.postponed(task.id)) !== undefined && member.state === "finished") return;
  const address = { task: task.id, step: step.n, member: member.member };
  const effects = app.tx.effects(task.id, step.n, member.member);
  if (
    member.state === "parked" &&
    effects.some(({ undoes, state }) => undoes === "step" && state === "asked")
  )
    return;

  const calls = effects
    .filter((effect) => mustUndo(app.tx, effect))
    .map(({ name, n }) => `"${name}" (effect ${n})`);
  // The step was opened only to let the application save its answer, and a person can't do that.
  if (task.replaysAfterStop && calls.length === 0) {
    continueUndo(app, task);
    return;
  }

  // The first pass of an undo asks nobody, and defers this step to the second (undo-passes.ts).
  const next = isInFirstPass(task) ? deferStepUndo(app, task) : undefined;
  if (next !== undefined) {
    const isSameStep = next.step.n === step.n && next.step.members.length === step.members.length;
    if (isSameStep) {
      askToUndo(app, { ...task, undoing: next.undoing }, why);
    } else {
      abortOtherMembers(app, step, -1);
      openUndoStep(app, task, next);
    }
    return;
  }

  const question =
    `Step ${step.n} could not undo its work: ${why.message.slice(0, WHY_LENGTH_MAX)}. ` +
    `Undo these calls yourself, unless the task shows their undo, and then say so: ${calls.join(", ")}`;
  const journal = readJournal(app.tx, address);
  putJournal(app, address, {
    ...journal,
    count: journal.count + 1,
    undos: (journal.undos ?? 0) + 1,
  });
  const record: EffectRecord = {
    n: Math.max(0, ...effects.map(({ n }) => n)) + 1,
    kind: "question",
    name: "undo the step by hand",
    inputDigest: "",
    onDoubt: "ask",
    question: cutWithMark(question, limits.QUESTION_LENGTH_MAX),
    round: 0,
    fence: member.fence,
    attempt: member.attempt,
    state: "asked",
    outcome: null,
    startedAt: app.at,
    undoes: "step",
    ...FOR_OPERATOR,
  };
  app.tx.put(keys.effect(task.id, step.n, member.member, record.n), record);
  indexOpenWait(app, address, record.n);
  app.emit({ kind: "journal", task: task.id, outcome: "asked" });
  abortOtherMembers(app, step, -1);
  const { awaits: _awaits, sleepsUntil: _sleeps, ...rest } = member;
  const parked = replaceMember(announceQuestion(app, { ...task, step }, member, record), {
    ...rest,
    state: "parked",
    fence: 0,
    workerToken: 0,
  });
  const waiting: TaskRecord = { ...parked, status: "waiting" };
  app.putTask(waiting);
  freeConversation(app, waiting);
}
