/**
 * Keeps the first live events of a task until its submitter can listen. Between the answer to the
 * submission and the request for the events lies a round trip, in which a fast agent has already
 * begun to answer. If the submitter announces that it will follow the task, the events are kept
 * here for a short time until the listener takes them (task-stream.ts).
 */
import { type LiveEvent, limits } from "@triad/protocol";
import type { Clock, Messenger } from "../../ports.ts";

/** When the limit is reached, the oldest task loses its events. */
const TASKS_MAX = 1_000;
/** A listener comes within milliseconds, unless it or this coordinator stalls. */
const KEPT_MS = 30_000;

interface Kept {
  readonly events: LiveEvent[];
  readonly leave: () => void;
}

export class EarlyEvents {
  private readonly clock: Clock;
  private readonly messenger: Messenger;
  private readonly kept = new Map<string, Kept>();

  constructor(clock: Clock, messenger: Messenger) {
    this.clock = clock;
    this.messenger = messenger;
  }

  /**
   * Keeps the task's live events for KEPT_MS. Must be called before the task is proposed, so before
   * its first step can begin.
   */
  keep(task: string): void {
    if (this.kept.has(task)) return;
    const [oldest] = this.kept.keys();
    if (oldest !== undefined && this.kept.size >= TASKS_MAX) this.take(oldest);
    const events: LiveEvent[] = [];
    const unsubscribe = this.messenger.onLiveEvents(task, (event) => {
      if (isForStream(event) && events.length < limits.LIVE_EVENTS_MAX) events.push(event);
    });
    const cancel = this.clock.schedule(KEPT_MS, () => this.take(task));
    this.kept.set(task, {
      events,
      leave: () => {
        unsubscribe();
        cancel();
      },
    });
  }

  /** Returns the events once. The caller must have subscribed to further events before. */
  take(task: string): readonly LiveEvent[] {
    const kept = this.kept.get(task);
    if (kept === undefined) return [];
    this.kept.delete(task);
    kept.leave();
    return kept.events;
  }
}

/** The event stream leaves out reasoning, data parts, and events resent for another reader. */
export const isForStream = ({ beside, from }: LiveEvent): boolean =>
  from === undefined && beside === undefined;
