/**
 * Writes a task's request into its conversation when the task starts. A model reads the events in
 * this order, so what happened first comes first:
 *
 * 1. Copies of another task's events, if this task repeats one of its steps (`fromStep`).
 * 2. The earlier messages that came with the request, such as a client's chat history.
 * 3. A note about the tool calls that these messages don't show.
 * 4. The task's own message.
 * 5. With `fromStep`, copies of what that other task had added between its message and the step.
 *
 * `appendHistory` writes 1 to 3, and `appendMessage` the rest. Each returns the updated conversation.
 */

import { CLUSTER_VOICE, type FactsDelta, labelsOf, limits } from "@triad/protocol";
import { listOtherVersions } from "../features/chats/chat-branches.ts";
import { findConversationChat, hasRoute, readChatMessage } from "../features/chats/chat-store.ts";
import { readLinkedFiles } from "../features/chats/linked-files.ts";
import { applyShape } from "../features/chats/shaped-history.ts";
import { isReport } from "../records/background-records.ts";
import {
  applyRewrite,
  getAgentInput,
  getAgentInputBody,
  type InputRecord,
} from "../records/input-records.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { listEarlierTasks } from "./acting-tasks.ts";
import { appendCopies, inheritFilesAndAuthors, type SeenEvents } from "./copied-events.ts";
import { reportCallChanges } from "./reported-calls.ts";
import { announceToOtherBranches, watchTasks } from "./watched-tasks.ts";

export function appendHistory(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  input: InputRecord,
  copiedEvents: SeenEvents | undefined,
): ConversationRecord {
  let conversation = before;
  if (copiedEvents !== undefined) {
    inheritFilesAndAuthors(app, task, copiedEvents);
    conversation = appendCopies(app, conversation, copiedEvents.before);
  }
  // A chat route may have rewritten its history, so its messages can replace earlier ones.
  conversation = hasRoute(app.tx, task)
    ? applyShape(app, conversation, task.id, input.imported ?? [])
    : appendObservations(app, conversation, task, input);

  return appendCallNote(app, conversation, task, input);
}

/**
 * Tells the model of the calls that its history lacks, so that it does not repeat a payment. The
 * conversation first begins to watch the tasks that have made such calls, and the note then reports
 * all watched tasks (reported-calls.ts).
 */
function appendCallNote(
  app: Application,
  conversation: ConversationRecord,
  task: TaskRecord,
  input: InputRecord,
): ConversationRecord {
  // An edited message replaces the tasks of its earlier versions. A subagent has earlier requests.
  if (task.parent === undefined) {
    const others = input.otherVersions ?? listVersionsBesideReport(app.tx, conversation, task);
    watchTasks(app, conversation, others, "otherVersion", (other) =>
      replacesReply(app.tx, task, other),
    );
  } else watchTasks(app, conversation, listEarlierTasks(app.tx, task), "earlierRequest");
  // The chat's other branches must in turn learn of this task's calls.
  announceToOtherBranches(app, conversation, task);
  return reportCallChanges(app, conversation, task);
}

/**
 * Whether the task's message replaces what the user had typed in answer to the other task. That task
 * now belongs to another version, but the route's history still has its calls up to the question.
 */
function replacesReply(tx: StateReader, task: TaskRecord, other: string): boolean {
  if (!hasRoute(tx, task)) return false;
  const { message } = readChatMessage(tx, task.id);
  return readChatMessage(tx, other).replies?.some((reply) => reply.message === message) === true;
}

/**
 * A user's message names the tasks of the chat's other versions. The report of a background task has
 * no sender, and may arrive in a version that the user has left.
 */
function listVersionsBesideReport(
  tx: StateReader,
  conversation: ConversationRecord,
  task: TaskRecord,
): readonly string[] {
  const chat = isReport(task) ? findConversationChat(tx, conversation) : undefined;
  const others: string[] = [];
  for (const other of chat === undefined ? [] : listOtherVersions(tx, chat, task)) {
    if (others.length === limits.OTHER_VERSIONS_MAX) break;
    // The messages that are queued behind the report belong to its own version.
    if (other.conversation !== conversation.id) others.push(other.id);
  }
  return others;
}

/** Appends the earlier messages that came with the request, such as a client's chat history. */
function appendObservations(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  input: InputRecord,
): ConversationRecord {
  let conversation = before;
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
    const rewrite = input.rewritten?.find(({ observation }) => observation === n);
    conversation = app.append(conversation, {
      type: "observed",
      task: task.id,
      step: 0,
      ...applyRewrite(observed, rewrite),
      facts: {},
    });
  }
  return conversation;
}

/** @param facts the named values that the request has set */
export function appendMessage(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  input: InputRecord,
  facts: FactsDelta,
  copiedEvents: SeenEvents | undefined,
): ConversationRecord {
  // An agent has written the input of a subagent or a background task, and Triad that of a report.
  const author =
    (task.parent ?? task.background) === undefined && !input.staffTry?.isCalled
      ? labelsOf(task)
      : {};
  const files = input.files ?? copiedEvents?.opened.files;
  const body = getAgentInputBody(input);
  const message = {
    ...author,
    text: getAgentInput(input),
    ...(body && { body }),
    ...readLinkedFiles(app.tx, task),
    facts,
    ...(files === undefined ? {} : { files }),
  };
  const conversation = app.append(before, {
    type: "opened",
    task: task.id,
    step: 0,
    by: isReport(task) || copiedEvents?.opened.by === CLUSTER_VOICE ? CLUSTER_VOICE : "user",
    ...message,
  });
  if (copiedEvents === undefined) return conversation;
  return appendCopies(app, conversation, copiedEvents.after);
}
