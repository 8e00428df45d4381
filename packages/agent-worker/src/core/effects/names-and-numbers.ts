/**
 * Extracts the numbers and names of a prompt: what it is about, apart from its wording. "Write to
 * Ada about order 17" and "Write to Ben about order 17" are two prompts. "Write a summary" and
 * "Write a short summary" are one.
 */

/** Words with a capital letter or a digit. */
const CANDIDATE = /(?<![\p{L}\p{N}])(?:\p{Lu}[\p{L}\p{N}'’]*|\p{Ll}*\p{N}[\p{L}\p{N}'’]*)/gu;
const SENTENCE_BEGINS = /(?:^|[.!?:\n"“„»(])\s*$/u;
/** How many characters before a word are checked for the start of a sentence. */
const LOOK_BACK = 8;

/** @param countsFirstWords whether the first word of a sentence can be a name */
export function extractNamesAndNumbers(text: string, countsFirstWords = false): string {
  const found: string[] = [];
  for (const { 0: word, index } of text.matchAll(CANDIDATE)) {
    const isNumber = /\p{N}/u.test(word);
    const mayBeName = countsFirstWords || !beginsSentence(text, index);
    const isName = mayBeName && word.length > 1 && /^\p{Lu}/u.test(word);
    if (isNumber || isName) found.push(word.toLowerCase());
  }
  return found.join(" ");
}

function beginsSentence(text: string, at: number): boolean {
  const before = text.slice(Math.max(0, at - LOOK_BACK), at);
  return SENTENCE_BEGINS.test(at > LOOK_BACK ? `_${before}` : before);
}
