/** Record types for the values of facts (named values), and for a conversation's log of changes. */
import type { Fact, Json } from "@triad/protocol";

/** When a change was made. The fence of its run, or of its command, decides between equal times. */
export type ChangeTime = readonly [at: number, fence: number];

export const compareTimes = (a: ChangeTime, b: ChangeTime): number => a[0] - b[0] || a[1] - b[1];

/** A value that a task has given to a fact of a conversation or a user. Null removes the fact. */
export interface FactValue {
  readonly value: Json;
  readonly task: string;
  /** When it was set, which may be long before its step ended. Absent in older data. */
  readonly changed?: ChangeTime;
  /** The value is undone once its task's `undoCount` reaches this number. From level 11 on. */
  readonly undo?: number;
  /** With `undo`: calls that can't be undone have contributed to the value. */
  readonly isMixed?: true;
  /** Of a subagent, for its caller's commit: the digest of the value from which it was computed. */
  readonly base?: string;
}

/** The value of a fact or a timer. */
export type UndoableValue = Omit<FactValue, "value"> & { readonly value: unknown };

/** A fact's newest value. If that may be undone, `earlier` has the next ones, newest first. */
export type WithEarlier<V extends UndoableValue> = V & { readonly earlier?: readonly V[] };

export type ConversationValue = Fact & FactValue;
export type FactRecord = WithEarlier<ConversationValue>;

/** One change of a conversation's facts, from which earlier snapshots are read. From level 3 on. */
export interface FactChange {
  /** The number of transcript events before the change. */
  readonly after: number;
  readonly task: string;
  /** The step that made the change. 0 if the request or an undo made it. */
  readonly step: number;
  /** The replaced record of each changed fact. Null if there was none. */
  readonly before: readonly (readonly [name: string, fact: FactRecord | null])[];
  /** A summary of this change and the 255 before it. From level 4 on. */
  readonly span?: FactSpan;
}

/** Consecutive changes, merged into one so that a reader can skip them together. */
export interface FactSpan extends Pick<FactChange, "after" | "before"> {
  /** For each name and each task that has changed it, the lowest step that did. */
  readonly setters: readonly (readonly [name: string, task: string, step: number])[];
}
