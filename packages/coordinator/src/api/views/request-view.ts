/**
 * Rebuilds the request that a round has sent to its model, for display. The log records only which
 * events were selected, so the messages are rendered again by the code that the worker used.
 */

import {
  buildPrompt,
  type DecodedEvent,
  decodeEvent,
  type Json,
  jsonBeginning,
  parsedJson,
  type RequestView,
  redactForUser,
  renderEvents,
  renderOpening,
  type Selection,
  type StoredBody,
} from "@triad/protocol";
import { HiddenEvents, insertMemoryNotes } from "@triad/protocol/internal";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import { readSentText } from "../../rules/state/store/sent-texts.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { Pace } from "./pace.ts";

/**
 * Undefined if the effect has recorded no request, or one of its texts has not arrived.
 * @throws what `readBody` throws
 */
export async function requestView(
  state: StateReader,
  conversation: string,
  { request }: EffectRecord,
  readBody: (body: StoredBody) => Promise<string>,
): Promise<RequestView | undefined> {
  if (request === undefined) return undefined;
  const [selectionJson, ...digests] = request;
  const selection = JSON.parse(selectionJson) as Selection;
  const texts = digests.map((digest) => readSentText(state, digest));
  if (texts.includes(undefined)) return undefined;
  const [instructions = "", setup = "", known, messagesJson] = texts;
  const { settings = {}, tools = [], messages: inSetup } = readFields(setup);
  const recordedMessages = messagesJson === undefined ? inSetup : readFields(messagesJson).messages;
  // Messages from `prepareStep` can't be derived from the transcript, so they are recorded.
  if (recordedMessages !== undefined)
    return { instructions, tools, settings, messages: recordedMessages };
  const entries: DecodedEvent[] = [];
  const pace = new Pace();
  const hidden = new HiddenEvents(selection);
  for (let seq = selection.to; seq >= selection.from; seq--) {
    const event = state.event(conversation, seq);
    if (event === undefined) return undefined;
    if (!hidden.shows(event)) continue;
    const text = event.body === undefined ? event.text : await readBody(event.body);
    entries.push({ ...event, messages: decodeEvent({ ...event, text }) });
    if (pace.shouldYield(text.length)) await pace.yield();
  }
  const visibleEvents = redactForUser(entries.reverse(), selection.user);
  const [firstFacts, ...changes] = known?.split("\n") ?? [];
  const notes = changes.map((text, i) => ({ after: selection.memoryNotes?.[i] ?? 0, text }));
  const messages = buildPrompt(
    renderOpening(firstFacts || undefined, visibleEvents, selection),
    insertMemoryNotes(renderEvents(visibleEvents, selection), notes, visibleEvents, selection),
    selection,
  );
  return { instructions, tools, settings, messages: messages as unknown as Json[] };
}

/** Parses JSON whose end may have been cut off because it was too long. */
const readFields = (json: string): Partial<RequestView> =>
  (parsedJson(json) ?? jsonBeginning(json) ?? {}) as Partial<RequestView>;
