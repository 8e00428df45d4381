/**
 * The messages with which a worker asks the leader whether it may call a model, so that the model's
 * rate limits hold for the whole cluster. None of this is in the log. Each request contains
 * everything that the worker knows about the model, so a lost message or a new leader does no harm.
 */
import { z } from "zod";
import { GATE_CALLS_MAX, NAME_LENGTH_MAX, PAUSE_MS_MAX } from "../limits.ts";
import { list, optional, type Shape, text, token, whole } from "./schema-parts.ts";

const limit = whole.min(1);
const modelLimits = z.object({
  /** Calls at the same time. */
  concurrency: optional(limit),
  /** Calls per minute. */
  perMinute: optional(limit),
  /** Tokens per minute, input and output together. */
  tokensPerMinute: optional(limit),
});
/** Limits of a model's endpoint. An absent limit does not apply. */
export interface ModelLimits {
  /** The most requests at the same time. Default: no limit. */
  readonly concurrency?: number;
  /** The most requests in a minute. Default: no limit. */
  readonly perMinute?: number;
  /** The most tokens in a minute, read and written. Default: no limit. */
  readonly tokensPerMinute?: number;
}

const calls = list(whole, GATE_CALLS_MAX);
export const gateRequestSchema = z.object({
  kind: z.literal("gate"),
  worker: token,
  model: text(4 * NAME_LENGTH_MAX),
  limits: modelLimits,
  /** Running calls. */
  calls,
  /** Calls that wait, in order. */
  waiting: calls,
  /**
   * For each waiting call, a number for its tenant (`spaces`) and one for its user, so that tenants
   * and users can take turns. Absent: 0.
   */
  spaces: optional(calls),
  users: optional(calls),
  /** With `tokensPerMinute`: the estimated tokens of each call that waits, and of all that run. */
  estimates: optional(calls),
  runningTokens: optional(whole),
  /** Tokens of the calls that have ended since the last answered request. */
  tokens: whole,
  /** What this worker used in the last minute. A new leader needs it. */
  lately: z.object({ calls: whole, tokens: whole }),
  /** The backoff that the model's endpoint has asked for when it just rejected a call, or 0. */
  pauseMs: whole.max(PAUSE_MS_MAX),
});
/**
 * A worker's request about one model. The worker numbers its calls. A rejected call gets a new
 * number when it waits again.
 */
export interface GateRequest extends Shape<typeof gateRequestSchema> {}

export const gateReplySchema = z.object({
  kind: z.literal("gateIs"),
  /** The waiting calls that may begin now. */
  begin: calls,
  /** Number of calls that wait for this model in the whole cluster. */
  waiting: whole,
});
export interface GateReply extends Shape<typeof gateReplySchema> {}

export const modelLineSchema = z.object({
  model: text(1_024),
  /** Running calls. */
  calls: whole,
  /** Waiting calls. Waiting uses no attempt. */
  waiting: whole,
});
/** Calls of a model that has limits. */
export interface ModelLineView extends Shape<typeof modelLineSchema> {}
