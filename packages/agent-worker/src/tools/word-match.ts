/** Finds the words of a query in a text, also with other endings or without spaces. Pure. */

/** Scripts that have no spaces between words, or that join particles to them. */
const UNSPACED =
  /(?:(?=[\p{L}\p{M}])[\p{scx=Hani}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}])+/gu;
const WORD_BREAK = /[^\p{L}\p{M}\p{N}]+|(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/u;
const STEM_LENGTH_MIN = 4;
const ENDING_LENGTH_MAX = 3;
/** The score of a word with another ending. An exact match scores 1. */
const OTHER_FORM = 0.75;

/** Returns a function that counts the query's words in a text. */
export function compileQuery(query: string): (text?: string) => number {
  const wanted = [...new Set(splitWords(query))];
  const pairs = [...new Set(query.match(UNSPACED)?.flatMap(splitPairs))];
  return (text = "") => {
    const words = splitWords(text);
    const countWord = (word: string): number => {
      if (words.includes(word)) return 1;
      return words.some((other) => shareStem(word, other)) ? OTHER_FORM : 0;
    };
    const pairHits = pairs.filter((pair) => text.includes(pair)).length;
    return wanted.reduce((sum, word) => sum + countWord(word), pairHits);
  };
}

const splitWords = (text: string): readonly string[] =>
  text
    .replace(UNSPACED, " ")
    .split(WORD_BREAK)
    .flatMap((word) => word.toLowerCase() || []);

/** Each two neighbouring characters stand for a word. */
function splitPairs(run: string): readonly string[] {
  const characters = [...run];
  if (characters.length === 1) return characters;
  return characters.slice(1).map((second, i) => characters[i] + second);
}

/**
 * Whether two words differ only in their ending, as "tag" and "tags", "query" and "queries", or
 * "Rechnung" and "Rechnungen" do.
 */
function shareStem(a: string, b: string): boolean {
  const [short, long] = a.length <= b.length ? [a, b] : [b, a];
  if (short.length > 1 && (long === `${short}s` || long === `${short}es`)) return true;
  const stem = short.slice(0, Math.max(STEM_LENGTH_MIN, short.length - 1));
  const fitsLength =
    stem.length >= STEM_LENGTH_MIN && long.length - short.length <= ENDING_LENGTH_MAX;
  return fitsLength && long.startsWith(stem) && !/\d/.test(long);
}
