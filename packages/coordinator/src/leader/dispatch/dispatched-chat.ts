/**
 * The request of a chat agent has the whole chat, as a list of spans of stored text. A worker keeps
 * the last request of each chat (core/transcript/kept-chats.ts), so a dispatch only has the spans
 * that this request lacked. If the worker no longer has it, the dispatch is sent again, complete.
 */
import type { DispatchBody } from "@triad/protocol";
import { type ChatAgentRequest, type ChatSpan, PACK_BYTES_MAX } from "@triad/protocol/internal";
import { listChatSpans } from "../../rules/state/features/chats/chat-agents.ts";
import { findTaskChat } from "../../rules/state/features/chats/chat-store.ts";
import type { InputRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** A request that a worker has been sent. */
export interface SentChat {
  readonly fence: number;
  readonly task: string;
  /** Tells the task from a later one with the same id, after the chat was deleted. */
  readonly openedAt: number;
}

/**
 * Tells the worker to insert the spans [from, to) of its cached request before the new span at
 * index `at`.
 */
type CachedSpanRange = NonNullable<DispatchBody["keptSpans"]>["runs"][number];

/** Size of a span in a worker besides its text. */
const SPAN_BYTES = 64;

/** @param sent the request that the worker is expected to have */
export function buildChatFields(
  tx: StateReader,
  task: TaskRecord,
  { chatRequest }: InputRecord,
  sent?: SentChat,
): Pick<DispatchBody, "chat" | "keptSpans"> {
  if (chatRequest === undefined) return {};
  const cachedPositions = indexSentSpans(tx, sent);
  const newSpans: ChatSpan[] = [];
  const runs: CachedSpanRange[] = [];
  for (const span of chatRequest.spans) {
    const position = cachedPositions.get(identifySpan(task, span));
    const lastRun = runs.at(-1);
    if (position === undefined) newSpans.push(span);
    else if (lastRun?.at === newSpans.length && lastRun.to === position)
      runs[runs.length - 1] = { ...lastRun, to: position + 1 };
    else runs.push({ at: newSpans.length, from: position, to: position + 1 });
  }

  const spans = listChatSpans(tx, task, { ...chatRequest, spans: newSpans });
  if (spans === undefined) return {};
  return {
    chat: { id: findTaskChat(tx, task)?.id ?? task.conversation, spans },
    ...(sent !== undefined && runs.length > 0 && { keptSpans: { fence: sent.fence, runs } }),
  };
}

/** What a worker needs at most to keep the request. Of a large pack, it keeps only the reference. */
export const estimateKeptBytes = ({ spans }: ChatAgentRequest): number =>
  spans.reduce((sum, { from, to }) => sum + SPAN_BYTES + Math.min(to - from, PACK_BYTES_MAX), 0);

/**
 * A span is a range in a pack, a block of stored text. `place` is the position in the conversation
 * of the task that stores the pack, and 0 means the request's own task.
 */
const identifySpan = (task: TaskRecord, { place, pack, from, to }: ChatSpan): string =>
  `${place === 0 ? task.place : place} ${pack} ${from} ${to}`;

function indexSentSpans(tx: StateReader, sent: SentChat | undefined): ReadonlyMap<string, number> {
  const task = sent && tx.task(sent.task);
  if (task === undefined || task.openedAt !== sent?.openedAt) return new Map();
  const spans = tx.input(task.id)?.chatRequest?.spans ?? [];
  return new Map(spans.map((span, position) => [identifySpan(task, span), position]));
}
