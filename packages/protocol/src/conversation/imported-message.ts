/**
 * The schema of an imported message. An application's server imports the messages that a chat had
 * before it used Triad, and is trusted for their content.
 */
import { z } from "zod";
import { CHAT_IMPORT_BYTES_MAX, CHAT_IMPORT_EVENTS_MAX } from "../limits.ts";
import { list, optional, type Shape, text } from "../wire/schema-parts.ts";
import { eventSchema } from "./transcript.ts";

export const importedMessageSchema = z.object({
  /** What the chat UI shows of the message: a `UIMessage` as JSON. */
  shown: text(CHAT_IMPORT_BYTES_MAX),
  /** The events that the message adds to the transcript. */
  events: list(
    eventSchema.pick({ by: true, text: true, body: true, messages: true, files: true }),
    CHAT_IMPORT_EVENTS_MAX,
  ),
  /** The message is one event that a user has written, and no guardrail has checked it yet. */
  needsCheck: optional(z.literal(true)),
  /**
   * For a single text or call that a route has passed: the digest by which later requests find it.
   */
  key: optional(text(64)),
  /** With `key`: the previous message of this list is also the previous message in the chat. */
  follows: optional(z.literal(true)),
});
export interface ImportedMessage extends Shape<typeof importedMessageSchema> {}
