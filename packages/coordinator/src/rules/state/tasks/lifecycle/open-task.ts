/**
 * Turns a request into a task. It checks whether the request is accepted, cancels the tasks that it
 * replaces, and stores the new records. task-lifecycle.ts then starts the task, or queues it behind
 * the earlier ones of its conversation.
 *
 * A `space` is a tenant. A task's `place` is its number in the conversation, and its `check` is the
 * extra first step that runs input guardrails. Picks (`assign`) are the agents and workers that the
 * leader has chosen for the steps that open now.
 */

import { type CommandResult, labelsOf, type OpenTask } from "@triad/protocol";
import { noteWriter } from "../../accounts/owners.ts";
import { checkSpaceLimits } from "../../accounts/spaces.ts";
import { countForUser } from "../../accounts/user-limit.ts";
import { isQueuedReport } from "../../conversations/conversation-order.ts";
import { checkFromStep } from "../../conversations/copied-events.ts";
import { putInput } from "../../conversations/input-store.ts";
import { inheritFactsOfOriginal } from "../../conversations/shared-facts.ts";
import { registerActor, resolveAddress } from "../../features/actors/addresses.ts";
import { denyApprovals } from "../../features/chats/chat-approvals.ts";
import { checkChatPosition, enterChat } from "../../features/chats/chats.ts";
import { takeFiles } from "../../features/files/files.ts";
import { forgetExchanges } from "../../features/memory/user-memory.ts";
import { listIgnoredQuestions } from "../../learning/router-question.ts";
import { EDITED } from "../../records/background-records.ts";
import type { InputRecord } from "../../records/input-records.ts";
import { keys } from "../../records/keys.ts";
import type { ConversationRecord, ParentRecord, TaskRecord } from "../../records/records.ts";
import { checkRemoval } from "../../retention/forget.ts";
import { type Application, ok } from "../../store/application.ts";
import { hasInputGuardrails } from "../../store/guardrail-state.ts";
import { linkOriginConversations } from "../repeats/call-index.ts";
import type { CallContext } from "../subagents/call-context.ts";
import { checkAdmission, countRequestBytes, countStoredBytes, findDuplicate } from "./admission.ts";
import { countTask } from "./task-counts.ts";
import { endTask, getConversation, startOrEnqueue } from "./task-lifecycle.ts";

/**
 * `parent` for a subagent's task, `scores` for a task that scores another, `background` for a
 * background task or its report, and empty for a user's request.
 */
type Origin = Pick<TaskRecord, "parent" | "scores" | "background">;

/**
 * @param parent the effect that calls this task
 * @param inherit fills a subagent's new conversation
 */
export function openTask(
  app: Application,
  order: OpenTask,
  parent?: ParentRecord,
  inherit: CallContext["inherit"] = (empty) => inheritFactsOfOriginal(app, empty, order),
): CommandResult {
  const command = order.actorKey === undefined ? order : resolveAddress(app.tx, order);
  const spaceRefusal =
    parent === undefined ? checkSpaceLimits(app.tx, command.task, app.at) : undefined;
  const duplicateOrRefusal =
    findDuplicate(app, command) ??
    checkRemoval(app.tx, command) ??
    spaceRefusal ??
    checkAdmission(app, command, parent?.task);
  // Each check returns undefined if the task may open.
  return (
    duplicateOrRefusal ??
    checkChatPosition(app.tx, command) ??
    checkFromStep(app.tx, command) ??
    countForUser(app, command) ??
    addTask(app, command, parent === undefined ? {} : { parent }, inherit)
  );
}

/** Opens a task without admission control. */
export function addTask(
  app: Application,
  command: OpenTask,
  origin: Origin,
  inherit: CallContext["inherit"] = (empty) => empty,
): CommandResult {
  const { tx } = app;
  const needsGuardrails =
    (origin.parent ?? origin.scores ?? origin.background) === undefined &&
    !command.staffTry?.isCalled &&
    // A chat agent's request skips the guardrails, which belong to other agents (checkChatAgent).
    command.chatRequest === undefined &&
    // Guardrails check a user's words, and a handler gets none.
    (command.actorKey === undefined ||
      tx.agent(command.to ?? "")?.manifest.handlers === undefined) &&
    hasInputGuardrails(tx);

  // 1. End the tasks that this one replaces. A message with guardrails interrupts others only once
  //    it has passed them.
  if (command.whenBusy === "interrupt" && !needsGuardrails)
    interruptEarlierTasks(
      app,
      {
        id: command.task,
        conversation: command.conversation,
        place: Number.POSITIVE_INFINITY,
      },
      command.isWorkerSilent,
    );
  cancelEditedTasks(app, command);
  if ((origin.scores ?? origin.background) === undefined) endRouterQuestions(app, command);
  denyApprovals(app, command.chatRequest?.denied ?? []);

  // 2. Find or create its conversation.
  const baseConversation =
    tx.conversation(command.conversation) ??
    registerActor(app, inherit(createConversation(command.conversation)), command);
  const before = enterChat(app, baseConversation, command, origin);

  // 3. Store the task, and the records by which it is found.
  const task = createTaskRecord(app, command, origin, before, needsGuardrails);
  const storedBytes = countStoredBytes(
    command,
    (task.parent ?? task.background) === undefined ? "user" : "agent",
  );
  putInput(app, task, createInputRecord(app, command, needsGuardrails, storedBytes));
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
  // The sender's `place` is its position in a stored chat. Other chats get a new conversation with
  // each edit, which is linked to the earlier ones so that repeated calls are detected.
  const { place, regenerates = [], otherVersions } = command.sender ?? {};
  if (place === undefined)
    linkOriginConversations(
      app,
      task,
      [otherVersions?.reported.toReversed() ?? [], regenerates].flat(),
    );
  if ((task.parent ?? before.actor) === undefined) noteWriter(app, before.id, task.user);

  // 4. Start or queue it, unless it is scheduled for later.
  const conversation = {
    ...before,
    opened: before.opened + 1,
    tasks: before.tasks + 1,
    ...(task.isStaffTry && { isStaffTry: task.isStaffTry }),
  };
  const announced = app.announce(task, { event: "accepted" });
  if (task.startAt === undefined) startOrEnqueue(app, announced, conversation);
  else {
    app.putTask({ ...announced, status: "queued" });
    app.putConversation(conversation);
  }
  return { ...ok, task: task.id, conversation: conversation.id, status: "running" };
}

/**
 * The user now wants the newest task, so all earlier ones are cancelled. The queued ones come
 * first, so that none of them starts. A report that has not begun stays, because the conversation
 * does not have its result yet.
 */
export function interruptEarlierTasks(
  app: Application,
  { id, conversation, place }: Pick<TaskRecord, "id" | "conversation" | "place">,
  isWorkerSilent?: true,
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
      !isQueuedReport(before) &&
      before.phase !== "ended" &&
      before.undoing === undefined
    )
      endTask(app, before, getConversation(app, before), "cancelled", {
        error,
        isWorkerSilent,
      });
  }
}

/**
 * Cancels the tasks whose messages an edit has replaced, and removes them from the user's memory. A
 * stored chat may show those messages again, so their memory is kept there.
 */
function cancelEditedTasks(app: Application, { sender, isWorkerSilent }: OpenTask): void {
  const ids = sender?.otherVersions?.replaced ?? [];
  const conversationsWithoutChat = new Set<string>();
  // Timers come first, because the end of the task before them would let them begin.
  const timerIds = ids.filter((id) => app.tx.task(id)?.background?.kind === "timer");
  for (const id of new Set([...timerIds.toReversed(), ...ids])) {
    const task = app.tx.task(id);
    if (task === undefined) continue;
    const conversation = getConversation(app, task);
    if (conversation.chat === undefined) conversationsWithoutChat.add(conversation.id);
    if (task.phase !== "ended" && task.undoing === undefined)
      endTask(app, task, conversation, "cancelled", { error: EDITED, isWorkerSilent });
  }
  for (const conversation of conversationsWithoutChat)
    forgetExchanges(app, conversation, ({ task }) => ids.includes(task));
}

function endRouterQuestions(app: Application, command: OpenTask): void {
  const error = {
    code: "TRIAD_INTERRUPTED",
    message: "the user wrote another message in place of an answer to the router's question",
  };
  for (const task of listIgnoredQuestions(app.tx, command))
    endTask(app, task, getConversation(app, task), "cancelled", {
      error,
      keepsWork: true,
    });
}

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

function createTaskRecord(
  app: Application,
  command: OpenTask,
  origin: Origin,
  conversation: ConversationRecord,
  needsGuardrails: boolean,
): TaskRecord {
  const interrupts = command.whenBusy === "interrupt";
  return {
    id: command.task,
    conversation: command.conversation,
    place: conversation.opened + 1,
    key: command.key ?? null,
    requestDigest: command.requestDigest,
    openedAt: app.at,
    deadlineAt: command.deadlineAt ?? null,
    maxTransitions: command.maxTransitions,
    ...(command.budgetUsd === undefined
      ? {}
      : { budget: { limitUsd: command.budgetUsd, spentUsd: 0 } }),
    ...origin,
    ...(conversation.chat === undefined ? {} : { chat: conversation.chat }),
    ...(command.to === undefined ? {} : { to: command.to }),
    ...(command.whenBusy === "steer" ? { steers: true as const } : {}),
    ...(needsGuardrails ? { check: { state: "open", ...(interrupts ? { interrupts } : {}) } } : {}),
    ...labelsOf(command),
    ...(command.traceparent && { traceparent: command.traceparent }),
    ...(command.staffTry && { isStaffTry: true }),
    ...(command.chatRequest && { isForChatAgent: true }),
    ...(command.isTemporary && { isTemporary: true }),
    ...(command.isStandalone && { isStandalone: true }),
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
}

/** Also takes over the files that the request names. */
function createInputRecord(
  app: Application,
  command: OpenTask,
  needsGuardrails: boolean,
  storedBytes: number,
): InputRecord {
  const tasksToReport = command.sender?.otherVersions?.reported ?? [];
  return {
    input: command.input,
    ...(command.inputBody && { inputBody: command.inputBody }),
    ...(command.shownBody && { shownBody: command.shownBody }),
    ...(storedBytes > 0 && { storedBytes }),
    observations: command.observations,
    ...(command.imported === undefined ? {} : { imported: command.imported }),
    facts: command.facts,
    ...takeFiles(app, command),
    embedding: command.embedding ?? null,
    bytes: countRequestBytes(command) + storedBytes,
    ...(tasksToReport.length > 0 && { otherVersions: tasksToReport }),
    ...(command.replyTo !== undefined && { replyTo: command.replyTo }),
    ...(command.staffTry && { staffTry: command.staffTry }),
    ...(command.chatRequest && { chatRequest: command.chatRequest }),
    ...(command.fromStep && { fromStep: command.fromStep }),
    ...(needsGuardrails && command.history !== undefined ? { history: command.history } : {}),
  };
}
