/**
 * Moves large texts out of a command, so that the entries of the Raft log stay small. Such a text
 * is stored separately as a *body* (wire/body.ts). The command keeps a reference to the body, and
 * in most cases the beginning of the text (its *head*), which lists and searches can show cheaply.
 *
 * A sender builds its command with the whole texts, and calls `moveLargeValues` just before it
 * proposes the command. For example, `{ input: "…4 MB…" }` becomes `{ input: "head", inputBody }`.
 */

import { CLUSTER_VOICE, MESSAGES_IN_BODY } from "../conversation/event-messages.ts";
import { truncateText } from "../conversation/prompt.ts";
import * as limits from "../limits.ts";
import { utf8Length } from "../text/utf8.ts";
import { type BodyRef, bodyHead, type StoredBody } from "../wire/body.ts";
import type { Command } from "./commands.ts";
import type { EffectIntended } from "./effect-commands.ts";
import type { OpenTask, TaskOrder } from "./task-commands.ts";

/**
 * Returns the reference for a text. The caller must have the text on the disks of a majority of the
 * coordinators before it proposes the command.
 */
export type StoreText = (text: string) => BodyRef;

/** A message of a conversation, as several commands carry it. */
interface Message {
  /** Only the head, if there is a `body`. */
  readonly text: string;
  readonly body?: StoredBody;
  /** Only imported events have these two: their author, and model messages as JSON. */
  readonly by?: string;
  readonly messages?: string;
}

/** About how many bytes a reference to a body of one chunk takes in a command. */
const REFERENCE_BYTES = 200;
/** For all events of an imported chat. Their log entry also needs room for an input and facts. */
const IMPORTED_BYTES_MAX = 320 * 1024;
/**
 * For a pack, which holds the new messages of a request to a chat agent (chat-agents.ts). The limit
 * is low, because every later request of the chat reads the record that contains the pack.
 */
export const PACK_BYTES_MAX: number = 8 * 1024;

/** Returns the command with references in place of its large texts. Calls `store` for each. */
export function moveLargeValues(command: Command, store: StoreText): Command {
  switch (command.type) {
    case "OpenTask": {
      const answers = command.answers && { answers: moveAnswer(command.answers, store) };
      return {
        ...moveInputAndHistory(command, store),
        ...moveImportedChat(command, store),
        ...moveChatPacks(command, store),
        ...answers,
      };
    }
    case "AddSchedule":
      return { ...command, order: moveInputAndHistory(command.order, store) };
    case "EffectIntended": {
      const { call } = command;
      if (call === undefined) return moveApprovalArguments(moveQuestion(command, store), store);
      if (!isLarge(call.input)) return command;
      return { ...command, call: { ...call, ...storeInput(call.input, store) } };
    }
    case "StartBackground": {
      const { order } = command;
      if (!isLarge(order.input)) return command;
      return { ...command, order: { ...order, ...storeInput(order.input, store) } };
    }
    case "EffectResolved":
      if (command.verdict.kind !== "done") return command;
      return { ...command, verdict: moveAnswer(command.verdict, store) };
    case "SendSignal":
      if (!isLarge(command.data, limits.SIGNAL_BYTES_MAX)) return command;
      return { ...command, data: "", body: store(command.data) };
    case "ChangeChat":
      if (command.reply === undefined || !isLarge(command.reply.text)) return command;
      return { ...command, reply: storeMessage(command.reply, store) };
    case "StepFinished": {
      if (command.rewritten === undefined) return command;
      const rewritten = moveLargestMessages(command.rewritten, limits.INLINE_BODY_BYTES_MAX, store);
      return { ...command, rewritten };
    }
    default:
      return command;
  }
}

/** Returns the texts that `moveLargeValues` would store, without storing them. */
export function listLargeValues(command: Command): readonly string[] {
  const texts: string[] = [];
  moveLargeValues(command, (text) => {
    texts.push(text);
    return { ref: "", bytes: 0, chunks: [], head: bodyHead(text) };
  });
  return texts;
}

/** For commands and records that keep the head in a field of their own, or not at all. */
export const withoutHead = ({ head: _, ...body }: BodyRef): StoredBody => body;

/** A task's input and the earlier messages that it brings (`observations`) share one size limit. */
function moveInputAndHistory<T extends TaskOrder>(order: T, store: StoreText): T {
  const historyBytes = sum(order.observations.map(({ text }) => utf8Length(text)));
  if (!isLarge(order.input, limits.INLINE_BODY_BYTES_MAX - historyBytes)) return order;

  // Moving an input that is no longer than its head would save nothing.
  const isWorthMoving = order.input.length > limits.BODY_HEAD_LENGTH;
  const moved = isWorthMoving ? { ...order, ...storeInput(order.input, store) } : order;
  const bytesLeft = limits.INLINE_BODY_BYTES_MAX - utf8Length(moved.input);
  return { ...moved, observations: moveLargestMessages(order.observations, bytesLeft, store) };
}

/**
 * An imported message has two parts: the `events` that models read, and the JSON that the chat UI
 * shows (`shown`). If the latter are large, they all move into one body, with a line for each.
 */
function moveImportedChat(
  { imported }: OpenTask,
  store: StoreText,
): Pick<OpenTask, "imported" | "shownBody"> {
  if (imported === undefined) return {};
  const shownLines = imported.map((message) => message.shown).join("\n");
  const movesShown = isLarge(shownLines, limits.INLINE_BODY_BYTES_MAX / 2);

  // The events of all messages share one limit. Afterwards, each message takes its own back.
  const allEvents = imported.flatMap((message) => message.events);
  const remainingEvents = [...moveLargestMessages(allEvents, IMPORTED_BYTES_MAX, store)];
  return {
    imported: imported.map((message) => ({
      ...message,
      ...(movesShown && { shown: "" }),
      events: remainingEvents.splice(0, message.events.length),
    })),
    ...(movesShown && { shownBody: withoutHead(store(shownLines)) }),
  };
}

function moveChatPacks({ chatRequest }: OpenTask, store: StoreText): Pick<OpenTask, "chatRequest"> {
  if (chatRequest === undefined) return {};
  const packs = chatRequest.packs.map((pack) =>
    isLarge(pack.text, PACK_BYTES_MAX)
      ? { ...pack, text: "", body: withoutHead(store(pack.text)) }
      : pack,
  );
  return { chatRequest: { ...chatRequest, packs } };
}

/** For a person's answer to a question. */
function moveAnswer<T extends { readonly value: string }>(answer: T, store: StoreText): T {
  return isLarge(answer.value) ? { ...answer, value: "", body: store(answer.value) } : answer;
}

/** People read the beginning that stays in the command, so it is marked as truncated. */
function moveQuestion(command: EffectIntended, store: StoreText): EffectIntended {
  const { question = "" } = command;
  if (question.length <= limits.QUESTION_LENGTH_MAX) return command;
  return {
    ...command,
    question: truncateText(question, limits.BODY_HEAD_LENGTH),
    questionBody: withoutHead(store(question)),
  };
}

/**
 * An approval has the tool's arguments in `approves`, and again in `answer.tool` if the reviewer
 * may edit them. Both then refer to the same body.
 */
function moveApprovalArguments(command: EffectIntended, store: StoreText): EffectIntended {
  const { approves, answer } = command;
  if (approves === undefined || !isLarge(approves.arguments, limits.INPUT_SHOWN_BYTES_MAX)) {
    return command;
  }
  const { head, ...argumentsBody } = store(approves.arguments);
  return {
    ...command,
    argumentsBody,
    approves: { ...approves, arguments: head },
    ...(answer?.tool && { answer: { ...answer, tool: { ...answer.tool, arguments: head } } }),
  };
}

/**
 * Moves messages into bodies, the largest first, until the list fits into `bytesMax` and no single
 * message is too large for a command. The list keeps its order.
 */
function moveLargestMessages<T extends Message>(
  messages: readonly T[],
  bytesMax: number,
  store: StoreText,
): readonly T[] {
  // With many messages, the heads get shorter, so that all of them together take an eighth of the
  // limit. A character takes up to three bytes, so in the worst case they take three eighths.
  const headLength = Math.min(limits.BODY_HEAD_LENGTH, Math.floor(bytesMax / messages.length / 8));
  const bytesAfterMove = REFERENCE_BYTES + 3 * headLength;

  const largestFirst = messages
    .map((message, index) => ({ message, index, bytes: countMessageBytes(message) }))
    .sort((a, b) => b.bytes - a.bytes);
  let totalBytes = sum(largestFirst.map(({ bytes }) => bytes));
  const result = [...messages];
  for (const { message, index, bytes } of largestFirst) {
    const fits = totalBytes <= bytesMax && bytes <= limits.INLINE_BODY_BYTES_MAX;
    if (fits || bytes <= bytesAfterMove) break;
    result[index] = storeMessage(message, store, headLength);
    totalBytes += bytesAfterMove - bytes;
  }
  return result;
}

function storeMessage<T extends Message>(
  message: T,
  store: StoreText,
  headLength: number = limits.BODY_HEAD_LENGTH,
): T {
  // The text of an imported tool call is only a short description. Its large part is the result,
  // which is in `messages`.
  const toolMessages = message.by === CLUSTER_VOICE ? message.messages : undefined;
  return {
    ...message,
    text: message.text.slice(0, headLength).toWellFormed(),
    body: withoutHead(store(toolMessages ?? message.text)),
    ...(toolMessages !== undefined && { messages: MESSAGES_IN_BODY }),
  };
}

function storeInput(text: string, store: StoreText): { input: string; inputBody: StoredBody } {
  const { head, ...inputBody } = store(text);
  return { input: head, inputBody };
}

function isLarge(text: string, bytesMax: number = limits.INLINE_BODY_BYTES_MAX): boolean {
  // One UTF-16 code unit takes at most three bytes, so most texts need not be measured.
  return text.length * 3 > bytesMax && utf8Length(text) > bytesMax;
}

function countMessageBytes({ text, messages = "" }: Message): number {
  return utf8Length(text) + utf8Length(messages);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
