/** A message of a chat from before Triad, which a server vouches for. From feature level 5. */
import { z } from "zod";
import { CHAT_IMPORT_BYTES_MAX, CHAT_IMPORT_EVENTS_MAX } from "../limits.ts";
import { list, optional, type Shape, text } from "../wire/schema-parts.ts";
import { eventSchema } from "./transcript.ts";

export const importedMessageSchema = z.object({
  /** What a page shows of it: a `UIMessage` as JSON. */
  shown: text(CHAT_IMPORT_BYTES_MAX),
  /** What it adds to the transcript. */
  events: list(
    eventSchema.pick({ by: true, text: true, body: true, messages: true }),
    CHAT_IMPORT_EVENTS_MAX,
  ),
  /** A user has written its one event, and no guardrail has read it. From feature level 6. */
  needsCheck: optional(z.literal(true)),
});
export interface ImportedMessage extends Shape<typeof importedMessageSchema> {}
