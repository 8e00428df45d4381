/**
 * Record types that map a request to its task, so that a repeated request gets the same task
 * instead of opening a second one.
 */

/** Equal requests without an idempotency key, and their tasks, newest last. From level 2 on. */
export interface RequestRecord {
  readonly tasks: readonly RequestedTask[];
}

export interface RequestedTask {
  readonly task: string;
  /** The client's connection broke before the answer was complete. */
  readonly isLeft?: true;
  /**
   * Set if a later, equal request was given this task: the id of the task that it would otherwise
   * have opened.
   */
  readonly insteadOf?: string;
  /**
   * The text that the client has received. It is used if the next request brings no history. From
   * level 3 on.
   */
  readonly shown?: string;
}

/** Maps an idempotency key to the task that its first request has opened. */
export interface KeyRecord {
  readonly task: string;
  readonly requestDigest: string;
  readonly at: number;
  /** The task's conversation. Set when the task is removed before its key. */
  readonly conversation?: string;
}

export type OlderRequestRecord = Pick<RequestedTask, "task">;
