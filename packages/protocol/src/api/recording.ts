/**
 * A task with all that a replay needs: its history, its request, and what each of its calls
 * returned. Projects keep these as files, so the format only grows.
 */
import { z } from "zod";
import { earlierMessagesSchema } from "../conversation/message-check.ts";
import { omittedCallsSchema } from "../conversation/omitted-calls.ts";
import { ALL_EVENT_TYPES, REFUSALS } from "../tasks/enums.ts";
import { keyNotesSchema } from "../tasks/key-rule.ts";
import {
  observationSchema,
  pickSchema,
  requirementsSchema,
  taskErrorSchema,
} from "../tasks/task.ts";
import { factsDeltaSchema, id, optional, type Shape, whole } from "../wire/schema-parts.ts";

const event = z.object({
  type: z.enum(ALL_EVENT_TYPES),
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
  /** The task that made it: the recorded one, or one that it called. */
  task: id,
  step: whole,
  agent: z.string(),
  name: z.string(),
  /** `deed`: a tool or an effect. `own`: what Triad records for itself, such as the time. */
  kind: z.enum(["deed", "model", "question", "sleep", "agent", "own"]),
  /** The beginning of its JSON text, or the question. The digests are of the whole input. */
  input: z.string(),
  inputDigest: z.string(),
  like: optional(z.string()),
  /** It was declared to change nothing. */
  readOnly: optional(z.literal(true)),
  /** The whole result, in the form of the log. Without this and `error`, the call has not ended. */
  value: optional(z.string()),
  error: optional(taskErrorSchema),
  /** It may have happened despite its error. */
  doubt: optional(z.literal(true)),
  facts: optional(factsDeltaSchema),
  /** See the outcome of an effect. */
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
  /** What a call of an agent has opened. */
  opened: optional(z.object({ task: id, conversation: id })),
  /** What that agent remembered of its earlier calls. */
  recalled: optional(z.array(event)),
  /** So many of these events are its caller's messages, which it passes on to its own subagents. */
  inherited: optional(whole),
});
export interface RecordedCall extends Shape<typeof call> {}

export const recordingSchema = z.object({
  format: z.literal(1),
  task: id,
  conversation: id,
  /** Why it can't be replayed. */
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
  /** Its message has steered another task, and so got this agent, which may be internal. */
  inheritedAgent: optional(z.string()),
  userFacts: factsDeltaSchema,
  /** By agent. */
  variants: z.record(z.string(), z.string()),
  /** Also those of called tasks. */
  steps: z.array(
    pickSchema.pick({ task: true, step: true, agent: true, requires: true, routing: true }),
  ),
  calls: z.array(call),
  /** The deeds of the conversation's nearest tasks, oldest first. */
  earlier: z.array(call),
  later: z.array(call),
  end: z.object({
    status: z.string(),
    output: z.string(),
    error: optional(taskErrorSchema),
    refusal: optional(z.enum(REFUSALS)),
    /** Of the conversation. */
    facts: factsDeltaSchema,
    costUsd: z.number(),
    durationMs: whole,
    /** As the cluster has computed them. */
    scores: z.record(z.string(), z.number()),
  }),
});
export interface Recording extends Shape<typeof recordingSchema> {}
