/**
 * Ranks texts by a query: by their meaning, and by the query's own words, which find names and
 * numbers.
 */
import { bm25Scores, wordsOf } from "./bm25.ts";

export interface Meaning {
  /** The cosine of each text with the query. Texts at the end may have none. */
  readonly cosines: readonly number[];
  /** How much a word says, in [0, 1]. */
  readonly weightOf: (word: string) => number;
}

/** Unrelated texts reach this by chance. */
const COSINE_MIN = 0.2;
/** What a text gets that is the only one with the query's words. */
const WORDS_WEIGHT = 0.5;

/**
 * A score for each text, in order. 0 if it has nothing to do with the query. Without `meaning`,
 * only words count.
 */
export function relevanceOf(
  query: string,
  texts: readonly string[],
  meaning: Meaning | undefined,
): readonly number[] {
  if (meaning === undefined) return bm25Scores(query, texts);
  const { cosines, weightOf } = meaning;
  const weights = new Map([...new Set(wordsOf(query))].map((word) => [word, weightOf(word)]));
  const best =
    Math.log(1 + texts.length) * [...weights.values()].reduce((sum, weight) => sum + weight, 0);
  return bm25Scores(query, texts, weights).map(
    (words, i) =>
      (WORDS_WEIGHT * words) / (best || 1) + Math.max(0, (cosines[i] ?? 0) - COSINE_MIN),
  );
}
