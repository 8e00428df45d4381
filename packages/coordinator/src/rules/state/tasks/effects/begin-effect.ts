/**
 * Begins an effect that effect-intended.ts has allowed, and writes its record into the step's
 * journal. The record is written ahead of the call, so that after a crash it is known that the call
 * may have happened. There are three cases:
 *
 * - A call of a tool or a model is marked as intended, and the worker makes it.
 * - A call of a subagent (`command.call`) also opens the subagent's task.
 * - A question or a sleep (`command.question`) parks the step: suspends it, and frees its worker.
 *
 * `owner` is the task and the member (one agent's part in the step) that the worker runs.
 */

import {
  type CommandResult,
  type EffectIntended,
  isAgentsDeed,
  isSleep,
  limits,
} from "@triad/protocol";
import { isInputNote } from "@triad/protocol/internal";
import { noteActingTask } from "../../conversations/acting-tasks.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { keepUnknownTry, replacesUndoneResult } from "../../records/effects/stored.ts";
import type { Member } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { putJournal, readJournal, writeEffect } from "../../store/journal.ts";
import { ensureIndex, indexOpenCall, indexOpenWait } from "../../store/journal-index.ts";
import { releaseInputTexts, retainInputTexts } from "../../store/sent-texts.ts";
import type { OwnedStep } from "../execution/step-owner.ts";
import { updateOpenApprovals } from "../repeats/approval-warnings.ts";
import { compareWithEqualCalls } from "../repeats/equal-calls.ts";
import { openCall } from "../subagents/calls.ts";
import { describeFailedUndo, isFailedUndo } from "../undo/failed-undos.ts";
import { FOR_OPERATOR } from "../undo/undo-by-hand.ts";
import { announceQuestion } from "../waits/announce-question.ts";
import { parkStep } from "../waits/park-step.ts";
import { awaitSignal } from "../waits/signal-waits.ts";
import { countStopInTrial, describeStop } from "../waits/stops.ts";
import { keepEarlierTries } from "./earlier-tries.ts";

/**
 * What an effect keeps from one try to the next: the record of its last try. A new call, or one with
 * a new idempotency key, starts without its history.
 */
type EarlierTries = Pick<EffectRecord, "round"> & Partial<EffectRecord>;

/** Counts a new effect in the journal's totals and begins it, unless the step has too many. */
export function addEffect(
  app: Application,
  owner: OwnedStep,
  command: EffectIntended,
): CommandResult {
  const { count, undos = 0, inputNotes = 0 } = readJournal(app.tx, command);
  const isUndo = owner.task.undoing !== undefined;
  // A step that has reached the limit must still be able to stop, and to be undone.
  const isLimited = !isUndo && command.stop === undefined && !isInputNote(command);
  if (isLimited && Math.max(count + 1, command.n) - undos - inputNotes > limits.EFFECTS_MAX) {
    const message = `more than ${limits.EFFECTS_MAX} effects and calls in one step: hand the rest on, to the same agent if you like`;
    return refuseCommand("TRIAD_EFFECTS_TOO_MANY", message);
  }
  ensureIndex(app, command, command.call !== undefined);

  // The first effect fixes the last event that the step sees, so that replays read the same
  // history.
  const { sees } = owner.member;
  const pinsHistory = count === 0 && command.pinned === true && sees !== undefined;
  putJournal(app, command, {
    ...readJournal(app.tx, command),
    ...(pinsHistory && { sees }),
    count: count + 1,
    ...(isUndo && { undos: undos + 1 }),
    ...(!isUndo && isInputNote(command) && { inputNotes: inputNotes + 1 }),
  });
  return beginEffect(app, owner, command, isUndo ? { round: 0, undoes: "call" } : { round: 0 });
}

/**
 * Begins an effect that is new, or that is tried again.
 * @param previousRecord the record that the new one replaces
 */
export function beginEffect(
  app: Application,
  owner: OwnedStep,
  command: EffectIntended,
  earlier: EarlierTries,
  previousRecord?: EffectRecord,
): CommandResult {
  const { task, member } = owner;
  const { question, call: subagentCall } = command;
  const newRecord = createEffectRecord(app, member, command, earlier);
  // The step's code no longer matches its recorded calls, so an operator is asked (stops.ts).
  if (command.stop !== undefined) {
    const stop = { ...newRecord, ...describeStop(app, owner, command) };
    return waitForAnswer(app, countStopInTrial(app, owner, command), stop, command);
  }

  const asksOrDelegates = question !== undefined || subagentCall !== undefined;
  const callsToolOrService = isAgentsDeed(newRecord);
  const mayActOutside = newRecord.readOnly !== true && (callsToolOrService || asksOrDelegates);
  if (mayActOutside) noteActingTask(app, task);
  if (callsToolOrService && command.onDoubt === "ask")
    putJournal(app, command, { ...readJournal(app.tx, command), hasAskCalls: true });
  // Adds what earlier calls with the same tool and input mean for it, such as a warning in its
  // approval.
  const call = { task, place: command, effect: newRecord, previous: previousRecord };
  const compared = compareWithEqualCalls(app, { ...call, repeats: command.repeats });
  // `draws` are the random values that the code drew before this call. Those of the first try stay.
  const draws = previousRecord?.draws ?? command.draws;
  const record = {
    ...compared,
    ...(draws && { draws }),
    ...retainInputTexts(app, command),
    ...(previousRecord && replacesUndoneResult(previousRecord) && { repeatsUndone: true as const }),
  };

  app.retain(record.questionBody, record.argumentsBody);
  app.release(previousRecord?.questionBody, previousRecord?.argumentsBody);
  releaseInputTexts(app, previousRecord);

  const needsOperator = record.error !== undefined && record.preventedBy === undefined;
  if (question !== undefined || needsOperator) return waitForAnswer(app, owner, record, command);
  if (subagentCall !== undefined) {
    // The undo of a subagent's work names the task that did the work.
    const calledTaskId = subagentCall.undoes ?? subagentCall.task;
    const reply = markIntended(app, owner, { ...record, call: calledTaskId });
    openCall(app, task, command, command.n, subagentCall);
    return reply;
  }
  const reply = markIntended(
    app,
    owner,
    previousRecord ? keepEarlierTries(record, previousRecord, app.at) : record,
  );
  updateOpenApprovals(app, task, record);
  return reply;
}

/** Stores the effect as intended by this run. The reply lets the worker make the call. */
export function markIntended(
  app: Application,
  { task, member }: OwnedStep,
  record: EffectRecord,
): CommandResult {
  const { fence, attempt } = member;
  const address = { task: task.id, step: task.step.n, member: member.member };
  writeEffect(app, address, { ...record, fence, attempt, state: "intended", outcome: null });
  if (record.call !== undefined) indexOpenCall(app, address, record.n);
  app.emit({ kind: "journal", task: task.id, outcome: "intended" });
  return { ...ok, task: task.id, effect: { round: record.round, parked: false } };
}

/**
 * Releases the step's worker and waits for a person. If the step has more questions or calls
 * (`more`), it keeps its worker until it sends StepWaits.
 */
export function waitForAnswer(
  app: Application,
  { task, member }: OwnedStep,
  record: EffectRecord,
  command: EffectIntended,
): CommandResult {
  const waitRecord = isFailedUndo(record) ? describeFailedUndo(app, command, record) : record;
  const openWait: EffectRecord = { ...waitRecord, fence: member.fence, state: "asked" };
  writeEffect(app, command, openWait);
  indexOpenWait(app, command, record.n);
  if (openWait.signal !== undefined) awaitSignal(app, command, openWait);
  app.emit({ kind: "journal", task: task.id, outcome: "asked" });

  // A question that was already announced is not announced again when another branch continues.
  const isNewQuestion = record.state !== "asked" && openWait.signal === undefined;
  const updatedTask = isNewQuestion
    ? { ...announceQuestion(app, task, member, record), step: task.step }
    : task;
  const isParked = command.more !== true;
  if (isParked) parkStep(app, updatedTask, member, command);
  else app.putTask({ ...updatedTask, status: isSleep(openWait) ? updatedTask.status : "waiting" });
  return { ...ok, task: task.id, effect: { round: record.round, parked: isParked } };
}

/** Most fields are copied from the command, if it has them. `EffectRecord` explains each. */
function createEffectRecord(
  app: Application,
  { fence, attempt }: Member,
  command: EffectIntended,
  earlier: EarlierTries,
): EffectRecord {
  const { round, undoes } = earlier;
  const { n, name, inputDigest, onDoubt, question, like, input, answer, after } = command;
  // A person may have to say whether this call has happened, or undo it by hand.
  const mayNeedRepair =
    undoes !== undefined ||
    (isAgentsDeed(command) && (onDoubt === "ask" || question !== undefined));
  const record: EffectRecord = {
    n,
    name,
    inputDigest,
    onDoubt,
    question: question ?? null,
    round,
    fence,
    attempt,
    state: "intended",
    outcome: null,
    startedAt: app.at,
    ...(undoes === undefined ? {} : { undoes }),
    ...(mayNeedRepair && FOR_OPERATOR),
    ...(like === undefined ? {} : { like }),
    ...(input === undefined ? {} : { input }),
    ...(answer === undefined ? {} : { answer }),
    ...(after === undefined ? {} : { after }),
    ...(command.kind === undefined ? {} : { kind: command.kind }),
    ...(command.approves === undefined ? {} : { approves: command.approves }),
    ...(command.undo === undefined ? {} : { undo: command.undo }),
    ...(command.readOnly === undefined ? {} : { readOnly: command.readOnly }),
    ...(command.toolCall === undefined ? {} : { toolCall: command.toolCall }),
    ...(answer?.withinMs === undefined
      ? {}
      : { until: command.signal?.until ?? app.at + answer.withinMs }),
    ...(command.signal && { signal: command.signal }),
    ...(command.questionBody && { questionBody: command.questionBody }),
    ...(command.argumentsBody && { argumentsBody: command.argumentsBody }),
    ...(command.equality && { equality: command.equality }),
    ...(command.askDigest !== undefined && { askDigest: command.askDigest }),
    ...(command.inTool && { inTool: command.inTool }),
    ...(command.parent !== undefined && { parent: command.parent }),
    ...(command.key !== undefined && { key: command.key }),
    ...(command.edit && { edit: command.edit }),
    ...(earlier.failedTries !== undefined && { failedTries: earlier.failedTries }),
    ...(earlier.tries && { tries: earlier.tries }),
    ...(earlier.retryUntil !== undefined && { retryUntil: earlier.retryUntil }),
  };
  return keepUnknownTry(record, earlier);
}
