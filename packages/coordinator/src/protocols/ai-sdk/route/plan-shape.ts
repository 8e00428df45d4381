/**
 * Plans how to reshape a conversation so that the model reads the history that a route has passed:
 * which events to hide, and which to append or import. shaped-history.ts carries the plan out.
 * Events stay in place as long as their order matches, so a chat that only grows keeps its summary
 * and the provider's prompt cache.
 */

import { findParts, type ImportedMessage, limits, TriadError } from "@triad/protocol";
import type { EventRange, HistoryShape } from "@triad/protocol/internal";
import { countEventBytes } from "../../../rules/state/conversations/copied-events.ts";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { EventRecord } from "../../../rules/state/records/event-record.ts";
import { hasInputGuardrails } from "../../../rules/state/store/guardrail-state.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { isBackgroundId } from "../../chats/background-questions.ts";
import type { StoredChat } from "../stored/stored-chat.ts";
import type { SentMessage } from "../ui-messages.ts";
import { ChatEvents, readMessages } from "./chat-events.ts";
import type { RoutePosition } from "./known-messages.ts";
import { importPieces } from "./pieces.ts";
import { WantedHistory } from "./wanted-history.ts";

export interface ShapePlan {
  readonly shape: HistoryShape;
  readonly imported: readonly ImportedMessage[];
  /** Describes whatever the model does not get in the form in which the route has passed it. */
  readonly warnings: readonly string[];
}

/** A recorded event, which has a `seq`, or a message to import, which has `shown`. */
type Item = EventRecord | ImportedMessage;

/**
 * @param upTo the last event that the new task's conversation has now
 * @throws TriadError TRIAD_BODY_TOO_LARGE
 */
export async function planShape(
  ports: AdapterPorts,
  chat: StoredChat,
  messages: readonly SentMessage[],
  position: RoutePosition,
  upTo: number,
): Promise<ShapePlan> {
  const { state } = ports;
  const { after } = position;
  const events = await ChatEvents.read(ports, after?.conversation ?? "", upTo);
  const wanted = new WantedHistory(ports, chat, events);
  const { warnings } = wanted;
  const history = messages.slice(0, -1).map(omitBackgroundQuestions);
  const items = importPieces(await wanted.collect(history, position), {
    stored: events.byKey,
    hasGuardrails: hasInputGuardrails(state),
    isShown: after === undefined,
    warnings,
  });

  const note = await wanted.findCorrectingNote();
  const { kept: keptSeqs, rest: toAppend } = alignItems(items, events, note?.seq);
  await keepSummaries(ports, events, keptSeqs, toAppend);
  const hidden = listHiddenRanges(events, keptSeqs);
  const bytes = toAppend.reduce(
    (sum, item) => sum + ("seq" in item ? countEventBytes(item) : 0),
    0,
  );
  if (
    Math.max(toAppend.length, hidden.length) > limits.SHAPED_EVENTS_MAX ||
    bytes > limits.SHAPED_BYTES_MAX
  )
    throw new TriadError(
      "TRIAD_BODY_TOO_LARGE",
      `At most ${limits.SHAPED_EVENTS_MAX} events with ${limits.SHAPED_BYTES_MAX} bytes may follow a changed message. Pass fewer messages.`,
    );
  const tasks = [...chat.path(after)]
    // The route can't have passed a report that is still open, so it has not removed it.
    .filter((task) => !isReport(task) || task.phase === "ended")
    .map(({ id }) => ({ task: id, removed: wanted.listRemoved(id) }))
    .filter(
      ({ task, removed }) => removed.join() !== (readChatMessage(state, task).removed ?? []).join(),
    );
  return {
    shape: {
      upTo,
      hidden,
      appended: toAppend.map((item) => ("seq" in item ? item.seq : "imported")),
      tasks: tasks.slice(0, limits.SHAPED_EVENTS_MAX),
    },
    imported: toAppend.filter((item) => "shown" in item),
    warnings,
  };
}

/** They look like calls, but are no part of the answer that they follow. */
const omitBackgroundQuestions = (message: SentMessage): SentMessage => ({
  ...message,
  parts: message.parts.filter(({ toolCallId }) => !isBackgroundId(toolCallId)),
});

/**
 * Returns the `seq` of each event that stays in place, and the items to append after them.
 * @param notesFrom the notes from this event on are needed in any case
 */
function alignItems(
  items: readonly Item[],
  events: ChatEvents,
  notesFrom: number = Number.POSITIVE_INFINITY,
): { readonly kept: Set<number>; readonly rest: readonly Item[] } {
  const { shown: visibleEvents } = events;
  const kept = new Set<number>();
  let next = 0;
  let lastKept = 0;
  for (const item of items) {
    if (!("seq" in item)) break;
    const id = events.identify(item);
    while (
      next < visibleEvents.length &&
      events.identify(visibleEvents[next] as EventRecord) !== id
    )
      next++;
    const match = visibleEvents[next++];
    if (match === undefined) break;
    kept.add(match.seq);
    lastKept = match.seq;
  }
  const rest = items.slice(kept.size);

  // Keeps Triad's notes from just before the first wanted event on. A note either corrects the
  // calls before it, or tells the model what the edited message after it has replaced.
  const first = items.reduce(
    (least, item) => Math.min(least, "seq" in item ? item.seq : least),
    Number.POSITIVE_INFINITY,
  );
  const notes = events.notes.filter(({ seq }) => seq >= Math.min(first - 1, notesFrom));

  // A note may also correct an older note. So if one note moves to the end, all newer notes move
  // too.
  let notesKept = 0;
  for (const { seq, copyOf = seq } of visibleEvents) {
    const mayStay = rest.length === 0 || seq < lastKept;
    if (mayStay && copyOf === notes[notesKept]?.seq) {
      kept.add(seq);
      notesKept++;
    }
  }
  return { kept, rest: [...rest, ...notes.slice(notesKept)] };
}

/**
 * Keeps a summary if all events that it covers stay. A summary also contains its task's message, so
 * that message must stay too.
 */
async function keepSummaries(
  ports: AdapterPorts,
  events: ChatEvents,
  keptSeqs: Set<number>,
  toAppend: readonly Item[],
): Promise<void> {
  const firstRemoved =
    events.shown.find(({ seq }) => !keptSeqs.has(seq))?.seq ?? Number.POSITIVE_INFINITY;
  const staying = [...events.shown.filter(({ seq }) => keptSeqs.has(seq)), ...toAppend];
  const tasks = new Set(
    staying.flatMap((item) => ("seq" in item && item.type === "opened" ? item.task : [])),
  );
  for (const summary of events.summaries) {
    const [{ from = summary.seq } = {}] = findParts(await readMessages(ports, summary), "summary");
    if (from <= firstRemoved && tasks.has(summary.task)) keptSeqs.add(summary.seq);
  }
}

/**
 * Returns the ranges of events to hide. Each range spans the whole gap between two events that
 * stay, so that there are few ranges.
 */
function listHiddenRanges(
  { shown, summaries, all }: ChatEvents,
  keptSeqs: ReadonlySet<number>,
): readonly EventRange[] {
  const ranges: EventRange[] = [];
  let from = 1;
  let isInHiddenRange = false;
  for (const { seq } of [...shown, ...summaries].sort((a, b) => a.seq - b.seq)) {
    if (keptSeqs.has(seq) && isInHiddenRange) ranges.push([from, seq - 1]);
    isInHiddenRange = !keptSeqs.has(seq);
    if (!isInHiddenRange) from = seq + 1;
  }
  return isInHiddenRange ? [...ranges, [from, all.length]] : ranges;
}
