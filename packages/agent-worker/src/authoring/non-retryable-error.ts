/** The error with which an author's code says that a failure is permanent. */

const CAUSES_MAX = 8;

/**
 * Ends all retries: those of the call that throws it, and those of the step. No other agent takes
 * over. A step may catch it, and a model reads it like any other error of a tool. It also works as
 * the `cause` of another error.
 * @example throw new NonRetryableError("The card is blocked.");
 */
export class NonRetryableError extends Error {
  /** Triad knows the error by this name. */
  override name = "NonRetryableError";
  /** A recorded error keeps this field, also if a subclass has another name. */
  readonly isNonRetryable = true;
}

/**
 * Whether the error or one of its causes is a NonRetryableError. This does not check the class,
 * because a team may have its own copy of it.
 */
export function isNonRetryable(thrown: unknown, depth: number = CAUSES_MAX): boolean {
  if (!(thrown instanceof Error) || depth === 0) return false;
  const isMarked = "isNonRetryable" in thrown && thrown.isNonRetryable === true;
  return isMarked || thrown.name === "NonRetryableError" || isNonRetryable(thrown.cause, depth - 1);
}
