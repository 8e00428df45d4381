/**
 * The search with which a person finds tasks by their texts. It ignores case, accents and the width
 * of letters. A task matches if it contains the typed text anywhere. Unless the typed text is in
 * quotes, a task also matches if each typed word begins some word of the task, in any order.
 */

/**
 * Reads only as many texts as it needs. Ids match only the whole typed text, because their random
 * letters contain many short words.
 */
export type TextSearch = (ids: string, texts: Iterable<string>) => boolean;

const NOT_ASCII = /[\u0080-\uffff]/;
/**
 * Accents, and the vowel signs that writers of Hebrew and Arabic mostly leave out. In other
 * scripts, a mark makes another letter.
 */
const MARKS = /[\u0300-\u036f]|[\u05b0-\u05bc]|[\u064b-\u065f]/g;
const PLAIN: Readonly<Record<string, string>> = {
  ß: "ss",
  ς: "σ",
  ı: "i",
  ł: "l",
  ø: "o",
  đ: "d",
  "’": "'",
};
const SPECIAL = new RegExp(`[${Object.keys(PLAIN).join("")}]`, "g");

function foldText(text: string): string {
  if (!NOT_ASCII.test(text)) return text.toLowerCase();
  const bare = text.normalize("NFKD").replace(MARKS, "").normalize("NFC");
  return bare.toLowerCase().replace(SPECIAL, (letter) => PLAIN[letter] ?? letter);
}

/** Only Latin letters and digits continue a word, because many scripts have no spaces. */
function buildPrefixPattern(word: string): RegExp {
  return new RegExp(
    `${/^[a-z0-9]/.test(word) ? "(?<![a-z0-9])" : ""}${word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}`,
  );
}

export function textSearch(query: string): TextSearch {
  const quoted = /^["“„](.+)["”“]$/s.exec(query)?.[1];
  const phrase = foldText(quoted ?? query);
  const words = quoted === undefined ? (phrase.match(/\S+/g) ?? []).map(buildPrefixPattern) : [];
  return (ids, texts) => {
    if (ids.toLowerCase().includes(phrase)) return true;
    let missing = words;
    for (const rawText of texts) {
      const text = foldText(rawText);
      if (text.includes(phrase)) return true;
      if (words.length < 2) continue;
      missing = missing.filter((word) => !word.test(text));
      if (missing.length === 0) return true;
    }
    return false;
  };
}
