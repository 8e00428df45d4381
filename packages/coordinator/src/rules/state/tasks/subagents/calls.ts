/**
 * Lets a step call a subagent. The call is an effect (a record in the step's journal), and its work
 * is a separate task. The log entry that records the call also opens that task, and the entry that
 * ends the task also records the result. So no crash can separate them.
 *
 * For example, a planner calls a researcher (`openCall`) and is suspended (`parkStep`). When the
 * researcher ends, `settleCalls` stores its answer, and `resumeStep` replays the planner's code.
 * Picks are the agents and workers that the leader has chosen for steps that open now.
 *
 * - C1: A called task has its own conversation. It starts with the texts and facts that its caller
 *   sees (call-context.ts), and writes nothing there.
 * - C2: A waiting step occupies no worker (park-step.ts).
 * - C3: When a step or its task ends, the calls that it did not wait for are cancelled
 *   (cancel-calls.ts).
 */

import {
  type CallOrder,
  type EffectOutcome,
  labelsOf,
  limits,
  type TaskError,
} from "@triad/protocol";
import { blamesCustomer } from "@triad/protocol/internal";
import { storeSpentTotal } from "../../accounts/budget.ts";
import { chargeCallers } from "../../accounts/paid-calls.ts";
import { checkCycle, reuseMessage } from "../../features/actors/actor-calls.ts";
import { checkSender, sendUndo } from "../../features/actors/sends.ts";
import { buildFilesField } from "../../features/files/answer-files.ts";
import { findTaskPerson, readUser } from "../../features/memory/user-memory.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { ParentRecord, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { readCalledTaskFacts } from "../../store/called-facts.ts";
import { isCompletedMessage } from "../../store/callers.ts";
import { type JournalAddress, putJournal, readJournal } from "../../store/journal.ts";
import { createWorkBudget, postponeEnd } from "../../store/postponed.ts";
import { PAGE_STEPS } from "../../store/step-index.ts";
import { reportToCaller } from "../call-history/call-search.ts";
import { createStoredResult, type EffectResult, writeResult } from "../effects/results.ts";
import { indexSteps } from "../execution/step-search.ts";
import { openTask } from "../lifecycle/open-task.ts";
import { markTaskOpen, reopenTask } from "../lifecycle/retry.ts";
import { beginUndo } from "../undo/undo.ts";
import { findStepToUndo } from "../undo/undoable.ts";
import { resumeStep } from "../waits/park-step.ts";
import { collectCallContext, computeCallLimits } from "./call-context.ts";
import { cancelCalls } from "./cancel-calls.ts";

/**
 * Opens the subagent's task. If that fails, the reason becomes the effect's outcome.
 * @param n the number of the calling effect in the journal at `address`
 */
export function openCall(
  app: Application,
  caller: TaskRecord,
  address: JournalAddress,
  n: number,
  order: CallOrder,
): void {
  if (order.undoes !== undefined) {
    undoCall(app, address, n, order.undoes);
    return;
  }
  const depth = (caller.parent?.depth ?? 0) + 1;
  const parent: ParentRecord = {
    task: address.task,
    step: address.step,
    member: address.member,
    n,
    depth,
    ...(order.actorKey !== undefined && { isMessage: true }),
  };
  if (depth > limits.CALL_DEPTH_MAX) {
    const message = `the call is ${depth} levels deep, and ${limits.CALL_DEPTH_MAX} are allowed`;
    failCall(app, address, n, { code: "TRIAD_CALLS_TOO_DEEP", message });
    return;
  }
  if (parent.isMessage && settleMessage(app, caller, address, n, order)) return;
  storeSpentTotal(app, caller);
  const { facts, observations, inherit } = collectCallContext(app, caller, address, order);
  const { task, conversation, input, to, actorKey, requires } = order;
  const files = parent.isMessage ? undefined : app.tx.input(caller.id)?.files;
  const result = openTask(
    app,
    {
      type: "OpenTask",
      task,
      conversation,
      input,
      facts,
      ...(order.inputBody && { inputBody: order.inputBody }),
      requestDigest: "",
      strategy: { kind: "single" },
      maxTransitions: limits.MAX_TRANSITIONS_DEFAULT,
      assign: [],
      observations,
      ...(to === undefined ? {} : { to }),
      ...(actorKey === undefined ? {} : { actorKey }),
      ...(requires === undefined ? {} : { requires }),
      ...computeCallLimits(app, caller, order),
      ...labelsOf(caller),
      ...(caller.isStaffTry && { staffTry: {} }),
      ...(caller.isTemporary && { isTemporary: true }),
      ...(files === undefined ? {} : { files }),
    },
    parent,
    inherit,
  );
  if (result.outcome === "ok") countOpenCall(app, address);
  else
    failCall(app, address, n, {
      code: result.code ?? "TRIAD_CALL_FAILED",
      message: result.message ?? "",
    });
}

/** Gives the call of an actor its outcome at once if it must not be made. Returns whether it did. */
function settleMessage(
  app: Application,
  caller: TaskRecord,
  place: JournalAddress,
  n: number,
  order: CallOrder,
): boolean {
  const effect = app.tx.effect(place.task, place.step, place.member, n);
  if (effect === undefined) throw new Error(`task ${place.task} has no effect ${n}`);
  const error = checkSender(app.tx, caller) ?? checkCycle(app.tx, caller, order);
  const earlier = error ? undefined : reuseMessage(app, { task: caller, place, effect }, order);
  const outcome = error
    ? ({ kind: "threw", error } as const)
    : earlier && createCallResult(app, earlier);
  if (outcome !== undefined) writeResult(app, place, effect, outcome);
  return outcome !== undefined;
}

/** The called task undoes its work. Its end is the result of this effect. */
function undoCall(
  app: Application,
  address: JournalAddress,
  n: number,
  calledTaskId: string,
): void {
  const effect = app.tx.effect(address.task, address.step, address.member, n);
  if (effect === undefined) throw new Error(`task ${address.task} has no effect ${n}`);
  const mustWait = requestUndo(app, calledTaskId, n);
  if (mustWait) countOpenCall(app, address);
  else writeResult(app, address, effect, { kind: "returned", value: "{}" });
}

/**
 * A task that has not ended is awaited. One that has ended is reopened if it has work to undo.
 * Returns whether it is open now, and will answer to effect `n`.
 */
function requestUndo(app: Application, calledTaskId: string, n: number): boolean {
  const calledTask = app.tx.task(calledTaskId);
  if (calledTask?.parent === undefined) return false;
  const conversation = app.tx.conversation(calledTask.conversation);
  if (conversation === undefined) return false;
  if (isCompletedMessage(calledTask)) {
    sendUndo(app, calledTask);
    return false;
  }
  const parent = { ...calledTask.parent, n };
  if (calledTask.phase !== "ended") {
    app.putTask({ ...calledTask, parent });
    return true;
  }
  if (findStepToUndo(app.tx, calledTask) === undefined) return false;
  const reopened = { ...markTaskOpen(app, calledTask), parent };
  const error = { code: "TRIAD_CANCELLED", message: "the step that called it has undone its work" };
  return beginUndo(app, reopened, conversation, { status: "cancelled", error, step: null });
}

/**
 * Repeats a call that has failed, or whose caller had ended. The called task resumes where it
 * stopped. If it has completed meanwhile, its result is used. Returns false if a new task is
 * needed.
 */
export function continueCall(
  app: Application,
  caller: TaskRecord,
  address: JournalAddress,
  effect: EffectRecord,
  order: CallOrder,
): boolean {
  const calledTask = app.tx.task(effect.call ?? "");
  if (calledTask === undefined || calledTask.parent?.isUndone) return false;
  if (calledTask.phase === "ended" && calledTask.status !== "completed") {
    if (calledTask.failedStep !== undefined) {
      const error = checkCycle(app.tx, caller, order);
      if (error !== undefined) {
        writeResult(app, address, effect, { kind: "threw", error });
        return true;
      }
      const { deadlineAt = null } = computeCallLimits(app, caller, order);
      // Its answer must go to this effect. `parent.n` may still name the effect that undid it.
      const parent =
        calledTask.parent === undefined ? {} : { parent: { ...calledTask.parent, n: effect.n } };
      reopenTask(app, { ...calledTask, ...parent, deadlineAt });
    } else if (calledTask.status !== "failed") return false;
  }
  const current = app.tx.task(calledTask.id);
  if (current?.phase === "ended" && indexOrPostpone(app, current)) {
    chargeCallers(app, current.id);
    writeResult(app, address, effect, createCallResult(app, current));
  } else countOpenCall(app, address);
  return true;
}

function countOpenCall(app: Application, address: JournalAddress): void {
  const journal = readJournal(app.tx, address);
  putJournal(app, address, { ...journal, calls: (journal.calls ?? 0) + 1 });
}

/**
 * Called after each command. Passes the outcome of an ended task to its caller, and cancels the
 * calls that a finished step did not wait for.
 */
export function settleCalls(app: Application): void {
  // `app.over` has the steps that this command has ended, and the tasks (entries without `step`).
  // It may grow during the loop.
  for (let i = 0; i < app.over.length; i++) {
    const { task: id, step } = app.over[i]!;
    const task = app.tx.task(id);
    if (task === undefined) continue;
    cancelCalls(app, task, step ?? task.steps + 1);
    if (step === undefined && task.parent !== undefined) answerCaller(app, task, task.parent);
  }
  app.over.length = 0;
}

function answerCaller(app: Application, calledTask: TaskRecord, parent: ParentRecord): void {
  chargeCallers(app, calledTask.id);
  const caller = app.tx.task(parent.task);
  const effect = app.tx.effect(parent.task, parent.step, parent.member, parent.n);
  if (caller === undefined || caller.phase === "ended") return;
  const isAwaited = effect?.call === calledTask.id && effect.outcome === null;
  if (!isAwaited) return;
  if (!indexOrPostpone(app, calledTask)) return;
  const journal = readJournal(app.tx, parent);
  const openCalls = Math.max(0, (journal.calls ?? 0) - 1);
  putJournal(app, parent, { ...journal, calls: openCalls });
  writeResult(app, parent, effect, createCallResult(app, calledTask));
  const member = caller.step?.members[parent.member];
  // If an earlier answer has scheduled the caller's replay, only the last answer brings that replay
  // forward.
  const isReplayScheduled = member?.state === "waiting" && member.awaits === true;
  if (!isReplayScheduled || openCalls === 0) resumeStep(app, parent);
}

/**
 * Returns whether the task's result can be built now. A long task from before level 4 must be
 * indexed first, and a later command may have to answer its caller.
 */
function indexOrPostpone(app: Application, calledTask: TaskRecord): boolean {
  if (
    calledTask.status !== "completed" ||
    calledTask.steps < PAGE_STEPS ||
    indexSteps(app.tx, calledTask, createWorkBudget())
  )
    return true;
  postponeEnd(app, calledTask.id, {});
  return false;
}

function failCall(app: Application, address: JournalAddress, n: number, error: TaskError): void {
  const effect = app.tx.effect(address.task, address.step, address.member, n);
  if (effect === undefined) throw new Error(`task ${address.task} has no effect ${n}`);
  writeResult(app, address, effect, { kind: "threw", error });
}

/**
 * The result for the caller. An inline output comes in two forms: `whole` is stored if it fits.
 * Otherwise the metadata (`value`) stays inline, and the output (`apart`) is stored separately.
 */
function createCallResult(app: Application, calledTask: TaskRecord): EffectResult | EffectOutcome {
  const { id, status, output, quality, usage } = calledTask;
  if (status !== "completed" || output === null)
    return {
      kind: "threw",
      error: createCallError(calledTask, reportToCaller(app.tx, calledTask)),
    };
  const facts = calledTask.parent?.isMessage ? {} : readCalledTaskFacts(app.tx, calledTask);
  const agent = app.tx.step(id, calledTask.steps)?.agent ?? "";
  const callReport = reportToCaller(app.tx, calledTask);
  const metadata = {
    task: id,
    agent,
    facts,
    ...(quality === undefined ? {} : { quality }),
    costUsd: usage?.costUsd ?? 0,
    ...(callReport !== "" && { callReport }),
  };
  const value = JSON.stringify(metadata);
  // The result is private if the subagent could read its user's memory, because a subagent's answer
  // is not shown in the conversation.
  const person = findTaskPerson(app.tx, calledTask);
  const isPrivate = person !== undefined && readUser(app.tx, person) !== undefined;
  const marks = {
    ...buildFilesField(calledTask.outputFiles ?? []),
    ...(isPrivate && { isPrivate }),
  };
  if (typeof output === "string")
    return { whole: JSON.stringify({ ...metadata, output }), value, apart: output, marks };
  return { ...createStoredResult(output, value), ...marks };
}

function createCallError({ id, status, error }: TaskRecord, callReport: string): TaskError {
  const why = error === null ? "" : `: ${error.code}: ${error.message}`;
  return {
    code: "TRIAD_CALL_FAILED",
    message: `the called task ${id} is ${status}${why}${callReport === "" ? "" : `\n${callReport}`}`,
    details: {
      task: id,
      status,
      ...(error === null ? {} : { code: error.code }),
      ...(blamesCustomer(error) && { isCustomersFault: true }),
    },
  };
}
