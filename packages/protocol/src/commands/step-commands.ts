/**
 * The commands that assign a step to a worker, and that report how the worker's run of it has
 * ended. A step is one agent's turn in a task. Its code may run several times, and each run ends
 * with one of these commands:
 *
 * | command        | the step's code            | what follows                                   |
 * | -------------- | -------------------------- | ---------------------------------------------- |
 * | `StepFinished` | has returned               | its output is committed, and the task moves on |
 * | `StepFailed`   | has thrown or timed out    | another attempt, if the retry limit allows one |
 * | `StepWaits`    | has nothing to do for now  | it is suspended, and runs again after the wait |
 * | `StepLost`     | was stopped, without fault | it runs again, within the same attempt         |
 */

import { z } from "zod";
import { droppedSchema, rewrittenSchema } from "../conversation/message-check.ts";
import * as limits from "../limits.ts";
import { effectNumber } from "../tasks/effects.ts";
import { REFUSALS } from "../tasks/enums.ts";
import { factReadsSchema } from "../tasks/fact-reads.ts";
import {
  FAILURE_CAUSES,
  nextSchema,
  pickSchema,
  taskErrorSchema,
  usageSchema,
  viewReportSchema,
} from "../tasks/task.ts";
import { CONTEXT_DIM } from "../team/triple.ts";
import { bodyRefSchema } from "../wire/body.ts";
import {
  factsDeltaSchema,
  list,
  optional,
  type Shape,
  share,
  text,
  vectorOf,
  whole,
} from "../wire/schema-parts.ts";
import { asks, assign, inlineText, runningStep } from "./command-fields.ts";
import { answerFiles } from "./files.ts";
import { outageSchema } from "./outages.ts";
import { neededTextsSchema } from "./shared-texts.ts";
import { stepMessagesSchema } from "./step-messages.ts";

export const assignSteps = z.object({
  type: z.literal("Assign"),
  assign: list(pickSchema, limits.ASSIGNMENTS_MAX, 1),
});
/**
 * Assigns steps that no other command could assign, for example because no worker had room.
 * Proposed by the leader.
 */
export interface Assign extends Shape<typeof assignSteps> {}

export const stepFinished = z.object({
  type: z.literal("StepFinished"),
  ...runningStep,
  /**
   * The step's output, or a reference if it is too large for the log. A majority of the
   * coordinators has the referenced text on disk before this command is proposed.
   */
  output: z.union([inlineText, bodyRefSchema]),
  /** The facts (named values of the conversation) that the step has changed. */
  facts: factsDeltaSchema,
  /**
   * An int8 embedding of the step's result, whose real values are value × scale / 127. Only the
   * rules of feature levels 0 and 1 read it, and their stored logs contain it.
   */
  evidence: optional(
    z.object({ vector: vectorOf(CONTEXT_DIM), scale: z.number().min(0).max(1e6) }),
  ),
  /** The agent's own rating of its output, from 0 to 1. */
  quality: optional(share),
  usage: usageSchema,
  /** How long the step ran in the worker's thread. */
  serviceMs: z.number().min(0).max(1e12),
  /** How much of the conversation the step's prompt showed and left out. */
  view: optional(viewReportSchema),
  /**
   * This run was an undo that was not allowed to ask anybody yet (`asksLater` in its dispatch), and
   * it has left something that a person must undo.
   */
  hasUndoQuestions: optional(z.literal(true)),
  /** The model's response and the results of its tool calls, as JSON. Only workers parse it. */
  round: optional(z.union([inlineText, bodyRefSchema])),
  /**
   * The same agent gets another step, whatever `next` says. `round`: this step was one round of the
   * model's tool loop. `summary`: it only summarized the history, and does not count as a round.
   */
  goesOn: optional(z.enum(["round", "summary"])),
  /**
   * A guardrail has blocked the input or the output, and ended the task. `output` tells the user.
   */
  refusal: optional(z.enum(REFUSALS)),
  /** After the input guardrails: the messages of the request's history that they have blocked. */
  dropped: optional(droppedSchema),
  /** After the input guardrails: the texts that enter the conversation in place of the user's. */
  rewritten: optional(rewrittenSchema),
  /**
   * The files to attach to the answer: those made by the calls whose results this run has used.
   * Absent if the step has made no calls.
   */
  files: optional(answerFiles),
  /**
   * The digests of shared texts (shared-texts.ts) that the state must have. If one is missing, the
   * command changes nothing. From feature level 9.
   */
  needsTexts: optional(neededTextsSchema),
  /**
   * The step's calls of tools with `effect: false`, which have no records that could be counted.
   * `bug` is the last error, if each call threw a bug. From feature level 10.
   */
  unrecordedTools: optional(
    list(
      z.object({
        tool: text(limits.NAME_LENGTH_MAX),
        calls: whole.min(1),
        failedCalls: whole,
        bug: optional(text(limits.CALL_ERROR_LENGTH_MAX)),
      }),
      limits.UNRECORDED_TOOLS_MAX,
    ),
  ),
  /**
   * The facts whose value comes from a tool with `effect: false`, so that no record has it.
   * `after` is the `seq` of the last result before the change, or 0. From feature level 10.
   */
  unrecordedFacts: optional(
    list(
      z.object({ name: text(limits.FACT_NAME_LENGTH_MAX), after: whole }),
      limits.FACT_NAMES_MAX,
    ),
  ),
  /** Those of `facts` that the step's code has read before it set them. From feature level 11. */
  readFacts: optional(factReadsSchema),
  /**
   * Only a round has this, with `readFacts`: the model's ids of the calls whose recorded results it
   * has replaced by TRIAD_FACT_CONFLICT. After a further conflict, a round runs again to do that.
   */
  rejectedCalls: optional(list(text(limits.KEY_LENGTH_MAX), limits.EFFECTS_MAX)),
  /** From feature level 11, like the next field. */
  messages: optional(stepMessagesSchema),
  /** If an actor's history was summarized: the first event that the summary does not cover. */
  summarizedTo: optional(whole),
  /** Whether the task is finished, or is handed off to another agent. */
  next: nextSchema,
  assign,
});
/** Commits a step: its output enters the conversation, and the task ends or gets its next step. */
export interface StepFinished extends Shape<typeof stepFinished> {}

export const stepFailed = z.object({
  type: z.literal("StepFailed"),
  ...runningStep,
  /** `invalid`: the step broke a rule of the API. `killed`: it crashed or blocked its thread. */
  cause: z.enum(FAILURE_CAUSES),
  /** The error is permanent, so the step gets no further attempt. */
  terminal: z.boolean(),
  error: taskErrorSchema,
  /** The log time before which the next attempt does not start. Set by the leader. */
  retryAt: whole,
  /**
   * The numbers of the effects whose error or result ended this attempt. The next attempt makes
   * these calls again, instead of replaying their outcomes.
   */
  again: optional(list(effectNumber, limits.EFFECTS_SENT_MAX)),
  /** The error's stack trace. */
  stack: optional(text(limits.STACK_LENGTH_MAX)),
  /**
   * The attempt ended only because of errors of effects that Triad does not recognize. They may be
   * transient, so the step gets enough attempts to outlast an outage of a minute.
   */
  mayBeTransient: optional(z.literal(true)),
  /** The step's code has chosen a model with a customer's API key. From feature level 11. */
  usesCustomersKey: optional(z.literal(true)),
  assign,
});
/** Ends an attempt of a step with an error. */
export interface StepFailed extends Shape<typeof stepFailed> {}

export const stepWaits = z.object({
  type: z.literal("StepWaits"),
  ...runningStep,
  asks,
  /** Set if the step waits for an unavailable service, such as a model. */
  outage: optional(outageSchema),
  /** The worker keeps the paused code in memory, so it can resume the step without a replay. */
  isKept: optional(z.literal(true)),
  /** The backoff of one of the step's calls ends after this time. The step then runs again. */
  wakeInMs: optional(whole),
  /** The code has done all that it can with its recorded results. From feature level 9. */
  hasCaughtUp: optional(z.literal(true)),
  assign,
});
/**
 * Suspends a step that only waits: for subagents, a person, a time, or an unavailable service. It
 * frees its slot at the worker, and is assigned again when the wait is over.
 */
export interface StepWaits extends Shape<typeof stepWaits> {}

export const stepLost = z.object({
  type: z.literal("StepLost"),
  ...runningStep,
  /**
   * The thread crashed while it ran several steps. The next run gets a thread of its own, which
   * shows whether this step was the cause.
   */
  alone: z.boolean(),
  /** Nothing has crashed. The step's code was edited, and must replay its records once more. */
  isReplay: optional(z.literal(true)),
  assign,
});
/** The worker could not run the step to its end. It runs again, and does not lose an attempt. */
export interface StepLost extends Shape<typeof stepLost> {}
