/**
 * Scores the facts and messages of a conversation by how close their meaning is to a query. So
 * "refund" can find "money back", which a search for words would miss. It uses the vectors that
 * also route texts: those of the team's embedding model, or the built-in ones.
 */
import { cosine, gistOf, lengthOf } from "@triad/protocol/meaning";
import type { ByVectors } from "../authoring/routing/vector-types.ts";
import type { Meaning } from "../core/index.ts";
import { builtInVector } from "../text-vectors.ts";

/**
 * The most texts, and characters, that are compared by meaning, newest first. Older texts are found
 * only by their words.
 */
export const COMPARED_MAX = 1_024;
const LENGTH_MAX = 262_144;
/** In a longer query, all words count the same. */
const WEIGHED_LENGTH_MAX = 2_048;

function takeNewestTexts(newestFirst: readonly string[]): readonly string[] {
  let length = 0;
  const gists = newestFirst.slice(0, COMPARED_MAX).map(gistOf);
  return gists.filter((gist) => {
    length += gist.length;
    return length <= LENGTH_MAX;
  });
}

function createWordWeights(query: string): Meaning["weightOf"] {
  // A word with digits is usually an id, so it gets full weight although its vector means little.
  return (word) =>
    query.length > WEIGHED_LENGTH_MAX || /\d/.test(word) ? 1 : lengthOf(builtInVector(word)) ** 2;
}

export function scoreByBuiltInVectors(query: string, newestFirst: readonly string[]): Meaning {
  const asked = builtInVector(gistOf(query));
  return {
    cosines: takeNewestTexts(newestFirst).map((text) => cosine(asked, builtInVector(text))),
    weightOf: createWordWeights(query),
  };
}

/**
 * Scores by the team's embedding model, or by the built-in vectors if it has none that responds in
 * time.
 * @param forModel the same texts, in the form in which the embedding model gets them
 */
export async function scoreByEmbedding(
  query: string,
  newestFirst: readonly string[],
  byVectors: ByVectors,
  forModel: readonly string[] = newestFirst,
): Promise<Meaning> {
  const texts = takeNewestTexts(forModel);
  const found = await byVectors(query, texts, (asked, vectorOf) => ({
    of: newestFirst.length,
    thousandths: texts.map((text) => Math.round(1_000 * cosine(asked, vectorOf(text)))),
  }));
  if (found === undefined) return scoreByBuiltInVectors(query, newestFirst);
  // The result may be from an earlier start, and the conversation may have gone on since.
  const newer = new Array<number>(Math.max(0, newestFirst.length - found.of)).fill(0);
  return {
    cosines: [...newer, ...found.thousandths.map((value) => value / 1_000)],
    weightOf: createWordWeights(query),
  };
}
