/** The messages to actors and the changes of timers that a step commits with its facts. */
import { z } from "zod";
import * as limits from "../limits.ts";
import { list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";
import { actorKey, digest, inlineText, name } from "./command-fields.ts";

const send = z.object({
  /** A send with the same id is delivered only once, for example after a retry of its task. */
  id: digest,
  to: name,
  key: actorKey,
  input: inlineText,
});
export interface Send extends Shape<typeof send> {}

const timerChange = z.object({
  name: text(limits.FACT_NAME_LENGTH_MAX),
  /** Absent if the timer is cleared. */
  set: optional(
    z.object({
      /** The log time at which it is due. Without it, `inMs` counts from the commit. */
      at: optional(whole),
      inMs: optional(whole),
      everyMs: optional(whole.min(1)),
      input: inlineText,
    }),
  ),
  /** If a tool has made the change: the name under which the tool's record has it among its facts. */
  source: optional(text(limits.FACT_NAME_LENGTH_MAX)),
});
export interface TimerChange extends Shape<typeof timerChange> {}

export const stepMessagesSchema = z.object({
  sends: list(send, limits.SENDS_MAX),
  timers: list(timerChange, limits.TIMERS_MAX),
  /** All timers are cleared before `timers` apply. */
  clearsTimers: optional(z.literal(true)),
  /** Of a called handler with `undo`: the message that its actor gets if the caller is undone. */
  undo: optional(inlineText),
});
export interface StepMessages extends Shape<typeof stepMessagesSchema> {}
