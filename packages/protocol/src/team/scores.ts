/**
 * The schemas of scores and variants in manifests, commands and dispatches. A score rates a task
 * that has ended. A variant is another prompt or model for an agent, and the cluster learns from a
 * score which variant does best.
 */
import { z } from "zod";
import { who } from "../api/access.ts";
import * as limits from "../limits.ts";
import { REFUSALS } from "../tasks/enums.ts";
import { END_STATUSES } from "../tasks/statuses.ts";
import { costUsd } from "../tasks/task.ts";
import { bodyRefSchema } from "../wire/body.ts";
import { id, list, optional, type Shape, share, text, token, whole } from "../wire/schema-parts.ts";
import { SCORED_CALLS_MAX, SCORES_MAX, VARIANTS_MAX } from "./score-names.ts";

/** `share` is the share of the conversations that get the score. */
export const scoresSchema = list(z.object({ name: token, share }), SCORES_MAX);

const variant = z.object({
  name: token,
  /**
   * Digest of the variant's prompt and model, and of the score's name. What the cluster has learned
   * is stored under this id.
   */
  id: token,
  /**
   * Set if the team declares the variant: a digest of that declaration. Agents with the same digest
   * count as neighbours.
   */
  shared: optional(token),
  /** What it changes, for people. */
  about: text(512),
});
export interface VariantManifest extends Shape<typeof variant> {}

export const variantsSchema = z.object({
  /** The name of the score that they learn from. */
  from: token,
  /** The prompt as written is the first. */
  list: list(variant, VARIANTS_MAX + 1, 2),
  scoreMin: optional(share),
  /** For a conversation, on average. */
  costUsdMax: optional(costUsd),
});
export interface VariantsManifest extends Shape<typeof variantsSchema> {}

export const setVariant = z.object({
  type: z.literal("SetVariant"),
  agent: token,
  variant: token,
  runs: z.boolean(),
  who,
});
/** A person stops a variant, or starts a stopped one anew. */
export interface SetVariant extends Shape<typeof setVariant> {}

const inline = text(limits.INLINE_BODY_BYTES_MAX);
/** `input` and `result` are JSON, which may be cut. */
const call = z.object({
  agent: token,
  name: inline,
  input: inline,
  result: optional(inline),
  /** The whole result. */
  body: optional(bodyRefSchema),
  error: optional(inline),
});

export const scoredSchema = z.object({
  task: id,
  status: z.enum(END_STATUSES),
  output: z.union([inline, bodyRefSchema]),
  error: optional(z.object({ code: text(64), message: text(8192) })),
  refusal: optional(z.enum(REFUSALS)),
  agents: list(token, SCORED_CALLS_MAX + 1),
  calls: list(call, SCORED_CALLS_MAX),
  costUsd: z.number().min(0),
  durationMs: whole,
});
/** What the transcript does not say about a task that is scored. */
export interface ScoredDispatch extends Shape<typeof scoredSchema> {}
