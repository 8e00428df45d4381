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
  /** Rated texts, from level 5 on. Earlier ratings are stored among `fits` and `misfits`. */
  readonly ratings?: readonly TextRating[];
}

/** The embedding of a feedback text, by the team's embedding model. From level 5 on. */
export interface LessonVectorRecord {
  readonly model: string;
  /** int8, as base64. */
  readonly vector: string;
}
