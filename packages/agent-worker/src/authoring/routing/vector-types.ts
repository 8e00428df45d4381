/** What routing needs of the team's embedding model. */
import type { LessonQuery, NearLessons } from "@triad/protocol";

export interface EmbeddedMessage {
  readonly vector: Float32Array;
  /** The model's name. Vectors of different models can't be compared. */
  readonly model: string;
}

/** Looks up the vector of a text that was embedded before. */
export type VectorOf = (text: string) => Float32Array;

/**
 * Embeds a query and other texts, and calls `use` with their vectors. Its result is recorded, so a
 * replay embeds nothing. Undefined if the team has no model, or if that fails or is late.
 */
export type ByVectors = <T>(
  query: string,
  texts: readonly string[],
  use: (query: Float32Array, vectorOf: VectorOf, model: string) => T | Promise<T>,
) => Promise<T | undefined>;

export interface VectorPorts {
  readonly byVectors: ByVectors;
  /**
   * Returns the routing feedback near a message. Undefined if the cluster has none in this model's
   * vectors yet.
   */
  findLessons(query: LessonQuery): Promise<readonly NearLessons[] | undefined>;
}
