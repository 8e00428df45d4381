/**
 * Converts the `text` of a `round` event for the API. The log now stores a round as messages, but
 * the API keeps the form of feature level 3 (released-round.ts), because clients parse it.
 */
import type { TranscriptEvent } from "../api/api-types.ts";
import { describeRound, type RoundWords } from "../display/round-summary.ts";
import { releasedRound } from "../stored/released-round.ts";
import { holdsMessages } from "../stored/stored-round.ts";
import { parsedJson } from "../text/json-beginning.ts";
import { decodeEvent } from "./event-messages.ts";
import type { ConversationMessage, MessagePart } from "./message.ts";

/** The text of a `round` event as the API has shown it since feature level 3. */
export const toApiRoundText = (text: string): string =>
  holdsMessages(text)
    ? JSON.stringify(releasedRound(decodeEvent({ type: "round", by: "", text })))
    : text;

/** The types of parts for which the older form has no field. */
const BESIDE: readonly string[] = ["source", "left-out", "checked", "repeated", "note"];

/**
 * Returns the text of a `round` event for the API: the older form, and in `beside` the parts for
 * which that form has no field.
 */
export function shownRoundText(text: string): string {
  if (!holdsMessages(text)) return text;
  const messages = decodeEvent({ type: "round", by: "", text });
  const beside = messages.flatMap(({ parts }) => parts.filter(({ type }) => BESIDE.includes(type)));
  return JSON.stringify({ ...releasedRound(messages), ...(beside.length === 0 ? {} : { beside }) });
}

/** The messages of a round in the API. Without `content`, they are read from its text. */
export function getRoundMessages({
  by,
  text,
  content,
}: Pick<TranscriptEvent, "by" | "text" | "content">): readonly ConversationMessage[] {
  if (content !== undefined) return content;
  const { beside = [] } = (parsedJson(text) ?? {}) as { readonly beside?: readonly MessagePart[] };
  return [...decodeEvent({ type: "round", by, text }), { role: "triad", by, parts: beside }];
}

/** @param json the text of a `round` event, or its beginning */
export function roundWords(json: string): RoundWords {
  return describeRound(getRoundMessages({ by: "", text: json }));
}
