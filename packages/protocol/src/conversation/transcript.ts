/**
 * Events of a conversation's transcript, which is a hash chain. An event's id is the SHA-256 of its
 * canonical bytes, which include the id of the event before it. So the last id (the root) fixes the
 * whole history.
 */

import { z } from "zod";
import { fileSchema } from "../commands/files.ts";
import {
  FILES_MAX,
  FULL_ID_LENGTH_MAX,
  INLINE_BODY_BYTES_MAX,
  NAME_LENGTH_MAX,
} from "../limits.ts";
import { TRANSCRIPT_EVENT_TYPES } from "../tasks/enums.ts";
import { storedBodySchema } from "../wire/body.ts";
import {
  factsDeltaSchema,
  id,
  list,
  optional,
  type Shape,
  text,
  whole,
} from "../wire/schema-parts.ts";
import { omitHiddenEvents } from "./hidden-events.ts";
import { REFUSED } from "./index.ts";

export const eventSchema = z.object({
  /** From 1, without gaps. */
  seq: whole,
  /** Id of the previous event. Empty for the first. */
  prev: text(64),
  id: text(64),
  type: z.enum(TRANSCRIPT_EVENT_TYPES),
  /** Log time, milliseconds since the epoch. */
  at: whole,
  task: text(FULL_ID_LENGTH_MAX),
  /** The number of the step that it is about, or 0. */
  step: whole,
  /** `step`, `round`: the agent. `observed`: who said it. `opened`: "user". `ended`: "". */
  by: text(NAME_LENGTH_MAX),
  /**
   * `opened`: the input. `step`: the output. `observed`: the text. `ended`: the status. `round`:
   * what a model said and what its tools returned, as JSON.
   */
  text: text(INLINE_BODY_BYTES_MAX),
  /**
   * Set if the output is too large for the log. `text` is then its beginning, and this identifies
   * the full text. The event's id covers it too.
   */
  body: optional(storedBodySchema),
  /** Facts that the event set or removed. */
  facts: factsDeltaSchema,
  /** The files that came with a user's message. The event's id covers them too. */
  files: optional(list(fileSchema, FILES_MAX, 1)),
  /**
   * The person who wrote a user's message. The event's id covers neither this nor `messages`,
   * because stored ids were computed without them.
   */
  user: optional(text(NAME_LENGTH_MAX)),
  /**
   * What models get instead of `text`, as JSON: calls that belong to no round, and an answer that
   * was stopped. Read it with `decodeEvent`.
   */
  messages: optional(text(INLINE_BODY_BYTES_MAX)),
});
export interface TranscriptEvent extends Shape<typeof eventSchema> {}

/**
 * An earlier message that a new task brings along. If it comes from the conversation of the calling
 * task, it keeps its author, its files and its calls.
 */
export type Heard = Pick<TranscriptEvent, "by" | "text" | "body" | "user" | "files" | "messages">;

/**
 * The most characters kept of a stopped answer. As JSON, they fit an event in any writing system.
 */
export const SHOWN_LENGTH_MAX = 20_000;

export const noteShown = z.object({
  type: z.literal("NoteShown"),
  task: id,
  step: whole,
  text: text(SHOWN_LENGTH_MAX),
});
/**
 * What a running step has streamed. If its task ends before the step, the conversation keeps this
 * text.
 */
export interface NoteShown extends Shape<typeof noteShown> {}

/**
 * Returns the events that make up the visible conversation. It leaves out the rounds of models, the
 * tasks whose message a guardrail has refused, and the events that a route has hidden.
 */
export function spoken<E extends Pick<TranscriptEvent, "type" | "task" | "text">>(
  all: readonly E[],
): readonly E[] {
  const events = omitHiddenEvents(all);
  const refused = new Set(
    events.flatMap(({ type, task, text }) => (type === "ended" && text === REFUSED ? [task] : [])),
  );
  return events.filter(({ type, task }) => type !== "round" && !refused.has(task));
}
