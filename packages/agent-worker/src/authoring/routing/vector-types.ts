/** What routing needs of the team's embedding model. */
import type { LessonQuery, NearLessons } from "@triad/protocol";

export type VectorOf = (text: string) => Float32Array;
/**
 * Computes something from the vectors of a query and of other texts, and records it. Undefined if
 * the team has no model, or it fails or is late.
 */
export type ByVectors = <T>(
  query: string,
  texts: readonly string[],
  use: (query: Float32Array, vectorOf: VectorOf, model: string) => T | Promise<T>,
) => Promise<T | undefined>;

export interface VectorPorts {
  readonly byVectors: ByVectors;
  /** Undefined if the cluster keeps no lessons in the model's vectors yet. */
  findLessons(query: LessonQuery): Promise<readonly NearLessons[] | undefined>;
}
