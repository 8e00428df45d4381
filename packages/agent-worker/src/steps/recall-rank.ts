/**
 * Ranks messages for `turn.recall`: by the stems of their words, by their meaning, and by their
 * neighbours. An answer such as "The blue one" has none of a query's words, but the question before
 * it has.
 */

import { createRequire } from "node:module";
import { stemmer } from "stemmer";
import { bm25Scores, wordsOf } from "../core/index.ts";

export interface Rankable {
  readonly by: string;
  readonly text: string;
  /** Messages of different conversations are no neighbours. */
  readonly conversation: string;
}

const NEIGHBOUR_SHARE = 0.4;
/** Unrelated texts reach this by chance. */
const COSINE_MIN = 0.2;

/** Loaded by the first search, because the package has the lists of 60 languages. */
let stopWords: ReadonlySet<string> | undefined;

function isStopWord(word: string): boolean {
  stopWords ??= new Set(
    (createRequire(import.meta.url)("stopword") as typeof import("stopword")).eng,
  );
  return stopWords.has(word);
}

/** The stems are English. Words of other languages mostly stay as they are. */
function stemText(text: string, stemCache: Map<string, string>): string {
  const stemOf = (word: string): string =>
    stemCache.get(word) ?? (stemCache.set(word, stemmer(word)).get(word) as string);
  return wordsOf(text)
    .filter((word) => !isStopWord(word))
    .map(stemOf)
    .join(" ");
}

/**
 * A score for each message, in order. 0 if neither it nor a neighbour has to do with the query.
 * @param cosines of each message with the query
 */
export function recallScores(
  query: string,
  messages: readonly Rankable[],
  cosines: readonly number[],
): readonly number[] {
  const stemCache = new Map<string, string>();
  const keywordScores = bm25Scores(
    stemText(query, stemCache),
    messages.map(({ by, text }) => stemText(`${by} ${text}`, stemCache)),
  );
  const keywordScoreMax = keywordScores.reduce((most, score) => Math.max(most, score), 0) || 1;
  const hybridScores = keywordScores.map(
    (score, i) => score / keywordScoreMax + Math.max(0, cosines[i] ?? 0),
  );
  return messages.map(({ conversation }, i) => {
    const neighbours = [i - 1, i + 1].filter((at) => messages[at]?.conversation === conversation);
    const isRelated = [i, ...neighbours].some(
      (at) => (keywordScores[at] ?? 0) > 0 || (cosines[at] ?? 0) > COSINE_MIN,
    );
    return isRelated
      ? (hybridScores[i] ?? 0) +
          NEIGHBOUR_SHARE * Math.max(0, ...neighbours.map((at) => hybridScores[at] ?? 0))
      : 0;
  });
}
