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
  /** The group of a stop. From level 8 on. */
  readonly stop?: string;
  /** The end of its own time, or the deadline of its task. */
  readonly dueAt: number | null;
}

/** Why a task does nothing. */
export interface Rest {
  /**
   * It waits for a person, or a task that it has called does. Otherwise it waits for a time or a
   * signal.
   */
  readonly isForPerson: boolean;
  /** Its own step waits for a signal. From level 5 on. */
  readonly isForSignal?: true;
  /** Its own step asks its user. `questions` lacks these, because no inbox lists them. */
  readonly isForUser?: true;
  /**
   * The log time at which something happens by itself: its start, its deadline, or the end of a
   * sleep or a question.
   */
  readonly dueAt: number | null;
  /** Its own questions, without those of called tasks. The inbox is listed from these alone. */
  readonly questions: readonly ListedQuestion[];
}

/** All that a coordinator keeps in memory of such a task. */
export interface RestRecord extends Rest {
  readonly openedAt: number;
}

/** How much of the cluster's capacity one tenant (`space`) uses. */
export interface ShareRecord {
  /** Unfinished tasks, also those that agents have called. */
  readonly open: number;
  readonly resting: number;
  /** The size of the inputs of the tasks that are not suspended. */
  readonly bytes: number;
  /** Suspended tasks that were opened from outside, and wait for a person. */
  readonly forPeople: number;
  /** Tasks that compute scores. They are in none of the other numbers. */
  readonly scorings: number;
}
