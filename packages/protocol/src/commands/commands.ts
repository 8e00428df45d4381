/**
 * Commands, the entries of the log. A command says what should become true. Apply decides whether
 * it still fits. The leader fills in `assign`; all other senders leave it empty.
 */

import { z } from "zod";
import { addKey, limitSpace, noteBackup, removeKey, who } from "../api/access.ts";
import { importedMessageSchema } from "../conversation/imported-message.ts";
import {
  droppedSchema,
  earlierMessagesSchema,
  rewrittenSchema,
} from "../conversation/message-check.ts";
import { sentRequestSchema } from "../conversation/sent-request.ts";
import { noteShown } from "../conversation/transcript.ts";
import * as limits from "../limits.ts";
import { drawsSchema, stopSchema } from "../tasks/code-changes.ts";
import {
  answerRulesSchema,
  approvesSchema,
  chatAnswer,
  editSchema,
  effectKindSchema,
  effectName,
  enclosingToolSchema,
  equalitySchema,
  errorKindSchema,
  onDoubtSchema,
  outcomeSchema,
  place,
  verdictSchema,
} from "../tasks/effects.ts";
import { ALL_WHEN_BUSY, REFUSALS } from "../tasks/enums.ts";
import { keyUseSchema, WRITE_LENGTH_MAX, WRITES_KEPT } from "../tasks/key-rule.ts";
import { eachLabel } from "../tasks/labels.ts";
import { seqSchema } from "../tasks/result-order.ts";
import { sealedContext } from "../tasks/runtime-context.ts";
import { staffTrySchema } from "../tasks/staff-try.ts";
import {
  costUsd,
  FAILURE_CAUSES,
  nextSchema,
  pickSchema,
  requirementsSchema,
  storedObservationSchema,
  strategySchema,
  taskErrorSchema,
  usageSchema,
  viewReportSchema,
} from "../tasks/task.ts";
import { setVariant } from "../team/scores.ts";
import { CONTEXT_DIM, MEANING_DIM, ROUTING_DIM } from "../team/triple.ts";
import { bodyRefSchema, storedBodySchema } from "../wire/body.ts";
import {
  factsDeltaSchema,
  id,
  list,
  optional,
  type Shape,
  share,
  text,
  vectorOf,
  whole,
} from "../wire/schema-parts.ts";
import { callPaid } from "./call-paid.ts";
import { chatApproval, chatRequestSchema } from "./chat-agents.ts";
import { adoptChat, changeChat, noteExport, removeChats } from "./chats.ts";
import { correctRouting, feedback } from "./feedback.ts";
import {
  addFile,
  answerFiles,
  beginUpload,
  dropObjects,
  namedFiles,
  pauseRetention,
} from "./files.ts";
import { freeKey } from "./free-key.ts";
import { noteCluster } from "./history.ts";
import { mcpSessionsSchema } from "./mcp-sessions.ts";
import { outageSchema, serviceSchema } from "./outages.ts";
import { noticesSent, setNoticeAddresses, setSpaceWebhook } from "./outbox.ts";
import { noteRequest, sender } from "./requests.ts";
import { forgetConversation, setConfig, tick } from "./retention-commands.ts";
import { inputTextsSchema, neededTextsSchema, storeTexts } from "./shared-texts.ts";
import { removeSignals, sendSignal, signalWaitSchema } from "./signals.ts";
import {
  drainWorker,
  registerTeam,
  registerWorker,
  shareVersion,
  stageTeam,
  workerLost,
} from "./team-commands.ts";
import { toolEnded } from "./tool-ended.ts";
import { forgetUploads, forgetUser, setUserFacts } from "./user-memory.ts";

const inline = text(limits.INLINE_BODY_BYTES_MAX);
const name = text(limits.NAME_LENGTH_MAX);
/** SHA-256 in hex. */
const digest = text(64);
/** Identifies a person's request, so that repeating it succeeds. */
const request = text(limits.KEY_LENGTH_MAX);
const assign = list(pickSchema, limits.ASSIGNMENTS_MAX);
const member = whole.max(limits.ENSEMBLE_MAX);
const step = { task: id, step: whole, member, fence: whole };
/** int8. The second kind is that of clusters below feature level 2. */
const textVector = z.union([vectorOf(MEANING_DIM), vectorOf(ROUTING_DIM)]);

const taskOrder = z.object({
  input: inline,
  /** The whole input, if `input` is only its beginning. From feature level 7. */
  inputBody: optional(storedBodySchema),
  observations: list(storedObservationSchema, limits.HISTORY_PARTS_MAX),
  requires: optional(requirementsSchema),
  strategy: strategySchema,
  facts: factsDeltaSchema,
  /**
   * As requested. The leader computes `deadlineAt` from it, because the clocks of coordinators
   * differ from log time.
   */
  deadlineMs: optional(whole),
  maxTransitions: whole.max(limits.MAX_TRANSITIONS_MAX),
  /**
   * Limit for the cost of its committed steps, in US dollars by the prices that agents declare.
   * Unlimited if absent.
   */
  budgetUsd: optional(costUsd),
  /**
   * The agent of the first step. If absent, the router chooses. From feature level 1, like
   * `whenBusy`.
   */
  to: optional(name),
  /** What to do if the conversation has unfinished tasks. Default: `queue`. */
  whenBusy: optional(z.enum(ALL_WHEN_BUSY)),
  ...eachLabel(() => optional(name)),
});
/** The content of a task, whoever opens it: a request, or a schedule again and again. */
export interface TaskOrder extends Shape<typeof taskOrder> {}

const openTask = z.object({
  type: z.literal("OpenTask"),
  /**
   * A chat page has sent the message, so agents may call tools that run there. From feature
   * level 4.
   */
  hasPage: optional(z.literal(true)),
  /** The new conversation begins with what this step saw. From feature level 5. */
  fromStep: optional(z.object({ task: id, step: whole })),
  staffTry: optional(staffTrySchema),
  /** Set if `to` is a chat agent. From feature level 8. */
  chatRequest: optional(chatRequestSchema),
  /** It belongs to a temporary chat. From feature level 9. */
  isTemporary: optional(z.literal(true)),
  /** Only with `staffTry`, for the audit log. */
  who,
  /** Only stored, and shown with the task. From feature level 5. */
  replyTo: optional(text(limits.REPLY_TO_LENGTH_MAX)),
  /** The request's header of W3C Trace Context. From feature level 4. */
  traceparent: optional(text(55)),
  task: id,
  conversation: id,
  key: optional(request),
  requestDigest: digest,
  ...taskOrder.shape,
  context: sealedContext,
  /** The vector of the input, for routing and learning. Absent if the text decides nothing. */
  embedding: optional(textVector),
  /** Log time, milliseconds since the epoch. */
  deadlineAt: optional(whole),
  /**
   * Log time at which the task may begin. From feature level 1, like the fields up to `answers`.
   */
  startAt: optional(whole),
  /** As requested, relative to now. The leader computes `startAt` from it. */
  startInMs: optional(whole),
  /**
   * The answer to a question in the chat. Then no task is opened. The leader finds the question.
   */
  answers: optional(chatAnswer),
  /** From feature level 2. */
  sender: optional(sender),
  /** From feature level 3. */
  files: optional(namedFiles),
  /** Guardrails check these too. From feature level 4. */
  history: optional(earlierMessagesSchema),
  /** They come before the observations. From feature level 5. */
  imported: optional(list(importedMessageSchema, limits.CHAT_IMPORT_EVENTS_MAX)),
  /** The `shown` of all imported messages, one in each line. From feature level 7. */
  shownBody: optional(storedBodySchema),
  /**
   * Its sender acts for its `user` alone, with the right `chat`. So it may name only that person's
   * files. From feature level 4.
   */
  byUser: optional(z.object({ tasksPerMinute: whole })),
  assign,
});
export interface OpenTask extends Shape<typeof openTask> {}

const stepFinished = z.object({
  type: z.literal("StepFinished"),
  ...step,
  /**
   * A reference if the output is too large for the log. All its chunks are on disk on a majority
   * before this command is proposed.
   */
  output: z.union([inline, bodyRefSchema]),
  facts: factsDeltaSchema,
  /**
   * int8[CONTEXT_DIM] embedding of what the step settled: value × scale / 127. Used until feature
   * level 1.
   */
  evidence: optional(
    z.object({ vector: vectorOf(CONTEXT_DIM), scale: z.number().min(0).max(1e6) }),
  ),
  quality: optional(share),
  usage: usageSchema,
  /** Time from the start in the thread to the end. */
  serviceMs: z.number().min(0).max(1e12),
  view: optional(viewReportSchema),
  /** An undo with `asksLater` has left something for a person. From feature level 8. */
  hasUndoQuestions: optional(z.literal(true)),
  /**
   * What a model said and what its tools returned, as JSON. Only workers read it. From feature
   * level 3, like the next two fields.
   */
  round: optional(z.union([inline, bodyRefSchema])),
  /**
   * The same agent goes on, whatever `next` says. `summary`: the step has only summed up the
   * history, so it does not count as a round.
   */
  goesOn: optional(z.enum(["round", "summary"])),
  /** A guardrail has ended the task. The output says so to the user. */
  refusal: optional(z.enum(REFUSALS)),
  /** Of a check: the messages of the history that a guardrail has refused. From feature level 4. */
  dropped: optional(droppedSchema),
  /** Of a check: the texts that enter the conversation in place of the user's. */
  rewritten: optional(rewrittenSchema),
  /**
   * The files for the answer, of the calls whose results this start has got. Absent: those of all
   * its calls. From feature level 4.
   */
  files: optional(answerFiles),
  /** The command changes nothing unless the state has these texts. From feature level 9. */
  needsTexts: optional(neededTextsSchema),
  next: nextSchema,
  assign,
});
export interface StepFinished extends Shape<typeof stepFinished> {}

const stepFailed = z.object({
  type: z.literal("StepFailed"),
  ...step,
  cause: z.enum(FAILURE_CAUSES),
  terminal: z.boolean(),
  error: taskErrorSchema,
  /** Log time before which the next attempt does not start. Set by the leader. */
  retryAt: whole,
  /**
   * Numbers of the effects whose failure or answer ended the attempt. The next attempt calls them
   * again. From feature level 1.
   */
  again: optional(list(place, limits.EFFECTS_SENT_MAX)),
  /** Stack of the error. From feature level 1. */
  stack: optional(text(limits.STACK_LENGTH_MAX)),
  /**
   * Only unrecognized errors of effects have ended the attempt. The step gets enough attempts to
   * outlast an outage of a minute.
   */
  mayBeTransient: optional(z.literal(true)),
  assign,
});
export interface StepFailed extends Shape<typeof stepFailed> {}

/**
 * Numbers of the questions and sleeps that this start asked or found open. Others are withdrawn.
 * From feature level 2.
 */
const asks = optional(list(place, limits.EFFECTS_SENT_MAX));
const stepWaits = z.object({
  type: z.literal("StepWaits"),
  ...step,
  asks,
  outage: optional(outageSchema),
  /** Its thread keeps it in memory, so its next start needs no replay. From level 6. */
  isKept: optional(z.literal(true)),
  /** The backoff of one of its calls ends after this time. The step then starts again. */
  wakeInMs: optional(whole),
  /** Its code has done all that it can with the results of its records. From level 9. */
  hasCaughtUp: optional(z.literal(true)),
  assign,
});
/**
 * A step has nothing to do until others have acted: tasks that it called, people, a time, or a
 * service that is away. It gives its worker back and starts again then. From feature level 1.
 */
export interface StepWaits extends Shape<typeof stepWaits> {}

/** `alone`: the thread died with several steps. The next start runs alone. */
const stepLost = z.object({
  type: z.literal("StepLost"),
  ...step,
  alone: z.boolean(),
  /** Nothing is lost: edited code must read its records anew. From feature level 8. */
  isReplay: optional(z.literal(true)),
  assign,
});
export interface StepLost extends Shape<typeof stepLost> {}

const callOrder = z.object({
  task: id,
  conversation: id,
  input: inline,
  /** The whole input, if `input` is only its beginning. From feature level 7. */
  inputBody: optional(storedBodySchema),
  to: optional(name),
  requires: optional(requirementsSchema),
  facts: factsDeltaSchema,
  deadlineMs: optional(whole),
  budgetUsd: optional(costUsd),
  /** No task is opened. The work of this called task is undone. From feature level 2. */
  undoes: optional(id),
  /** The task gets the files of its caller's messages, but not their texts. From feature level 7. */
  withoutMessages: optional(z.literal(true)),
});
/**
 * A task that a step opens for another agent. Its deadline and budget can't exceed those of the
 * step's own task.
 */
export interface CallOrder extends Shape<typeof callOrder> {}

const effectIntended = z.object({
  type: z.literal("EffectIntended"),
  ...step,
  n: place,
  name: effectName,
  /** From feature level 4, like `approves`. */
  kind: optional(effectKindSchema),
  approves: optional(approvesSchema),
  equality: optional(equalitySchema),
  edit: optional(editSchema),
  /** From feature level 8, like `stop`. */
  draws: optional(drawsSchema),
  stop: optional(stopSchema),
  inTool: optional(enclosingToolSchema),
  /** The number of the recorded tool call inside which this call is made. From feature level 9. */
  parent: optional(place),
  /** With `parent`: the call's idempotency key, unless it takes over that of an equal call. */
  key: optional(digest),
  signal: optional(signalWaitSchema),
  /** Digest of the canonical input. */
  inputDigest: digest,
  onDoubt: onDoubtSchema,
  /** A question for a person. Nothing is called, and the step waits for the answer. */
  question: optional(text(limits.QUESTION_LENGTH_MAX)),
  /** The whole question, if `question` is only its marked beginning. From feature level 7. */
  questionBody: optional(storedBodySchema),
  /** The same for the arguments in `approves` and in `answer.tool`. */
  argumentsBody: optional(storedBodySchema),
  /**
   * Digest of the input without times, UUIDs and random numbers. It identifies an effect whose
   * prompt holds the current time. From feature level 1, like the fields up to `more`, `call` and
   * `assign`.
   */
  like: optional(digest),
  /** The beginning of the input as JSON text, for people. */
  input: optional(text(limits.INPUT_SHOWN_BYTES_MAX)),
  /** For a model. From feature level 9. */
  inputTexts: optional(inputTextsSchema),
  answer: optional(answerRulesSchema),
  /**
   * With `question`: the step also asks or awaits something else. StepWaits then says when there is
   * nothing else to do.
   */
  more: optional(z.boolean()),
  /**
   * `seq` of the last result that the step's code got before it made this call. From feature level
   * 2, like `undo` and `asks`.
   */
  after: optional(seqSchema),
  /** This start tries the call again, after so many tries. From feature level 8, like `repeats`. */
  failedTries: optional(whole.min(1)),
  /** The number of a failed effect of this step with the same name, `id` and input. */
  repeats: optional(place),
  /** The call can be undone. */
  undo: optional(z.literal(true)),
  /**
   * The worker keeps the step's facts and messages as they were at its first start. Said with the
   * first effect. From feature level 3.
   */
  pinned: optional(z.literal(true)),
  /** The call changes nothing, says its author. From feature level 3. */
  readOnly: optional(z.literal(true)),
  /**
   * The model's id for its tool call, if this effect is the tool's run, or asks a person whether it
   * may run.
   */
  toolCall: optional(request),
  asks,
  /**
   * Nothing is called outside. This task is opened for another agent, and the effect ends with it.
   */
  call: optional(callOrder),
  /** With `call`: the assignment of that task. */
  assign: optional(assign),
});
/**
 * A step is about to call something outside. Committed before the call, so that no crash can hide
 * that it may have happened.
 */
export interface EffectIntended extends Shape<typeof effectIntended> {}

const effectDone = z.object({
  type: z.literal("EffectDone"),
  ...step,
  n: place,
  outcome: outcomeSchema,
  /** Where a tool or an effect has thrown. Kept from feature level 8 on. */
  stack: optional(text(limits.STACK_LENGTH_MAX)),
  /** Duration of the call. From feature level 1. */
  serviceMs: optional(z.number().min(0).max(1e12)),
  usage: optional(usageSchema),
  /** See result-order.ts. From feature level 2, like the worker's time. */
  seq: optional(seqSchema),
  at: optional(whole),
  /** The model that answered, if it was not the first of its list. From feature level 3. */
  fallback: optional(text(512)),
  /** A customer's own key has failed, which is no fault of the model. From feature level 7. */
  isCustomersFault: optional(z.literal(true)),
  /** The call has failed, but may have happened. From feature level 3. */
  doubt: optional(z.literal(true)),
  /**
   * Only its HTTP requests show that, so Triad does not repeat the call to get its result. Without
   * `doubt`: a call that is made at most once has no proof of its failure. In both cases, a person
   * decides before such a call is repeated. From feature level 7, like the next two fields.
   */
  isWatchDoubt: optional(z.literal(true)),
  /** What this try has done with its idempotency key. */
  keyUse: optional(keyUseSchema),
  /** Its successful writing requests, such as `POST api.bank.example/refunds`. */
  writes: optional(list(text(WRITE_LENGTH_MAX), WRITES_KEPT)),
  request: optional(sentRequestSchema),
  /** The sessions that have begun, moved to this worker or ended with the call. */
  sessions: optional(mcpSessionsSchema),
  /** The service that has answered, if the agent waits out outages. From feature level 5. */
  reached: optional(serviceSchema),
  /** The models of a list that failed before one answered. From feature level 5. */
  failedModels: optional(
    z
      .array(
        z.object({
          model: serviceSchema,
          error: text(limits.CALL_ERROR_LENGTH_MAX),
          /** A `CallPaid` counts its failure in the usage. */
          isBilled: z.boolean(),
        }),
      )
      .max(limits.FAILED_CALLS_KEPT),
  ),
  /**
   * The tools that the model has called with invalid input, once per call. From feature level 5.
   */
  invalidCalls: optional(z.array(text(limits.NAME_LENGTH_MAX)).max(limits.FAILED_CALLS_KEPT)),
  /**
   * A service was away. The step's code has not got this failure, and its next start makes the call
   * again. From feature level 5.
   */
  again: optional(z.literal(true)),
  /** With `again`: only a try has ended, and the next follows a pause. From feature level 8. */
  retry: optional(z.object({ failedTries: whole.min(1), pauseMs: whole })),
  /** The call has had all its tries, so its error gets no further attempt. From feature level 8. */
  isSpent: optional(z.literal(true)),
  /** From feature level 9, like the next two fields. */
  errorKind: optional(errorKindSchema),
  /** For a call with `retryForMs`: no retry begins after this time. */
  retryUntil: optional(whole),
  /** The call gets no outcome. Its error is kept for the person who must say what has happened. */
  staysOpen: optional(z.literal(true)),
});
/** The outcome of a call. It is not made again. */
export interface EffectDone extends Shape<typeof effectDone> {}

const effectResolved = z.object({
  type: z.literal("EffectResolved"),
  task: id,
  n: place,
  /**
   * The step that asked. A later step may ask something else under the same number. From feature
   * level 1.
   */
  step: optional(whole),
  /** Needed only if several members of an ensemble wait with the same number. */
  member: optional(member),
  /** The question that was answered. From feature level 5. */
  questionId: optional(name),
  verdict: verdictSchema,
  context: sealedContext,
  request,
  /** Who answered. From feature level 1. */
  by: optional(name),
  /** `by` is a user of the space, and no mere label. From feature level 4. */
  isUser: optional(z.literal(true)),
  /** A new message of the conversation follows at once. From feature level 6. */
  expectsMessage: optional(z.literal(true)),
  who,
  assign,
});
/** A person's answer about an effect for which a step waits. */
export interface EffectResolved extends Shape<typeof effectResolved> {}

const assignSteps = z.object({
  type: z.literal("Assign"),
  assign: list(pickSchema, limits.ASSIGNMENTS_MAX, 1),
});
export interface Assign extends Shape<typeof assignSteps> {}

const endTask = z.object({
  type: z.literal("EndTask"),
  task: id,
  status: z.enum(["cancelled", "expired", "failed"]),
  error: optional(taskErrorSchema),
  /** Nothing is undone. From feature level 8. */
  keepsWork: optional(z.literal(true)),
  who,
  assign,
});
export interface EndTask extends Shape<typeof endTask> {}

const retryTask = z.object({
  type: z.literal("RetryTask"),
  task: id,
  context: sealedContext,
  request,
  who,
  assign,
});
/**
 * Continues a failed task from its last step. Recorded effects of that step are not repeated. From
 * feature level 1.
 */
export interface RetryTask extends Shape<typeof retryTask> {}

const startTask = z.object({ type: z.literal("StartTask"), task: id, assign });
/** The start time of a task has come, or the `wakeAt` of its step. Proposed by the leader. */
export interface StartTask extends Shape<typeof startTask> {}

const addSchedule = z.object({
  type: z.literal("AddSchedule"),
  schedule: id,
  requestDigest: digest,
  /** Five fields: minute, hour, day of the month, month, day of the week. */
  cron: text(limits.CRON_LENGTH_MAX),
  /** Time zone, such as Europe/Berlin. */
  zone: name,
  /** The conversation of all its tasks. If absent, each task has its own. */
  conversation: optional(id),
  order: taskOrder,
  /** Log time of the first slot. Set by the leader. Absent if there is none. */
  nextAt: optional(whole),
  who,
  /** Takes the place of a schedule with the same id. From feature level 2. */
  replace: optional(z.literal(true)),
});
/** From feature level 1, like RemoveSchedule and StartSlot. */
export interface AddSchedule extends Shape<typeof addSchedule> {}

const removeSchedule = z.object({ type: z.literal("RemoveSchedule"), schedule: id, who });
export interface RemoveSchedule extends Shape<typeof removeSchedule> {}

const startSlot = z.object({
  type: z.literal("StartSlot"),
  schedule: id,
  /** `requestDigest` of the schedule as the leader knew it. From feature level 2. */
  of: optional(digest),
  /** The schedule's next slot as the leader knew it. */
  from: whole,
  /** The latest slot that has come: `from`, or a later one if there was no leader for a while. */
  slot: whole,
  /**
   * Earlier slots that have come since `from`: their number and the last one. They open no task.
   */
  passed: optional(z.object({ count: whole, last: whole })),
  /** The next slot after `slot`. Absent if there is none. */
  nextAt: optional(whole),
  task: id,
  embedding: optional(textVector),
  assign,
});
/** A slot of a schedule has come. Proposed by the leader, which computes the times. */
export interface StartSlot extends Shape<typeof startSlot> {}

export const commandSchema = z.discriminatedUnion("type", [
  registerTeam,
  stageTeam,
  registerWorker,
  shareVersion,
  drainWorker,
  workerLost,
  openTask,
  noteRequest,
  noteShown,
  adoptChat,
  changeChat,
  removeChats,
  noteExport,
  stepFinished,
  stepFailed,
  stepLost,
  stepWaits,
  effectIntended,
  effectDone,
  callPaid,
  toolEnded,
  storeTexts,
  chatApproval,
  freeKey,
  effectResolved,
  sendSignal,
  removeSignals,
  assignSteps,
  endTask,
  retryTask,
  startTask,
  addSchedule,
  removeSchedule,
  startSlot,
  feedback,
  correctRouting,
  setVariant,
  setConfig,
  addKey,
  removeKey,
  limitSpace,
  noteBackup,
  pauseRetention,
  forgetConversation,
  beginUpload,
  addFile,
  dropObjects,
  setUserFacts,
  forgetUser,
  forgetUploads,
  setNoticeAddresses,
  noticesSent,
  setSpaceWebhook,
  noteCluster,
  tick,
]);
export type Command = Shape<typeof commandSchema>;
export type CommandType = Command["type"];
