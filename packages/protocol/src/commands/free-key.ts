/** The staff lets the repeat of a failed call have a new idempotency key. */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { place } from "../tasks/effects.ts";
import { id, type Shape, text, whole } from "../wire/schema-parts.ts";

export const freeKey = z.object({
  type: z.literal("FreeKey"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  n: place,
  /** The start that made the try which the person has seen. After another try, nothing is freed. */
  fence: whole,
  who: text(512),
});
export interface FreeKey extends Shape<typeof freeKey> {}
