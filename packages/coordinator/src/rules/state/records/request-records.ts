/** Record types by which a repeated request finds its task. */

/** Equal requests without an idempotency key, and their tasks, newest last. From level 2 on. */
export interface RequestRecord {
  readonly tasks: readonly RequestedTask[];
}

export interface RequestedTask {
  readonly task: string;
  /** Its connection broke before the answer was complete. */
  readonly isLeft?: true;
  /** The task that a later, equal request would have opened, if it got this one. */
  readonly insteadOf?: string;
  /** See NoteRequest. From level 3 on. */
  readonly shown?: string;
}

/** An idempotency key. */
export interface KeyRecord {
  readonly task: string;
  readonly requestDigest: string;
  readonly at: number;
}
