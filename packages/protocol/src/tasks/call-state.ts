/** The states that a call of a tool can have. The coordinator's call-states.ts decides them. */

export const CALL_STATES = [
  /** It waits for its approval, for a person's answer, or for its step to start again. */
  "waiting",
  "running",
  "done",
  /** It has not happened. */
  "failed",
  /** It was not made, because nobody approved it before its step ended. */
  "refused",
  /** It may have happened. */
  "unknown",
  "undoing",
  "undone",
] as const;
export type CallState = (typeof CALL_STATES)[number];
