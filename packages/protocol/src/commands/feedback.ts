/** The commands by which somebody rates a step, or corrects the choice of its agent. */
import { z } from "zod";
import * as limits from "../limits.ts";
import { MEANING_DIM } from "../team/triple.ts";
import { id, optional, type Shape, share, text, vectorOf, whole } from "../wire/schema-parts.ts";

export const feedback = z.object({
  type: z.literal("Feedback"),
  task: id,
  step: optional(whole),
  quality: share,
  request: text(limits.KEY_LENGTH_MAX),
  /** The vector of the task's input, if the router is to learn from it. */
  embedding: optional(vectorOf(MEANING_DIM)),
});
export interface Feedback extends Shape<typeof feedback> {}

export const correctRouting = z.object({
  type: z.literal("CorrectRouting"),
  task: id,
  agent: text(limits.NAME_LENGTH_MAX),
  embedding: vectorOf(MEANING_DIM),
});
/** Says that `agent` should have got the task. `embedding` is the vector of the task's input. */
export interface CorrectRouting extends Shape<typeof correctRouting> {}
