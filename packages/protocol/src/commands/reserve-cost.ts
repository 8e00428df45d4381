/**
 * The command that a worker sends before a model call under a budget. Parallel calls don't see each
 * other's cost until they end, so each first reserves the most that it can cost. From level 11 on.
 */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { effectNumber } from "../tasks/effects.ts";
import { usageSchema } from "../tasks/task.ts";
import { id, type Shape, whole } from "../wire/schema-parts.ts";

export const reserveCost = z.object({
  type: z.literal("ReserveCost"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  fence: whole,
  /** The effect of the call. The reservation ends with it. */
  n: effectNumber,
  usd: usageSchema.shape.costUsd,
});
/**
 * It is refused with TRIAD_BUDGET_EXCEEDED if the task's budget is spent, with TRIAD_SPACE_LIMIT if
 * its tenant's is, and with TRIAD_OVERLOADED while other calls have reserved the rest.
 */
export interface ReserveCost extends Shape<typeof reserveCost> {}
