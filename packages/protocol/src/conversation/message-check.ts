/**
 * The check of a user's message by the team's guardrails. It runs before the message enters its
 * conversation.
 */
import { z } from "zod";
import {
  FILES_MAX,
  HISTORY_PARTS_MAX,
  INLINE_BODY_BYTES_MAX,
  SHAPED_CHECKS_MAX,
} from "../limits.ts";
import { storedObservationSchema } from "../tasks/task.ts";
import type { Json } from "../text/json.ts";
import { type StoredBody, storedBodySchema } from "../wire/body.ts";
import { factsDeltaSchema, list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/**
 * The check has attempts and effects like a step, and uses this step number. It is never committed
 * as a step.
 */
export const CHECK_STEP = 0;

/** A check gets imported messages as further observations, so it needs room for both. */
const OBSERVATIONS_MAX = HISTORY_PARTS_MAX + SHAPED_CHECKS_MAX;

const earlierMessage = z.object({
  observation: whole.max(OBSERVATIONS_MAX),
  files: list(whole.max(FILES_MAX), FILES_MAX),
});
/**
 * A message of the user in the history that a chat client has sent. The numbers are positions in
 * the request's `observations` and `files`.
 */
export interface EarlierMessage extends Shape<typeof earlierMessage> {}

export const earlierMessagesSchema = list(earlierMessage, OBSERVATIONS_MAX);

/** The messages that the check has dropped, as positions in the request's `observations`. */
export const droppedSchema = list(whole.max(OBSERVATIONS_MAX), OBSERVATIONS_MAX);

/**
 * The messages that the check has rewritten. One without `observation` is the task's own message.
 */
export const rewrittenSchema = list(
  z.object({
    observation: optional(whole.max(OBSERVATIONS_MAX)),
    text: text(INLINE_BODY_BYTES_MAX),
    /** The whole text, if `text` is only its beginning. */
    body: optional(storedBodySchema),
  }),
  OBSERVATIONS_MAX + 1,
);
export type Rewritten = readonly {
  readonly observation?: number;
  readonly text: string;
  readonly body?: StoredBody;
}[];

export const checkSchema = z.object({
  openedAt: whole,
  observations: list(storedObservationSchema, OBSERVATIONS_MAX),
  facts: factsDeltaSchema,
  history: earlierMessagesSchema,
});
/** The parts of a request that its check can't find in the conversation yet. */
export interface MessageCheck extends Shape<typeof checkSchema> {}

/** The effect that records the verdict on an answer. Its input is the number of the question's effect. */
export const ANSWER_CHECK_NOTE = "guardrails.answer";

/** Empty if the answer has passed as it is. */
export interface AnswerVerdict {
  /** The answer with the texts that guardrails have rewritten. */
  readonly answer?: Json;
  /** What the user is told. */
  readonly refusal?: string;
}
