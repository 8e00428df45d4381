/** The end of a tool's call that no effect records. */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { outcomeSchema, place } from "../tasks/effects.ts";
import { id, type Shape, whole } from "../wire/schema-parts.ts";

export const toolEnded = z.object({
  type: z.literal("ToolEnded"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  fence: whole,
  /** The call's last record: its approval, or an effect inside the tool. */
  n: place,
  outcome: outcomeSchema,
});
export interface ToolEnded extends Shape<typeof toolEnded> {}
