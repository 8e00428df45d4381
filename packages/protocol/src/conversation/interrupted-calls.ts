/**
 * The query with which a chat agent asks what became of the tool calls that have no result in the
 * messages of its request, for example because the answer was stopped while a tool ran.
 */
import { z } from "zod";
import * as limits from "../limits.ts";
import { outcomeSchema } from "../tasks/effects.ts";
import { list, optional, type Shape, text } from "../wire/schema-parts.ts";

/** The most calls in one query. */
export const OPEN_CALLS_MAX = 256;

export const openCallSchema = z.object({
  /** The name of the tool, as its records have it. */
  name: text(limits.NAME_LENGTH_MAX),
  toolCall: text(limits.KEY_LENGTH_MAX),
  /** The ids of the call's message and of the question before it, in that order. */
  messages: list(text(limits.CHAT_ID_LENGTH_MAX), 2),
});
export interface OpenCall extends Shape<typeof openCallSchema> {}

export const openCallStateSchema = z.object({
  /** False if Triad has neither begun the call nor stopped its answer. */
  isInterrupted: z.boolean(),
  /** Set if the tool has returned, although the message lacks its result. */
  outcome: optional(outcomeSchema),
  /** Set if the call has begun, and its tool gives an equal call the same idempotency key. */
  sharesKey: optional(z.literal(true)),
});
export interface OpenCallState extends Shape<typeof openCallStateSchema> {}
