/**
 * Rebuilds the messages of a stored chat as the chat UI showed them, for a user who opens the chat
 * again. The streaming code produces their chunks, and the AI SDK joins the chunks as `useChat`
 * does, so an opened chat looks like a live one.
 */

import { type AnyPart, TriadError } from "@triad/protocol";
import { createUIMessageStream, type UIMessage, type UIMessageChunk } from "ai";
import { nextIteration } from "../../../api/views/pace.ts";
import { waitsForOutsideEvent } from "../../../rules/state/conversations/conversation-order.ts";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { ChatRecord } from "../../../rules/state/records/chat-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { NO_USAGE } from "../../../rules/state/store/usage.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { withBackgroundQuestions } from "../../chats/background-parts.ts";
import { createNoticeParts } from "../../chats/chat-parts.ts";
import { hideReviewerQuestions, waitsForReviewer } from "../../parts/reviewer-questions.ts";
import { readTaskParts } from "../../parts/task-parts.ts";
import {
  type AnswerMessage,
  createStartTest,
  streamMessageChunks,
  type UiReader,
} from "../chunks/answer-message.ts";
import { createAnswerId } from "../chunks/ui-ids.ts";
import { withAddress } from "./file-address.ts";
import {
  decodeMessageForm,
  getUserMessageId,
  readImportedMessages,
  readUserMessage,
} from "./message-form.ts";
import { getAnswerMessage, type StoredChat } from "./stored-chat.ts";

export interface MessagePage {
  /** The oldest first. */
  readonly messages: readonly UIMessage[];
  /**
   * For each user message that has other versions: the `head` that selects each version, and the
   * index of the version that is shown.
   */
  readonly versions: readonly {
    readonly message: string;
    readonly heads: readonly string[];
    readonly shown: number;
  }[];
  /** Pass this as `before` to get the earlier messages. */
  readonly next?: string;
  /** The last answer is still being written. */
  readonly running: boolean;
  /** An answer on this page waits for a reviewer. */
  readonly waitsForStaff?: true;
  /** Why the last answer has failed. */
  readonly error?: string;
}

export interface PageQuery {
  readonly before?: string | undefined;
  /** The most tasks on one page of results. Each task has a user's message and an answer. */
  readonly limit: number;
  readonly reader: UiReader;
}

/** A page of results ends early once its messages have this much JSON. */
const LENGTH_MAX = 4 * 1024 * 1024;

/** @throws TriadError */
export async function readMessagePage(
  ports: AdapterPorts,
  chat: StoredChat,
  record: ChatRecord,
  query: PageQuery,
): Promise<MessagePage> {
  const head = chat.head();
  const running =
    head !== undefined &&
    head.phase !== "ended" &&
    !(head.status === "waiting" && waitsForOutsideEvent(ports.state, head));
  const messages: UIMessage[] = [];
  const versions: MessagePage["versions"][number][] = [];
  const optionalFields: { next?: string; error?: string; waitsForStaff?: true } = {};
  let [tasks, length] = [0, 0];
  const following = query.before === undefined ? undefined : findTask(chat, query.before);
  let nextEndedAt = following?.endedAt ?? undefined;
  for (const task of chat.path(following === undefined ? head : chat.parentOf(following))) {
    if (!chat.shows(task)) continue;
    const {
      messages: taskMessages,
      error,
      waitsForStaff,
    } = await readExchange(ports, task, query.reader, nextEndedAt);
    nextEndedAt = task.endedAt ?? nextEndedAt;
    const isFirst = chat.parentOf(task) === undefined;
    messages.unshift(...(isFirst ? readImportedHistory(ports, task) : []), ...taskMessages);
    if (task.id === head?.id && error !== undefined) optionalFields.error = error;
    if (waitsForStaff) optionalFields.waitsForStaff = true;
    const leaves = chat.versionsOf(task, record);
    const heads = leaves.map(({ id }) => createAnswerId({ task: id, mark: "" }));
    const shown = leaves.findIndex(({ conversation }) => conversation === task.conversation);
    if (heads.length > 0)
      versions.unshift({ message: getUserMessageId(ports.state, task.id), heads, shown });
    length += JSON.stringify(taskMessages).length;
    if (!isFirst && (++tasks === query.limit || length > LENGTH_MAX)) {
      optionalFields.next = createAnswerId({ task: task.id, mark: "" });
      break;
    }
    await nextIteration();
  }
  return { messages, versions, running, ...optionalFields };
}

function findTask(chat: StoredChat, message: string): TaskRecord {
  const found = chat.find(message);
  if (found === undefined)
    throw new TriadError("TRIAD_BAD_REQUEST", "`before` is not a message of this chat.");
  return found.task;
}

function readImportedHistory(
  { state }: AdapterPorts,
  { id: task }: TaskRecord,
): readonly UIMessage[] {
  const spoken = readImportedMessages(state, task).filter(
    ({ by }) => by === "user" || by === "assistant",
  );
  return spoken.map(({ id, by, text, imported }) =>
    imported === undefined
      ? {
          id,
          role: by as UIMessage["role"],
          parts: [{ type: "text", text }],
        }
      : JSON.parse(imported.shown),
  );
}

/**
 * The user's message and the answer. Each typed answer to a question adds two more. A report has only
 * an answer, because its message is a note for the model.
 * @param until when the next answer ended, if there is one
 */
async function readExchange(
  ports: AdapterPorts,
  task: TaskRecord,
  reader: UiReader,
  until: number | undefined,
): Promise<RebuiltMessages & { readonly waitsForStaff: boolean }> {
  const { id } = task;
  const { notice, replies = [] } = readChatMessage(ports.state, id);
  const taskParts = await collectItems(readTaskParts(id, ports, "sdk"));
  const shownParts = withBackgroundQuestions(ports, hideReviewerQuestions(taskParts), {
    task: id,
    isChatUi: true,
    typed: replies.map(({ question }) => question),
    until,
  });
  const parts = [
    ...createNoticeParts(notice),
    ...(await collectItems(shownParts)).map(withoutIsOver),
  ];
  const withFileUrls = (message: UIMessage): UIMessage => ({
    ...message,
    parts: message.parts.map((part) => withAddress(part, reader.files)),
  });
  const messages: UIMessage[] = [];
  let error: string | undefined;
  for (const [n, reply] of [undefined, ...replies].entries()) {
    if (reply !== undefined)
      messages.push(withFileUrls(decodeMessageForm(reply.message, reply.form, reply.text)));
    else if (!isReport(task)) messages.push(withFileUrls(readUserMessage(ports.state, id)));
    const next = replies[n];
    const messageParts =
      next === undefined
        ? parts
        : takePartsUntil(parts, createStartTest(getAnswerMessage(ports, id, next)));
    const answer = await joinChunks(
      streamMessageChunks(
        endAtQuestions(messageParts),
        repeatOpenQuestion(getAnswerMessage(ports, id, reply), messageParts),
        reader,
      ),
    );
    messages.push(...answer.messages);
    error = answer.error;
  }
  return { messages, error, waitsForStaff: waitsForReviewer(taskParts) };
}

/**
 * Removes `isOver` from a browser tool's call. A live stream uses it to keep the browser from
 * running an answered call again (rule U3 in ui-chunks.ts), but no browser runs the calls of an
 * opened chat.
 */
function withoutIsOver(part: AnyPart): AnyPart {
  if (part.type !== "question" || part.tool === undefined) return part;
  return { ...part, tool: { name: part.tool.name, input: part.tool.input } };
}

/** Returns the parts that the chat UI had when the user typed the next answer. */
function takePartsUntil(
  parts: readonly AnyPart[],
  startsNext: (part: AnyPart) => boolean,
): readonly AnyPart[] {
  const end = parts.findIndex(
    (part) => part.type === "waits" || part.type === "end" || startsNext(part),
  );
  return [...(end < 0 ? parts : parts.slice(0, end)), { type: "waits", usage: NO_USAGE }];
}

/**
 * Adds a `waits` part if a question is open. The streaming code holds questions back until the task
 * waits, and an opened chat must show them at once.
 */
function endAtQuestions(parts: readonly AnyPart[]): readonly AnyPart[] {
  const count = (wanted: string): number => parts.filter(({ type }) => type === wanted).length;
  return count("question") > count("answer")
    ? [...parts, { type: "waits", usage: NO_USAGE }]
    : parts;
}

/**
 * If a typed answer has not reached its question, the next assistant message repeats the question.
 */
function repeatOpenQuestion(message: AnswerMessage, parts: readonly AnyPart[]): AnswerMessage {
  const isOpen =
    message.answered !== undefined &&
    !parts.some((part) => part.type === "answer" && part.id === message.answered);
  return isOpen ? { ...message, complaint: message.complaint ?? "" } : message;
}

async function collectItems<T>(items: AsyncIterable<T>): Promise<readonly T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

interface RebuiltMessages {
  readonly messages: readonly UIMessage[];
  readonly error: string | undefined;
}

async function joinChunks(chunks: AsyncIterable<UIMessageChunk>): Promise<RebuiltMessages> {
  const all = await collectItems(chunks);
  let messages: readonly UIMessage[] = [];
  const stream = createUIMessageStream({
    execute: ({ writer }) => {
      for (const chunk of all) writer.write(chunk);
    },
    onEnd: (end) => {
      messages = all.length === 0 ? [] : end.messages;
    },
  });
  await stream.pipeTo(new WritableStream());
  return { messages, error: all.find((chunk) => chunk.type === "error")?.errorText };
}
