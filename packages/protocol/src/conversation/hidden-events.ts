/**
 * Hides events of a transcript from models. An application's route may prune, cut or summarize the
 * history that it passes to `client.streamChat`, but stored events can never be changed. So a
 * *marker* event is appended, which lists the earlier events that are now hidden. A reader that
 * goes from the newest event to the oldest meets each marker before the events that it hides.
 */
import { z } from "zod";
import { SHAPED_EVENTS_MAX } from "../limits.ts";
import { frozen, id, list, type Shape, whole } from "../wire/schema-parts.ts";

/** The numbers of the first and the last event. */
export type EventRange = readonly [from: number, to: number];

export const historyShapeSchema = z.object({
  /** The last event that the sender has compared with the route's messages. */
  upTo: whole,
  hidden: list(frozen(z.tuple([whole, whole])), SHAPED_EVENTS_MAX),
  /**
   * What to append after the remaining events. A number appends a copy of that event, and
   * "imported" appends the next of the request's imported messages.
   */
  appended: list(z.union([whole, z.literal("imported")]), SHAPED_EVENTS_MAX),
  /** The tasks whose chat message gets a new value for `removed`. */
  tasks: list(
    z.object({ task: id, removed: list(z.enum(["message", "answer"]), 2) }),
    SHAPED_EVENTS_MAX,
  ),
});
/** The changes that turn a stored conversation into the history that a route has passed. */
export interface HistoryShape extends Shape<typeof historyShapeSchema> {}

interface Event {
  readonly seq?: number;
  readonly type: string;
  readonly task: string;
  readonly step?: number;
  readonly messages?: string | undefined;
}

/** How a marker's `messages` begin. No request can give an event such `messages`. */
const MARKER_START = '[{"role":"triad","by":"[triad]","parts":[{"type":"hidden","events":';
const MARKER_END = "}]}]";

/** Returns the `messages` of a marker. */
export const encodeMarker = (ranges: readonly EventRange[]): string =>
  MARKER_START + JSON.stringify(ranges) + MARKER_END;

/** Returns the ranges that a marker hides, or undefined if the event is no marker. */
export function readMarker({
  messages,
}: Pick<Event, "messages">): readonly EventRange[] | undefined {
  return messages?.startsWith(MARKER_START)
    ? JSON.parse(messages.slice(MARKER_START.length, -MARKER_END.length))
    : undefined;
}

/** Decides which events are visible. Pass the events to `shows` from the newest to the oldest. */
export class HiddenEvents {
  /** All events up to this number are hidden, except those of the reading task. */
  allUpTo = 0;
  hasMarker = false;
  /** The hidden ranges that the backward scan has not reached yet, sorted by their ends. */
  private ranges: EventRange[] = [];
  /** The lowest start of the ranges that the scan has reached. */
  private hiddenFrom = Number.POSITIVE_INFINITY;
  private readonly seenReaderEvents = new Set<string>();
  private readonly readingTask: string | undefined;

  /**
   * @param reader the task that reads. Even if its own message and rounds were hidden while it
   * waited, it gets each of them once.
   */
  constructor(reader?: string) {
    this.readingTask = reader;
  }

  shows(event: Event, marker: readonly EventRange[] | undefined = readMarker(event)): boolean {
    const { seq = 0, type, task, step } = event;
    if (marker !== undefined) {
      this.hasMarker = true;
      this.ranges = [...this.ranges, ...marker].sort((a, b) => a[1] - b[1]);
      for (const [from, to] of marker) if (from === 1) this.allUpTo = Math.max(this.allUpTo, to);
      return false;
    }
    while ((this.ranges.at(-1)?.[1] ?? -1) >= seq)
      this.hiddenFrom = Math.min(this.hiddenFrom, (this.ranges.pop() as EventRange)[0]);
    const isShown = seq < this.hiddenFrom;
    if (task !== this.readingTask || type === "observed") return isShown;
    // Of the reading task's own events, the newest of each type and step is shown even if it is
    // hidden.
    const sizeBefore = this.seenReaderEvents.size;
    return this.seenReaderEvents.add(`${type} ${step}`).size > sizeBefore || isShown;
  }
}

/** @param events in any order, which is kept */
export function omitHiddenEvents<E extends Event>(
  events: readonly E[],
  reader?: string,
): readonly E[] {
  if (!events.some(({ messages }) => messages?.startsWith(MARKER_START))) return events;
  const hidden = new HiddenEvents(reader);
  const newestFirst = events.toSorted((a, b) => (b.seq ?? 0) - (a.seq ?? 0));
  const visibleEvents = new Set(newestFirst.filter((event) => hidden.shows(event)));
  return events.filter((event) => visibleEvents.has(event));
}
