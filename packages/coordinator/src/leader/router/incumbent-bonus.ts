/**
 * Keeps a conversation with the agent that answered last, the incumbent. Another agent takes over
 * only if its affinity (similarity to the message) is higher by more than this bonus. A short reply
 * such as "8th of March." gets a large bonus. A whole sentence may change the subject, and gets a
 * smaller one. `experiment routing` measures the effect.
 *
 * `Readability` says how well the word table of the built-in embedding covers the message.
 */
import { CONFIDENCE_OF_CHANCE, type Readability, scaleToUnit } from "@triad/protocol/meaning";

/** Applies if the agent has asked something. "My booking code is 7HD" then is no new subject. */
const QUESTION_FACTOR = 1.5;

/** Above 0, because the bonus also marks the incumbent in a decision. */
export const NEW_REQUEST_BONUS = 0.001;
const NEW_REQUEST_LEAD = 0.12;

const REPLY_BONUS = 0.45;
const SENTENCE_BONUS = 0.31;
/** Outside English, the built-in vectors give all agents about half the affinity. */
const WEAKLY_READ_BONUS = 0.12;

/**
 * The ranges over which a short reply becomes a sentence: by its letters, and by how much its words
 * say.
 */
const LETTERS = [10, 25] as const;
const CONTENT = [0.67, 1.17] as const;
/** The range over which a text goes from another language to English. */
const ENGLISH = [0.3, 0.8] as const;
/** If the table knows less of a text, it can't tell how much the text says. */
const KNOWN_MIN = 0.1;

export function computeIncumbentBonus(
  readability: Readability,
  reader: "built-in" | "model",
  followsQuestion = false,
): number {
  const { english, hasChineseSigns } = readability;
  // Chinese characters give wrong agents high affinities too, so a lower bonus loses more than it
  // gains.
  const clarity = reader === "model" || hasChineseSigns ? 1 : scaleToUnit(english, ...ENGLISH);
  const forSentence = WEAKLY_READ_BONUS + clarity * (SENTENCE_BONUS - WEAKLY_READ_BONUS);
  const bonus = REPLY_BONUS + measureSubstance(readability) * (forSentence - REPLY_BONUS);
  // The bonus is capped, or "Where is my parcel?" could not leave an agent that has asked
  // something.
  return followsQuestion ? Math.min(REPLY_BONUS, QUESTION_FACTOR * bonus) : bonus;
}

/**
 * Whether a message after "Anything else?" is clearly for another agent. "No, thanks" and "How long
 * will it take?" are not, and stay.
 */
export function isNewRequest(
  best: { readonly confidence: number; readonly affinity: number },
  incumbentAffinity: number,
): boolean {
  // A message that is only far from the incumbent is not near to anybody yet.
  const lead = best.affinity - Math.max(0, incumbentAffinity);
  return best.confidence >= CONFIDENCE_OF_CHANCE && lead >= NEW_REQUEST_LEAD;
}

/** 0 for a short reply, and 1 for a sentence that can have a subject of its own. */
function measureSubstance({ known, letters, content }: Readability): number {
  const byContent = known < KNOWN_MIN ? 1 : scaleToUnit(content, ...CONTENT);
  return Math.min(scaleToUnit(letters, ...LETTERS), byContent);
}

export const isShortReply = (readability: Readability): boolean =>
  measureSubstance(readability) < 0.5;
