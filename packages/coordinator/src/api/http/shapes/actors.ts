/** The schemas of actors. tasks.ts explains how the schemas are used. */
import { isActorKey, limits, parseKeyInPath, REFUSALS, TASK_STATUSES } from "@triad/protocol";
import { z } from "zod";
import { taskRow } from "./observer.ts";
import { json, optional, time, whole } from "./parts.ts";
import { labelsSchema, signalBodySchema, submitFields } from "./requests.ts";
import { taskError, timerView } from "./tasks.ts";

export const actorParamsSchema = z.object({
  name: z.string().describe("The name of the actor, or of an agent with instructions."),
  key: z
    .string()
    .transform(parseKeyInPath)
    .refine(isActorKey, `must be a text of 1 to ${limits.ACTOR_KEY_LENGTH_MAX} characters`)
    .describe(
      "Any text, percent-encoded. A URL can't have the segments `.` and `..`, so put a `~` before these keys, and one more before `~.`, `~~..` and so on.",
    ),
});

const { idempotencyKey, runtimeContext, replyTo, startAt, deadlineMs, budgetUsd } =
  submitFields.shape;

export const actorMessageSchema = z.strictObject({
  input: signalBodySchema.shape.data.describe(
    "The handler's input. For `ask` it is a text. Default: `{}`.",
  ),
  ...labelsSchema.shape,
  ...{ idempotencyKey, runtimeContext, replyTo, startAt, deadlineMs, budgetUsd },
});

export const actorReply = z
  .object({
    task: z.string().describe("The task of the message."),
    conversation: z.string(),
    status: z.enum(["accepted", ...TASK_STATUSES]).describe("`accepted` without `wait`."),
    result: optional(json).describe("What the handler has returned."),
    error: optional(taskError),
    refusal: optional(z.enum(REFUSALS)).describe(
      "A guardrail has rejected the message or its answer. `result` is the guardrail's text.",
    ),
  })
  .meta({ id: "ActorReply" });

export const actorRow = z.object({
  name: z.string(),
  key: z.string(),
  space: optional(z.string()).describe("Its tenant."),
  conversation: optional(z.string()).describe(
    "Absent if the actor has no state, no timers and no stored messages.",
  ),
  running: optional(taskRow).describe("The message that it handles now, which may be waiting."),
  queued: whole.describe(
    "The number of messages in its queue. One that was cancelled there counts until its turn.",
  ),
  nextTimerAt: optional(time),
});

export const actorView = z
  .object({
    ...actorRow.shape,
    state: json.describe(
      "As it is stored, without the defaults of its schema. For an agent with instructions: its facts.",
    ),
    queue: z.array(taskRow).describe("Up to 10 of the queued messages, the next one first."),
    timers: z.array(timerView).describe("The earliest first."),
  })
  .meta({ id: "Actor" });

export const actorList = z.object({
  actors: z.array(actorRow).describe("Ordered by tenant, name and key."),
  next: optional(z.string()).describe(
    "Pass it as `after` for the next page. Absent on the last one.",
  ),
});
