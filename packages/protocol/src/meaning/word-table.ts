/**
 * Reads the table of word embeddings, and sums the vectors (rows) of a text's words.
 *
 * The file (data/README.md) begins with MAGIC and three little-endian uint32: the dimension, the
 * number of rows, and the byte length of the word list. Then follow the words, one per line, a
 * scale byte for each row, and the rows as signed 4-bit values.
 */
import { WordIndex } from "./word-index.ts";

declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };

const MAGIC = "TWT1";
const HEAD_BYTES = 16;
/** The English rows come first. About this many are no words of the other languages. */
const ENGLISH_ROWS = 26_226;
/** No row has a longer word, and longer words are hashes or the like. */
const WORD_LENGTH_MAX = 40;
const HAN_LENGTH_MAX = 4;
/** Inside a word, another whole word counts as a piece from this length on, as in "guest|house". */
const COMPOUND_LENGTH_MIN = 4;
/** Chinese has no spaces, so a run of its characters is taken apart later. */
const WORDS = /(\p{Script=Han}+)|(?:(?!\p{Script=Han})[\p{L}\p{N}])+/gu;

export interface WordSum {
  /** The sum of the words' rows. A word that says little has a short row. */
  readonly sum: Float32Array;
  /**
   * The share of the letters that belong to words with a row of their own. It is low in a language
   * that the table lacks.
   */
  readonly known: number;
  /** The share of the letters that belong to English words. Their rows are the most exact. */
  readonly english: number;
}

export class WordTable {
  readonly dim: number;
  private readonly rows: WordIndex;
  private readonly scales: Uint8Array;
  private readonly values: Uint8Array;

  constructor(file: Uint8Array) {
    const text = (from: number, to: number): string =>
      new TextDecoder().decode(file.subarray(from, to));
    const damaged = "the table of word vectors (words.bin) is damaged; install Triad again";
    if (file.length < HEAD_BYTES || text(0, MAGIC.length) !== MAGIC) throw new Error(damaged);
    const head = new DataView(file.buffer, file.byteOffset, HEAD_BYTES);
    this.dim = head.getUint32(4, true);
    const count = head.getUint32(8, true);
    const wordsEnd = HEAD_BYTES + head.getUint32(12, true);
    this.scales = file.subarray(wordsEnd, wordsEnd + count);
    this.values = file.subarray(wordsEnd + count);
    if (2 * this.values.length !== count * this.dim) throw new Error(damaged);
    this.rows = new WordIndex(text(HEAD_BYTES, wordsEnd), count);
  }

  sumOf(text: string): WordSum {
    const sum = new Float32Array(this.dim);
    let letters = 0;
    let known = 0;
    let english = 0;
    for (const [word, han] of text.toLowerCase().matchAll(WORDS)) {
      letters += word.length;
      if (han !== undefined || this.rows.has(word)) known += word.length;
      if ((this.rows.get(word) ?? ENGLISH_ROWS) < ENGLISH_ROWS) english += word.length;
      for (const row of han === undefined ? this.rowsOfWord(word) : this.rowsOfHan(han))
        this.add(row, sum);
    }
    return { sum, known: known / (letters || 1), english: english / (letters || 1) };
  }

  private add(row: number, sum: Float32Array): void {
    const half = this.dim / 2;
    const scale = this.scales[row]!;
    for (let i = 0; i < half; i++) {
      // A byte holds two values, the low nibble first. The shifts extend their signs.
      const pair = this.values[row * half + i]!;
      sum[2 * i]! += scale * ((pair << 28) >> 28);
      sum[2 * i + 1]! += scale * ((pair << 24) >> 28);
    }
  }

  private rowsOfWord(word: string): readonly number[] {
    if (word.length > WORD_LENGTH_MAX) return [];
    return (
      this.splitIntoPieces(word) ??
      this.splitIntoPieces(word.normalize("NFD").replace(/\p{M}/gu, "")) ??
      []
    );
  }

  /** The longest known pieces from the left. Undefined if they don't make up the word. */
  private splitIntoPieces(word: string): readonly number[] | undefined {
    const pieceRows: number[] = [];
    for (let from = 0, to = word.length; from < word.length; ) {
      const piece = word.slice(from, to);
      const row = from === 0 ? this.rows.get(piece) : this.innerRow(piece);
      if (row !== undefined) {
        pieceRows.push(row);
        [from, to] = [to, word.length];
      } else if (--to === from) return undefined;
    }
    return pieceRows;
  }

  /** As in WordPiece, `##` marks a piece that continues a word. */
  private innerRow(piece: string): number | undefined {
    return (
      this.rows.get(`##${piece}`) ??
      (piece.length >= COMPOUND_LENGTH_MIN ? this.rows.get(piece) : undefined)
    );
  }

  /** The longest known words from the left. Unknown characters are skipped. */
  private rowsOfHan(run: string): readonly number[] {
    const wordRows: number[] = [];
    for (let from = 0, length = 1; from < run.length; from += length) {
      for (length = HAN_LENGTH_MAX; length > 1 && !this.rows.has(run.slice(from, from + length)); )
        length--;
      const row = this.rows.get(run.slice(from, from + length));
      if (row !== undefined) wordRows.push(row);
    }
    return wordRows;
  }
}
