/**
 * Record types for the change log of a conversation's facts (its named values). A replay or an undo
 * reads the log backwards to find earlier values.
 */
import type { Fact } from "@triad/protocol";

/** One change of a conversation's facts, with the values that it replaced. From level 3 on. */
export interface FactChange {
  /** The number of transcript events before the change. */
  readonly after: number;
  readonly task: string;
  /** The step that made the change. 0 if the request or an undo made it. */
  readonly step: number;
  /** The replaced value of each changed fact. Null if there was no such fact. */
  readonly before: readonly (readonly [name: string, fact: Fact | null])[];
  /** A summary of this change and the 255 before it. From level 4 on. */
  readonly span?: FactSpan;
}

/** Consecutive changes, merged into one so that a reader can skip them together. */
export interface FactSpan extends Pick<FactChange, "after" | "before"> {
  /** For each name and each task that has changed it, the lowest step that did. */
  readonly setters: readonly (readonly [name: string, task: string, step: number])[];
}
