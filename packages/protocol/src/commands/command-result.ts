/** The result of a command. */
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
   * For EffectIntended. `round`: how many repetitions have given the effect a new key. `parked`:
   * the step waits for a person, and nothing may be called.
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
      /** An earlier try with this key may have happened. */
      isInDoubt: optional(z.literal(true)),
      /** The key is that of another call, which may have happened. */
      sharesKey: optional(z.literal(true)),
    }),
  ),
  /** For an intent: a time limit has ended the attempt during this call. */
  hasTimedOut: optional(z.literal(true)),
  /** For an intent with `more`: the call must not be made, because a person decides about it. */
  isAsked: optional(z.literal(true)),
  /** The command names a text by its digest, and the state lacks it. From feature level 9. */
  lacksTexts: optional(z.literal(true)),
  /** Index of the log entry on which the result is based. */
  index: optional(whole),
});
/**
 * What apply made of a command. Every reply is built from this, never from the proposal. `ok`: it
 * took effect. `duplicate`: it had already taken effect, which counts as success. `conflict`: the
 * key or id belongs to another body. `fenced`: the step belongs to somebody else now. `ended`: the
 * task has ended. `refused`: it is not possible, and `code` says why.
 */
export interface CommandResult extends Shape<typeof resultSchema> {}
