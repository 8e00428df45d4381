/**
 * Opens, starts and ends tasks, and manages the queue of their conversation. The tasks of one
 * conversation run one after the other, in log order.
 *
 * `openTask` accepts a request. `startTask` adds its message to the conversation and opens step 1.
 * `endTask` records the end, after undoing the work of a task that did not complete, and starts the
 * next task. A task that waits for a person lets others run, and returns through `resumeTask`.
 *
 * A check is the extra first step that runs input guardrails. Picks are the agents and workers that
 * the leader has chosen for the steps that open now.
 */

import {
  type Assignment,
  type Body,
  CHECK_STEP,
  type CommandResult,
  type EndStatus,
  labelsOf,
  type OpenTask,
  REFUSED,
  type StartTask,
  type TaskError,
  type TaskStatus,
} from "@triad/protocol";
import { noteWriter } from "../accounts/owners.ts";
import { checkSpaceLimits } from "../accounts/spaces.ts";
import { countForUser } from "../accounts/user-limit.ts";
import { listEarlierTasks } from "../conversations/acting-tasks.ts";
import { checkChatPlace, enterChat } from "../conversations/chats.ts";
import { getOpenStatus, isFree, waitsForPeople } from "../conversations/conversation-order.ts";
import {
  appendCopies,
  checkFromStep,
  inheritFilesAndAuthors,
  readSeenEvents,
} from "../conversations/copied-events.ts";
import { takeFiles } from "../conversations/files.ts";
import { readLinkedFiles } from "../conversations/linked-files.ts";
import { buildStoppedAnswer } from "../conversations/stopped-answer.ts";
import { tellChanges, tellOpenStep } from "../conversations/told-calls.ts";
import { setFacts } from "../conversations/user-facts.ts";
import { forgetExchanges, rememberExchange } from "../conversations/user-memory.ts";
import { announceToSources, watchTasks } from "../conversations/watched-tasks.ts";
import { checkNamedAgent, checkRequirements } from "../learning/candidates.ts";
import { chooseFirstAgent } from "../learning/first-agent.ts";
import { listIgnoredQuestions } from "../learning/router-question.ts";
import { getAgentInput } from "../records/input-records.ts";
import { keys } from "../records/keys.ts";
import type {
  ConversationRecord,
  InputRecord,
  OpenStep,
  ParentRecord,
  TaskRecord,
} from "../records/records.ts";
import { checkRemoval } from "../retention/forget.ts";
import { scheduleRemoval } from "../retention/retention.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import {
  hasInputGuardrails,
  isHeldByGuardrail,
  isInGuardrailStep,
  isUnchecked,
} from "../store/guardrail-state.ts";
import { removeContext } from "../store/runtime-context.ts";
import { removePartials } from "../store/step-outputs.ts";
import { chargeTask, NO_USAGE, sumStepUsage } from "../store/usage.ts";
import { checkAdmission, countRequestBytes, findDuplicate } from "./admission.ts";
import { abortOtherMembers, assignPicks, NO_MEMBER } from "./assignment.ts";
import { recallEvents } from "./earlier-calls.ts";
import { countMembers, createStep } from "./members.ts";
import { countTask } from "./task-counts.ts";
import { applyStepUndone, beginUndo, chooseRetryStep } from "./undo.ts";

export function createConversation(id: string): ConversationRecord {
  return {
    id,
    root: "",
    events: 0,
    busy: null,
    queue: [],
    opened: 0,
    tasks: 0,
    factBytes: 0,
    factNames: 0,
    team: [],
    lastAgent: null,
    lastWorker: null,
    lastTurn: null,
  };
}

/**
 * @param parent the effect that calls this task
 * @param earlierCalls those that the called agent remembers
 */
export function openTask(
  app: Application,
  command: OpenTask,
  parent?: ParentRecord,
  earlierCalls: readonly TaskRecord[] = [],
): CommandResult {
  const spaceRefusal =
    parent === undefined ? checkSpaceLimits(app.tx, command.task, app.at) : undefined;
  const duplicateOrRefusal =
    findDuplicate(app, command) ??
    checkRemoval(app.tx, command) ??
    spaceRefusal ??
    checkAdmission(app, command, parent === undefined ? "user" : "agent");
  // Each check returns undefined if the task may open.
  return (
    duplicateOrRefusal ??
    checkChatPlace(app.tx, command) ??
    checkFromStep(app.tx, command) ??
    countForUser(app, command) ??
    addTask(app, command, parent === undefined ? {} : { parent }, earlierCalls)
  );
}

/**
 * Opens a task without admission control.
 * @param origin `parent` for a subagent's task, `scores` for a task that scores another, and empty
 * for a user's request
 */
export function addTask(
  app: Application,
  command: OpenTask,
  origin: Pick<TaskRecord, "parent" | "scores">,
  earlierCalls: readonly TaskRecord[] = [],
): CommandResult {
  const { tx } = app;
  const needsGuardrails =
    origin.parent === undefined && origin.scores === undefined && hasInputGuardrails(tx);
  const interrupts = command.whenBusy === "interrupt";
  // A message with guardrails interrupts others only once it has passed them.
  if (interrupts && !needsGuardrails)
    interruptEarlierTasks(app, {
      id: command.task,
      conversation: command.conversation,
      place: Number.POSITIVE_INFINITY,
    });
  const { replaced: editedTasks = [], reported: tasksToReport = [] } =
    command.sender?.otherVersions ?? {};
  cancelEditedTasks(app, editedTasks);
  if (origin.scores === undefined) endRouterQuestions(app, command);
  const before = enterChat(
    app,
    tx.conversation(command.conversation) ??
      recallEvents(app, createConversation(command.conversation), earlierCalls),
    command,
  );
  const task: TaskRecord = {
    id: command.task,
    conversation: command.conversation,
    place: before.opened + 1,
    key: command.key ?? null,
    requestDigest: command.requestDigest,
    openedAt: app.at,
    deadlineAt: command.deadlineAt ?? null,
    maxTransitions: command.maxTransitions,
    ...(command.budgetUsd === undefined
      ? {}
      : { budget: { limitUsd: command.budgetUsd, spentUsd: 0 } }),
    ...origin,
    ...(before.chat === undefined ? {} : { chat: before.chat }),
    ...(command.to === undefined ? {} : { to: command.to }),
    ...(command.whenBusy === "steer" ? { steers: true as const } : {}),
    ...(needsGuardrails ? { check: { state: "open", ...(interrupts ? { interrupts } : {}) } } : {}),
    ...labelsOf(command),
    ...(command.traceparent && { traceparent: command.traceparent }),
    ...(command.hasPage && { hasPage: command.hasPage }),
    ...(command.startAt === undefined || command.startAt <= app.at
      ? {}
      : { startAt: command.startAt }),
    strategy: command.strategy,
    requires: command.requires ?? null,
    phase: "queued",
    status: "running",
    step: null,
    steps: 0,
    handoffs: 0,
    events: 0,
    firstAgent: null,
    endedAt: null,
    output: null,
    error: null,
    agreement: null,
    missing: null,
    feedback: [],
    resolutions: [],
    isIndexed: true,
  };
  const input: InputRecord = {
    input: command.input,
    observations: command.observations,
    ...(command.imported === undefined ? {} : { imported: command.imported }),
    facts: command.facts,
    ...takeFiles(app, command),
    embedding: command.embedding ?? null,
    bytes: countRequestBytes(command),
    ...(tasksToReport.length > 0 && { otherVersions: tasksToReport }),
    ...(command.replyTo !== undefined && { replyTo: command.replyTo }),
    ...(command.fromStep && { fromStep: command.fromStep }),
    ...(needsGuardrails && command.history !== undefined ? { history: command.history } : {}),
  };
  tx.put(keys.input(task.id), input);
  tx.put(keys.open(task.id), { openedAt: app.at });
  if (command.key !== undefined) {
    tx.put(keys.idempotency(command.key), {
      task: task.id,
      requestDigest: command.requestDigest,
      at: app.at,
    });
  }
  tx.put(keys.conversationTask(before.id, task.place), { task: task.id });
  countTask(app, task, 1);
  if (task.parent === undefined) noteWriter(app, before.id, task.user);
  const conversation = { ...before, opened: before.opened + 1, tasks: before.tasks + 1 };
  const announced = app.tell(task, { event: "accepted" });
  if (task.startAt === undefined) startOrEnqueue(app, announced, conversation, command.assign);
  else {
    app.putTask({ ...announced, status: "queued" });
    app.putConversation(conversation);
  }
  return { ...ok, task: task.id, conversation: conversation.id, status: "running" };
}

function endRouterQuestions(app: Application, command: OpenTask): void {
  const error = {
    code: "TRIAD_INTERRUPTED",
    message: "the user wrote another message in place of an answer to the router's question",
  };
  for (const task of listIgnoredQuestions(app.tx, command))
    endTask(app, task, getConversation(app, task), "cancelled", {
      error,
      picks: [],
      keepsWork: true,
    });
}

/** Starts the task now, or queues it behind earlier ones. */
function startOrEnqueue(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  picks: readonly Assignment[],
): void {
  if (conversation.queue.length === 0 && !isUnchecked(task) && isFree(app.tx, conversation)) {
    startTask(app, task, conversation, picks);
    return;
  }
  const queued = { ...conversation, queue: [...conversation.queue, task.id] };
  app.putTask({ ...task, status: "queued" });
  // A message that steers or interrupts the running task can't wait for its turn to be checked.
  if (isUnchecked(task) && (task.steers ?? task.check?.interrupts) === true)
    beginCheck(app, task, queued, picks);
  else startIfFree(app, queued, picks);
}

/** Opens the check of a task's message (message-check.ts). The task stays in the queue. */
function beginCheck(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  picks: readonly Assignment[],
): void {
  const error = checkServable(app, task);
  if (error !== undefined) {
    endTask(app, task, conversation, "failed", { error, picks });
    return;
  }
  app.putConversation(conversation);
  const step = createStep(
    CHECK_STEP,
    task.requires,
    task.to ?? chooseFirstAgent(app.tx, task, conversation),
    1,
  );
  app.putTask(assignPicks(app, { ...task, phase: "open", status: "running", step }, picks));
}

/** The team may have changed while the task was queued. */
function checkServable(app: Application, task: TaskRecord): TaskError | undefined {
  return task.scores === undefined
    ? (checkNamedAgent(app.tx, task) ?? checkRequirements(app, task, task.requires))
    : undefined;
}

/**
 * The user now wants the newest task, so all earlier ones are cancelled. The queued ones come
 * first, so that none of them starts.
 */
export function interruptEarlierTasks(
  app: Application,
  { id, conversation, place }: Pick<TaskRecord, "id" | "conversation" | "place">,
): void {
  const { queue = [], busy = null } = app.tx.conversation(conversation) ?? {};
  const error = {
    code: "TRIAD_INTERRUPTED",
    message: `task ${id} of the same conversation took its place`,
  };
  for (const earlier of [...queue, ...(busy === null ? [] : [busy])]) {
    const before = app.tx.task(earlier);
    if (
      before !== undefined &&
      before.place < place &&
      before.phase !== "ended" &&
      before.undoing === undefined
    )
      endTask(app, before, getConversation(app, before), "cancelled", { error, picks: [] });
  }
}

/**
 * An edit has taken these messages back. A stored chat may show them again, so it keeps their
 * memory.
 */
function cancelEditedTasks(app: Application, ids: readonly string[]): void {
  const error = { code: "TRIAD_CANCELLED", message: "the user has edited the message" };
  const conversationsWithoutChat = new Set<string>();
  for (const id of ids) {
    const task = app.tx.task(id);
    if (task === undefined) continue;
    const conversation = getConversation(app, task);
    if (conversation.chat === undefined) conversationsWithoutChat.add(conversation.id);
    if (task.phase !== "ended" && task.undoing === undefined)
      endTask(app, task, conversation, "cancelled", { error, picks: [] });
  }
  for (const conversation of conversationsWithoutChat)
    forgetExchanges(app, conversation, ({ task }) => ids.includes(task));
}

/** Starts a task whose start time has come. */
export function startDue(app: Application, { task: id, assign: picks }: StartTask): CommandResult {
  const task = app.tx.task(id);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
  if (task.phase === "ended") return { outcome: "ended", task: id, status: task.status };
  const { startAt, ...due } = task;
  if (startAt === undefined) return { outcome: "duplicate", task: id, status: task.status };
  if (startAt > app.at) return refuseCommand("TRIAD_BAD_REQUEST", `task ${id} does not begin yet`);
  startOrEnqueue(app, due, getConversation(app, task), picks);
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
  const known = waiting?.phase === "open" ? tellOpenStep(app, before, waiting, "waits") : before;
  return { ...known, busy: task };
}

/**
 * Starts the task when its turn has come: adds its request to the transcript and opens its first
 * step.
 */
export function startTask(
  app: Application,
  task: TaskRecord,
  before: ConversationRecord,
  picks: readonly Assignment[],
): void {
  const input = app.tx.input(task.id);
  if (input === undefined) throw new Error(`task ${task.id} has no input record`);
  let conversation = occupyConversation(app, before, task.id);
  // With `fromStep`, this task repeats a step of another, and gets the events that that step saw.
  const copiedEvents = input.fromStep && readSeenEvents(app.tx, task.id, input.fromStep);
  // The original may have been removed while this task's message was checked.
  if (copiedEvents !== undefined && "code" in copiedEvents) {
    endTask(app, task, before, "failed", { error: copiedEvents, picks });
    return;
  }
  if (copiedEvents !== undefined) {
    inheritFilesAndAuthors(app, task, copiedEvents);
    conversation = appendCopies(app, conversation, copiedEvents.before);
  }
  for (const observed of input.imported?.flatMap(({ events }) => events) ?? [])
    conversation = app.append(conversation, {
      type: "observed",
      task: task.id,
      step: 0,
      ...observed,
      facts: {},
    });
  for (const [n, observed] of input.observations.entries()) {
    // Guardrails may have dropped or rewritten the messages that came with the request.
    if (input.dropped?.includes(n) === true) continue;
    const { text } = input.rewritten?.find(({ observation }) => observation === n) ?? observed;
    conversation = app.append(conversation, {
      type: "observed",
      task: task.id,
      step: 0,
      ...observed,
      text,
      facts: {},
    });
  }
  if (task.parent === undefined)
    watchTasks(app, conversation, input.otherVersions ?? [], "otherVersion");
  else watchTasks(app, conversation, listEarlierTasks(app.tx, task), "earlierRequest");
  announceToSources(app, task);
  conversation = tellChanges(app, conversation, task);
  const factsResult = setFacts(app, task, conversation, input.facts, {
    task: task.id,
    step: 0,
    agent: "",
  });
  const withFacts = "error" in factsResult ? { task, conversation, facts: {} } : factsResult;
  // The user of a called task has not written its input.
  const author = task.parent === undefined ? labelsOf(task) : {};
  const files = input.files ?? copiedEvents?.opened.files;
  const message = {
    ...author,
    text: getAgentInput(input),
    ...readLinkedFiles(app.tx, task),
    facts: withFacts.facts,
    ...(files === undefined ? {} : { files }),
  };
  conversation = app.append(withFacts.conversation, {
    type: "opened",
    task: task.id,
    step: 0,
    by: "user",
    ...message,
  });
  if (copiedEvents !== undefined)
    conversation = appendCopies(app, conversation, copiedEvents.after);
  const started: TaskRecord = {
    ...withFacts.task,
    ...(task.check === undefined ? {} : { check: { ...task.check, state: "entered" } }),
    phase: "open",
    status: "running",
    step: createStep(
      1,
      task.requires,
      task.to ?? chooseFirstAgent(app.tx, task, conversation),
      countMembers(task),
    ),
  };
  const error = "error" in factsResult ? factsResult.error : checkServable(app, task);
  if (error !== undefined) {
    endTask(app, started, conversation, "failed", { error, picks });
    return;
  }
  app.putConversation(conversation);
  app.putTask(assignPicks(app, started, picks));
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
  /** Its work has been undone, and the conversation knows of its calls. */
  readonly isUndone?: true;
  /** The step that was open when the undo began. A retry may go on from an earlier one. */
  readonly stoppedStep?: OpenStep | null;
  readonly picks: readonly Assignment[];
}

/**
 * Ends a task and starts the next one of its conversation. The caller must not have stored `before`
 * and `conversation` itself, and must have checked that the task has not ended, and does not undo
 * its work: the first end in the log wins.
 */
export function endTask(
  app: Application,
  before: TaskRecord,
  earlier: ConversationRecord,
  status: EndStatus,
  ending: EndOptions,
): void {
  const { tx } = app;
  const step = ending.failedStep ?? before.step;
  const conversation =
    ending.isUndone === true || isHeldByGuardrail(before)
      ? earlier
      : tellOpenStep(app, earlier, before, status === "completed" ? "committed" : "stopped");
  const undoes = status !== "completed" && ending.keepsWork !== true;
  // If there is work to undo, `continueUndo` ends the task afterwards.
  if (undoes && beginUndo(app, before, conversation, { status, error: ending.error ?? null, step }))
    return;
  // The usage of a committed step was counted already, and the step is no longer open.
  const task =
    before.step === null
      ? before
      : chargeTask(before, sumStepUsage(tx, before.id, before.step) ?? NO_USAGE);
  if (task.step !== null) {
    abortOtherMembers(app, task.step, NO_MEMBER);
    removePartials(app, task.id);
  }
  const endedStep = ending.failedStep ?? (status === "completed" ? null : task.step);
  const { shown: _, ...withoutStreamedText } = task;
  const ended: TaskRecord = {
    // A stored chat keeps the text that was streamed before a stop, to show it when it is reopened.
    ...(task.chat === undefined ? withoutStreamedText : task),
    phase: "ended",
    status,
    step: null,
    endedAt: app.at,
    output: ending.output ?? null,
    error: ending.error ?? null,
    missing: ending.missing ?? null,
    ...(ending.keepsWork && { keepsWork: true }),
    ...(endedStep === null ? {} : { failedStep: endedStep }),
    ...(ending.quality === undefined ? {} : { quality: ending.quality }),
  };
  // After this command, calls.ts cancels the open subagent calls of these, and answers the caller.
  if (isInGuardrailStep(task)) app.over.push({ task: task.id, step: CHECK_STEP });
  app.over.push({ task: task.id });
  app.putTask(
    app.tell(ended, { event: status, step: task.steps, text: ending.error?.message ?? "" }),
  );
  countTask(app, ended, -1);
  tx.remove(keys.open(task.id));
  removeContext(app, task.id);
  rememberExchange(app, ended, conversation.lastAgent ?? "");
  if (task.scores === undefined) {
    app.emit({ kind: "taskEnded", task: task.id, status });
    scheduleRemoval(app, ended);
  }
  leaveConversation(
    app,
    ended,
    conversation,
    { ...ending, stopped: buildStoppedAnswer(task) },
    !isHeldByGuardrail(task) && (task.phase === "open" || task.step !== null),
  );
}

/** The task's open step is undone. An earlier step follows, or the task ends. */
export function continueUndo(
  app: Application,
  before: TaskRecord,
  picks: readonly Assignment[],
): void {
  applyStepUndone(app, before, (task, { status, error, step, from: first = step }) => {
    const from = first === null ? null : chooseRetryStep(app, task, first);
    const ending = {
      picks,
      isUndone: true as const,
      stoppedStep: step,
      ...(error === null ? {} : { error }),
      ...(from === null ? {} : { failedStep: from }),
    };
    endTask(app, task, getConversation(app, task), status, ending);
  });
}

/** Tells the conversation what has become of the calls of a task that has not completed. */
function tellEarlyEnd(
  app: Application,
  conversation: ConversationRecord,
  task: TaskRecord,
  { isUndone, stoppedStep }: EndOptions,
): ConversationRecord {
  // An undo is watched from its beginning. One that began before level 6 has written its note then.
  if (isUndone !== true) watchTasks(app, conversation, [task.id], "own");
  const ended = app.tx.task(task.id) ?? task;
  // Only the stopped step knows which agent has made its calls.
  return tellChanges(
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
    // The transcript contains nothing of this task. It is scored if its check has run.
    if (task.check?.sees !== undefined) app.ended.push({ task: task.id, sees: task.check.sees });
    startIfFree(app, { ...before, queue }, ending.picks);
    return;
  }
  const text =
    task.refusal === "input"
      ? REFUSED
      : ending.error === undefined
        ? task.status
        : `${task.status}: ${ending.error.code}`;
  // A note would separate an answer from its end. The next start tells what is left.
  const told = task.status === "completed" ? before : tellEarlyEnd(app, before, task, ending);
  const conversation = app.append(
    { ...told, queue, lastTurn: app.tx.input(task.id)?.embedding ?? null },
    { type: "ended", task: task.id, step: 0, by: "", text, facts: {}, ...stopped },
  );
  app.ended.push({ task: task.id, sees: conversation.events });
  // Another task may have started while this one waited for a person.
  if (conversation.busy !== task.id) app.putConversation(conversation);
  else startNext(app, { ...conversation, busy: null }, ending.picks);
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
  if (conversation.queue.length > 0 && isFree(app.tx, conversation))
    startNext(app, conversation, []);
}

/** Starts the first queued task, unless another one runs. Stores the conversation in both cases. */
export function startIfFree(
  app: Application,
  conversation: ConversationRecord,
  picks: readonly Assignment[],
): void {
  if (isFree(app.tx, conversation)) startNext(app, conversation, picks);
  else app.putConversation(conversation);
}

/** A check that waits for a person, or that is being undone, holds nobody back. */
function findNextTask({ tx }: Application, { queue }: ConversationRecord): TaskRecord | undefined {
  for (const id of queue) {
    const task = tx.task(id);
    if (
      task !== undefined &&
      !(isHeldByGuardrail(task) && (task.undoing !== undefined || waitsForPeople(tx, task)))
    )
      return task;
  }
  return undefined;
}

/** Starts the first queued task or its check, if any. Stores the conversation in both cases. */
function startNext(
  app: Application,
  conversation: ConversationRecord,
  picks: readonly Assignment[],
): void {
  const next = findNextTask(app, conversation);
  const queue = conversation.queue.filter((id) => id !== next?.id);
  const isBeingChecked = next !== undefined && isUnchecked(next) && next.step !== null;
  if (next === undefined || isBeingChecked) app.putConversation(conversation);
  else if (isUnchecked(next)) beginCheck(app, next, conversation, picks);
  else if (next.step === null) startTask(app, next, { ...conversation, queue }, picks);
  else {
    // It had begun earlier, and was queued again when its wait ended (`resumeTask`).
    app.putConversation(occupyConversation(app, { ...conversation, queue }, next.id));
    app.putTask(
      assignPicks(app, { ...next, phase: "open", status: getOpenStatus(app.tx, next) }, picks),
    );
  }
}

/**
 * Continues a task whose step may go on: now, or before all queued tasks once the running one has
 * ended. Stores the task and returns its status.
 */
export function resumeTask(
  app: Application,
  before: TaskRecord,
  picks: readonly Assignment[],
): TaskStatus {
  const task: TaskRecord = { ...before, status: getOpenStatus(app.tx, before) };
  const conversation = getConversation(app, task);
  if (isHeldByGuardrail(task) || conversation.busy === task.id || isFree(app.tx, conversation)) {
    const { queue } = conversation;
    if (isHeldByGuardrail(task))
      app.putConversation({
        ...conversation,
        queue: queue.includes(task.id) ? queue : [...queue, task.id],
      });
    else if (conversation.busy !== task.id)
      app.putConversation(occupyConversation(app, conversation, task.id));
    app.putTask(assignPicks(app, task, picks));
    return task.status;
  }
  app.putConversation({
    ...conversation,
    queue: [task.id, ...conversation.queue.filter((id) => id !== task.id)],
  });
  const status = task.status === "waiting" ? "waiting" : "queued";
  app.putTask({ ...task, phase: "queued", status });
  return status;
}
