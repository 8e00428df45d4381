/** A message of a chat from before Triad, which a server vouches for. */
import { z } from "zod";
import { CHAT_IMPORT_BYTES_MAX, CHAT_IMPORT_EVENTS_MAX } from "../limits.ts";
import { list, optional, type Shape, text } from "../wire/schema-parts.ts";
import { eventSchema } from "./transcript.ts";

export const importedMessageSchema = z.object({
  /** What a page shows of it: a `UIMessage` as JSON. */
  shown: text(CHAT_IMPORT_BYTES_MAX),
  /** What it adds to the transcript. */
  events: list(
    eventSchema.pick({ by: true, text: true, body: true, messages: true, files: true }),
    CHAT_IMPORT_EVENTS_MAX,
  ),
  /** A user has written its one event, and no guardrail has read it. */
  needsCheck: optional(z.literal(true)),
  /** For one text or call of a route: the digest by which later requests find it. */
  key: optional(text(64)),
  /** With `key`: the message before it in this list is also before it in the chat. */
  follows: optional(z.literal(true)),
});
export interface ImportedMessage extends Shape<typeof importedMessageSchema> {}
