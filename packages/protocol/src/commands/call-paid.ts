/** The command that reports a cost apart from any outcome. */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { place } from "../tasks/effects.ts";
import { usageSchema } from "../tasks/task.ts";
import { id, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

export const callPaid = z.object({
  type: z.literal("CallPaid"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  fence: whole,
  /** Tells the reports of one fence apart. */
  n: whole,
  usage: usageSchema,
  /** For a call that was cut off. Its usage is an estimate. */
  model: optional(text(512)),
  /** For an answer that came too late: the effect that should have recorded it. */
  effect: optional(place),
  /**
   * `control`: the call was a control, and was answered. `blame`: no call, but the cost of reported
   * tries that now counts against the budget.
   */
  kind: optional(z.enum(["control", "blame"])),
  /** A chat agent's tool has made the call, so its answer has no record. */
  isAnswered: optional(z.literal(true)),
});
/**
 * A call of a model has cost something, and no outcome says so. It counts although the step may be
 * over.
 */
export interface CallPaid extends Shape<typeof callPaid> {}
