/**
 * Moves a command's large values into bodies (wire/body.ts), so that the log's entries stay small. A
 * sender builds its command with whole values, and calls this just before it proposes it.
 *
 * For example, `{ input: "…4 MB…" }` becomes `{ input: "its beginning", inputBody }`.
 */

import { CLUSTER_VOICE, MESSAGES_IN_BODY } from "../conversation/event-messages.ts";
import { truncateText } from "../conversation/prompt.ts";
import * as limits from "../limits.ts";
import { utf8Length } from "../text/utf8.ts";
import { type BodyRef, bodyHead, type StoredBody } from "../wire/body.ts";
import type { Command, EffectIntended, OpenTask, TaskOrder } from "./commands.ts";

/** Returns a text's reference. The text must be on a majority's disks before the proposal. */
export type StoreText = (text: string) => BodyRef;

interface StoredText {
  readonly text: string;
  readonly body?: StoredBody;
}

/** A reference with one chunk, in a command. */
const REFERENCE_BYTES = 200;
/** The events of an imported chat. They share their entry with an input and its facts. */
const IMPORTED_BYTES_MAX = 320 * 1024;
/** Each later request of the chat reads the record that has it. */
export const PACK_BYTES_MAX: number = 8 * 1024;

/** If the command has no large value, `store` is not called. */
export function moveLargeValues(command: Command, store: StoreText): Command {
  switch (command.type) {
    case "OpenTask": {
      const answers = command.answers && { answers: moveAnswer(command.answers, store) };
      return {
        ...moveOrder(command, store),
        ...moveImported(command, store),
        ...movePacks(command, store),
        ...answers,
      };
    }
    case "AddSchedule":
      return { ...command, order: moveOrder(command.order, store) };
    case "EffectIntended":
      if (command.call === undefined) return moveArguments(moveQuestion(command, store), store);
      return isLarge(command.call.input)
        ? { ...command, call: { ...command.call, ...moveInput(command.call.input, store) } }
        : command;
    case "EffectResolved":
      return command.verdict.kind === "done"
        ? { ...command, verdict: moveAnswer(command.verdict, store) }
        : command;
    case "SendSignal":
      return isLarge(command.data, limits.SIGNAL_BYTES_MAX)
        ? { ...command, data: "", body: store(command.data) }
        : command;
    case "ChangeChat":
      return command.reply !== undefined && isLarge(command.reply.text)
        ? { ...command, reply: moveText(command.reply, store) }
        : command;
    case "StepFinished":
      return command.rewritten === undefined
        ? command
        : {
            ...command,
            rewritten: moveLargest(command.rewritten, limits.INLINE_BODY_BYTES_MAX, store),
          };
    default:
      return command;
  }
}

/** The texts that `moveLargeValues` would store. */
export function listLargeValues(command: Command): readonly string[] {
  const texts: string[] = [];
  moveLargeValues(command, (text) => {
    texts.push(text);
    return { ref: "", bytes: 0, chunks: [], head: bodyHead(text) };
  });
  return texts;
}

const isLarge = (text: string, bytesMax: number = limits.INLINE_BODY_BYTES_MAX): boolean =>
  text.length * 3 > bytesMax && utf8Length(text) > bytesMax;

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

export const withoutHead = ({ head: _, ...body }: BodyRef): StoredBody => body;

function moveInput(text: string, store: StoreText): { input: string; inputBody: StoredBody } {
  const { head: input, ...inputBody } = store(text);
  return { input, inputBody };
}

function moveOrder<T extends TaskOrder>(order: T, store: StoreText): T {
  const historyBytes = sum(order.observations.map(({ text }) => utf8Length(text)));
  if (!isLarge(order.input, limits.INLINE_BODY_BYTES_MAX - historyBytes)) return order;
  const own = order.input.length > limits.BODY_HEAD_LENGTH ? moveInput(order.input, store) : order;
  const room = limits.INLINE_BODY_BYTES_MAX - utf8Length(own.input);
  return { ...order, ...own, observations: moveLargest(order.observations, room, store) };
}

type ImportedText = StoredText & { readonly by?: string; readonly messages?: string };

/** An imported call has its result in `messages`, and a short description as its text. */
function moveText<T extends ImportedText>(
  item: T,
  store: StoreText,
  headLength: number = limits.BODY_HEAD_LENGTH,
): T {
  const call = item.by === CLUSTER_VOICE ? item.messages : undefined;
  return {
    ...item,
    text: item.text.slice(0, headLength).toWellFormed(),
    body: withoutHead(store(call ?? item.text)),
    ...(call !== undefined && { messages: MESSAGES_IN_BODY }),
  };
}

/** Moves the largest texts, until the others and the references fit. */
function moveLargest<T extends ImportedText>(
  items: readonly T[],
  bytesMax: number,
  store: StoreText,
): readonly T[] {
  const sized = items.map((item, at) => ({
    item,
    at,
    bytes: utf8Length(item.text) + utf8Length(item.messages ?? ""),
  }));
  // The beginnings get an eighth of the room, or three eighths in the widest characters.
  const headLength = Math.min(limits.BODY_HEAD_LENGTH, Math.floor(bytesMax / items.length / 8));
  const movedBytes = REFERENCE_BYTES + 3 * headLength;
  const moved = [...items];
  let total = sum(sized.map(({ bytes }) => bytes));
  for (const { item, at, bytes } of sized.sort((a, b) => b.bytes - a.bytes)) {
    if (bytes <= movedBytes || (total <= bytesMax && bytes <= limits.INLINE_BODY_BYTES_MAX)) break;
    moved[at] = moveText(item, store, headLength);
    total += movedBytes - bytes;
  }
  return moved;
}

function moveImported(
  { imported }: OpenTask,
  store: StoreText,
): Pick<OpenTask, "imported" | "shownBody"> {
  if (imported === undefined) return {};
  const shown = imported.map((message) => message.shown).join("\n");
  const movesShown = isLarge(shown, limits.INLINE_BODY_BYTES_MAX / 2);
  const events = [
    ...moveLargest(
      imported.flatMap((message) => message.events),
      IMPORTED_BYTES_MAX,
      store,
    ),
  ];
  return {
    imported: imported.map((message) => ({
      ...message,
      ...(movesShown && { shown: "" }),
      events: events.splice(0, message.events.length),
    })),
    ...(movesShown && { shownBody: withoutHead(store(shown)) }),
  };
}

function movePacks({ chatRequest }: OpenTask, store: StoreText): Pick<OpenTask, "chatRequest"> {
  if (chatRequest === undefined) return {};
  const packs = chatRequest.packs.map((pack) =>
    isLarge(pack.text, PACK_BYTES_MAX)
      ? { ...pack, text: "", body: withoutHead(store(pack.text)) }
      : pack,
  );
  return { chatRequest: { ...chatRequest, packs } };
}

function moveAnswer<T extends { readonly value: string }>(answer: T, store: StoreText): T {
  return isLarge(answer.value) ? { ...answer, value: "", body: store(answer.value) } : answer;
}

function moveQuestion(command: EffectIntended, store: StoreText): EffectIntended {
  const { question = "" } = command;
  if (question.length <= limits.QUESTION_LENGTH_MAX) return command;
  return {
    ...command,
    question: truncateText(question, limits.BODY_HEAD_LENGTH),
    questionBody: withoutHead(store(question)),
  };
}

function moveArguments(command: EffectIntended, store: StoreText): EffectIntended {
  const { approves, answer } = command;
  if (approves === undefined || !isLarge(approves.arguments, limits.INPUT_SHOWN_BYTES_MAX))
    return command;
  const { head, ...argumentsBody } = store(approves.arguments);
  return {
    ...command,
    argumentsBody,
    approves: { ...approves, arguments: head },
    ...(answer?.tool && { answer: { ...answer, tool: { ...answer.tool, arguments: head } } }),
  };
}
