/**
 * The routing agent asks a coordinator for the lessons that are nearest to a text, by the vectors
 * of the team's embedding model. All vectors are int8.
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
   * Its other right texts: those that are further away, and those without a vector of the model.
   */
  distant: whole,
  unembedded: whole,
});
export interface NearLessons extends Shape<typeof nearLessonsSchema> {}
