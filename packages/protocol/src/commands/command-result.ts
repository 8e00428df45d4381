/** The result that the sender of a command gets once the command has been applied to the state. */
import { z } from "zod";
import * as limits from "../limits.ts";
import { optional, type Shape, text, whole } from "../wire/schema-parts.ts";

export const resultSchema = z.object({
  outcome: z.enum(["ok", "duplicate", "conflict", "fenced", "ended", "refused"]),
  code: optional(text(64)),
  message: optional(text(8192)),
  details: optional(z.unknown()),
  task: optional(text(limits.FULL_ID_LENGTH_MAX)),
  conversation: optional(text(limits.FULL_ID_LENGTH_MAX)),
  status: optional(text(32)),
  /** For RegisterWorker: the token of this registration. */
  token: optional(whole),
  /**
   * For EffectIntended. `round`: how many repetitions have given the effect a new idempotency key.
   * `parked`: the step waits for a person, and must not call anything.
   */
  effect: optional(z.object({ round: whole, parked: z.boolean() })),
  /** For EffectIntended: the task or one of its callers has nothing left of its budget. */
  isBudgetSpent: optional(z.literal(true)),
  /**
   * For EffectIntended. `key`: the call must use this idempotency key. `isDuplicate`: its tool has
   * `once`, and an equal call came first.
   */
  equalCall: optional(
    z.object({
      key: optional(text(64)),
      isDuplicate: optional(z.literal(true)),
      /** The call must not be made, because an operator is deciding about an equal call. */
      isBlocked: optional(z.literal(true)),
      /** An earlier try with this key may have happened. */
      isInDoubt: optional(z.literal(true)),
      /** The key is that of another call, which may have happened. */
      sharesKey: optional(z.literal(true)),
      /** Before it runs, the call must ask for the result of an equal one (`readMemory`). */
      mayReuse: optional(z.literal(true)),
    }),
  ),
  /** For EffectIntended: a timeout has ended the attempt during this call. */
  hasTimedOut: optional(z.literal(true)),
  /**
   * For EffectIntended with `more`: the call must not be made, because a person decides about it.
   */
  isAsked: optional(z.literal(true)),
  /** For EffectIntended with `done`: that result is recorded, although the outcome is not `ok`. */
  isDoneRecorded: optional(z.literal(true)),
  /** The command names a text by its digest, and the state lacks that text (shared-texts.ts). */
  lacksTexts: optional(z.literal(true)),
  /** Index of the log entry on which the result is based. */
  index: optional(whole),
});
/**
 * What applying a command has led to. Every reply is built from this result, and never from the
 * proposed command. The `outcome` is one of:
 *
 * - `ok`: the command took effect.
 * - `duplicate`: the command had already taken effect, which counts as success.
 * - `conflict`: the idempotency key or id was already used with other content.
 * - `fenced`: the step has been reassigned.
 * - `ended`: the task has ended.
 * - `refused`: the command was rejected, and `code` says why.
 */
export interface CommandResult extends Shape<typeof resultSchema> {}
