/**
 * Model calls repeat long texts: instructions, tools and earlier messages. The state stores each of
 * them once, and a worker names it by its digest if it expects the cluster to have it. The text may
 * have been deleted meanwhile. Then the reply has `lacksTexts`, and the worker sends `StoreTexts`.
 */
import { z } from "zod";
import { SENT_DIGEST_LENGTH, SENT_TEXT_LENGTH_MAX } from "../conversation/sent-request.ts";
import { INPUT_SHOWN_BYTES_MAX } from "../limits.ts";
import { list, type Shape, text, whole } from "../wire/schema-parts.ts";

/**
 * A shorter part of an input stays inline, because sharing it would take more room than it saves.
 */
export const INPUT_TEXT_LENGTH_MIN = 256;
/** The most texts in one command. */
export const SHARED_TEXTS_MAX: number = INPUT_SHOWN_BYTES_MAX / INPUT_TEXT_LENGTH_MIN;

const digest = text(SENT_DIGEST_LENGTH);

/** The parts that were cut out of a call's `input`. `at` is a position in what remains. */
export const inputTextsSchema = list(
  z.union([
    z.strictObject({ at: whole, text: text(INPUT_SHOWN_BYTES_MAX) }),
    z.strictObject({ at: whole, digest }),
  ]),
  SHARED_TEXTS_MAX,
);

export const neededTextsSchema = list(digest, SHARED_TEXTS_MAX);

/** Needs no fence, because it only supplies texts that recorded calls already refer to. */
export const storeTexts = z.object({
  type: z.literal("StoreTexts"),
  texts: list(text(SENT_TEXT_LENGTH_MAX), SHARED_TEXTS_MAX),
});
export interface StoreTexts extends Shape<typeof storeTexts> {}
