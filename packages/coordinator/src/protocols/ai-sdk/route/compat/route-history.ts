/**
 * Compares the messages that a route has passed to `client.streamChat` with Triad's copy of the
 * chat. The route's database is the source of truth, but its messages can't be fully trusted,
 * because they originally come from a browser. This file serves teams with `defaults` before "0.8".
 * The parent folder has the current rules.
 *
 * - H1: Only the user's messages are compared. A task matches if no message on the path to it has
 *   changed. So a shortened history or a missing answer changes nothing.
 * - H2: A new task follows the matching task that comes last in the route's messages. The messages
 *   between the two are imported.
 * - H3: A call that Triad has recorded keeps its recorded arguments and result.
 */

import { limits } from "@triad/protocol";
import { getSizeLimits } from "@triad/protocol/internal";
import { Pace } from "../../../../api/views/pace.ts";
import { readChatMessage } from "../../../../rules/state/features/chats/chat-store.ts";
import type { TaskRecord } from "../../../../rules/state/records/records.ts";
import {
  endedBeforeAnyAgent,
  hasInputGuardrails,
} from "../../../../rules/state/store/guardrail-state.ts";
import type { AdapterPorts } from "../../../adapter-ports.ts";
import { wrapImported } from "../../../chats/history.ts";
import { readTaskParts } from "../../../parts/task-parts.ts";
import { createPortableId, createPortablePrefix, removeMark } from "../../chunks/ui-ids.ts";
import { digestMessage, isSameMessage } from "../../message-digest.ts";
import { importMessages } from "../../stored/imported-chat.ts";
import {
  decodeMessageForm,
  type EarlierChatMessage,
  readUserMessage,
} from "../../stored/message-form.ts";
import type { StoredChat } from "../../stored/stored-chat.ts";
import type { SentMessage } from "../../ui-messages.ts";
import { explainDenial } from "../pieces.ts";

export interface Comparison {
  /** The task that the last message has already opened in an earlier request. */
  readonly repeated: TaskRecord | undefined;
  readonly after: TaskRecord | undefined;
  /** The messages between the task `after` and the last message, which Triad's copy lacks. */
  readonly lacking: readonly SentMessage[];
  /** A message of the shown branch has changed. */
  readonly isEdit: boolean;
}

/** A message of the user, as it first arrived. */
interface OriginalMessage {
  readonly id: string;
  readonly digest?: string;
}

/** @param messages the route's messages, of which the last is the user's */
export async function compareHistory(
  { state }: AdapterPorts,
  chat: StoredChat,
  messages: readonly SentMessage[],
): Promise<Comparison> {
  const positions = new Map(
    messages.flatMap(({ id, role }, at) => (role === "user" ? [[id, at]] : [])),
  );
  const shownBranch = new Set([...chat.path(chat.head())].map(({ id }) => id));
  const editedTaskIds = new Set<string | undefined>();
  /**
   * For each message's position, its matching task: the one on the shown branch, or else the
   * newest.
   */
  const matchingTasks = new Map<number, TaskRecord>();
  const pace = new Pace();
  for (const task of [...chat.tasks()].reverse()) {
    const { replies = [] } = readChatMessage(state, task.id);
    const { input = "", imported = [] } = state.input(task.id) ?? {};
    const taskMessages = [
      readUserMessage(state, task.id),
      ...replies.map(({ message, form, text }) => decodeMessageForm(message, form, text)),
    ].map((message) => ({ id: message.id, digest: digestMessage(message) }));
    const hasChanged = ({ id, digest }: OriginalMessage): boolean => {
      const sent = messages[positions.get(id) ?? -1];
      return (
        sent !== undefined && digest !== undefined && !isSameMessage(state, task.id, digest, sent)
      );
    };
    const originals: readonly OriginalMessage[] = [
      ...taskMessages,
      ...imported.map(({ shown }) => JSON.parse(shown)),
    ];
    // Follows H1.
    if (editedTaskIds.has(chat.parentOf(task)?.id) || originals.some(hasChanged))
      editedTaskIds.add(task.id);
    // If a task ended before any agent ran, the history that it imported never reached the
    // conversation. Such a task does not match, so that the history is imported again.
    else if (chat.shows(task) && !(endedBeforeAnyAgent(task) && imported.length > 0))
      for (const at of taskMessages.flatMap(({ id }) => positions.get(id) ?? []))
        if (!shownBranch.has(matchingTasks.get(at)?.id ?? "")) matchingTasks.set(at, task);
    if (pace.shouldYield(input.length)) await pace.yield();
  }

  // Follows H2.
  const last = messages.length - 1;
  const lastMatchIndex = messages.findLastIndex(
    (_message, at) => at < last && matchingTasks.has(at),
  );
  const isEdit = editedTaskIds.has(chat.head()?.id);
  const repeated = matchingTasks.get(last);
  // If the route has cut the history down to the last answer, there is no user message to compare.
  const isCut = last === 1 && messages[0]?.role === "assistant" && !isEdit;
  const previous = repeated === undefined ? chat.head() : chat.parentOf(repeated);
  const after = isCut ? previous : matchingTasks.get(lastMatchIndex);
  const between = messages.slice(lastMatchIndex + 1, last);
  const lacking = after === undefined ? between : removeAnswer(between, after);
  return { repeated, after, isEdit, lacking };
}

/**
 * Removes the task's own answer from the start of the messages. A chat UI that has resumed the
 * answer under a new id has it twice, so the copy is removed too. Otherwise the model would read
 * the copy's calls as new ones, including those that have since been undone.
 */
function removeAnswer(messages: readonly SentMessage[], task: TaskRecord): readonly SentMessage[] {
  const prefix = createPortablePrefix(task.id);
  const isAnswer = ({ role, parts }: SentMessage, at: number): boolean =>
    role === "assistant" &&
    (at === 0 || parts.some(({ toolCallId }) => toolCallId?.startsWith(prefix)));
  const end = messages.findIndex((message, at) => !isAnswer(message, at));
  return end === -1 ? [] : messages.slice(end);
}

export async function importMissingMessages(
  ports: AdapterPorts,
  chat: StoredChat,
  missingMessages: readonly SentMessage[],
): Promise<readonly EarlierChatMessage[]> {
  if (missingMessages.length === 0) return [];
  const recorded = await readRecordedCalls(ports, chat, missingMessages);
  const hasGuardrails = hasInputGuardrails(ports.state);
  const corrected = missingMessages.map((message) => ({
    ...message,
    parts: message.parts.map(
      (part) =>
        recorded.get(removeMark(part.toolCallId ?? "")) ?? explainDenial(part, hasGuardrails),
    ),
  }));
  const userMessagesMax = hasGuardrails ? limits.CHAT_IMPORT_CHECKS_MAX : undefined;
  return importMessages(corrected, {
    isFromRoute: true,
    userMessagesMax,
    sizeLimits: getSizeLimits(chat.defaults()),
  }).map(wrapImported);
}

type Part = SentMessage["parts"][number];

/** Returns the calls as Triad has recorded them (rule H3), by the ids that the route has. */
async function readRecordedCalls(
  ports: AdapterPorts,
  chat: StoredChat,
  messages: readonly SentMessage[],
): Promise<ReadonlyMap<string, Part>> {
  const { length } = createPortablePrefix("");
  const prefixes = new Set(
    messages.flatMap(({ parts }) => parts.map(({ toolCallId }) => toolCallId?.slice(0, length))),
  );
  const calls = new Map<string, Part>();
  for (const task of chat.tasks()) {
    if (!prefixes.has(createPortablePrefix(task.id)) || !chat.shows(task)) continue;
    for await (const part of readTaskParts(task.id, ports)) {
      if (part.type !== "call" && part.type !== "result") continue;
      const toolCallId = createPortableId(task.id, part.id);
      const call = calls.get(toolCallId);
      if (part.type === "call")
        calls.set(toolCallId, { type: `tool-${part.tool}`, toolCallId, input: part.input });
      else if (call !== undefined) {
        const { output, error: errorText } = part;
        calls.set(toolCallId, {
          ...call,
          output,
          errorText,
          state: output === undefined ? "output-error" : "output-available",
        });
      }
    }
  }
  return calls;
}
