/** The statuses of a task. They are separate from enums.ts, because a browser loads only these. */

export const END_STATUSES = ["completed", "failed", "cancelled", "expired"] as const;
/** `completed`, `failed`, `cancelled`, or `expired` if the task's deadline has passed. */
export type EndStatus = (typeof END_STATUSES)[number];

/** `queued`: waits for an earlier task of its conversation. */
export const TASK_STATUSES = [
  "queued",
  "running",
  "waiting",
  "completed",
  "failed",
  "cancelled",
  "expired",
] as const;
/** `queued`, `running` or `waiting`, and then an `EndStatus`. */
export type TaskStatus = (typeof TASK_STATUSES)[number];
