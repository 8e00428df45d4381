/**
 * With `client.streamChat`, an application's route may pass another history than the stored
 * conversation. This changes the conversation to match when the route's task starts. The
 * coordinator that got the request has already planned the changes (the `shape`).
 *
 * Suppose the conversation is A, B, C, and the route passes A, B2, C. A marker event hides B and C.
 * Then come B2 and a copy of C, which stores no text. So events stay in the order in which a model
 * reads them, and the facts stay as they are.
 */
import {
  CLUSTER_VOICE,
  decodeEvent,
  findParts,
  type ImportedMessage,
  limits,
} from "@triad/protocol";
import {
  type EventRange,
  encodeMarker,
  type HistoryShape,
  readMarker,
} from "@triad/protocol/internal";
import { appendCopies } from "../../conversations/copied-events.ts";
import type { EventRecord } from "../../records/event-record.ts";
import { keys } from "../../records/keys.ts";
import type { ConversationRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { readChatMessage } from "./chat-store.ts";

const MARKER_TEXT = "The route has changed the history that models read.";

export const isSummaryEvent = ({ type, text }: EventRecord): boolean =>
  type === "round" &&
  text.startsWith('{"messages":[{"role":"triad"') &&
  findParts(decodeEvent({ type, by: "", text }), "summary").length > 0;

/** Whether Triad has written the event to tell the model something, and not to show a call. */
export const isNoteEvent = ({ by, messages = "" }: EventRecord): boolean =>
  by === CLUSTER_VOICE && !messages.startsWith('[{"role":"assistant"');

/**
 * Applies the plan, and then empties it. The plan covers the events up to `upTo`. `hidden` has the
 * ranges of events to hide. Each item of `appended` is the number of an event to copy, or
 * "imported" for the request's next imported message.
 */
export function applyShape(
  app: Application,
  before: ConversationRecord,
  task: string,
  imported: readonly ImportedMessage[],
): ConversationRecord {
  const { tx } = app;
  const { shape, ...message } = readChatMessage(tx, task);
  if (shape === undefined) return before;
  tx.put(keys.chatMessage(task), {
    ...message,
    shape: { upTo: shape.upTo, hidden: [], appended: [], tasks: [] },
  });
  for (const { task: earlier, removed } of shape.tasks)
    if (tx.task(earlier) !== undefined)
      tx.put(keys.chatMessage(earlier), { ...readChatMessage(tx, earlier), removed });

  const { hidden, appended } = addLateEvents(app, before, shape);
  let conversation = before;
  if (hidden.length > 0 || appended.some((item) => item !== "imported"))
    conversation = app.append(conversation, {
      type: "observed",
      task,
      step: 0,
      by: CLUSTER_VOICE,
      text: MARKER_TEXT,
      messages: encodeMarker(hidden),
      facts: {},
    });
  const importedMessages = imported.values();
  for (const item of appended)
    conversation =
      item === "imported"
        ? appendImportedMessage(app, conversation, task, importedMessages.next().value)
        : appendCopy(app, conversation, item);
  return conversation;
}

/** Earlier tasks may have added events since the plan was made. They belong at the end. */
function addLateEvents(
  { tx }: Application,
  { id, events }: ConversationRecord,
  shape: HistoryShape,
): Pick<HistoryShape, "hidden" | "appended"> {
  const { upTo, hidden, appended } = shape;
  const last = Math.min(events, upTo + limits.SHAPED_EVENTS_MAX);
  const lateEvents = Array.from(
    { length: last - upTo },
    (_, n) => tx.eventRecord(id, upTo + n + 1) ?? [],
  ).flat();
  // Notes are kept. The route's rewritten answer can still show a call that a note says is undone.
  const isRemoved = (event: EventRecord): boolean =>
    !isNoteEvent(event) &&
    readChatMessage(tx, event.task).removed?.includes(
      event.type === "opened" ? "message" : "answer",
    ) === true;
  const changesHistory = hidden.length + appended.length > 0 || lateEvents.some(isRemoved);
  if (lateEvents.length === 0 || !changesHistory) return shape;

  // Events that another plan has added are not copied, because this plan covers them too.
  const eventsToCopy = lateEvents.filter(
    (event) =>
      (event.copyOf ?? event.importKey ?? readMarker(event)) === undefined &&
      !isSummaryEvent(event) &&
      !isRemoved(event),
  );
  const range: EventRange = [upTo + 1, last];
  return {
    hidden: [...hidden, range],
    appended: [...appended, ...eventsToCopy.map(({ seq }) => seq)],
  };
}

/** A text that a guardrail has refused leaves an empty event, so that it is not checked again. */
function appendImportedMessage(
  app: Application,
  before: ConversationRecord,
  task: string,
  message: ImportedMessage | undefined,
): ConversationRecord {
  if (message?.key === undefined) return before;
  const [event = { by: "user", text: "" }] = message.events;
  const conversation = app.append(before, { type: "observed", task, step: 0, ...event, facts: {} });
  const { id, events: seq } = conversation;
  const record: EventRecord = { ...(app.tx.event(id, seq) as EventRecord), importKey: message.key };
  app.tx.put(keys.event(id, seq), record);
  return conversation;
}

function appendCopy(
  app: Application,
  before: ConversationRecord,
  copyOf: number,
): ConversationRecord {
  const original = app.tx.event(before.id, copyOf);
  if (original === undefined) return before;
  const conversation = appendCopies(app, before, [original]);
  const { id, events: seq } = conversation;
  const { messages: _, ...copy } = app.tx.event(id, seq) as EventRecord;
  const record: EventRecord = { ...copy, text: "", copyOf };
  app.tx.put(keys.event(id, seq), record);
  return conversation;
}
