/**
 * The command with which an operator lets the retry of a failed call have a new idempotency key.
 */
import { z } from "zod";
import { ENSEMBLE_MAX } from "../limits.ts";
import { effectNumber } from "../tasks/effects.ts";
import { id, type Shape, text, whole } from "../wire/schema-parts.ts";

export const freeKey = z.object({
  type: z.literal("FreeKey"),
  task: id,
  step: whole,
  member: whole.max(ENSEMBLE_MAX),
  n: effectNumber,
  /** The fence of the try that the operator has seen. After a newer try, the key is not freed. */
  fence: whole,
  who: text(512),
});
export interface FreeKey extends Shape<typeof freeKey> {}
