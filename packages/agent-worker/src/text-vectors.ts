/** The built-in vectors of texts. A thread reads the word table when it first needs one. */

import { readFileSync } from "node:fs";
import { ExpiringMap } from "@triad/protocol/internal";
import { TextVectors } from "@triad/protocol/meaning";

export const VECTORS: TextVectors = new TextVectors(() =>
  readFileSync(new URL(import.meta.resolve("@triad/protocol/word-table"))),
);
/** Each step of a conversation compares the same facts and messages again. */
const kept = new ExpiringMap<Float32Array>(2_048);

export function builtInVector(text: string): Float32Array {
  const vector = kept.get(text) ?? VECTORS.of(text);
  kept.set(text, vector, 1);
  return vector;
}
