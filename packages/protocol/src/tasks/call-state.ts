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

const STATE_LABELS: Readonly<Record<CallState, string>> = {
  waiting: "begun, and waits",
  running: "begun, and waits",
  done: "done",
  failed: "failed",
  refused: "not called",
  unknown: "outcome unknown, it may have happened",
  undoing: "is being undone, and stands until that has ended",
  undone: "was undone",
};

export const describeState = (state: CallState): string => STATE_LABELS[state];
