/**
 * A question in the runner. Agents only get `text`. `gold` is for feedback on the learning half and
 * for the scores.
 */
import type { Kind } from "./kinds.ts";

export interface Question {
  readonly id: string;
  readonly text: string;
  /** The kind according to the data set. The team derives the kind from the text instead. */
  readonly kind: Kind;
  readonly gold: string;
  /**
   * The final answers of recorded systems, by the name of the replaying agent. Systems without an
   * answer are missing.
   */
  readonly recorded: Readonly<Record<string, string>>;
}

/** Compares answers as trimmed texts, like the vote of an ensemble. */
export const isRight = (answer: string | undefined, gold: string): boolean =>
  answer !== undefined && answer.normalize("NFC").trim() === gold.normalize("NFC").trim();
