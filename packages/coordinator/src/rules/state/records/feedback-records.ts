/**
 * Record types for routing feedback (`lessons`): what the router has learned about which texts
 * belong to an agent. Only the vector of a text is kept.
 */
import type { TextRating } from "@triad/protocol";

/**
 * The vectors of texts that were right for an agent, and of those that were wrong:
 * int8[MEANING_DIM], oldest first. From level 2 on.
 */
export interface LessonsRecord {
  readonly fits: readonly Uint8Array[];
  readonly misfits: readonly Uint8Array[];
  /** From level 5 on. Earlier ratings are among `fits` and `misfits`. */
  readonly ratings?: readonly TextRating[];
}

/** A feedback item's text as the team's embedding model has read it. From level 5 on. */
export interface LessonVectorRecord {
  readonly model: string;
  /** int8, as base64. */
  readonly vector: string;
}
