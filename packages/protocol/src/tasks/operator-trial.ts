/**
 * The staff tries a step again with an internal agent, or with other instructions. In such a task
 * and its subagents, each tool without `readOnly` asks first.
 */
import { z } from "zod";
import { TEMPLATE_BYTES_MAX } from "../limits.ts";
import { optional, text } from "../wire/schema-parts.ts";

export const operatorTrialSchema = z.object({
  /** They replace those of the agent in the task's `to`. */
  instructions: optional(text(TEMPLATE_BYTES_MAX)),
  /** The original was a subagent's task, so this one runs like that. */
  isCalled: optional(z.literal(true)),
});
