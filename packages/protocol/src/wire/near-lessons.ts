/**
 * The query with which the routing agent asks a coordinator for the routing feedback (`lessons`)
 * that is nearest to a text, and its reply. Routing feedback consists of texts that were right for
 * an agent (`fits`), wrong for it (`misfits`), or rated. All vectors are int8, and come from the
 * team's embedding model.
 */
import { z } from "zod";
import * as limits from "../limits.ts";
import { bytesMax, list, type Shape, text, token, whole } from "./schema-parts.ts";

const vector = bytesMax(limits.LESSON_DIM_MAX);
const vectors = list(vector, limits.NEAR_LESSONS_MAX);
const rating = z.object({ vector, rater: text(64), isGood: z.boolean() });
/** A rating of an agent's answer to a text. `rater` is the same for all ratings of a user. */
export interface TextRating extends Shape<typeof rating> {}

export const lessonQuerySchema = z.object({
  model: text(8_192),
  vector,
  agents: list(token, limits.COMPARED_AGENTS_MAX),
});
export interface LessonQuery extends Shape<typeof lessonQuerySchema> {}

export const nearLessonsSchema = z.object({
  agent: token,
  fits: vectors,
  misfits: vectors,
  ratings: list(rating, limits.NEAR_LESSONS_MAX),
  /**
   * How many other right texts the agent has: those that are further away (`distant`), and those
   * without a vector of this model (`unembedded`).
   */
  distant: whole,
  unembedded: whole,
});
export interface NearLessons extends Shape<typeof nearLessonsSchema> {}
