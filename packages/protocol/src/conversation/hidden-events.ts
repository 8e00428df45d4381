/**
 * Hides events of a transcript from models. An application's route may prune, cut or summarize the
 * history that it passes to `client.streamChat`, but stored events can never be changed. So a
 * *marker* event is appended, which lists the earlier events that are now hidden. A reader that
 * goes from the newest event to the oldest meets each marker before the events that it hides.
 *
 * Whatever gives events to a model must pass them through `spoken` or `HiddenEvents`. Hiding is no
 * erasure: the text stays until the chat is deleted. A new conversation for each message would be
 * simpler, but would lose the facts, the approvals and the summary.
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

/** A task remembers this many of the tasks that it has steered. */
export const STEERED_TASKS_MAX = 32;

/** The task that reads a transcript. */
export interface ReadingTask {
  readonly task?: string | undefined;
  /** The tasks whose work it has taken over by steering. */
  readonly steered?: readonly string[] | undefined;
}

/** Hidden ranges, for a scan from the newest event to the oldest. */
class HiddenRanges {
  /** The ranges that the scan has not reached yet, sorted by their ends. */
  private ranges: EventRange[] = [];
  /** The lowest start of the ranges that the scan has reached. */
  private hiddenFrom = Number.POSITIVE_INFINITY;

  add(ranges: readonly EventRange[]): void {
    this.ranges = [...this.ranges, ...ranges].sort((a, b) => a[1] - b[1]);
  }

  includes(seq: number): boolean {
    while ((this.ranges.at(-1)?.[1] ?? -1) >= seq)
      this.hiddenFrom = Math.min(this.hiddenFrom, (this.ranges.pop() as EventRange)[0]);
    return seq >= this.hiddenFrom;
  }
}

/**
 * Decides which events are visible. Pass the events to `shows` from the newest to the oldest.
 *
 * The history of another message can't hide the reader's own work, which includes the tasks that it
 * has steered. So a task that has waited or is retried still gets each of those messages and rounds
 * once. What the route had removed when these tasks began stays hidden.
 */
export class HiddenEvents {
  hasMarker = false;
  /** All events up to this number are hidden, except the reader's own work. */
  private allUpTo = 0;
  private readonly hidden = new HiddenRanges();
  private readonly hiddenByOwnTasks = new HiddenRanges();
  private readonly ownTasks: ReadonlySet<string>;
  /** The own tasks whose message the scan has not reached yet. */
  private readonly unreachedTasks: Set<string>;
  private readonly seenOwnEvents = new Set<string>();

  constructor({ task, steered = [] }: ReadingTask = {}) {
    this.ownTasks = new Set(task === undefined ? [] : [...steered, task]);
    this.unreachedTasks = new Set(this.ownTasks);
  }

  /** The scan can end at this event, because none before it is visible. */
  get oldestVisibleSeq(): number {
    return this.unreachedTasks.size > 0 ? 1 : this.allUpTo + 1;
  }

  shows(event: Event, marker: readonly EventRange[] | undefined = readMarker(event)): boolean {
    const { seq = 0, type, task, step } = event;
    const isOwn = this.ownTasks.has(task);
    if (marker !== undefined) {
      this.hasMarker = true;
      this.hidden.add(marker);
      if (isOwn) this.hiddenByOwnTasks.add(marker);
      for (const [from, to] of marker) if (from === 1) this.allUpTo = Math.max(this.allUpTo, to);
      return false;
    }
    const isShown = !this.hidden.includes(seq);
    if (!isOwn || type === "observed") return isShown;
    if (type === "opened") this.unreachedTasks.delete(task);
    // An event may have copies, and only the newest one is restored.
    const sizeBefore = this.seenOwnEvents.size;
    const isNewest = this.seenOwnEvents.add(`${task} ${type} ${step}`).size > sizeBefore;
    return isShown || (isNewest && !this.hiddenByOwnTasks.includes(seq));
  }
}

/** @param events in any order, which is kept */
export function omitHiddenEvents<E extends Event>(
  events: readonly E[],
  reader?: ReadingTask,
): readonly E[] {
  if (!events.some(({ messages }) => messages?.startsWith(MARKER_START))) return events;
  const hidden = new HiddenEvents(reader);
  const newestFirst = events.toSorted((a, b) => (b.seq ?? 0) - (a.seq ?? 0));
  const visibleEvents = new Set(newestFirst.filter((event) => hidden.shows(event)));
  return events.filter((event) => visibleEvents.has(event));
}
