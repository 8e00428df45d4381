/** Record types for background tasks and their reports (features/background). From level 10 on. */

interface BackgroundFields {
  /** The key of the stored chat that the work comes from. It counts the task while that is open. */
  readonly chat?: string;
  /** The task whose early end has cancelled this one. A retry of that task resumes this one. */
  readonly cancelledWith?: string;
  /** An undo has cancelled it while its owner went on. It resumes if its start runs again. */
  readonly isCancelledByUndo?: true;
  /** The outermost task of the step that has cancelled this one (replaced.ts). From level 11 on. */
  readonly cancelledBy?: string;
}

/** Marks a task that an agent has started. */
export interface StartRecord extends BackgroundFields {
  readonly kind: "started";
  /** The task whose step has started it. That may be a subagent's task. */
  readonly caller: string;
  /** The agent of that step. From level 11 on. */
  readonly callerAgent?: string;
  /** The outermost task of `caller`, with its conversation and the step that was open. */
  readonly owner: string;
  readonly conversation: string;
  readonly step: number;
  /** The agent that gets the report. Absent if the task sends none. */
  readonly reportTo?: string;
  /** Its latest report. */
  readonly report?: string;
}

/** The cancellations that come from the owner's conversation, which therefore needs no report. */
export const CANCELLED = {
  byAgent: { code: "TRIAD_CANCELLED", message: "an agent has cancelled it" },
  withOwner: { code: "TRIAD_CANCELLED", message: "the task that started it did not complete" },
  withChat: { code: "TRIAD_CANCELLED", message: "its chat is being deleted" },
} as const;

/** The end of a task whose branch the user has left, by an edit or by Regenerate. */
export const EDITED = {
  code: "TRIAD_CANCELLED",
  message: "the user has edited the message",
} as const;

/** Marks a task whose message is a note with the results of started tasks. */
export interface ReportRecord extends BackgroundFields {
  readonly kind: "report";
  /** The reported tasks. The first one has opened the report, and its budget pays for it. */
  readonly of: readonly string[];
}

/** Marks a message that a step has sent to an actor. From level 11 on, like the next type. */
interface SendRecord extends BackgroundFields {
  readonly kind: "sent";
  readonly by: string;
  /** The message runs the `undo` of this earlier one. */
  readonly undoes?: string;
}

/** Marks the task of a timer. */
interface DueTimerRecord extends BackgroundFields {
  readonly kind: "timer";
  readonly name: string;
}

export type BackgroundRecord = StartRecord | ReportRecord | SendRecord | DueTimerRecord;

/** An entry in the owner's list. It outlasts the started task, so that no replay starts it again. */
export interface StartedEntry {
  readonly task: string;
  /** See `StartBackground`. */
  readonly keys: readonly string[];
}

/** Whether Triad has written the task's message: the results of background tasks, or a timer's. */
export const isReport = (task: { readonly background?: BackgroundRecord } | undefined): boolean =>
  task?.background?.kind === "report" || task?.background?.kind === "timer";
