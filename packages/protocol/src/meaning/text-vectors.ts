/**
 * Computes the built-in vector of a text, with which the router works without an embedding model.
 * The first values come from the word table, and stand for the meaning. The others are hashed runs
 * of letters. They distinguish names and numbers, and decide in languages that the table lacks.
 *
 * Routing feedback is stored as these vectors, so a change here makes all stored feedback useless.
 */

import { MEANING_DIM } from "../team/triple.ts";
import { hash, normaliseText, quantiseScaled } from "../text/embedding.ts";
import { lengthOf, resize } from "./vectors.ts";
import { type WordSum, WordTable } from "./word-table.ts";

/** The word table's share of a cosine, if the table knows the text's words. */
const TABLE_SHARE = 0.8;
/** The table gets its whole share if it knows this share of the letters. */
const KNOWN_ENOUGH = 0.7;
/** The table always keeps this part of its share, because pieces of unknown words have meaning. */
const PIECES_SHARE = 0.3;
/** The length of the sum of about two words that name a subject. */
const FULL_LENGTH = 3_000;
const SYLLABIC = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}]/u;
export const READ_LENGTH_MAX = 2_048;
/** Scripts in which one character says as much as several letters. */
const DENSE = /[\p{Script=Han}\p{Script=Hangul}]/u;
const LETTERS_PER_DENSE_SIGN = 2.5;

/** How well the word table can read a text, and how much there is to read. */
export interface Readability extends Pick<WordSum, "known" | "english"> {
  readonly letters: number;
  readonly hasChineseSigns: boolean;
  /** About 1 for two words that name a subject, and less for "yes, that is what I meant". */
  readonly content: number;
}

/**
 * The part of a text that is compared. People say what they want before or after what they paste.
 */
export function gistOf(text: string): string {
  return text.length <= READ_LENGTH_MAX
    ? text
    : `${text.slice(0, READ_LENGTH_MAX / 2)}\n${text.slice(-READ_LENGTH_MAX / 2)}`;
}

/**
 * Signed hashing of each word's runs of three to five letters. Long words have more of them, and
 * tend to say more.
 */
function addCharacterNgrams(text: string, sum: Float32Array): Float32Array {
  for (const word of new Set(normaliseText(text).split(" "))) {
    const padded = ` ${word} `;
    // Where one sign is a syllable or a word, short runs say as much.
    const shortest = SYLLABIC.test(word) ? 1 : 3;
    const edge = shortest === 1 ? 1 : 0;
    for (let size = shortest; size <= shortest + 2; size++) {
      for (let i = edge; i + size <= padded.length - edge; i++) {
        const h = hash(padded, i, i + size, 0);
        sum[h % sum.length]! += h >>> 31 === 0 ? 1 : -1;
      }
    }
  }
  return sum;
}

export class TextVectors {
  private readonly read: () => Uint8Array;
  private table: WordTable | undefined;

  /** @param read returns the file `@triad/protocol/word-table`. Called for the first text. */
  constructor(read: () => Uint8Array) {
    this.read = read;
  }

  /** Returns a text's vector. Its length is 1, or less for a vague text such as "and how". */
  readonly of = (fullText: string): Float32Array => {
    this.table ??= new WordTable(this.read());
    const text = gistOf(fullText).normalize("NFKC");
    const { sum, known: knownShare } = this.table.sumOf(text);
    const magnitude = Math.min(1, lengthOf(sum) / FULL_LENGTH + 1 - knownShare);
    const tableShare = TABLE_SHARE * Math.min(1, Math.max(PIECES_SHARE, knownShare / KNOWN_ENOUGH));
    const vector = new Float32Array(MEANING_DIM);
    vector.set(resize(sum, Math.sqrt(tableShare)));
    resize(addCharacterNgrams(text, vector.subarray(sum.length)), Math.sqrt(1 - tableShare));
    return resize(vector, magnitude);
  };

  /** Numbers are left out, because they belong to no language. */
  measureReadability(fullText: string): Readability {
    this.table ??= new WordTable(this.read());
    const text = gistOf(fullText).normalize("NFKC").replace(/\p{N}/gu, " ");
    const { sum, known, english } = this.table.sumOf(text);
    let letters = 0;
    for (const [character] of text.matchAll(/[\p{L}\p{M}]/gu))
      letters += DENSE.test(character) ? LETTERS_PER_DENSE_SIGN : 1;
    const hasChineseSigns = /\p{Script=Han}/u.test(text);
    return { known, english, letters, hasChineseSigns, content: lengthOf(sum) / FULL_LENGTH };
  }

  /** As int8, for the log. */
  stored(text: string): Uint8Array {
    return quantiseScaled(this.of(text)).vector;
  }
}
