/**
 * Record types for the change log of a conversation's facts (its named values). A replay or an undo
 * reads the log backwards to find earlier values.
 */
import type { Fact } from "@triad/protocol";

/** One change of a conversation's facts, with the values that it replaced. From level 3 on. */
export interface FactChange {
  /** The number of events before it. */
  readonly after: number;
  readonly task: string;
  /** 0 for the request, and for an undo. */
  readonly step: number;
  /** null: there was no such fact. */
  readonly before: readonly (readonly [name: string, fact: Fact | null])[];
  /** This change and the 255 before it. From level 4 on. */
  readonly span?: FactSpan;
}

/** Changes that follow each other, as one. */
export interface FactSpan extends Pick<FactChange, "after" | "before"> {
  /** For each name and each task that has changed it, the lowest step that did. */
  readonly setters: readonly (readonly [name: string, task: string, step: number])[];
}
