/**
 * The command that reports the cost of a model call when no recorded outcome contains that cost,
 * for example because the call was aborted or its response came too late.
 */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { effectNumber } from "../tasks/effects.ts";
import { usageSchema } from "../tasks/task.ts";
import { id, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

export const callPaid = z.object({
  type: z.literal("CallPaid"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  fence: whole,
  /** Numbers the reports that are sent under one fence, so that a repeated report counts once. */
  n: whole,
  usage: usageSchema,
  /** The model of a call that was cut off. The usage of such a call is an estimate. */
  model: optional(text(512)),
  /** For a response that came too late: the position of the effect that should have recorded it. */
  effect: optional(effectNumber),
  /**
   * `control`: the call was a probe of the model, and got a response. `blame`: this reports no new
   * call. The cost of failed tries that were reported before now counts against the budget.
   */
  kind: optional(z.enum(["control", "blame"])),
  /** The call got a response, but has no record, because a chat agent's tool has made it. */
  isAnswered: optional(z.literal(true)),
});
/** The cost is counted even if the step has already ended. */
export interface CallPaid extends Shape<typeof callPaid> {}
