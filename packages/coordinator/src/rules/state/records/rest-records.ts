/**
 * Record types for suspended tasks (`rests`): those that only wait for a person, a signal or a
 * time. There may be millions, such as approvals that stay open for weeks, so coordinators keep
 * only a summary of each in memory. From feature level 3 on.
 */

/** An open question without its texts. */
export interface ListedQuestion {
  readonly step: number;
  readonly member: number;
  readonly n: number;
  readonly agent: string;
  readonly askedAt: number;
  /**
   * Set if the step has stopped because its code changed: the group of equal stops (stops.ts). From
   * level 8 on.
   */
  readonly stop?: string;
  /** When the question times out, or the task reaches its deadline, whichever comes first. */
  readonly dueAt: number | null;
}

/** What a suspended task waits for. */
export interface Rest {
  /**
   * The task, or a task that it has called, waits for a person. If this is false, the task waits
   * for a time or a signal.
   */
  readonly isForPerson: boolean;
  /** Its own step waits for a signal. From level 5 on. */
  readonly isForSignal?: true;
  /** Its own step asks its user. `questions` omits such questions, because no inbox lists them. */
  readonly isForUser?: true;
  /**
   * The log time at which something happens by itself: its start, its deadline, or the end of a
   * sleep or a question.
   */
  readonly dueAt: number | null;
  /** Its own questions, without those of called tasks. The inbox is listed from these alone. */
  readonly questions: readonly ListedQuestion[];
}

/** All that a coordinator keeps in memory of a suspended task. */
export interface RestRecord extends Rest {
  readonly openedAt: number;
}

/** How much of the cluster's capacity one tenant (`space`) uses. */
export interface ShareRecord {
  /** Unfinished tasks, also those that agents have called. */
  readonly open: number;
  readonly resting: number;
  /** The total size of the inputs of the tasks that are not suspended. */
  readonly bytes: number;
  /** Suspended tasks that were opened from outside, and wait for a person. */
  readonly forPeople: number;
  /** Tasks that compute scores. They are in none of the other numbers. */
  readonly scorings: number;
}
