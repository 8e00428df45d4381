/**
 * Renders the events of a conversation as the messages that a model gets. The code is pure: a
 * worker calls it to build a request, and a coordinator calls it to show the same request later. A
 * *reader* is the agent and the model for which the events are rendered. Three rules hold:
 *
 * - M1: An event always gives the same reader the same messages. So between two summaries the
 *   prompt only grows at its end, and the provider's prompt cache stays valid.
 * - M2: The agent and the model that made a round get it back unchanged. All other readers get it
 *   without the data that only the original provider can read.
 * - M3: Only Triad can write the tag of a note (notes.ts).
 */
import { CLUSTER_VOICE, type DecodedEvent } from "./event-messages.ts";
import { createLinkLines, withFileLines } from "./file-lines.ts";
import { applyOmissions, findOmissions, type LeftOutReader } from "./left-out.ts";
import {
  type ConversationMessage,
  findParts,
  joinTextParts,
  type SummaryPart,
  type TriadPart,
} from "./message.ts";
import { createNote, escapeNoteTags, type PromptMessage } from "./notes.ts";
import { omitRefusedThoughts } from "./refused-thoughts.ts";
import { renderForeignRound, renderOwnRound } from "./round-forms.ts";

export interface Reader extends LeftOutReader {
  readonly agent: string;
  /** The reader's task, if an agent has called it. */
  readonly called?: string | undefined;
  /** By the number of an event that is too long: how many characters of each text are shown. */
  readonly cuts?: Readonly<Record<number, number>> | undefined;
}

/** What a reader gets of one event. */
export interface Piece {
  readonly seq: number;
  readonly messages: readonly PromptMessage[];
  /** It differs from the stored event. */
  readonly isChanged?: boolean;
}

const RESUME_NOTE = createNote("The work on an earlier message goes on.");

/** @param events oldest first, from the first one that the newest summary does not cover */
export function renderEvents(events: readonly DecodedEvent[], reader: Reader): readonly Piece[] {
  const refusedTasks = new Set(
    events.flatMap((entry) => (getEnding(entry) === "refused" ? [entry.task] : [])),
  );
  // Tools may have run before an agent's own guardrails refused the message.
  const visibleEvents = events.filter(
    (entry) =>
      (!refusedTasks.has(entry.task) || entry.type === "round") && getSummary(entry) === undefined,
  );
  const entries = applyOmissions(
    omitRefusedThoughts(applyRewrites(visibleEvents, reader), events, reader),
    findOmissions(events, reader),
    reader,
  );
  const originalEvents = entries === visibleEvents ? undefined : new Set(visibleEvents);
  const historyTraits = {
    isShared: isShared(events),
    // The provider requires a reasoning field in every assistant message.
    reasons:
      /deepseek/i.test(reader.model ?? "") ||
      entries.some((entry) => hasPlainTextReasoning(entry, reader)),
  };
  const pieces = entries.flatMap((entry, i) => {
    const messages = renderEvent(entry, entries[i - 1], entries[i + 1], reader, historyTraits);
    return messages.length === 0
      ? []
      : [{ seq: entry.seq, messages, isChanged: originalEvents?.has(entry) === false }];
  });
  // A retried task comes after the answer to a later message. Providers reject a history that ends
  // with an answer, or continue it.
  const last = entries.at(-1);
  return last?.type === "ended"
    ? [...pieces, { seq: last.seq + 1, messages: [RESUME_NOTE] }]
    : pieces;
}

/**
 * Replaces the users' messages with the texts that this agent's own guardrails have made of them.
 */
function applyRewrites(
  entries: readonly DecodedEvent[],
  { agent }: Reader,
): readonly DecodedEvent[] {
  const texts = new Map<string, string>();
  for (const entry of entries) {
    const part = getLastPart(entry);
    if (part?.type === "checked" && part.text !== undefined && entry.by === agent)
      texts.set(entry.task, part.text);
  }
  if (texts.size === 0) return entries;
  return entries.map((entry) => {
    const text = entry.type === "opened" ? texts.get(entry.task) : undefined;
    if (text === undefined) return entry;
    const messages = entry.messages.map((one) => ({
      ...one,
      parts: [{ type: "text", text } as const, ...findParts([one], "file")],
    }));
    return { ...entry, messages };
  });
}

const getLastPart = ({
  messages,
}: DecodedEvent): ConversationMessage["parts"][number] | undefined => messages.at(-1)?.parts.at(-1);

function getEnding(
  entry: DecodedEvent | undefined,
): Extract<TriadPart, { type: "ended" }>["how"] | undefined {
  const part = entry && getLastPart(entry);
  return part?.type === "ended" ? part.how : undefined;
}

export function getSummary(entry: DecodedEvent): SummaryPart | undefined {
  const part = getLastPart(entry);
  return part?.type === "summary" ? part : undefined;
}

/** Whether several users have written. */
export function isShared(entries: readonly DecodedEvent[]): boolean {
  const users = new Set<string>();
  for (const entry of entries) {
    const user = entry.messages[0]?.user;
    if (getSummary(entry)?.isShared === true || (user !== undefined && users.add(user).size > 1))
      return true;
  }
  return false;
}

/**
 * DeepSeek and others send their reasoning as a plain text, and then want that field in every
 * earlier answer.
 */
function hasPlainTextReasoning({ messages }: DecodedEvent, { model }: Reader): boolean {
  const promptMessage = messages.find(({ role }) => role === "assistant");
  return (
    promptMessage?.model !== undefined &&
    promptMessage.model === model &&
    promptMessage.parts.some(
      (part) => part.type === "reasoning" && part.providerOptions === undefined,
    )
  );
}

export const isReadersRound = (
  { type, by, messages }: DecodedEvent,
  { agent, model }: Pick<Reader, "agent" | "model">,
): boolean =>
  type === "round" && by === agent && model !== undefined && messages[0]?.model === model;

const isSameStep = (round: DecodedEvent | undefined, output: DecodedEvent | undefined): boolean =>
  round?.type === "round" &&
  output?.type === "step" &&
  round.task === output.task &&
  round.step === output.step;

/** Caches the rendering of each event (M1), so that its digest and its size can be cached too. */
const renderCache = new WeakMap<
  DecodedEvent,
  { readonly key: string; readonly messages: readonly PromptMessage[] }
>();

/**
 * Renders one event. The neighbours matter because a step's output may repeat the text of the round
 * before it, and is the task's answer only if the task's end follows it.
 */
function renderEvent(
  entry: DecodedEvent,
  previous: DecodedEvent | undefined,
  next: DecodedEvent | undefined,
  reader: Reader,
  historyTraits: { readonly isShared: boolean; readonly reasons: boolean },
): readonly PromptMessage[] {
  const lengthMax = reader.cuts?.[entry.seq];
  // The cache key covers the reader, and what the rendering uses of the neighbouring events.
  const key = `${reader.agent} ${reader.model} ${reader.called} ${lengthMax} ${historyTraits.isShared} ${historyTraits.reasons} ${previous?.seq} ${previous && isReadersRound(previous, reader)} ${isSameStep(entry, next)} ${getEnding(next)}`;
  const cached = renderCache.get(entry);
  if (cached?.key === key) return cached.messages;
  const cut = (text: string): string => truncateText(text, lengthMax);
  let messages =
    entry.type === "round"
      ? renderRound(entry, previous, next, reader, cut)
      : renderPlainEvent(entry, previous, next, reader, historyTraits.isShared, cut);
  // An answer without a round is a plain text of its agent's only model.
  const isPlain =
    entry.type === "step" &&
    entry.by === reader.agent &&
    previous !== undefined &&
    !isSameStep(previous, entry);
  if (historyTraits.reasons && !isReadersRound(entry, reader) && !isPlain)
    messages = messages.map(withEmptyReasoning);
  const notes = [
    ...findParts(entry.messages, "repeated"),
    ...(entry.type === "round" ? findParts(entry.messages, "note") : []),
  ];
  messages = [
    ...messages,
    ...notes.flatMap(({ text }) => (text === undefined ? [] : [createNote(text)])),
  ];
  // An agent's event directly after a task's end belongs to an earlier task that has resumed.
  if (
    messages.length > 0 &&
    previous?.type === "ended" &&
    entry.step > 0 &&
    entry.by !== CLUSTER_VOICE
  )
    messages = [RESUME_NOTE, ...messages];
  renderCache.set(entry, { key, messages });
  return messages;
}

export function truncateText(text: string, lengthMax: number = Number.POSITIVE_INFINITY): string {
  return text.length <= lengthMax
    ? text
    : `${text.slice(0, lengthMax).toWellFormed()}… [${text.length - lengthMax} more characters are not shown]`;
}

const withEmptyReasoning = (message: PromptMessage): PromptMessage =>
  message.role === "assistant"
    ? { ...message, providerOptions: { openaiCompatible: { reasoning_content: "" } } }
    : message;

type Truncate = (text: string) => string;

/**
 * Renders a round unchanged for the reader that made it, and in a portable form for others (M2).
 */
function renderRound(
  entry: DecodedEvent,
  previous: DecodedEvent | undefined,
  next: DecodedEvent | undefined,
  reader: Reader,
  cut: Truncate,
): readonly PromptMessage[] {
  const { seq, messages } = entry;
  if (isReadersRound(entry, reader)) return renderOwnRound(messages);
  const lastPart = getLastPart(entry);
  const isAnswer = isSameStep(entry, next) && lastPart?.type !== "handoff";
  const open = findParts(previous?.messages ?? [], "tool-call").filter(
    ({ providerExecuted }) => providerExecuted === true,
  );
  const rendered = renderForeignRound(messages, {
    seq,
    hasWords: lastPart?.type !== "again" && !isAnswer,
    open,
    cut,
  });
  // A model does not know its agent's name.
  if (lastPart?.type === "handoff" && (lastPart.agents ?? [lastPart.to]).includes(reader.agent))
    return [
      ...rendered,
      createNote(`You are ${lastPart.to}. Go on with the user's message above.`),
    ];
  // Another model's turn was paused. A history must not end with an answer.
  return rendered.at(-1)?.role === "assistant" && !isAnswer
    ? [...rendered, createNote("Go on.")]
    : rendered;
}

/**
 * Renders an event that is not a round. A user's message gets the role `user`, and what was said to
 * the user gets the role `assistant`. Any other text, such as an agent's output before a hand-off,
 * is quoted in a note.
 */
function renderPlainEvent(
  entry: DecodedEvent,
  previous: DecodedEvent | undefined,
  next: DecodedEvent | undefined,
  reader: Reader,
  hasSpeakers: boolean,
  cut: Truncate,
): readonly PromptMessage[] {
  const { seq, type, by, step, task, messages } = entry;
  if (type === "ended" || by === CLUSTER_VOICE) {
    const notes = messages
      .flatMap(({ parts }) => parts)
      .flatMap((part) =>
        part.type === "note" ? [cut(part.text)] : part.type === "ended" ? describeEnding(part) : [],
      );
    const stopped = messages.some(({ isStopped }) => isStopped)
      ? ["The answer above was stopped at this point."]
      : [];
    return [
      ...renderForeignRound(messages, { seq, hasWords: true, open: [], cut }),
      ...[...stopped, ...notes].map(createNote),
    ];
  }
  const [message] = messages;
  if (message === undefined) return [];
  const text = cut(joinTextParts(messages));
  if (message.role === "user") {
    const files = findParts(messages, "file").flatMap(({ file }) => file ?? []);
    const promptMessage: PromptMessage = {
      role: "user",
      content:
        createLinkLines(findParts(messages, "file")) + withFileLines(escapeNoteTags(text), files),
    };
    if (type === "opened" && task === reader.called)
      return [
        createNote("Another agent gives you the next message, and gets your answer."),
        promptMessage,
      ];
    const speaker =
      message.user === undefined ? "a user without a name" : JSON.stringify(message.user);
    return hasSpeakers
      ? [createNote(`The next message is from ${speaker}.`), promptMessage]
      : [promptMessage];
  }
  const isAnswer = type === "step" && getEnding(next) === "completed";
  const isInRound =
    previous !== undefined &&
    isSameStep(previous, entry) &&
    isReadersRound(previous, reader) &&
    previous.messages.at(-1)?.role !== "tool";
  // The reader's own round, just before this event, already contains the answer.
  if (isAnswer && isInRound) return [];
  // An answer to the user, a question in the chat, or an answer in the history that a chat client
  // has sent.
  if (isAnswer || (type === "observed" && (step > 0 || by === "assistant")))
    return [{ role: "assistant", content: escapeNoteTags(text) }];
  return [createNote(`${by} said: ${JSON.stringify(text)}`)];
}

/** Only an early end gets a note. After an interruption, the newer message explains it. */
const describeEnding = ({ how, text }: Extract<TriadPart, { type: "ended" }>): readonly string[] =>
  how === "early" ? [`The work on a message above ended early (${text}).`] : [];
