/**
 * The format of a recording, from which `triad replay` runs a past task again. A recording has the
 * task's history, its request, and what each of its calls returned. Users keep recordings as files
 * in their projects, so fields may be added to the format, but never removed.
 */
import { z } from "zod";
import { userFactHistorySchema } from "../commands/user-memory.ts";
import { earlierMessagesSchema } from "../conversation/message-check.ts";
import { omittedCallsSchema } from "../conversation/omitted-calls.ts";
import { REFUSALS, TRANSCRIPT_EVENT_TYPES } from "../tasks/enums.ts";
import { keyNotesSchema } from "../tasks/key-rule.ts";
import {
  observationSchema,
  pickSchema,
  requirementsSchema,
  taskErrorSchema,
} from "../tasks/task.ts";
import { factsDeltaSchema, id, optional, type Shape, whole } from "../wire/schema-parts.ts";

const event = z.object({
  type: z.enum(TRANSCRIPT_EVENT_TYPES),
  at: whole,
  task: z.string(),
  step: whole,
  by: z.string(),
  text: z.string(),
  /** Set if the transcript has only the beginning of the text. */
  whole: optional(z.string()),
  user: optional(z.string()),
  messages: optional(z.string()),
  facts: factsDeltaSchema,
});

const call = z.object({
  /** The task that made the call: the recorded task, or the task of one of its subagents. */
  task: id,
  step: whole,
  agent: z.string(),
  name: z.string(),
  /** `deed`: a tool or an effect. `own`: what Triad records for itself, such as the time. */
  kind: z.enum(["deed", "model", "question", "sleep", "agent", "own"]),
  /** The beginning of the input's JSON text, or the question. The digests cover the whole input. */
  input: z.string(),
  inputDigest: z.string(),
  like: optional(z.string()),
  /** The call was declared to change nothing. */
  readOnly: optional(z.literal(true)),
  /** The whole result, in the form of the log. Without this and `error`, the call has not ended. */
  value: optional(z.string()),
  error: optional(taskErrorSchema),
  /** The outcome is unknown: the call may have happened despite its error. */
  doubt: optional(z.literal(true)),
  facts: optional(factsDeltaSchema),
  /** The same field as in the outcome of an effect (tasks/effects.ts). */
  overwritten: optional(z.array(z.string()).readonly()),
  /** What the model was told of the call's idempotency key. */
  keyNotes: optional(keyNotesSchema),
  /** What `toModelOutput` returned, if `value` is not enough to make it again. */
  modelOutput: optional(z.string()),
  /** What a model was told of the calls that its history left out. */
  omittedCalls: optional(omittedCallsSchema),
  endedAt: optional(whole),
  /** The message with which the user answered the question in the chat. */
  said: optional(z.string()),
  /** The call that the question asks to approve, with its arguments as JSON text. */
  approves: optional(z.object({ name: z.string(), input: z.string() })),
  /** For a call of a subagent: the task and the conversation that the call has opened. */
  opened: optional(z.object({ task: id, conversation: id })),
  /** What the subagent remembered of its earlier calls. */
  recalled: optional(z.array(event)),
  /**
   * How many of the `recalled` events are messages of the subagent's caller. The subagent passes
   * those on to its own subagents.
   */
  inherited: optional(whole),
});
export interface RecordedCall extends Shape<typeof call> {}

export const recordingSchema = z.object({
  format: z.literal(1),
  task: id,
  conversation: id,
  /** Set if the task can't be replayed: the reason. */
  obstacle: optional(z.string()),
  startedAt: whole,
  request: z.object({
    input: z.string(),
    facts: factsDeltaSchema,
    observations: z.array(observationSchema.extend({ text: z.string() })),
    maxTransitions: whole,
    user: optional(z.string()),
    to: optional(z.string()),
    requires: optional(requirementsSchema),
    budgetUsd: optional(z.number()),
    hasPage: optional(z.literal(true)),
  }),
  /**
   * Set if the message was checked before the first step, with this agent's model. The calls of the
   * check have the step 0.
   */
  check: optional(z.object({ agent: z.string(), history: earlierMessagesSchema })),
  /** The transcript before the task, and the agent that had the conversation then. */
  history: z.array(event),
  lastAgent: optional(z.string()),
  /**
   * Set if the task's message has steered another task, and so inherited that task's agent. This
   * may be an internal agent.
   */
  inheritedAgent: optional(z.string()),
  userFacts: factsDeltaSchema,
  /** Set if the user's facts have changed between the conversation's first step and this task's. */
  userFactHistory: optional(userFactHistorySchema),
  /** The variant that each agent used, by the agent's name. */
  variants: z.record(z.string(), z.string()),
  /** The steps of the task and of its subagents. */
  steps: z.array(
    pickSchema.pick({ task: true, step: true, agent: true, requires: true, routing: true }),
  ),
  calls: z.array(call),
  /** The tool calls and effects of the neighbouring tasks in the conversation, oldest first. */
  earlier: z.array(call),
  later: z.array(call),
  end: z.object({
    status: z.string(),
    output: z.string(),
    error: optional(taskErrorSchema),
    refusal: optional(z.enum(REFUSALS)),
    /** The facts of the conversation. */
    facts: factsDeltaSchema,
    costUsd: z.number(),
    durationMs: whole,
    /** The task's scores, as the cluster has computed them. */
    scores: z.record(z.string(), z.number()),
  }),
});
export interface Recording extends Shape<typeof recordingSchema> {}
