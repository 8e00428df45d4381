/**
 * Events of a conversation's transcript, which is a hash chain. An event's id is the SHA-256 of its canonical bytes, which include the id of the event before
 * it. So the last id (the root) fixes the whole history.
 */
import { z } from "zod";
import { storedBodySchema } from "./body.ts";
import { ALL_EVENT_TYPES } from "./enums.ts";
import { fileSchema } from "./files.ts";
import { FILES_MAX, FULL_ID_LENGTH_MAX, INLINE_BODY_BYTES_MAX, NAME_LENGTH_MAX } from "./limits.ts";
import { factsDeltaSchema, list, optional, type Shape, text, whole } from "./schema-parts.ts";

/** The text of the `ended` event of a task whose message a guardrail has refused. */
export const REFUSED = "refused";

export const eventSchema = z.object({
  /** From 1, without gaps. */
  seq: whole,
  /** Id of the previous event. Empty for the first. */
  prev: text(64),
  id: text(64),
  type: z.enum(ALL_EVENT_TYPES),
  /** Log time, milliseconds since the epoch. */
  at: whole,
  task: text(FULL_ID_LENGTH_MAX),
  /** The number of the step that it is about, or 0. */
  step: whole,
  /** `step`, `round`: the agent. `observed`: who said it. `opened`: "user". `ended`: "". */
  by: text(NAME_LENGTH_MAX),
  /** `opened`: the input. `step`: the output. `observed`: the text. `ended`: the status. `round`: what a model said and what its tools returned, as JSON. */
  text: text(INLINE_BODY_BYTES_MAX),
  /** Set if the output is too large for the log. `text` is then its beginning, and this identifies the full text. The event's id covers it too. */
  body: optional(storedBodySchema),
  /** Facts that the event set or removed. */
  facts: factsDeltaSchema,
  /** The files that came with a user's message. The event's id covers them too. From feature level 3. */
  files: optional(list(fileSchema, FILES_MAX, 1)),
});
export interface TranscriptEvent extends Shape<typeof eventSchema> {}

/** The events that are part of the talk: no rounds of models, and nothing of a task whose message a guardrail has refused. */
export function spoken<E extends Pick<TranscriptEvent, "type" | "task" | "text">>(events: readonly E[]): readonly E[] {
  const refused = new Set(events.flatMap(({ type, task, text }) => (type === "ended" && text === REFUSED ? [task] : [])));
  return events.filter(({ type, task }) => type !== "round" && !refused.has(task));
}
