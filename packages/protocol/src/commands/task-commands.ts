/**
 * The commands that open, start, end and retry a task. A task is the work on one request, and runs
 * as a sequence of steps (step-commands.ts).
 */

import { z } from "zod";
import { who } from "../api/access.ts";
import { importedMessageSchema } from "../conversation/imported-message.ts";
import { earlierMessagesSchema } from "../conversation/message-check.ts";
import * as limits from "../limits.ts";
import { chatAnswer } from "../tasks/effects.ts";
import { WHEN_BUSY } from "../tasks/enums.ts";
import { eachLabel } from "../tasks/labels.ts";
import { operatorTrialSchema } from "../tasks/operator-trial.ts";
import { sealedContext } from "../tasks/runtime-context.ts";
import {
  costUsd,
  requirementsSchema,
  storedObservationSchema,
  strategySchema,
  taskErrorSchema,
} from "../tasks/task.ts";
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
import { chatRequestSchema } from "./chat-agents.ts";
import {
  actorKey,
  assign,
  digest,
  idempotencyKey,
  inlineText,
  name,
  textVector,
} from "./command-fields.ts";
import { namedFiles } from "./files.ts";
import { sender } from "./requests.ts";

export const taskOrder = z.object({
  input: inlineText,
  /** The whole input, if `input` is only its beginning. */
  inputBody: optional(storedBodySchema),
  /** Messages from outside Triad, which enter the conversation before the input. */
  observations: list(storedObservationSchema, limits.HISTORY_PARTS_MAX),
  /** The skills by which the router chooses an agent. If absent, it goes by the input's text. */
  requires: optional(requirementsSchema),
  /** Whether one agent answers, or an ensemble of several. */
  strategy: strategySchema,
  /** Named values that the request sets in the conversation. */
  facts: factsDeltaSchema,
  /**
   * How long the task may take. The leader converts this to `deadlineAt`, because the clock of the
   * coordinator that took the request may differ from log time.
   */
  deadlineMs: optional(whole),
  /** How often the task may be handed off from one agent to the next. */
  maxTransitions: whole.max(limits.MAX_TRANSITIONS_MAX),
  /**
   * The limit for the cost of the task's committed steps, in US dollars at the prices that the
   * agents declare. Unlimited if absent.
   */
  budgetUsd: optional(costUsd),
  /** The agent of the first step. If absent, the router chooses. */
  to: optional(name),
  /** What to do if the conversation has unfinished tasks. Default: `queue`. */
  whenBusy: optional(z.enum(WHEN_BUSY)),
  ...eachLabel(() => optional(name)),
});
/** What a task is to do. A request gives this once, and a schedule reuses it for all its tasks. */
export interface TaskOrder extends Shape<typeof taskOrder> {}

export const openTask = z.object({
  type: z.literal("OpenTask"),
  /** A chat UI has sent the message, so agents may call tools that run in the browser. */
  hasPage: optional(z.literal(true)),
  /** The request has named no conversation, and has not come from a chat. From feature level 11. */
  isStandalone: optional(z.literal(true)),
  /** Begins the new conversation with a copy of the history that this earlier step saw. */
  fromStep: optional(z.object({ task: id, step: whole })),
  /** Set if an operator reruns a step as a test, for example with other instructions. */
  staffTry: optional(operatorTrialSchema),
  /** The request's messages and body, if `to` is a chat agent. */
  chatRequest: optional(chatRequestSchema),
  /** The task belongs to a temporary chat. From feature level 9. */
  isTemporary: optional(z.literal(true)),
  /** The operator of a `staffTry`, for the audit log. */
  who,
  /** Where the application wants to send the answer. Triad only stores it and shows it. */
  replyTo: optional(text(limits.REPLY_TO_LENGTH_MAX)),
  /** The request's W3C Trace Context header. */
  traceparent: optional(text(55)),
  /** The id of the new task. The sender creates it, so that a retry has the same one. */
  task: id,
  conversation: id,
  /** The task is a message to the actor `to` with this key. `conversation` is used if that is new. */
  actorKey: optional(actorKey),
  /** The client's idempotency key. A later request with the same key gets the same task. */
  key: optional(idempotencyKey),
  /** The digest of the request, which detects a key that is reused for another request. */
  requestDigest: digest,
  ...taskOrder.shape,
  /** The request's `runtimeContext`, encrypted. */
  context: sealedContext,
  /** The input's embedding, for routing and its feedback. Absent if the text decides nothing. */
  embedding: optional(textVector),
  /** The log time at which the task expires, in milliseconds since the epoch. */
  deadlineAt: optional(whole),
  /** The log time before which the task does not start. */
  startAt: optional(whole),
  /** The requested delay before the start. The leader converts it to `startAt`. */
  startInMs: optional(whole),
  /**
   * Set by the leader if the message answers a question that is open in the chat. The waiting step
   * then gets the answer, and no task is opened.
   */
  answers: optional(chatAnswer),
  /** Identifies a request of a chat protocol, which has no idempotency key, and its chat. */
  sender: optional(sender),
  /** The files that come with the input. */
  files: optional(namedFiles),
  /** Which of the `observations` the user wrote. Guardrails check them along with the input. */
  history: optional(earlierMessagesSchema),
  /** The messages of a chat that began outside Triad. They come before the `observations`. */
  imported: optional(list(importedMessageSchema, limits.CHAT_IMPORT_EVENTS_MAX)),
  /** The `shown` of all imported messages, one on each line, if they are too large for the log. */
  shownBody: optional(storedBodySchema),
  /**
   * Set if the sender has only the permission `chat`, and so acts for the task's `user` alone. The
   * request may then name only that user's files, and counts towards this rate limit.
   */
  byUser: optional(z.object({ tasksPerMinute: whole })),
  /** As in {@link EndTask}, for the answer that this request may interrupt. */
  isWorkerSilent: optional(z.literal(true)),
  assign,
});
/** Accepts a request as a new task, and creates its conversation if that does not exist yet. */
export interface OpenTask extends Shape<typeof openTask> {}

export const startTask = z.object({ type: z.literal("StartTask"), task: id, assign });
/** The leader proposes this when a task's `startAt` has come, or the `wakeAt` of its step. */
export interface StartTask extends Shape<typeof startTask> {}

export const endTask = z.object({
  type: z.literal("EndTask"),
  task: id,
  status: z.enum(["cancelled", "expired", "failed"]),
  error: optional(taskErrorSchema),
  /** Leaves what the task's calls have done as it is, instead of undoing it. */
  keepsWork: optional(z.literal(true)),
  /** Set by the leader if it has not heard lately from the worker of a chat agent's answer. */
  isWorkerSilent: optional(z.literal(true)),
  who,
  assign,
});
/** Ends a task from outside its steps, for example because somebody has cancelled it. */
export interface EndTask extends Shape<typeof endTask> {}

export const retryTask = z.object({
  type: z.literal("RetryTask"),
  task: id,
  /** A new `runtimeContext` for the task, encrypted. */
  context: sealedContext,
  request: idempotencyKey,
  who,
  assign,
});
/**
 * Continues a failed task from its last step. The recorded effects of that step are not repeated.
 */
export interface RetryTask extends Shape<typeof retryTask> {}
