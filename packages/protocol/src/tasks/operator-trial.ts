/**
 * The settings of a trial, in which an operator runs a step again with an internal agent or with
 * other instructions. In such a task and its subagents, each tool without `readOnly` asks for an
 * approval first.
 */
import { z } from "zod";
import { TEMPLATE_BYTES_MAX } from "../limits.ts";
import { optional, text } from "../wire/schema-parts.ts";

export const operatorTrialSchema = z.object({
  /** These replace the instructions of the agent in the task's `to`. */
  instructions: optional(text(TEMPLATE_BYTES_MAX)),
  /** The original was a subagent's task, so the trial also runs as a subagent's task. */
  isCalled: optional(z.literal(true)),
});
