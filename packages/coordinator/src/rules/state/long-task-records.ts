/** Record types by which a command on a long task reads and writes only a few records. From level 4 on. */
import type { FactsDelta } from "@triad/protocol";

/** The records that a command may still remove. The last piece may be larger: a page, or the effects of one step. */
export interface Budget {
  records: number;
}

/** What is left of a task whose own record is gone. Each number counts down to 0. */
export interface TaskRemains {
  readonly id: string;
  readonly person: string;
  readonly members: number;
  readonly steps: number;
  /** The last step that may have a journal. */
  readonly journals: number;
  readonly events: number;
  readonly notes: number;
}

/** The same for a conversation. */
export interface ConversationRemains {
  readonly id: string;
  readonly events: number;
  readonly factChanges: number;
}

/** There is at most one at a time. */
export interface RemovalRecord {
  readonly task: TaskRemains;
  /** Present if the task was the last one of its conversation. */
  readonly conversation?: ConversationRemains;
  /** Somebody has asked for it. */
  readonly isForgotten: boolean;
  /** A stored chat has kept it, and the tasks that it called. */
  readonly isOfChat?: true;
}

/** A conversation that is deleted on request. Its tasks up to the place `left` are not due yet. */
export interface ForgetRecord {
  readonly left: number;
  /** How many of them exist. */
  readonly tasks: number;
}

/** The steps of a task that may have work to undo, among 256 of them. */
export interface UndoPage {
  readonly steps: readonly number[];
}

/** All facts that the steps of a called task have set. */
export interface CalledFactsRecord {
  readonly facts: FactsDelta;
}

export type LongTaskRecords = RemovalRecord | ForgetRecord | UndoPage | CalledFactsRecord;
