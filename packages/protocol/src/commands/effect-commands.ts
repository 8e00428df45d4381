/**
 * The commands that write a step's journal, which makes the step durable. An effect is anything
 * that a replay must not do again: a call of a tool, a model or a subagent, a question, or a sleep.
 *
 * The worker sends `EffectIntended` before a call, and `EffectDone` with its outcome. If the worker
 * crashes between the two, the journal shows that the outcome is unknown. `EffectResolved` brings a
 * person's answer to a question, or says what became of such a call.
 */

import { z } from "zod";
import { who } from "../api/access.ts";
import { sentRequestSchema } from "../conversation/sent-request.ts";
import * as limits from "../limits.ts";
import { drawsSchema, stopSchema } from "../tasks/code-changes.ts";
import {
  answerRulesSchema,
  approvesSchema,
  editSchema,
  effectKindSchema,
  effectName,
  effectNumber,
  enclosingToolSchema,
  equalitySchema,
  errorKindSchema,
  onDoubtSchema,
  outcomeSchema,
  verdictSchema,
} from "../tasks/effects.ts";
import { keyUseSchema, WRITE_LENGTH_MAX, WRITES_KEPT } from "../tasks/key-rule.ts";
import { seqSchema } from "../tasks/result-order.ts";
import { sealedContext } from "../tasks/runtime-context.ts";
import { costUsd, requirementsSchema, usageSchema } from "../tasks/task.ts";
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
import {
  actorKey,
  asks,
  assign,
  digest,
  idempotencyKey,
  inlineText,
  member,
  name,
  runningStep,
} from "./command-fields.ts";
import { mcpSessionsSchema } from "./mcp-sessions.ts";
import { serviceSchema } from "./outages.ts";
import { inputTextsSchema } from "./shared-texts.ts";
import { signalWaitSchema } from "./signals.ts";

const callOrder = z.object({
  /** The ids of the subagent's task and of its conversation. */
  task: id,
  conversation: id,
  input: inlineText,
  /** The whole input, if `input` is only its beginning. */
  inputBody: optional(storedBodySchema),
  to: optional(name),
  actorKey: optional(actorKey),
  requires: optional(requirementsSchema),
  facts: factsDeltaSchema,
  deadlineMs: optional(whole),
  budgetUsd: optional(costUsd),
  /** Undoes the work of this earlier task of a subagent, instead of opening a new task. */
  undoes: optional(id),
  /** The subagent gets the files of its caller's messages, but not their texts. */
  withoutMessages: optional(z.literal(true)),
});
/**
 * A task that a step opens for a subagent. Fields without a comment mean the same as in
 * `TaskOrder`. The deadline and the budget can't exceed those of the calling task.
 */
export interface CallOrder extends Shape<typeof callOrder> {}

/** The fields of a plain EffectDone: `n`, the returned value, `serviceMs`, `seq`, `at` and `reached`. */
const joinedResultSchema = z.tuple([
  effectNumber,
  inlineText,
  z.number().min(0).max(1e12),
  seqSchema,
  whole,
  serviceSchema.nullable(),
]);

export const effectIntended = z.object({
  type: z.literal("EffectIntended"),
  ...runningStep,
  /** The result of an earlier call, which is applied first. From feature level 11. */
  done: optional(joinedResultSchema),
  /** The effect's number within its step, from 1. */
  n: effectNumber,
  name: effectName,
  /** Whether this is a model call, a tool call, a question and so on (tasks/effect-kinds.ts). */
  kind: optional(effectKindSchema),
  /** For an approval: the tool call that the person is asked to approve. */
  approves: optional(approvesSchema),
  /** How to find earlier calls of the same tool with the same input, and what to do about them. */
  equality: optional(equalitySchema),
  /**
   * For a write with `onDoubt: "ask"`: the digest of its name and input. The call is blocked while
   * an operator decides about one with the same digest. From feature level 10.
   */
  askDigest: optional(digest),
  /** Set if a person has replaced the arguments that the model proposed. */
  edit: optional(editSchema),
  /** The random values that the code drew before this call, so that a replay gets the same. */
  draws: optional(drawsSchema),
  /** Set if the step asks an operator what to do, because its code no longer fits its records. */
  stop: optional(stopSchema),
  /** The tool call inside which this call is made, if that tool has no record of its own. */
  inTool: optional(enclosingToolSchema),
  /** The number of the recorded tool call inside which this call is made. From feature level 9. */
  parent: optional(effectNumber),
  /** With `parent`: the call's idempotency key, unless it takes over the key of an equal call. */
  key: optional(digest),
  /** For `turn.waitFor`: the signal that the step waits for. */
  signal: optional(signalWaitSchema),
  /** The digest of the canonical input, by which a replay finds this record. */
  inputDigest: digest,
  /** What to do if the call's outcome is unknown, for example after a crash. */
  onDoubt: onDoubtSchema,
  /** A question for a person. Nothing is called, and the step waits for the answer. */
  question: optional(text(limits.QUESTION_LENGTH_MAX)),
  /** The whole question, if `question` is only its beginning. */
  questionBody: optional(storedBodySchema),
  /** The whole arguments, if `approves` and `answer.tool` have only their beginning. */
  argumentsBody: optional(storedBodySchema),
  /**
   * The call's fingerprint. It has the version of the code, and a digest of the input without times
   * and random values. With it, a replay also finds a call whose input differs slightly.
   */
  like: optional(digest),
  /** The beginning of the input as JSON text, to show to people. */
  input: optional(text(limits.INPUT_SHOWN_BYTES_MAX)),
  /** For a model: the parts of `input` that are stored once for all calls. From feature level 9. */
  inputTexts: optional(inputTextsSchema),
  /** With `question`: which answers are valid, who may give them, and for how long. */
  answer: optional(answerRulesSchema),
  /**
   * With `question`: the step has more to ask or to wait for. This command then does not suspend
   * the step, and the worker sends `StepWaits` once there is nothing else to do.
   */
  more: optional(z.boolean()),
  /** The `seq` of the last result that the step's code received before it made this call. */
  after: optional(seqSchema),
  /** For a retry: how often the call has failed so far. */
  failedTries: optional(whole.min(1)),
  /**
   * The number of a failed effect of this step with the same name, `id` and input. This call may
   * take over its idempotency key.
   */
  repeats: optional(effectNumber),
  /**
   * The call has sent a POST or PATCH without its idempotency key, or an earlier call of its name
   * has. A running call sends its intent again to say so. From feature level 11.
   */
  isKeyless: optional(z.literal(true)),
  /** The call can be undone. */
  undo: optional(z.literal(true)),
  /**
   * Sent with the first effect. Every later run of the step must get the facts and messages that
   * its first run saw, even if the conversation goes on meanwhile.
   */
  pinned: optional(z.literal(true)),
  /** The author has declared that the call changes nothing. */
  readOnly: optional(z.literal(true)),
  /** The model's id for the tool call that this effect runs, or asks a person to approve. */
  toolCall: optional(text(limits.KEY_LENGTH_MAX)),
  asks,
  /** Opens this task for a subagent. The effect ends when that task does. */
  call: optional(callOrder),
  /** With `call`: the assignment of the first step of that task. */
  assign: optional(assign),
});
/**
 * A step is about to make a call or to ask a question. This is committed before the call, so that
 * no crash can hide that the call may have happened.
 */
export interface EffectIntended extends Shape<typeof effectIntended> {}

export const effectDone = z.object({
  type: z.literal("EffectDone"),
  ...runningStep,
  /** The `n` of the effect's `EffectIntended`. */
  n: effectNumber,
  outcome: outcomeSchema,
  /** The stack trace, if a tool or an effect has thrown. */
  stack: optional(text(limits.STACK_LENGTH_MAX)),
  /** How long the call took. */
  serviceMs: optional(z.number().min(0).max(1e12)),
  usage: optional(usageSchema),
  /** The result's position in the order in which replays deliver results (result-order.ts). */
  seq: optional(seqSchema),
  /** When the step's code received the result, by the worker's clock. */
  at: optional(whole),
  /** The model that answered, if it was not the first of its list. */
  fallback: optional(text(512)),
  /** The call failed because of a customer's own API key, which is no fault of the model. */
  isCustomersFault: optional(z.literal(true)),
  /**
   * The call's outcome is unknown: it may have taken effect. A tool may have returned all the same,
   * if it has caught the error.
   */
  doubt: optional(z.literal(true)),
  /**
   * With `doubt`: not the error, but only the call's HTTP requests show that the outcome is
   * unknown, so Triad does not repeat the call to get its result. Without `doubt`: the call is made
   * at most once, and nothing proves that it failed. In both cases, a person decides before a call
   * that is made at most once is repeated.
   */
  isWatchDoubt: optional(z.literal(true)),
  /** A repeat might write twice, because the call lacks its key. From feature level 11. */
  isKeyless: optional(z.literal(true)),
  /** Whether a request with the call's idempotency key was sent, and was rejected (key-rule.ts). */
  keyUse: optional(keyUseSchema),
  /**
   * The write requests of a failed call that succeeded, such as `POST api.bank.example/refunds`.
   */
  writes: optional(list(text(WRITE_LENGTH_MAX), WRITES_KEPT)),
  /** For a round of a model: what is needed to show later what the model was sent. */
  request: optional(sentRequestSchema),
  /** The MCP sessions that have begun, moved to this worker or ended during the call. */
  sessions: optional(mcpSessionsSchema),
  /** The service that has answered, if the agent waits out outages. This shows that it is up. */
  reached: optional(serviceSchema),
  /** The models of a list that failed before one answered. */
  failedModels: optional(
    z
      .array(
        z.object({
          model: serviceSchema,
          error: text(limits.CALL_ERROR_LENGTH_MAX),
          /** A `CallPaid` has already counted this failure in the usage. */
          isBilled: z.boolean(),
        }),
      )
      .max(limits.FAILED_CALLS_KEPT),
  ),
  /** The tools that the model has called with invalid input, with one entry for each such call. */
  invalidCalls: optional(z.array(text(limits.NAME_LENGTH_MAX)).max(limits.FAILED_CALLS_KEPT)),
  /**
   * The failure is transient, such as an outage of the service. The step's code has not received
   * it, and the call will be made again.
   */
  again: optional(z.literal(true)),
  /** With `again`: how often the call has failed so far, and the backoff before its retry. */
  retry: optional(z.object({ failedTries: whole.min(1), pauseMs: whole })),
  /** The call has used up its retries, so its error does not give the step another attempt. */
  isSpent: optional(z.literal(true)),
  /** What follows if the step does not catch the error. From feature level 9, like the next two. */
  errorKind: optional(errorKindSchema),
  /** For a call with `retryForMs`: no retry begins after this time. */
  retryUntil: optional(whole),
  /** The call gets no outcome yet. Its error is kept for the person who must say what happened. */
  staysOpen: optional(z.literal(true)),
  /**
   * The step continues with the error, and an operator is asked whether the call has happened. From
   * feature level 10.
   */
  asksOperator: optional(z.literal(true)),
  /** The error is a bug in the team's code, such as a TypeError. From feature level 10. */
  isBug: optional(z.literal(true)),
});
/**
 * Records the outcome of a call. Replays get this outcome and do not make the call again, unless
 * `again` or `staysOpen` is set.
 */
export interface EffectDone extends Shape<typeof effectDone> {}

export const effectResolved = z.object({
  type: z.literal("EffectResolved"),
  task: id,
  /** The number of the effect that waits for the answer. */
  n: effectNumber,
  /** The step that asked. A later step may ask something else under the same number. */
  step: optional(whole),
  /** Needed only if several members of an ensemble wait with the same number. */
  member: optional(member),
  /** The question that the person saw. The answer is rejected if the step now asks another one. */
  questionId: optional(name),
  /** The answer, or the decision about a call whose outcome is unknown. */
  verdict: verdictSchema,
  /** A new `runtimeContext` for the task, encrypted. */
  context: sealedContext,
  request: idempotencyKey,
  /** The name of the person who answered. `who` is the authenticated sender of the request. */
  by: optional(name),
  /** `by` is the id of one of the tenant's users, and not just a label. */
  isUser: optional(z.literal(true)),
  /**
   * A new chat message comes with the answer, so the step waits briefly for it before it resumes.
   */
  expectsMessage: optional(z.literal(true)),
  who,
  assign,
});
/**
 * Answers an effect that a step waits for, so that the step can resume. The leader also sends this
 * if nobody has answered in time.
 */
export interface EffectResolved extends Shape<typeof effectResolved> {}

/** How many keys one start of a background task may have. */
export const START_KEYS_MAX = 8;

/** `n` tells a command from the others of its fence. It is not the number of an effect. */
const backgroundCommand = { ...runningStep, n: whole };

export const startBackground = z.object({
  type: z.literal("StartBackground"),
  ...backgroundCommand,
  /**
   * Digests that identify this start, the most exact one first. If the request has already started a
   * task under one of them, the result names that task.
   */
  keys: list(digest, START_KEYS_MAX, 1),
  order: callOrder.pick({ input: true, inputBody: true, to: true, requires: true, facts: true }),
  /** These two mean the same as in `OpenTask`. */
  startAt: optional(whole),
  startInMs: optional(whole),
  /** The task's result is reported to the conversation that has started it. */
  report: optional(z.literal(true)),
  assign,
});
/** Starts a task that the step does not wait for. From feature level 10, like the next command. */
export interface StartBackground extends Shape<typeof startBackground> {}

export const cancelBackground = z.object({
  type: z.literal("CancelBackground"),
  ...backgroundCommand,
  /** The task to cancel. */
  started: id,
});
/** Cancels a task that the step's conversation and user have started. */
export interface CancelBackground extends Shape<typeof cancelBackground> {}
