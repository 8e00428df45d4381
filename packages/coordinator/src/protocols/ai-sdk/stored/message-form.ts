/**
 * Stores the structure of a user's message, called its form, so that the message can be rebuilt as
 * the browser sent it. The task already has the text and the files, so the form has only the length
 * of each text part and the id of each file.
 */
import {
  type ChatReply,
  FILE_URL_PREFIX,
  limits,
  nameIn,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import type { UIMessage } from "ai";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import type { PlainChatMessage } from "../../chats/chat-request.ts";
import { wrapImported } from "../../chats/history.ts";
import type { AnswerMessage } from "../chunks/answer-message.ts";

interface FormPart {
  readonly type: string;
  readonly text?: string | number | undefined;
  readonly url?: unknown;
}

interface Form {
  readonly parts: readonly FormPart[];
  readonly metadata?: unknown;
  /** The ids of the last messages of the history that was sent with this message. */
  readonly earlier?: readonly string[];
  /** For a typed answer to a question: the ids of the questions that were open at the time. */
  readonly open?: readonly string[];
  /** For a typed answer: its log time. Releases before 1.1 did not store it. */
  readonly at?: number;
}

/** A message of the history that was sent with a chat's first task. */
export interface EarlierChatMessage extends PlainChatMessage {
  readonly id: string;
}

/** @throws TriadError TRIAD_BODY_TOO_LARGE */
export function encodeMessageForm(
  { parts, metadata }: Form,
  { files = [] }: PlainChatMessage,
  history: readonly EarlierChatMessage[],
  typed?: Pick<Form, "open" | "at">,
): string {
  const addresses = files
    .map(({ hash, isLinked }) => (isLinked ? {} : { url: `${FILE_URL_PREFIX}${hash}` }))
    .values();
  const compactParts = parts.map((part) => ({
    ...part,
    ...(typeof part.text === "string" ? { text: part.text.length } : {}),
    ...(part.type === "file" ? addresses.next().value : {}),
  }));
  const earlier = history
    .filter((one) => one.text !== "" || one.files !== undefined)
    .slice(1 - limits.OBSERVATIONS_MAX);
  const form = JSON.stringify({
    parts: compactParts,
    metadata,
    ...typed,
    ...(earlier.length === 0 ? {} : { earlier: earlier.map(({ id }) => id) }),
  });
  if (utf8Length(form) <= limits.CHAT_FORM_BYTES_MAX) return form;
  throw new TriadError(
    "TRIAD_BODY_TOO_LARGE",
    `Apart from its texts and files, a message may have at most ${limits.CHAT_FORM_BYTES_MAX} bytes.`,
  );
}

/**
 * Rebuilds a message from its form and its text. The `url` of a stored file holds the file's id.
 */
export function decodeMessageForm(id: string, form: string, text: string): UIMessage {
  const { parts, metadata } = JSON.parse(form) as Form;
  let offset = 0;
  // The last part gets the rest, because a guardrail may have changed the text's length.
  const last = parts.findLast((part) => typeof part.text === "number");
  const restoredParts = parts.map((part) => {
    if (typeof part.text !== "number") return part;
    offset += part.text;
    return { ...part, text: text.slice(offset - part.text, part === last ? undefined : offset) };
  });
  return {
    id,
    role: "user",
    parts: restoredParts as UIMessage["parts"],
    ...(metadata === undefined ? {} : { metadata }),
  };
}

/**
 * Where the assistant message after this typed answer begins: at the answer to its own question or,
 * if it was rejected, to any other question that was open or came later.
 */
export function readMessageStart({
  question,
  form,
  complaint,
}: ChatReply): Pick<AnswerMessage, "laterAnswers" | "rejectedAt"> {
  if (complaint === undefined) return { laterAnswers: [question] };
  const { open = [], at } = JSON.parse(form) as Form;
  return { laterAnswers: [question, ...open], rejectedAt: at };
}

export const getUserMessageId = (state: StateReader, task: string): string =>
  readChatMessage(state, task).message ?? `message-${task}`;

/** The message that has opened the task. */
export function readUserMessage(state: StateReader, task: string): UIMessage {
  const { input = "", files = [] } = state.input(task) ?? {};
  const attached = files.map(({ id, name, type }) => ({
    type: "file",
    mediaType: type,
    filename: name,
    url: FILE_URL_PREFIX + nameIn(id),
  }));
  const { form = JSON.stringify({ parts: [...attached, { type: "text", text: input.length }] }) } =
    readChatMessage(state, task);
  return decodeMessageForm(getUserMessageId(state, task), form, input);
}

/** The history that came with the task, as its agent has got it. */
export function readImportedMessages(
  state: StateReader,
  task: string,
): readonly EarlierChatMessage[] {
  const { observations = [], imported = [] } = state.input(task) ?? {};
  if (observations.length + imported.length === 0) return [];
  const { earlier = [] } = JSON.parse(readChatMessage(state, task).form ?? "{}") as Partial<Form>;
  const observed = observations.map(({ by, text }, n) => ({
    by,
    text,
    id: earlier[n + earlier.length - observations.length] ?? `earlier-${n}`,
  }));
  return [...imported.map(wrapImported), ...observed];
}
