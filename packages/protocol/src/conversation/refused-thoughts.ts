/**
 * Leaves out the reasoning (*thoughts*) of earlier answers after a model has rejected it. A
 * provider may bind reasoning to an account, so it can't be sent back with a customer's new API
 * key.
 */
import type { DecodedEvent } from "./event-messages.ts";
import { findLeftOutParts, type LeftOutReader } from "./left-out.ts";
import type { MessagePart } from "./message.ts";

/** Gemini puts its thoughts on other parts, as a signature. */
function isThought(part: MessagePart): boolean {
  const data = "providerOptions" in part ? Object.values(part.providerOptions ?? {}) : [];
  return part.type === "reasoning" || data.some((own) => "thoughtSignature" in own);
}

export const hasThoughts = ({ messages }: DecodedEvent): boolean =>
  messages.some(({ parts }) => parts.some(isThought));

/** @param all includes the events whose `left-out` parts record earlier rejections */
export function omitRefusedThoughts(
  entries: readonly DecodedEvent[],
  all: readonly DecodedEvent[],
  reader: LeftOutReader,
): readonly DecodedEvent[] {
  let upTo = reader.thoughtsUpTo ?? 0;
  for (const { model, part } of findLeftOutParts(all)) {
    if (model === reader.model) upTo = Math.max(upTo, part.thoughtsUpTo ?? 0);
  }
  if (upTo === 0) return entries;
  return entries.map((one) => (one.seq <= upTo && hasThoughts(one) ? withoutModel(one) : one));
}

/** Each entry stays the same object, because its rendering is cached. */
const changedEntries = new WeakMap<DecodedEvent, DecodedEvent>();

/** Removes `model`, so that the message is sent like one of another model: without reasoning. */
function withoutModel(entry: DecodedEvent): DecodedEvent {
  const changed = changedEntries.get(entry) ?? {
    ...entry,
    messages: entry.messages.map(({ model: _, ...message }) => message),
  };
  changedEntries.set(entry, changed);
  return changed;
}
