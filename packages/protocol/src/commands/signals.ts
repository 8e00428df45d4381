/**
 * The commands and types of signals. A signal is a named event that another system sends to the
 * tasks that wait for it with `turn.waitFor`.
 */
import { z } from "zod";
import { who } from "../api/access.ts";
import * as limits from "../limits.ts";
import type { Json } from "../text/json.ts";
import { bodyRefSchema } from "../wire/body.ts";
import { optional, type Shape, text, whole } from "../wire/schema-parts.ts";

const name = text(limits.SIGNAL_NAME_LENGTH_MAX).min(1);
const space = text(limits.SPACE_LENGTH_MAX);

export const SIGNAL_NAME_RULE: string = `a text of 1 to ${limits.SIGNAL_NAME_LENGTH_MAX} characters, without control characters`;

export function isSignalName(value: unknown): value is string {
  return (
    typeof value === "string" &&
    value.length <= limits.SIGNAL_NAME_LENGTH_MAX &&
    /^[^\p{Cc}\p{Cs}]+$/u.test(value)
  );
}

export const sendSignal = z.object({
  type: z.literal("SendSignal"),
  space,
  name,
  /** JSON text. */
  data: text(limits.SIGNAL_BYTES_MAX),
  /** Replaces `data` if that is too large for the log. */
  body: optional(bodyRefSchema),
  /** A digest of the data that ignores the order of its fields. It identifies a repeated signal. */
  digest: text(64),
  who,
});
export interface SendSignal extends Shape<typeof sendSignal> {}

export const removeSignals = z.object({ type: z.literal("RemoveSignals"), space, name, who });

export const signalWaitSchema = z.object({
  name,
  /**
   * The `seq` of the last signal whose data did not fit the schema, or 0. Only later signals count.
   */
  after: whole,
  /** Why that signal's data did not fit. */
  misfit: optional(text(limits.SIGNAL_MISFIT_LENGTH_MAX)),
  /** After a signal that did not fit: the log time at which the first wait would have ended. */
  until: optional(whole),
});
/** What an effect of `turn.waitFor` waits for. */
export interface SignalWait extends Shape<typeof signalWaitSchema> {}

/** The result of an effect of `turn.waitFor`. */
export interface ReceivedSignal {
  /** The `seq` of the command that has delivered the signal. */
  readonly seq: number;
  /** The end of the wait, if it has a deadline. */
  readonly until?: number;
  readonly data: Json;
}
