/**
 * Extracts the numbers and names of a text: what it is about, apart from its wording. "Ada, may
 * order 17 be paid?" and "Ben, may order 17 be paid?" are two questions. "Shal I send it?" and
 * "Shall I send it?" are one. If a word is taken for a name, a person may have to answer twice. If
 * a name is missed, a question may get the answer to another one.
 */
import { isTypo } from "../typo.ts";

/** Words that begin many questions and are not names. */
const BEGINNINGS: ReadonlySet<string> = new Set(
  (
    "are be but by can could did do does for from has have how if in is it may might must no not now of ok okay on or our please shall should so that the " +
    "then there these they this those to was we were what when where which who whose why will with would yes you your"
  ).split(" "),
);
/** Words with a capital letter or a digit. */
const CANDIDATE = /(?<![\p{L}\p{N}])(?:\p{Lu}[\p{L}\p{N}'’]*|\p{Ll}*\p{N}[\p{L}\p{N}'’]*)/gu;
/** A word before one of these is a verb, not a name: "Rent a tent?", "Send it?" */
const AFTER_VERB =
  /^\s+(?:an?|the|this|that|these|those|my|our|your|his|her|its|their|all|any|every|each|it|them|him)(?!\p{L})/u;
const SENTENCE_BEGINS = /(?:^|[.!?:\n"“„»(])\s*$/u;
/** How many characters before a word are checked for the start of a sentence. */
const LOOK_BACK = 8;
/** How many characters after a word are checked for AFTER_VERB. */
const AHEAD = 12;

/**
 * @param isQuestion count the first word of a sentence as a name, unless it is in BEGINNINGS or a
 *   verb. Sentences of prompts begin with all kinds of words.
 */
export function particularsOf(text: string, isQuestion: boolean): string {
  const found: string[] = [];
  for (const { 0: word, index } of text.matchAll(CANDIDATE)) {
    const isNumber = /\p{N}/u.test(word);
    const isFirst = beginsSentence(text, index);
    const isVerb =
      isFirst &&
      (!isQuestion ||
        isBeginning(word) ||
        AFTER_VERB.test(text.slice(index + word.length, index + word.length + AHEAD)));
    const isName = word.length > 1 && /^\p{Lu}/u.test(word) && !isVerb;
    if (isNumber || isName) found.push(word.toLowerCase());
  }
  return found.join(" ");
}

function beginsSentence(text: string, at: number): boolean {
  const before = text.slice(Math.max(0, at - LOOK_BACK), at);
  return SENTENCE_BEGINS.test(at > LOOK_BACK ? `_${before}` : before);
}

function isBeginning(word: string): boolean {
  const plain = word.toLowerCase();
  return BEGINNINGS.has(plain) || [...BEGINNINGS].some((known) => isTypo(plain, known));
}

/** Words with a capital letter that are not names: a polite "you" in German. */
const POLITE: ReadonlySet<string> = new Set(
  "sie ihnen ihr ihre ihrem ihren ihrer ihres".split(" "),
);
const WORD = /[\p{L}\p{N}][\p{L}\p{N}'’]*/gu;

/**
 * Whether an edited question is about the same as before. In German every noun has a capital
 * letter, and an edit may add or remove one. So a name may be a word of the other text, in any case
 * and with one letter changed.
 */
export function isAboutSame(before: string, now: string): boolean {
  return isCovered(before, now) && isCovered(now, before);
}

function isCovered(text: string, other: string): boolean {
  const words = [...other.toLowerCase().matchAll(WORD)].map(([word]) => word);
  const isKnown = (name: string): boolean => {
    if (words.includes(name) || POLITE.has(name)) return true;
    // With a letter more or less, a short word is hardly another name: "Kan ich" and "Kann ich".
    return (
      !/\p{N}/u.test(name) &&
      words.some(
        (word) => isTypo(name, word) || (word.length !== name.length && isTypo(name, word, 3)),
      )
    );
  };
  return particularsOf(text, true)
    .split(" ")
    .every((name) => name === "" || isKnown(name));
}
