/**
 * Reads the events of a chat's conversation, and groups them so that they can be compared with the
 * messages that a route has passed: by task, by import key, summaries, and Triad's own notes.
 */

import { type ConversationMessage, decodeEvent, REFUSED } from "@triad/protocol";
import { HiddenEvents, readMarker } from "@triad/protocol/internal";
import { Pace } from "../../../api/views/pace.ts";
import { isNoteEvent, isSummaryEvent } from "../../../rules/state/features/chats/shaped-history.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { EventRecord } from "../../../rules/state/records/event-record.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";

export interface TaskEvents {
  /** The user's message, and the events in which a guardrail has rewritten or rejected it. */
  readonly message: EventRecord[];
  readonly answer: EventRecord[];
}

/**
 * All lists have the oldest event first. Events that are copies (`copyOf`) are left out of `notes`,
 * `byTask` and `byKey`.
 */
export class ChatEvents {
  readonly all: readonly EventRecord[];
  /** What a model would read now, without the summaries. */
  readonly shown: readonly EventRecord[];
  readonly summaries: readonly EventRecord[];
  /** The notes in which Triad tells the model about calls and background tasks. */
  readonly notes: EventRecord[] = [];
  readonly byTask: Map<string, TaskEvents> = new Map();
  readonly byKey: Map<string, EventRecord> = new Map();

  static async read(
    { state }: AdapterPorts,
    conversation: string,
    upTo: number,
  ): Promise<ChatEvents> {
    const all: EventRecord[] = [];
    const pace = new Pace();
    for (let seq = 1; seq <= upTo; seq++) {
      const event = state.eventRecord(conversation, seq);
      if (event === undefined) break;
      all.push(event);
      if (pace.shouldYield(event.text.length)) await pace.yield();
    }
    return new ChatEvents(all, (task) => isReport(state.task(task)));
  }

  private constructor(all: readonly EventRecord[], isReportTask: (task: string) => boolean) {
    const hidden = new HiddenEvents();
    const shown = all
      .toReversed()
      .filter((event) => hidden.shows(event))
      .reverse();
    const summaries = new Set(all.filter(isSummaryEvent));
    this.all = all;
    this.shown = shown.filter((event) => !summaries.has(event));
    this.summaries = shown.filter((event) => summaries.has(event));
    for (const event of all)
      if ((event.copyOf ?? readMarker(event)) === undefined && !summaries.has(event))
        this.add(event, isReportTask);
  }

  /**
   * Returns an id that is the same for an event and its copies, and for imports of equal content.
   */
  identify({ seq, copyOf = seq }: EventRecord): string | number {
    return this.all[copyOf - 1]?.importKey ?? copyOf;
  }

  private add(event: EventRecord, isReportTask: (task: string) => boolean): void {
    const { importKey, type, step, task, text } = event;
    if (importKey !== undefined) this.byKey.set(importKey, event);
    else if (isNoteEvent(event)) this.notes.push(event);
    // A long result comes before the note of its report.
    else if (type === "observed" && step === 0 && isReportTask(task)) this.notes.push(event);
    // Skips the history that an older chat has stored without an import key. It is imported once
    // more.
    else if (type !== "observed" || step > 0) {
      const taskEvents = this.byTask.get(task) ?? { message: [], answer: [] };
      const isGuardrailVerdict =
        type === "ended" ? text === REFUSED : type === "round" && REWRITE.test(text);
      (type === "opened" || isGuardrailVerdict ? taskEvents.message : taskEvents.answer).push(
        event,
      );
      this.byTask.set(task, taskEvents);
    }
  }
}

/** Matches the JSON of an event in which a guardrail has rewritten the user's message. */
const REWRITE = /^\{"messages":\[\{"role":"triad",[^[]*\[\{"type":"checked"/;

export async function readMessages(
  { readBody }: AdapterPorts,
  event: EventRecord,
): Promise<readonly ConversationMessage[]> {
  return decodeEvent(
    event.body === undefined ? event : { ...event, text: await readBody(event.body) },
  );
}
