/**
 * The command that records the outcome of a tool call that is not an effect itself, and so has no
 * record of its own.
 */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { effectNumber, outcomeSchema } from "../tasks/effects.ts";
import { id, type Shape, whole } from "../wire/schema-parts.ts";

export const toolEnded = z.object({
  type: z.literal("ToolEnded"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  fence: whole,
  /** The position of the call's last record: its approval, or an effect inside the tool. */
  n: effectNumber,
  outcome: outcomeSchema,
});
export interface ToolEnded extends Shape<typeof toolEnded> {}
