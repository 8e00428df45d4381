/**
 * Joins the rendered events of a history (prompt.ts) into the messages of one model request. A
 * worker selects the events that fit into the request, and records that selection. With it, the
 * same request can be rebuilt and shown later.
 */
import type { DecodedEvent } from "./event-messages.ts";
import { withFileLines } from "./file-lines.ts";
import { findOmissions } from "./left-out.ts";
import type { SummaryPart } from "./message.ts";
import { createNote, escapeNoteTags, type PromptMessage } from "./notes.ts";
import { getSummary, type Piece, type Reader, truncateText } from "./prompt.ts";

/** Which part of a conversation a request contains. */
export interface Selection extends Reader {
  /** The first and the last event of the history. */
  readonly from: number;
  readonly to: number;
  /** The user whose private parts the request contains. */
  readonly user?: string | undefined;
  /** The tasks that the reader has steered. Only set if a route has hidden events. */
  readonly steered?: readonly string[] | undefined;
  /** Earlier events are missing, and no summary covers them. */
  readonly isCut?: true | undefined;
  /** Set if the model is asked for a summary: the first event that it does not cover. */
  readonly summaryUpTo?: number | undefined;
  /** A summary has failed, so the model is asked for a short one. */
  readonly isShort?: true | undefined;
  /** For each note about a change of the user's memory: the event that it follows. */
  readonly memoryNotes?: readonly number[] | undefined;
}

/** Tells a model that the user's memory has changed. */
export interface MemoryNote {
  /** The event that it follows. With 0, it follows the opening. */
  readonly after: number;
  readonly text: string;
}

const NOT_SHOWN = "Earlier messages are not shown.";
const OMITTED_CALLS =
  "These calls of this conversation are not shown in full. Some may have been for the user's latest message";
export const SUM_UP: string =
  "Sum up the conversation above for yourself, because you will no longer see it: what the user wants, what was done and found, " +
  "with all names, numbers and ids that may be needed again, and what is left to do. Write only the summary.";

const SHORTER = " Use at most 200 words, and call no tool.";

/** The newest summary, with its event. */
export function findNewestSummary(
  entries: readonly DecodedEvent[],
): (SummaryPart & Pick<DecodedEvent, "seq" | "task">) | undefined {
  const entry = entries.findLast((one) => getSummary(one) !== undefined);
  const part = entry && getSummary(entry);
  return part && { ...part, seq: entry.seq, task: entry.task };
}

/**
 * Returns the messages that come before the events, such as the summary.
 * @param userMemory what is remembered about the user, as text
 */
export function renderOpening(
  userMemory: string | undefined,
  entries: readonly DecodedEvent[],
  selection: Selection,
): readonly PromptMessage[] {
  const summary = findNewestSummary(entries);
  const isLeftOut = isOpeningLeftOut(entries, selection, summary);
  const lengthMax = summary && selection.cuts?.[summary.seq];
  const notes = isLeftOut
    ? []
    : [userMemory, summary && truncateText(summary.text, lengthMax), selection.isCut && NOT_SHOWN];
  const opening = notes.filter((text) => text !== undefined).map(createNote);
  const calls = selection.omittedCalls?.summary
    ? [createNote(`${OMITTED_CALLS}: ${selection.omittedCalls.summary}.`)]
    : [];
  // A summary carries its task's message (`request`). That message is repeated here, unless the
  // events still have it, or it belongs to another task and the summary was omitted or truncated.
  if (
    summary?.request === undefined ||
    entries.some(({ type, task }) => type === "opened" && task === summary.task) ||
    (summary.task !== selection.task && (isLeftOut || lengthMax !== undefined))
  )
    return [...opening, ...calls];
  if (summary.isNote) return [...opening, ...calls, createNote(summary.request)];
  return [
    ...opening,
    ...calls,
    { role: "user", content: withFileLines(escapeNoteTags(summary.request), summary.files) },
  ];
}

/** In an omission (left-out.ts), event 0 stands for the summary and the user's memory. */
function isOpeningLeftOut(
  entries: readonly DecodedEvent[],
  selection: Selection,
  summary: Pick<DecodedEvent, "seq"> | undefined,
): boolean {
  const summarySeq = summary?.seq ?? 0;
  return findOmissions(entries, selection).some(({ from, seq }) => from === 0 && seq > summarySeq);
}

/** Returns the pieces with each note at its position. */
export function insertMemoryNotes(
  pieces: readonly Piece[],
  notes: readonly MemoryNote[],
  entries: readonly DecodedEvent[],
  selection: Selection,
): readonly Piece[] {
  if (notes.length === 0 || isOpeningLeftOut(entries, selection, findNewestSummary(entries)))
    return pieces;
  const notePieces = notes.map(({ after, text }) => ({ seq: after, messages: [createNote(text)] }));
  return [...pieces, ...notePieces].sort((a, b) => a.seq - b.seq);
}

/**
 * Returns the messages of a request. A request for a summary begins like the previous request, so
 * that the provider's prompt cache serves it.
 */
export function buildPrompt(
  opening: readonly PromptMessage[],
  pieces: readonly Piece[],
  { summaryUpTo, isShort }: Pick<Selection, "summaryUpTo" | "isShort">,
): PromptMessage[] {
  const summaryRequest = { messages: [createNote(isShort === true ? SUM_UP + SHORTER : SUM_UP)] };
  const includedPieces =
    summaryUpTo === undefined
      ? pieces
      : [...pieces.filter(({ seq }) => seq < summaryUpTo), summaryRequest];
  return mergeUserMessages(
    dropUnmatchedCalls([...opening, ...includedPieces.flatMap(({ messages }) => messages)]),
  );
}

/** Some providers reject two user messages in a row, or a history that the user does not begin. */
function mergeUserMessages(messages: readonly PromptMessage[]): PromptMessage[] {
  const merged: PromptMessage[] = [];
  for (const message of messages) {
    const last = merged.at(-1);
    if (last === undefined && message.role !== "user") merged.push(createNote(NOT_SHOWN));
    if (last?.role === "user" && message.role === "user")
      merged[merged.length - 1] = {
        role: "user",
        content: `${last.content}\n\n${message.content}`,
      };
    // A route's text and the call after it are events of their own.
    else if (
      last?.role === "assistant" &&
      typeof last.content === "string" &&
      typeof message.content !== "string" &&
      message.content[0]?.type === "tool-call"
    )
      merged[merged.length - 1] = {
        ...message,
        content: [{ type: "text", text: last.content }, ...message.content],
      } as PromptMessage;
    else merged.push(message);
  }
  return merged;
}

/**
 * Removes calls of a provider's own tools that lack their result, and results that lack their call.
 * Such a call may be without a result only while the model's turn continues. Steering, a
 * cancellation or a summary can separate the two.
 */
function dropUnmatchedCalls(messages: readonly PromptMessage[]): readonly PromptMessage[] {
  const pendingCalls = new Map<string | undefined, object>();
  const answered = new Set<string | undefined>();
  const unmatched = new Set<object>();
  for (const { role, content } of messages) {
    const parts = typeof content === "string" || role === "tool" ? [] : content;
    // Only the results of the agent's own tools, and the model's own next answer, keep a turn open.
    if (typeof content === "string") {
      for (const call of pendingCalls.values()) unmatched.add(call);
      pendingCalls.clear();
    }
    for (const part of parts) {
      if (part.type === "tool-call" && part.providerExecuted === true)
        pendingCalls.set(part.toolCallId, part);
      else if (part.type === "tool-result" && pendingCalls.delete(part.toolCallId))
        answered.add(part.toolCallId);
      // A call may have several results, such as a partial picture and the whole one.
      else if (part.type === "tool-result" && !answered.has(part.toolCallId)) unmatched.add(part);
    }
  }
  if (unmatched.size === 0) return messages;
  return messages.flatMap((message) => {
    if (typeof message.content === "string" || !message.content.some((part) => unmatched.has(part)))
      return [message];
    // Reasoning may be bound to the parts beside it.
    const content = message.content.filter(
      (part) => !unmatched.has(part) && !(part.type === "reasoning" && "providerOptions" in part),
    );
    return content.length === 0 ? [] : [{ ...message, content } as PromptMessage];
  });
}
