/** Okapi BM25: ranks a few texts in memory by the words of a query. */
import { normaliseText } from "@triad/protocol";

const TERM_SATURATION = 1.2;
const LENGTH_NORMALISATION = 0.75;

export function wordsOf(text: string): readonly string[] {
  const clean = normaliseText(text);
  return clean === "" ? [] : clean.split(" ");
}

/** A score of at least 0 for each text, in order. 0 if no word of the query occurs. */
export function bm25Scores(
  query: string,
  texts: readonly string[],
  weights?: ReadonlyMap<string, number>,
): readonly number[] {
  const queryTerms = [...new Set(wordsOf(query))];
  if (queryTerms.length === 0 || texts.length === 0) return texts.map(() => 0);
  const counts = texts.map((text) => {
    const count = new Map<string, number>();
    let length = 0;
    for (const word of wordsOf(text)) {
      length++;
      count.set(word, (count.get(word) ?? 0) + 1);
    }
    return { count, length };
  });
  const meanLength = Math.max(
    1,
    counts.reduce((sum, { length }) => sum + length, 0) / texts.length,
  );
  const scores = new Array<number>(texts.length).fill(0);
  for (const word of queryTerms) {
    const documentFrequency = counts.reduce((sum, { count }) => sum + (count.has(word) ? 1 : 0), 0);
    if (documentFrequency === 0) continue;
    const weightedIdf =
      (weights?.get(word) ?? 1) *
      Math.log(1 + (texts.length - documentFrequency + 0.5) / (documentFrequency + 0.5));
    counts.forEach(({ count, length }, index) => {
      const frequency = count.get(word) ?? 0;
      if (frequency === 0) return;
      const norm =
        TERM_SATURATION * (1 - LENGTH_NORMALISATION + (LENGTH_NORMALISATION * length) / meanLength);
      scores[index] =
        (scores[index] ?? 0) +
        (weightedIdf * frequency * (TERM_SATURATION + 1)) / (frequency + norm);
    });
  }
  return scores;
}
