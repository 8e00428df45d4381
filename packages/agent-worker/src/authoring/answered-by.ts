/** Who may answer a question or approve a call. */

const ANSWERERS: readonly unknown[] = ["user", "staff", "anyone"];

/**
 * `"staff"`: a reviewer with the permission `answer`, and a user neither reads nor answers the
 * question. `"user"`: only the task's user, who needs no permission for it. `"anyone"`: whoever has
 * the permission `answer`, which includes a user whose chat server has it.
 */
export type AnsweredBy = "user" | "staff" | "anyone";

export const ANSWERER_NAMES: string = '"user", "staff" or "anyone"';

export const isAnswerer = (value: unknown): value is AnsweredBy => ANSWERERS.includes(value);

/** By default, the user who has asked for a call can't also approve it. */
export const getApprover = (options: {
  readonly answeredBy?: AnsweredBy | undefined;
}): AnsweredBy => options.answeredBy ?? "staff";
