/**
 * In a team with defaults before "0.8", a subagent gets copies of its caller's latest messages and of
 * some facts. It is told of all that is left out. `view` is the conversation as the calling step
 * sees it.
 */

import {
  type Heard,
  labelsOf,
  limits,
  spoken,
  type TranscriptEvent,
  utf8Length,
} from "@triad/protocol";
import type { PinnedView } from "../../conversations/pinned-view.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";

/** A subagent gets its caller's messages from at most this many of the latest events. */
const EVENTS_READ_MAX = 64;
/**
 * How many events are searched for those messages. The rounds of tool loops lie between the
 * messages, and are skipped.
 */
const ROUNDS_READ_MAX = 256;
/** The newest texts of the caller's conversation, with a note if there are more. */
export function collectCallerMessages(
  app: Application,
  caller: TaskRecord,
  view: PinnedView,
  bytesMax: number,
): readonly Heard[] {
  const copiedMessages: Heard[] = [];
  let bytesLeft = Math.min(bytesMax, limits.CALL_TEXT_BYTES_MAX);
  const omissionNote = {
    by: "triad",
    text: `Earlier messages of the conversation ${view.conversation.id} are left out.`,
  };
  const { events, isWhole } = readNewestEvents(app, view);
  // `spoken` keeps the visible messages, without rounds and without refused or hidden messages.
  for (const event of spoken(events)) {
    // A caller that is a subagent itself does not pass on what it remembers of earlier calls.
    if (caller.parent !== undefined && event.task !== caller.id) return copiedMessages;
    const { type, by, body, files, messages } = event;
    const text =
      body === undefined
        ? event.text
        : `${event.text}… [only the beginning of ${body.bytes} bytes is shown]`;
    if ((text === "" && files === undefined) || type === "ended") continue;
    bytesLeft -= utf8Length(text) + utf8Length(messages ?? "");
    if (bytesLeft < 0 || copiedMessages.length >= limits.OBSERVATIONS_MAX - 1)
      return [omissionNote, ...copiedMessages];
    copiedMessages.unshift({
      by,
      text,
      ...labelsOf(event),
      ...(files && { files }),
      ...(messages === undefined ? {} : { messages }),
    });
  }
  return isWhole ? copiedMessages : [omissionNote, ...copiedMessages];
}

function readNewestEvents(
  { tx }: Application,
  { conversation: { id }, sees: lastSeenEvent, answered: answerEvents }: PinnedView,
): { readonly events: readonly TranscriptEvent[]; readonly isWhole: boolean } {
  const events = answerEvents.toReversed().flatMap((seq) => tx.event(id, seq) ?? []);
  const searchEnd = Math.max(0, lastSeenEvent - ROUNDS_READ_MAX);
  let eventsLeft = EVENTS_READ_MAX;
  let seq = lastSeenEvent;
  for (; seq > searchEnd && eventsLeft > 0; seq--) {
    const event = tx.event(id, seq);
    if (event === undefined || event.type === "round") continue;
    events.push(event);
    eventsLeft--;
  }
  return { events, isWhole: seq === 0 };
}
