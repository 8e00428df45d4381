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
import type { EventRecord } from "../../../rules/state/records/event-record.ts";
import { hasInputGuardrails } from "../../../rules/state/store/guardrail-state.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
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
  const items = importPieces(await wanted.collect(messages.slice(0, -1), position), {
    stored: events.byKey,
    hasGuardrails: hasInputGuardrails(state),
    isShown: after === undefined,
    warnings,
  });

  const { kept, rest } = alignItems(items, events);
  await keepSummaries(ports, events, kept, rest);
  const hidden = listHiddenRanges(events, kept);
  const bytes = rest.reduce((sum, item) => sum + ("seq" in item ? countEventBytes(item) : 0), 0);
  if (
    Math.max(rest.length, hidden.length) > limits.SHAPED_EVENTS_MAX ||
    bytes > limits.SHAPED_BYTES_MAX
  )
    throw new TriadError(
      "TRIAD_BODY_TOO_LARGE",
      `At most ${limits.SHAPED_EVENTS_MAX} events with ${limits.SHAPED_BYTES_MAX} bytes may follow a changed message. Pass fewer messages.`,
    );
  const tasks = [...chat.path(after)]
    .map(({ id }) => ({ task: id, removed: wanted.listRemoved(id) }))
    .filter(
      ({ task, removed }) => removed.join() !== (readChatMessage(state, task).removed ?? []).join(),
    );
  return {
    shape: {
      upTo,
      hidden,
      appended: rest.map((item) => ("seq" in item ? item.seq : "imported")),
      tasks: tasks.slice(0, limits.SHAPED_EVENTS_MAX),
    },
    imported: rest.filter((item) => "shown" in item),
    warnings,
  };
}

/** Returns the `seq` of each event that stays in place, and the items to append after them. */
function alignItems(
  items: readonly Item[],
  events: ChatEvents,
): { readonly kept: Set<number>; readonly rest: readonly Item[] } {
  const { shown } = events;
  const kept = new Set<number>();
  let next = 0;
  let lastKept = 0;
  for (const item of items) {
    if (!("seq" in item)) break;
    const id = events.identify(item);
    while (next < shown.length && events.identify(shown[next] as EventRecord) !== id) next++;
    const found = shown[next++];
    if (found === undefined) break;
    kept.add(found.seq);
    lastKept = found.seq;
  }
  const rest = items.slice(kept.size);

  // Keeps Triad's notes from just before the first wanted event on. A note either corrects the
  // calls before it, or tells the model what the edited message after it has replaced.
  const first = items.reduce(
    (least, item) => Math.min(least, "seq" in item ? item.seq : least),
    Number.POSITIVE_INFINITY,
  );
  const notes = events.notes.filter(({ seq }) => seq >= first - 1);

  // A note may also correct an older note. So if one note moves to the end, all newer notes move
  // too.
  let notesKept = 0;
  for (const { seq, copyOf = seq } of shown) {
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
  kept: Set<number>,
  rest: readonly Item[],
): Promise<void> {
  const firstRemoved =
    events.shown.find(({ seq }) => !kept.has(seq))?.seq ?? Number.POSITIVE_INFINITY;
  const staying = [...events.shown.filter(({ seq }) => kept.has(seq)), ...rest];
  const tasks = new Set(
    staying.flatMap((item) => ("seq" in item && item.type === "opened" ? item.task : [])),
  );
  for (const summary of events.summaries) {
    const [{ from = summary.seq } = {}] = findParts(await readMessages(ports, summary), "summary");
    if (from <= firstRemoved && tasks.has(summary.task)) kept.add(summary.seq);
  }
}

/**
 * Returns the ranges of events to hide. Each range spans the whole gap between two events that
 * stay, so that there are few ranges.
 */
function listHiddenRanges(
  { shown, summaries, all }: ChatEvents,
  kept: ReadonlySet<number>,
): readonly EventRange[] {
  const ranges: EventRange[] = [];
  let from = 1;
  let removes = false;
  for (const { seq } of [...shown, ...summaries].sort((a, b) => a.seq - b.seq)) {
    if (kept.has(seq) && removes) ranges.push([from, seq - 1]);
    removes = !kept.has(seq);
    if (!removes) from = seq + 1;
  }
  return removes ? [...ranges, [from, all.length]] : ranges;
}
