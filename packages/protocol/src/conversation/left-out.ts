/**
 * Leaves parts of a history out of a model's prompt. If a provider rejects a request because of
 * some of its events, the conversation stores a *mark* (a `left-out` part). The mark says which
 * events that model no longer gets, or gets without their files or contents. Two rules limit this:
 *
 * - L1: The message of the running task always stays, and so do its calls. A note names the calls
 *   that are left out (omitted-calls.ts). So a model does not repeat a call such as a payment.
 * - L2: L1 also keeps applying to the task that made the mark, because the provider has accepted
 *   that task's request with its message and its calls.
 */
import { CLUSTER_VOICE, type DecodedEvent } from "./event-messages.ts";
import { filesIn } from "./file-lines.ts";
import {
  type ConversationMessage,
  findParts,
  type LeftOut,
  type MessagePart,
  type ToolOutput,
} from "./message.ts";
import type { OmittedCalls } from "./omitted-calls.ts";

export interface LeftOutReader {
  readonly model: string | undefined;
  /** The running task. */
  readonly task?: string | undefined;
  /** What this request leaves out, besides what the conversation has marked. */
  readonly leftOut?: readonly LeftOut[] | undefined;
  /** The events up to this number are sent without their reasoning. */
  readonly thoughtsUpTo?: number | undefined;
  readonly omittedCalls?: OmittedCalls | undefined;
}

interface Mark extends LeftOut {
  /** The event and the task that made the mark. */
  readonly seq: number;
  readonly task: string | undefined;
}

/** Finds the stored marks. They are always in the first message of a round. */
export function* findLeftOutParts(entries: readonly DecodedEvent[]): Generator<{
  readonly entry: DecodedEvent;
  readonly model: string | undefined;
  readonly part: Extract<MessagePart, { type: "left-out" }>;
}> {
  for (const entry of entries) {
    if (entry.type !== "round" || entry.messages[0]?.role !== "triad") continue;
    for (const message of entry.messages)
      for (const part of findParts([message], "left-out"))
        yield { entry, model: message.model, part };
  }
}

export function findOmissions(
  entries: readonly DecodedEvent[],
  { model, task, leftOut = [] }: LeftOutReader,
): readonly Mark[] {
  const stored = [...findLeftOutParts(entries)].filter((one) => one.model === model);
  return [
    ...stored.flatMap(({ entry, part }) =>
      part.events.map((events) => ({ ...events, seq: entry.seq, task: entry.task })),
    ),
    ...leftOut.map((events) => ({ ...events, seq: Number.POSITIVE_INFINITY, task })),
  ];
}

/** How much of an event is left out, from nothing to everything. */
const LEVELS = [undefined, "files", "contents", "all"] as const;
/** The placeholder that release 0.7.0 has sent, which did not know the states of calls. */
const NO_RESULT = "[This call was made, so don't repeat it. Its result could not be sent to you.]";
const NO_FILE =
  "[A picture or file could not be sent to you. Say so if the user needs its content.]";
const NO_MESSAGES: readonly ConversationMessage[] = [
  {
    role: "triad",
    by: CLUSTER_VOICE,
    parts: [
      {
        type: "note",
        text: "Some messages are not shown here, because they could not be sent to you.",
      },
    ],
  },
];

/** A cache, so that a reduced entry stays the same object while the same parts are left out. */
const reducedEntries = new WeakMap<
  DecodedEvent,
  { readonly level: number; readonly calls: OmittedCalls | undefined; readonly entry: DecodedEvent }
>();

/** Applies the strictest mark to each event. Consecutive hidden events share one placeholder. */
export function applyOmissions(
  entries: readonly DecodedEvent[],
  marks: readonly Mark[],
  { task, omittedCalls: calls }: LeftOutReader,
): readonly DecodedEvent[] {
  if (marks.length === 0) return entries;
  let isHiding = false;
  return entries.flatMap((entry) => {
    const level = marks.reduce(
      (most, mark) => Math.max(most, getOmissionLevel(entry, mark, task)),
      0,
    );
    let cached = reducedEntries.get(entry);
    if (cached?.level !== level || cached.calls !== calls) {
      cached = {
        level,
        calls,
        entry: level === 0 ? entry : reduceEvent(entry, LEVELS[level], calls),
      };
      reducedEntries.set(entry, cached);
    }
    const wasHiding = isHiding;
    isHiding = cached.entry.messages === NO_MESSAGES;
    return wasHiding && isHiding ? [] : [cached.entry];
  });
}

/** Returns how much a mark leaves out of an event, as an index of `LEVELS`. Applies L1 and L2. */
function getOmissionLevel(
  { seq, type, task }: DecodedEvent,
  mark: Mark,
  runningTask: string | undefined,
): number {
  if (seq < mark.from || seq > mark.to) return 0;
  const level = LEVELS.indexOf(mark.what);
  if (task !== runningTask && task !== mark.task) return level;
  return type === "opened" ? 0 : Math.min(level, LEVELS.indexOf("contents"));
}

/**
 * Returns the event without the parts that `what` names. A changed message loses its `model`, so it
 * is sent like a message of another model: without reasoning, whose signature is valid only for the
 * unchanged message.
 */
function reduceEvent(
  entry: DecodedEvent,
  what: LeftOut["what"] | undefined,
  calls: OmittedCalls | undefined,
): DecodedEvent {
  const isHidden =
    what === "all" || (what === "contents" && findParts(entry.messages, "tool-call").length === 0);
  if (isHidden) return { ...entry, type: "observed", by: CLUSTER_VOICE, messages: NO_MESSAGES };
  const reducePart = (part: MessagePart): readonly MessagePart[] =>
    what === "files" ? withoutFile(part) : withoutContent(part, entry.seq, calls);
  if (entry.messages.every(({ parts }) => parts.every((part) => reducePart(part)[0] === part)))
    return entry;
  return {
    ...entry,
    messages: entry.messages.map(({ model: _, parts, ...message }) => ({
      ...message,
      parts: parts.flatMap(reducePart),
    })),
  };
}

const asText = ({ type }: ToolOutput, value: string): ToolOutput => ({
  type: type.startsWith("error") ? "error-text" : "text",
  value,
});

function withoutContent(
  part: MessagePart,
  seq: number,
  calls: OmittedCalls | undefined,
): readonly MessagePart[] {
  if (part.type !== "tool-result")
    return part.type === "text" || part.type === "file" ? [] : [part];
  const key = `${seq} ${part.toolName}`;
  const state =
    calls?.states[key] ??
    calls?.states[`${key} ${part.toolCallId}`] ??
    (part.output.type.startsWith("error") ? "ended with an error" : "ended") +
      ", unless a note says more";
  const advice = state === "done" ? ", so don't repeat it" : "";
  const note = `[The state of this call: ${state}${advice}. Its result could not be sent to you.]`;
  return [{ ...part, output: asText(part.output, calls === undefined ? NO_RESULT : note) }];
}

function withoutFile(part: MessagePart): readonly MessagePart[] {
  if (part.type === "file") return [{ type: "text", text: ` ${NO_FILE}` }];
  if (part.type !== "tool-result") return [part];
  const { type, value } = part.output;
  if (type !== "content" || !Array.isArray(value))
    return filesIn(value).length === 0
      ? [part]
      : [{ ...part, output: asText(part.output, `${JSON.stringify(value)}\n${NO_FILE}`) }];
  const pieces = value as readonly { readonly type: string; readonly text?: string }[];
  if (pieces.every((piece) => piece.type === "text")) return [part];
  return [
    { ...part, output: asText(part.output, pieces.map(({ text = NO_FILE }) => text).join("\n")) },
  ];
}
