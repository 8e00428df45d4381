/** The schemas of fields that the commands about tasks, steps, effects and schedules share. */

import { z } from "zod";
import * as limits from "../limits.ts";
import { isActorKey } from "../tasks/actors.ts";
import { effectNumber } from "../tasks/effects.ts";
import { pickSchema } from "../tasks/task.ts";
import { MEANING_DIM, ROUTING_DIM } from "../team/triple.ts";
import { id, list, optional, text, vectorOf, whole } from "../wire/schema-parts.ts";

/** A text that is short enough to stay in the log. Longer ones are moved out (large-values.ts). */
export const inlineText = text(limits.INLINE_BODY_BYTES_MAX);
export const name = text(limits.NAME_LENGTH_MAX);
/** Tells an actor from the others of its name. From feature level 11. */
export const actorKey = z.string().refine(isActorKey, "not the key of an actor");
/** SHA-256 in hex. */
export const digest = text(64);
/** Identifies a request, so that a repetition of it succeeds and changes nothing. */
export const idempotencyKey = text(limits.KEY_LENGTH_MAX);

/**
 * The agents and workers that the router has chosen for the steps that can start after this
 * command. The leader fills this in before it appends the command. All other senders leave it
 * empty.
 */
export const assign = list(pickSchema, limits.ASSIGNMENTS_MAX);

/** An agent's index in an ensemble. It is 0 in a step that has only one agent. */
export const member = whole.max(limits.ENSEMBLE_MAX);

/** Names the running step on whose behalf a worker sends a command. */
export const runningStep = {
  task: id,
  /** The number of the step within its task. */
  step: whole,
  member,
  /** The fencing token of the assignment. The command is rejected if the step was reassigned. */
  fence: whole,
};

/**
 * The numbers of the questions and sleeps that this run of the step has asked, or has found still
 * open. Any other open ones of the step are withdrawn.
 */
export const asks = optional(list(effectNumber, limits.EFFECTS_SENT_MAX));

/** An embedding of a text, as int8. The second size occurs only in logs below feature level 2. */
export const textVector = z.union([vectorOf(MEANING_DIM), vectorOf(ROUTING_DIM)]);
