/**
 * Appends a note to a conversation: a message from Triad itself, such as "these calls are undone".
 * A note has two forms. People and agents with their own step code read its `text`. The model of an
 * agent with instructions gets its `messages`.
 */
import {
  CLUSTER_VOICE,
  type ConversationMessage,
  type FactsDelta,
  limits,
  utf8Length,
} from "@triad/protocol";
import type { ConversationRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";

interface Note {
  readonly task: string;
  readonly step: number;
  readonly text: string;
  /** If `messages` is absent, a model gets the text. */
  readonly messages?: readonly ConversationMessage[];
  readonly facts?: FactsDelta;
}

export const truncateText = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax).toWellFormed()}…`;

export const formatList = (heading: string, lines: readonly string[]): string =>
  [...(heading === "" ? [] : [heading]), ...lines.map((line) => `- ${line}`)].join("\n");

export const createNoteMessage = (text: string): ConversationMessage => ({
  role: "triad",
  by: CLUSTER_VOICE,
  parts: [{ type: "note", text }],
});

export function appendNote(
  app: Application,
  conversation: ConversationRecord,
  { messages, facts = {}, ...note }: Note,
): ConversationRecord {
  const json = messages && JSON.stringify(messages);
  // The messages can exceed the limit only if their texts are full of control characters, which
  // JSON escapes. A model then gets the text.
  const fits = json !== undefined && utf8Length(json) <= limits.INLINE_BODY_BYTES_MAX;
  return app.append(conversation, {
    type: "observed",
    by: CLUSTER_VOICE,
    ...note,
    facts,
    ...(fits && { messages: json }),
  });
}
