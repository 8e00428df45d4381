/** What routing needs of the team's embedding model. */
export type VectorOf = (text: string) => Float32Array;
/**
 * Computes something from the vectors of a query and of other texts, and records it. Undefined if
 * the team has no model, or it fails or is late.
 */
export type ByVectors = <T>(
  query: string,
  texts: readonly string[],
  use: (query: Float32Array, vectorOf: VectorOf) => T,
) => Promise<T | undefined>;
