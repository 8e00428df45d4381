/**
 * Ends a step's wait for a person or a time, and resumes the step. The wait is an effect: record
 * number `n` in the journal of a member (one agent's part in the step). The command has one of
 * three verdicts:
 *
 * - `done`: a person gives the result, such as the answer to a question.
 * - `repeat`: a person decides that the call, or its failed undo, is made again.
 * - `late`: the leader says that the time to answer, or a sleep, is over. With `hasFailed`, a person
 *   says that a call has failed, so the step gets its error.
 */

import {
  type CommandResult,
  type EffectOutcome,
  type EffectResolved,
  isSleep,
  limits,
} from "@triad/protocol";
import { isFailedVerdict } from "@triad/protocol/internal";
import { getOpenStatus } from "../../conversations/conversation-order.ts";
import { truncateText } from "../../conversations/notes.ts";
import { recordAnswerer } from "../../features/memory/user-facts.ts";
import { releaseKey, removeUse, renewKey } from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { clearFailure, forgetTries, markAsFailed } from "../../records/effects/stored.ts";
import { formatQuestionId } from "../../records/question-id.ts";
import type { OpenStep, TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { listDetachedQuestions, removeDetached } from "../../store/detached-questions.ts";
import {
  type JournalAddress,
  listOpenWaits,
  type OpenWait,
  writeEffect,
} from "../../store/journal.ts";
import { keepEarlierTries } from "../effects/earlier-tries.ts";
import { createFailure } from "../effects/repeat-call.ts";
import {
  createResult,
  createStoredResult,
  type EffectResult,
  writeResult,
} from "../effects/results.ts";
import { continueUndo } from "../lifecycle/task-lifecycle.ts";
import { applyProposedEdit, updateOpenApprovals } from "../repeats/approval-warnings.ts";
import { isFailedUndo, releaseFailedUndo } from "../undo/failed-undos.ts";
import { recordDetachedAnswer } from "./detach-questions.ts";
import { resumeStep } from "./park-step.ts";
import { timeOutSignalWait } from "./signal-waits.ts";

export function applyEffectResolved(app: Application, command: EffectResolved): CommandResult {
  // 1. Find the wait. `resolutions` has the ids of the latest requests, to detect a repeated one.
  const task = app.tx.task(command.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${command.task}`);
  if (task.resolutions.includes(command.request))
    return { outcome: "duplicate", task: task.id, status: task.status };
  const detachedResult = resolveDetached(app, task, command);
  if (detachedResult !== undefined) return detachedResult;
  const { step } = task;
  if (step === null) return refuseNotWaiting(`task ${task.id} has ended: ${task.status}`);
  const waits = listMatchingWaits(app, step, command);
  const [wait] = waits;
  if (wait === undefined) return refuseNotWaiting(explainNotWaiting(app, step, command));
  if (waits.length > 1) return refuseAmbiguous(waits, command);
  const refusal = checkVerdict(wait.effect, command, app.at);
  if (refusal !== undefined) return refusal;

  // 2. Record the verdict, and who gave it.
  const address = { task: task.id, step: step.n, member: wait.member.member };
  const { verdict, by, who } = command;
  const effect: EffectRecord = {
    ...clearFailure(wait.effect),
    ...(by === undefined ? {} : { by }),
    ...(who === undefined ? {} : { who }),
  };
  switch (verdict.kind) {
    case "done":
      writeResult(
        app,
        address,
        forgetTries(effect),
        verdict.body === undefined
          ? createResult(applyProposedEdit(effect, verdict.value))
          : createStoredResult(verdict.body),
      );
      break;
    case "repeat":
      // With a question, the person has said that this is another call than the earlier one.
      if (effect.question === null) releaseKey(app, effect);
      else removeUse(app, { place: address, effect });
      writeEffect(app, address, {
        ...renewKey(app, { place: address, effect: keepEarlierTries(effect, wait.effect, app.at) }),
        state: "released",
      });
      if (isFailedUndo(effect)) releaseFailedUndo(app, address, effect);
      break;
    case "late":
      if (verdict.hasFailed) {
        const error = wait.effect.error ?? createFailure(effect);
        releaseKey(app, effect);
        writeResult(app, address, markAsFailed(effect), { kind: "threw", error });
      } else endOverdueWaits(app, step, address);
  }
  app.emit({ kind: "journal", task: task.id, outcome: "resolved" });
  removeDetached(app, task, { ...address, n: effect.n });
  const resolutions = addResolution(task, command);
  app.putTask({ ...task, status: getOpenStatus(app.tx, task), resolutions });
  recordAnswerer(app, task, effect, command);

  // 3. Resume. If the person was asked to undo the whole step, the task's undo goes on instead.
  const isStepUndoneByHand = effect.undoes === "step" && verdict.kind === "done";
  if (isStepUndoneByHand) continueUndo(app, { ...task, status: "running", resolutions });
  else resumeStep(app, address, verdict.kind === "repeat");
  return { ...ok, task: task.id, status: app.tx.task(task.id)?.status ?? task.status };
}

/** Returns undefined if the command does not name a detached question (detach-questions.ts). */
function resolveDetached(
  app: Application,
  task: TaskRecord,
  command: EffectResolved,
): CommandResult | undefined {
  const { step, member = 0, n } = command;
  const question = listDetachedQuestions(app.tx, task).find(
    (one) => one.step === step && one.member === member && one.n === n,
  );
  const call = question && app.tx.effect(task.id, question.step, member, n);
  if (question === undefined || call === undefined) return undefined;
  const refusal = checkVerdict(call, command, app.at);
  if (refusal !== undefined) return refusal;

  recordDetachedAnswer(app, question, call, command);
  removeDetached(app, task, question);
  updateOpenApprovals(app, task, call);
  app.emit({ kind: "journal", task: task.id, outcome: "resolved" });
  app.putTask({ ...task, resolutions: addResolution(task, command) });
  return { ...ok, task: task.id, status: task.status };
}

const addResolution = (
  { resolutions }: TaskRecord,
  { request }: EffectResolved,
): readonly string[] => [...resolutions, request].slice(-limits.RESOLUTIONS_KEPT);

/** A command may leave out the step and the member. */
function listMatchingWaits(
  { tx }: Application,
  step: OpenStep,
  command: EffectResolved,
): readonly OpenWait[] {
  if (command.step !== undefined && command.step !== step.n) return [];
  const waits = listOpenWaits(tx, command.task, step).filter(
    ({ effect }) => effect.n === command.n,
  );
  if (command.member === undefined) return waits;
  return waits.filter(({ member }) => member.member === command.member);
}

/** Returns a refusal if the command does not fit this wait. */
function checkVerdict(
  effect: EffectRecord,
  { task, n, questionId, verdict }: EffectResolved,
  at: number,
): CommandResult | undefined {
  if (questionId !== undefined && questionId !== formatQuestionId(effect))
    return refuseNotWaiting("the step now asks a different question; read it before you answer");
  if (verdict.kind !== "late" && isSleep(effect))
    return refuseNotWaiting(`task ${task} is sleeping, and has no question to answer`);
  if (isFailedVerdict(verdict)) {
    if (effect.question === null) return undefined;
    const message = `effect ${n} is a question; only a call whose outcome is unknown can have failed`;
    return refuseCommand("TRIAD_ANSWER_INVALID", message);
  }
  if (verdict.kind === "late" && !isLate(effect, at))
    return refuseNotWaiting(`effect ${n} of task ${task} still waits for an answer`);
  return undefined;
}

const isLate = ({ until }: EffectRecord, at: number): boolean => until !== undefined && until <= at;

/** Ends all waits of the member whose time is over, in the order of their times. */
function endOverdueWaits(app: Application, step: OpenStep, address: JournalAddress): void {
  const overdue = listOpenWaits(app.tx, address.task, step)
    .filter(({ member, effect }) => member.member === address.member && isLate(effect, app.at))
    .sort((a, b) => (a.effect.until ?? 0) - (b.effect.until ?? 0));
  for (const { effect } of overdue) {
    if (effect.signal === undefined) writeResult(app, address, effect, createTimeoutResult(effect));
    else timeOutSignalWait(app, address, effect);
  }
}

/** The result if nobody answered in time. */
function createTimeoutResult({ answer, question }: EffectRecord): EffectResult | EffectOutcome {
  if (answer?.otherwise !== undefined) return createResult(answer.otherwise);
  // The error may reach the model and the user, so it must not quote a question for an operator.
  const subject =
    answer?.answeredBy === "staff"
      ? "a question for the staff"
      : truncateText(question ?? "", limits.BODY_HEAD_LENGTH);
  return {
    kind: "threw",
    error: { code: "TRIAD_ANSWER_LATE", message: `nobody answered in time: ${subject}` },
  };
}

/** Explains to a second or late answer why it does not count. */
function explainNotWaiting(
  { tx }: Application,
  step: OpenStep,
  { task, n, member = 0 }: EffectResolved,
): string {
  const effect = tx.effect(task, step.n, member, n);
  if (effect?.question == null || effect.outcome === null)
    return `task ${task} is not waiting for an answer to effect ${n}`;
  if (effect.outcome.kind === "threw") return `nobody answered the question of effect ${n} in time`;
  return `the question of effect ${n} has been answered${effect.by === undefined ? "" : ` by ${effect.by}`}`;
}

function refuseNotWaiting(reason: string): CommandResult {
  return refuseCommand("TRIAD_EFFECT_NOT_WAITING", reason);
}

function refuseAmbiguous(waits: readonly OpenWait[], { n }: EffectResolved): CommandResult {
  const message = `several members wait at effect ${n}; name one of them`;
  const members = waits.map(({ member }) => member.member);
  return refuseCommand("TRIAD_BAD_REQUEST", message, { members });
}
