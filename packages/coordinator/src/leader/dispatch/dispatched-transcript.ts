/**
 * Reads the part of a conversation that is sent to a worker with a step: its facts (named values),
 * and as many of its latest events as fit. The step's view ends at event number `sees`, so that a
 * replay gets the same input.
 */

import { type DispatchBody, eventBytes, limits, type TranscriptEvent } from "@triad/protocol";
import type { PinnedView } from "../../rules/state/conversations/pinned-view.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { sortFactsByAge } from "./facts-by-age.ts";

export type SentTranscript = Pick<DispatchBody, "since" | "facts" | "events">;

/** For a worker that has nothing of the conversation. */
export function readWholeTranscript(
  tx: StateReader,
  { conversation, sees, facts }: PinnedView,
): SentTranscript {
  return {
    since: 0,
    facts: sortFactsByAge(tx, facts()),
    events: readLastEvents(tx, conversation.id, sees, limits.DISPATCH_EVENTS_MAX),
  };
}

/** The last events of a conversation, oldest first, limited in number and bytes. */
export function readLastEvents(
  tx: StateReader,
  conversation: string,
  lastEvent: number,
  eventsMax: number,
): readonly TranscriptEvent[] {
  const events: TranscriptEvent[] = [];
  let bytes = 0;
  for (let seq = lastEvent; seq > 0 && events.length < eventsMax; seq--) {
    const event = tx.event(conversation, seq);
    if (event === undefined) break;
    bytes += eventBytes(event);
    if (bytes > limits.DISPATCH_TRANSCRIPT_BYTES_MAX && events.length > 0) break;
    events.push(event);
  }
  return events.reverse();
}
