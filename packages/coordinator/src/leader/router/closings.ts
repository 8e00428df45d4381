/**
 * Tells "Which order?", which waits for a reply, from "Anything else?", which ends a matter.
 *
 * The router uses this to decide how firmly the next message stays with the same agent. A closing
 * has no subject of its own. All its words are courtesies, and one of them asks for more or for an
 * end. So "May I be of further service?" is one, and "Is anything else broken?" is not. The words
 * are English. Any other question counts as open.
 */
import { gistOf } from "@triad/protocol/meaning";

const QUESTION_MARK = /[?？؟]/;
const AFTER_SENTENCE = /(?<=[.!?؟])(?<!\b(?:Mrs?|Ms|Dr)\.)[\s*_]+|(?<=[。！？])|\n/;
/** "Your card is blocked, anything else?" and "Anything else, Mr Lee?" have a closing in a clause. */
const CLAUSE_END = /[,;:–—]|\s-\s/;

const toWordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

const COURTESIES = toWordSet(`
  a able about add advise after afternoon again alright also am an and any anyhow are arise around
  arrange ask at attend attention away back be been before bit bothering bring bugging business by
  call can care chat check cheers clarify come comes concern concerns contact conversation cool
  could d day deal did discuss do does end enquiries enquiry evening feel find finish for free
  from fully get give glad go going good got great had hand handle happy has have having here
  hesitate how i if in information inquiries inquiry into is issue issues it just kindly know let
  like ll look m maam madam make matter matters may me might mind moment morning much my need
  needed needing needs not now occasion of offer oh ok okay on or our out perhaps please pleased
  point possibly present problem problems provide queries query raise re reach really regard
  remain request requests require required requires requiring right s satisfaction say see service
  services shall should shout sir so some sort squared still support tackle take taken thank
  thanks that the then there these thing things this time to today tonight topic topics touch
  trick trouble try up us use ve want was way ways we well were what whatever when where whether
  which while will wish with work would wrap you your
`);
/** These ask for more, or whether all is done. */
const CLOSING_WORDS = toWordSet(`
  additional addressed all another answer answered anymore anything assist assistance assisted
  clear complete conclude concludes cover covered covers done else everything finished fix fixed
  further help helped helpful helps more next other otherwise outstanding question questions
  remaining resolve resolved satisfactory satisfied serve set settled solve solved something
  sorted suffice sufficient
`);
const CLOSING_PHRASE =
  /\b(?:that (?:be |s )?it|that do it|do for you|of service|(?:we|you) good|what now|good to go|the trick)\b/;
/** Beside these, any words may stand: "Anything else I can do about your trip to Oslo?" */
const OFFERS = [
  /\b(?:(?:any|some)thing (?:else|more|further)|what else|how else)\b.*\b(?:(?:i|we) (?:can|may|might|could)|(?:can|may|might|could) (?:i|we)|you (?:would like|d like|need|require|wish))\b/,
  /\b(?:else|further|other|additional)\b.*\b(?:help|assist|assistance|questions?)\b/,
  /\b(?:help|assist)(?: you)? (?:further|with (?:any|some)thing else)\b/,
];
/** Such a question asks for details, whatever its other words are. */
const DETAIL_QUESTIONS = [
  /^(?:which|when|where|who|why)\b/,
  /\bwhat (?:is|was|s) (?:the|your)\b/,
  /\b(?:(?:can|could) you|(?:tell|give|send) (?:me|us)|(?:may|can|could) i (?:have|get) (?:the|your))\b/,
  /\b(?:i|we) (?:should|need to) know\b/,
  /\b(?:another (?:day|time)|work for you|more information)\b/,
];
/** A question without a question mark. */
const REQUEST =
  /^(?:please |kindly )?(?:tell|send|give|provide|confirm|enter|share|describe|choose)\b/;

/** `question`: it waits for a reply. `closing`: it offers more help. `statement`: neither. */
export function classifyAnswer(answer: string): "question" | "closing" | "statement" {
  const sentences = gistOf(answer).split(AFTER_SENTENCE);
  const questions = sentences.filter((sentence) => QUESTION_MARK.test(sentence));
  if (!questions.every(isClosing)) return "question";
  if (sentences.some((sentence) => REQUEST.test(toWords(sentence)) && !isClosing(sentence)))
    return questions.length > 0 ? "question" : "statement";
  const last = sentences.findLast((sentence) => toWords(sentence) !== "") ?? "";
  return questions.length > 0 || isClosing(last) ? "closing" : "statement";
}

const toWords = (text: string): string =>
  text
    .toLowerCase()
    .replace(/n['’]t\b/g, " not")
    .match(/[\p{L}\p{N}]+/gu)
    ?.join(" ") ?? "";

function isClosing(sentence: string): boolean {
  const words = toWords(sentence);
  if (DETAIL_QUESTIONS.some((pattern) => pattern.test(words))) return false;
  if (isOnlyCourtesy(words)) return true;
  // "Shall I book it, or do you need anything else?" still waits for an answer.
  if (/\bor (?:is|do|would|can|shall|will|anything|something)\b/.test(words)) return false;
  if (OFFERS.some((pattern) => pattern.test(words))) return true;
  const [last = "", beforeLast = ""] = sentence.split(CLAUSE_END).map(toWords).reverse();
  const endsWithName = /,(?:\s+\p{Lu}[\p{L}.]*){1,3}\s*\?/u.test(sentence);
  return isOnlyCourtesy(endsWithName ? beforeLast : last);
}

function isOnlyCourtesy(text: string): boolean {
  // "Will that be all for your booking?" names the old matter, and asks nothing about it.
  const words = text
    .replace(/ (?:about|concerning|for|regarding|with) (?:this|your)(?: \S+){1,3}$/, "")
    .split(" ");
  if (!words.every((word) => COURTESIES.has(word) || CLOSING_WORDS.has(word))) return false;
  return words.some((word) => CLOSING_WORDS.has(word)) || CLOSING_PHRASE.test(text);
}
