/**
 * Starts and ends tasks. The tasks of one conversation run one after the other, in log order: its
 * `busy` names the running one, and its `queue` the others. open-task.ts has accepted them.
 *
 * `startTask` adds a task's message to the conversation and opens step 1. `endTask` records the
 * end, after undoing the work of a task that did not complete, and starts the next task. A task
 * that waits for a person lets others run, and returns through `resumeTask`.
 *
 * A check is the extra first step that runs input guardrails. Picks are the agents and workers that
 * the leader has chosen for the steps that open now.
 */

import {
  type Body,
  CHECK_STEP,
  type CommandResult,
  type EndStatus,
  REFUSED,
  type StartTask,
  type TaskError,
  type TaskStatus,
} from "@triad/protocol";
import { addUnansweredTask } from "../../accounts/usage-sums.ts";
import {
  getOpenStatus,
  isFree,
  waitsForOutsideEvent,
} from "../../conversations/conversation-order.ts";
import { readSeenEvents } from "../../conversations/copied-events.ts";
import { appendHistory, appendMessage } from "../../conversations/opening-events.ts";
import { reportCallChanges, reportOpenStep } from "../../conversations/reported-calls.ts";
import { watchFailedCaller, watchTasks } from "../../conversations/watched-tasks.ts";
import { releaseTimer } from "../../features/actors/timers.ts";
import { cancelFollowers } from "../../features/background/followers.ts";
import { planReplayAfterStop, withoutReplay } from "../../features/chats/replay-after-stop.ts";
import { buildStoppedAnswer } from "../../features/chats/stopped-answer.ts";
import { selectRequestFacts, setFacts } from "../../features/memory/user-facts.ts";
import { rememberExchange } from "../../features/memory/user-memory.ts";
import { checkNamedAgent, checkRequirements } from "../../learning/candidates.ts";
import { hasHandlers } from "../../records/actor-records.ts";
import { isReport } from "../../records/background-records.ts";
import { keys } from "../../records/keys.ts";
import type { ConversationRecord, OpenStep, TaskRecord } from "../../records/records.ts";
import { scheduleRemoval } from "../../retention/retention.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { isHeldByGuardrail, isInGuardrailStep, isUnchecked } from "../../store/guardrail-state.ts";
import { readRuntimeContext, removeContext } from "../../store/runtime-context.ts";
import { removePartials } from "../../store/step-outputs.ts";
import { chargeTask, NO_USAGE, sumStepUsage } from "../../store/usage.ts";
import { abortOtherMembers, NO_MEMBER } from "../execution/assignment.ts";
import { countMembers } from "../execution/members.ts";
import { applyStepUndone, beginUndo, chooseRetryStep } from "../undo/undo.ts";
import { revertCopiedFacts } from "../undo/undone-work.ts";
import { detachStepQuestions } from "../waits/detach-questions.ts";
import { appendToBacklog, listBacklog, takeFromBacklog } from "./actor-queue.ts";
import { createFirstStep } from "./first-step.ts";
import { countTask } from "./task-counts.ts";

const CALLERS_FREED_MAX = 256;
const TIMER_CHANGED = { code: "TRIAD_CANCELLED", message: "the timer was set anew or cleared" };

/** Starts the task now, or queues it behind earlier ones. */
export function startOrEnqueue(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
): void {
  const isFirst = conversation.queue.length === 0 && conversation.backlog === undefined;
  if (isFirst && !isUnchecked(task) && isFree(app.tx, conversation)) {
    startTask(app, task, conversation);
    return;
  }
  if (conversation.actor !== undefined) {
    startIfFree(app, appendToBacklog(app, conversation, task));
    return;
  }
  const queued = { ...conversation, queue: [...conversation.queue, task.id] };
  app.putTask({ ...task, status: "queued" });
  // A message that steers or interrupts the running task is checked at once, not in its turn.
  if (isUnchecked(task) && (task.steers ?? task.check?.interrupts) === true)
    beginCheck(app, task, queued);
  else startIfFree(app, queued);
}

/** Opens the check of a task's message (message-check.ts). The task stays in the queue. */
function beginCheck(app: Application, task: TaskRecord, conversation: ConversationRecord): void {
  const error = checkServable(app, task);
  if (error !== undefined) {
    endTask(app, task, conversation, "failed", { error });
    return;
  }
  app.putConversation(conversation);
  const step = createFirstStep(app.tx, task, conversation, CHECK_STEP, 1);
  app.offerTask({ ...task, phase: "open", status: "running", step });
}

/** The team may have changed while the task was queued. */
function checkServable(app: Application, task: TaskRecord): TaskError | undefined {
  return task.scores === undefined
    ? (checkNamedAgent(app.tx, task) ?? checkRequirements(app, task, task.requires))
    : undefined;
}

/** Starts a task whose start time has come. */
export function startDue(app: Application, { task: id }: StartTask): CommandResult {
  const task = app.tx.task(id);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
  if (task.phase === "ended") return { outcome: "ended", task: id, status: task.status };
  const { startAt, ...due } = task;
  if (startAt === undefined) return { outcome: "duplicate", task: id, status: task.status };
  if (startAt > app.at) return refuseCommand("TRIAD_BAD_REQUEST", `task ${id} does not begin yet`);
  const conversation = getConversation(app, task);
  // A message for an actor that the team no longer has only needs to fail (`takeFromBacklog`).
  const isOrphaned = conversation.actor !== undefined && app.tx.agent(task.to ?? "") === undefined;
  if (isOrphaned && isFree(app.tx, conversation)) startTask(app, due, conversation);
  else startOrEnqueue(app, due, conversation);
  return { ...ok, task: id };
}

/**
 * Makes this task the running one. If it overtakes a task that waits, that task's calls are written
 * into the conversation first. A model that does not know of them would make them again.
 */
function occupyConversation(
  app: Application,
  before: ConversationRecord,
  task: string,
): ConversationRecord {
  const waiting =
    before.busy === null || before.busy === task ? undefined : app.tx.task(before.busy);
  const conversation =
    waiting?.phase === "open" ? reportOpenStep(app, before, waiting, "waits") : before;
  return { ...conversation, busy: task };
}

/**
 * Starts the task when its turn has come: adds its request to the transcript and opens its first
 * step.
 */
export function startTask(app: Application, task: TaskRecord, before: ConversationRecord): void {
  const input = app.tx.input(task.id);
  if (input === undefined) throw new Error(`task ${task.id} has no input record`);
  if (task.background !== undefined && !releaseTimer(app, task)) {
    endTask(app, task, before, "cancelled", { error: TIMER_CHANGED });
    return;
  }
  let conversation = occupyConversation(app, before, task.id);
  // With `fromStep`, this task repeats a step of another, and gets the events that that step saw.
  const copiedEvents = input.fromStep && readSeenEvents(app.tx, task.id, input.fromStep);
  // The original may have been removed while this task's message was checked.
  if (copiedEvents !== undefined && "code" in copiedEvents) {
    endTask(app, task, before, "failed", { error: copiedEvents });
    return;
  }

  conversation = appendHistory(app, conversation, task, input, copiedEvents);
  conversation = revertCopiedFacts(app, conversation);
  const facts = selectRequestFacts(app.tx, task, input.facts);
  const factsResult = setFacts(app, task, conversation, facts, {
    task: task.id,
    step: 0,
    agent: "",
  });
  // If its facts are refused, the message is still written, and the task then fails.
  const withFacts = "error" in factsResult ? { conversation, facts: {} } : factsResult;
  conversation = appendMessage(
    app,
    withFacts.conversation,
    task,
    input,
    withFacts.facts,
    copiedEvents,
  );

  const started: TaskRecord = {
    ...task,
    ...(task.check === undefined ? {} : { check: { ...task.check, state: "entered" } }),
    phase: "open",
    status: "running",
    step: createFirstStep(app.tx, task, conversation, 1, countMembers(task)),
  };
  const error = "error" in factsResult ? factsResult.error : checkServable(app, task);
  if (error !== undefined) {
    endTask(app, started, conversation, "failed", { error });
    return;
  }
  app.putConversation(conversation);
  app.offerTask(started);
}

export interface EndOptions {
  /** The step whose failure ends the task. The task can continue from there. */
  readonly failedStep?: OpenStep;
  readonly output?: Body;
  readonly quality?: number;
  readonly error?: TaskError;
  readonly missing?: readonly number[];
  /** Nothing is undone. */
  readonly keepsWork?: true;
  /** The worker of the task's open step may be dead. */
  readonly isWorkerSilent?: true | undefined;
  /** The task's work has been undone, and the conversation has been told about its calls. */
  readonly isUndone?: true;
  /** The step that was open when the undo began. A retry may go on from an earlier one. */
  readonly stoppedStep?: OpenStep | null;
}

/**
 * Ends a task and starts the next one of its conversation. This function stores the task and the
 * conversation, so the caller must not. The caller must have checked that the task has not ended
 * and is not being undone, because the first end in the log wins.
 */
export function endTask(
  app: Application,
  before: TaskRecord,
  conversationBefore: ConversationRecord,
  status: EndStatus,
  ending: EndOptions,
): void {
  const { tx } = app;
  // 1. Tell the conversation of the open step's calls. If there is work to undo, `continueUndo`
  //    ends the task afterwards.
  const step = ending.failedStep ?? before.step;
  const withCalls =
    ending.isUndone === true || isHeldByGuardrail(before)
      ? conversationBefore
      : reportOpenStep(
          app,
          conversationBefore,
          before,
          status === "completed" ? "committed" : "stopped",
        );
  const undoes = status !== "completed" && ending.keepsWork !== true;
  const conversation =
    undoes && ending.isUndone !== true ? cancelFollowers(app, before, withCalls) : withCalls;
  if (step !== null && ending.isUndone !== true)
    detachStepQuestions(app, before, step, undoes ? "undone" : "stopped");
  const undoing = { status, error: ending.error ?? null, step };
  if (undoes && ending.isUndone !== true) {
    const stopping = planReplayAfterStop(tx, before, status, ending.isWorkerSilent === true);
    if (beginUndo(app, stopping, conversation, undoing)) return;
  }

  // 2. Stop the open step, and count its usage. That of a committed step was counted already.
  const task =
    before.step === null
      ? before
      : chargeTask(before, sumStepUsage(tx, before.id, before.step) ?? NO_USAGE);
  if (task.step !== null) {
    abortOtherMembers(app, task.step, NO_MEMBER);
    removePartials(app, task.id);
  }

  // 3. Record the end.
  const context = readRuntimeContext(tx, task);
  const ended: TaskRecord = {
    ...createEndedRecord(withoutReplay(task), status, ending, app.at),
    ...(context !== undefined && status !== "completed" && { hasLostContext: true }),
  };
  // After this command, calls.ts cancels the open subagent calls of these, and answers the caller.
  if (isInGuardrailStep(task)) app.over.push({ task: task.id, step: CHECK_STEP });
  app.over.push({ task: task.id });
  app.putTask(
    app.announce(ended, { event: status, step: task.steps, text: ending.error?.message ?? "" }),
  );
  countTask(app, ended, -1);
  if (status !== "completed") addUnansweredTask(app, task.id, ended.failedStep?.members ?? []);
  watchFailedCaller(app, ended);
  tx.remove(keys.open(task.id));
  if (task.background !== undefined) app.endedStarts.push({ task: task.id, context });
  removeContext(app, task.id);
  if (!hasHandlers(conversation)) rememberExchange(app, ended, conversation.lastAgent ?? "");
  if (task.scores === undefined) {
    app.emit({ kind: "taskEnded", task: task.id, status });
    scheduleRemoval(app, ended);
  }

  // 4. Let the next task run.
  const hasBegun = !isHeldByGuardrail(task) && (task.phase === "open" || task.step !== null);
  const stopped = buildStoppedAnswer(task);
  leaveConversation(app, ended, conversation, { ...ending, stopped }, hasBegun);
}

function createEndedRecord(
  task: TaskRecord,
  status: EndStatus,
  ending: EndOptions,
  at: number,
): TaskRecord {
  const endedStep = ending.failedStep ?? (status === "completed" ? null : task.step);
  const { shown: _, ...withoutStreamedText } = task;
  return {
    // A stored chat keeps the text that was streamed before a stop, to show it when it is reopened.
    ...(task.chat === undefined ? withoutStreamedText : task),
    phase: "ended",
    status,
    step: null,
    endedAt: at,
    output: ending.output ?? null,
    error: ending.error ?? null,
    missing: ending.missing ?? null,
    ...(ending.keepsWork && { keepsWork: true }),
    ...(endedStep === null ? {} : { failedStep: endedStep }),
    ...(ending.quality === undefined ? {} : { quality: ending.quality }),
  };
}

/** Call this when the open step has been undone. Opens the next step to undo, or ends the task. */
export function continueUndo(app: Application, before: TaskRecord): void {
  applyStepUndone(app, before, (task, { status, error, step, from: earliestUndoneStep = step }) => {
    const retryStep =
      earliestUndoneStep === null ? null : chooseRetryStep(app, task, earliestUndoneStep);
    const ending = {
      isUndone: true as const,
      stoppedStep: step,
      ...(error === null ? {} : { error }),
      ...(retryStep === null ? {} : { failedStep: retryStep }),
    };
    endTask(app, task, getConversation(app, task), status, ending);
  });
}

/** Tells the conversation what has become of the calls of a task that has not completed. */
function reportEarlyEnd(
  app: Application,
  conversation: ConversationRecord,
  task: TaskRecord,
  { isUndone, stoppedStep }: EndOptions,
): ConversationRecord {
  // A task that was undone has been watched since its undo began. An undo that began before level 6
  // wrote its note at that time.
  if (isUndone !== true) watchTasks(app, conversation, [task.id], "own");
  const ended = app.tx.task(task.id) ?? task;
  // Only the stopped step knows which agent has made its calls.
  return reportCallChanges(
    app,
    conversation,
    stoppedStep ? { ...ended, failedStep: stoppedStep } : ended,
  );
}

function leaveConversation(
  app: Application,
  task: TaskRecord,
  before: ConversationRecord,
  { stopped, ...ending }: EndOptions & { readonly stopped: ReturnType<typeof buildStoppedAnswer> },
  hasBegun: boolean,
): void {
  const queue = before.queue.filter((id) => id !== task.id);
  if (!hasBegun) {
    releaseTimer(app, task);
    // The transcript contains nothing of this task. It is scored if its check has run.
    if (task.check?.sees !== undefined) app.ended.push({ task: task.id, sees: task.check.sees });
    startIfFree(app, { ...before, queue });
    return;
  }
  const text = describeEnd(task, ending.error);
  // After a completed task, a note about calls would come between the answer and the `ended` event.
  // So the next step to start reports any remaining changes.
  const withCallReport =
    task.status === "completed" ? before : reportEarlyEnd(app, before, task, ending);
  // The router compares the user's next message with their last one, and not with a report.
  const lastTurn = isReport(task) ? before.lastTurn : (app.tx.input(task.id)?.embedding ?? null);
  const conversation = app.append(
    { ...withCallReport, queue, lastTurn },
    { type: "ended", task: task.id, step: 0, by: "", text, facts: {}, ...stopped },
  );
  if (!hasHandlers(conversation)) app.ended.push({ task: task.id, sees: conversation.events });
  // Another task may have started while this one waited for a person.
  if (conversation.busy !== task.id) app.putConversation(conversation);
  else startNext(app, { ...conversation, busy: null });
}

function describeEnd({ refusal, status }: TaskRecord, error: TaskError | undefined): string {
  if (refusal === "input") return REFUSED;
  return error === undefined ? status : `${status}: ${error.code}`;
}

export function getConversation(app: Application, task: TaskRecord): ConversationRecord {
  const conversation = app.tx.conversation(task.conversation);
  if (conversation === undefined) throw new Error(`task ${task.id} has no conversation record`);
  return conversation;
}

/**
 * Called when a task starts to wait. If it waits for a person, the next task of its conversation
 * starts. The same holds for its callers.
 */
export function freeConversation(app: Application, task: TaskRecord): void {
  const caller = task.parent === undefined ? undefined : app.tx.task(task.parent.task);
  if (caller !== undefined && caller.phase !== "ended") freeConversation(app, caller);
  const conversation = getConversation(app, task);
  const hasQueue = conversation.queue.length > 0 || conversation.backlog !== undefined;
  if (!hasQueue) return;
  if (isFree(app.tx, conversation)) startNext(app, conversation);
  else if (conversation.actor !== undefined && waitsForOutsideEvent(app.tx, task, false))
    freeCallers(app, conversation);
}

/**
 * An actor waits for a person, and so do the calls in its queue. The chats of the later ones go on
 * with their next message.
 */
function freeCallers(app: Application, actor: ConversationRecord): void {
  const first = {
    ...actor,
    opened: Math.min(actor.opened, (actor.backlog ?? 0) + CALLERS_FREED_MAX),
  };
  for (const { parent } of [...listBacklog(app.tx, first)]) {
    const caller = parent && app.tx.task(parent.task);
    if (caller?.phase === "open") freeConversation(app, caller);
  }
}

/** Starts the first queued task, unless another one runs. Stores the conversation in both cases. */
export function startIfFree(app: Application, conversation: ConversationRecord): void {
  if (isFree(app.tx, conversation)) startNext(app, conversation);
  else app.putConversation(conversation);
}

/** A check that waits for a person, or that is being undone, holds nobody back. */
function findNextTask({ tx }: Application, { queue }: ConversationRecord): TaskRecord | undefined {
  for (const id of queue) {
    const task = tx.task(id);
    if (task === undefined) continue;
    const isCheckStalled =
      isHeldByGuardrail(task) && (task.undoing !== undefined || waitsForOutsideEvent(tx, task));
    if (!isCheckStalled) return task;
  }
  return undefined;
}

/** Starts the first queued task or its check, if any. Stores the conversation in both cases. */
function startNext(app: Application, before: ConversationRecord): void {
  const needsMessage = before.backlog !== undefined && findNextTask(app, before) === undefined;
  const conversation = needsMessage ? takeFromBacklog(app, before) : before;
  const next = findNextTask(app, conversation);
  const queue = conversation.queue.filter((id) => id !== next?.id);
  const isBeingChecked = next !== undefined && isUnchecked(next) && next.step !== null;
  if (next === undefined || isBeingChecked) app.putConversation(conversation);
  else if (isUnchecked(next)) beginCheck(app, next, conversation);
  else if (next.step === null) startTask(app, next, { ...conversation, queue });
  else {
    // It had begun earlier, and was queued again when its wait ended (`resumeTask`).
    app.putConversation(occupyConversation(app, { ...conversation, queue }, next.id));
    app.offerTask({ ...next, phase: "open", status: getOpenStatus(app.tx, next) });
    // An undo does not wait for its turn, so the task may be waiting for a person again.
    if (queue.length > 0 || conversation.backlog !== undefined)
      startIfFree(app, getConversation(app, next));
  }
}

/**
 * Continues a task whose step may go on: now, or before all queued tasks once the running one has
 * ended. Stores the task and returns its status.
 */
export function resumeTask(app: Application, before: TaskRecord): TaskStatus {
  const task: TaskRecord = { ...before, status: getOpenStatus(app.tx, before) };
  const conversation = getConversation(app, task);
  if (isHeldByGuardrail(task)) {
    // A check runs beside the conversation's running task, and stays in the queue.
    const { queue } = conversation;
    app.putConversation({
      ...conversation,
      queue: queue.includes(task.id) ? queue : [...queue, task.id],
    });
  } else if (conversation.busy !== task.id) {
    if (!isFree(app.tx, conversation)) return enqueueFirst(app, task, conversation);
    app.putConversation(occupyConversation(app, conversation, task.id));
  }
  app.offerTask(task);
  return task.status;
}

function enqueueFirst(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
): TaskStatus {
  app.putConversation({
    ...conversation,
    queue: [task.id, ...conversation.queue.filter((id) => id !== task.id)],
  });
  const status = task.status === "waiting" ? "waiting" : "queued";
  app.putTask({ ...task, phase: "queued", status });
  return status;
}
