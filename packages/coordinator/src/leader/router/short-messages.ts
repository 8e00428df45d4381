/**
 * Recognises messages that say too little to be routed by their meaning. "Yes, please" should stay
 * with the agent that answered last (the incumbent). "Hi" may go to any agent, but that guess must
 * not keep the real question after it from the right one.
 *
 * They are recognised by their length and by `content`: how much their words say, according to the
 * word table of the built-in embedding. So no language needs a list of greetings.
 */
import type { RoutingDecision } from "@triad/protocol";
import { CONFIDENCE_OF_CHANCE, gistOf } from "@triad/protocol/meaning";
import type { RoutedText } from "../../rules/routing/text-match.ts";
import { listRecentTasks } from "../../rules/state/conversations/recent-tasks.ts";
import type { ConversationRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { classifyAnswer } from "./closings.ts";
import { isShortReply } from "./incumbent-bonus.ts";
import { VECTORS } from "./meaning-match.ts";
import type { TeamTexts } from "./team-texts.ts";

/** From this confidence on, even a single word names a subject. */
const CLEAR_CONFIDENCE_MIN = 0.8;
/** If the word table knows less of a text, only the number of its words tells how much it says. */
const KNOWN_SHARE_MIN = 0.5;
const TERSE_WORDS_MAX = 2;
const GREETING_WORDS_MAX = 3;
const GREETING_CONTENT_MAX = 0.87;
/** For more words, such as "Hi, how are you?". */
const SMALL_TALK_CONTENT_MAX = 0.55;
/** "Hello" or "Hi there". "Good morning" says as much as "Keep reading", so it may be a request. */
const BARE_GREETING_CONTENT_MAX = 0.5;
const BARE_GREETING_LETTERS_MAX = 9;
/** Four Chinese characters. The table lacks many, so a longer text only seems to say little. */
const CHINESE_GREETING_LETTERS_MAX = 10;
/** Created at its first use, because it loads the data of ICU. */
let segmenter: Intl.Segmenter | undefined;

function countWords(text: string): number {
  segmenter ??= new Intl.Segmenter("en", { granularity: "word" });
  const segments = segmenter.segment(gistOf(text).replace(/[-\p{N}]/gu, ""));
  return [...segments].filter(({ isWordLike }) => isWordLike).length;
}

/**
 * Classifies a short message. With an incumbent, it may be a "reply". Without one, it is a
 * "greeting" if its words say little, or "vague" if no agent fits better than chance. Returns
 * undefined for a message that needs an ordinary decision.
 * @param confidence the router's confidence in the best agent for this message
 */
export function classifyText(
  { input, incumbent }: RoutedText,
  confidence: number,
): RoutingDecision["textKind"] {
  const readability = VECTORS.measureReadability(input);
  if (!isShortReply(readability)) return undefined;
  const words = countWords(input);
  const isReadable = readability.known >= KNOWN_SHARE_MIN;
  if (incumbent !== null) return isReadable || words <= TERSE_WORDS_MAX ? "reply" : undefined;
  const contentMax = words <= GREETING_WORDS_MAX ? GREETING_CONTENT_MAX : SMALL_TALK_CONTENT_MAX;
  const isLong = readability.hasChineseSigns && readability.letters > CHINESE_GREETING_LETTERS_MAX;
  const isPhrase = isReadable && !isLong && readability.content < contentMax;
  if ((words <= 1 || isPhrase) && confidence < CLEAR_CONFIDENCE_MIN) return "greeting";
  return confidence < CONFIDENCE_OF_CHANCE ? "vague" : undefined;
}

/** Whether the best agent gets the text without a model, a question or the fallback. */
export function needsNoDecision(input: string, { textKind, candidates }: RoutingDecision): boolean {
  if (textKind === "greeting") return isBareGreeting(input);
  return textKind === "reply" && (candidates[0]?.parts.incumbent ?? 0) > 0;
}

function isBareGreeting(input: string): boolean {
  const { content, letters } = VECTORS.measureReadability(input);
  // Letters without any content are those that the table can't read.
  if (content === 0) return letters === 0;
  return content < BARE_GREETING_CONTENT_MAX && letters <= BARE_GREETING_LETTERS_MAX;
}

/** "By e-mail" is only a reply. "I lost my card" is short too, but has a subject of its own. */
export function isBareReply(input: string, { textKind, confidence = 0 }: RoutingDecision): boolean {
  return (
    textKind === "reply" &&
    (confidence < CLEAR_CONFIDENCE_MIN || countWords(input) <= TERSE_WORDS_MAX)
  );
}

/**
 * Adjusts a new message for routing by the conversation so far. If no earlier message had a
 * subject, the last agent was only a guess, so it does not count as the incumbent. Otherwise
 * `follows` says how the last answer ended, which decides the incumbent's bonus.
 * @param position the new message's number in the conversation
 */
export function addContext(
  tx: StateReader,
  texts: TeamTexts,
  text: RoutedText,
  conversation: ConversationRecord | undefined,
  position: number = (conversation?.opened ?? 0) + 1,
): RoutedText {
  if (conversation === undefined || text.embedding === null) return text;
  const earlierTasks = listRecentTasks(tx, conversation, position);
  if (earlierTasks.length === 0) return text;
  const nonReplyTasks = earlierTasks.filter(
    ({ id }) => tx.step(id, 1)?.routing.textKind !== "reply",
  );
  if (nonReplyTasks.length > 0 && nonReplyTasks.every((task) => wasGuessed(tx, task))) {
    const withoutContext = { ...text, incumbent: null, lastTurn: null };
    // A name or a number says no more than the greeting did, so it stays with the agent.
    if (!lacksSubject(tx, texts, withoutContext)) return withoutContext;
  }
  const answer = earlierTasks[0]?.output;
  if (typeof answer !== "string") return text;
  return { ...text, follows: classifyAnswer(answer) };
}

function lacksSubject(tx: StateReader, texts: TeamTexts, text: RoutedText): boolean {
  if (classifyText(text, 0) !== "greeting") return false;
  const textMatch = texts.getMatch(tx).match(text, [], 1);
  return [...(textMatch?.fits.keys() ?? [])].every(
    (agent) => (textMatch?.assessChoice?.(agent).confidence ?? 0) < CONFIDENCE_OF_CHANCE,
  );
}

function wasGuessed(tx: StateReader, task: TaskRecord): boolean {
  const { textKind, reason } = tx.step(task.id, 1)?.routing ?? {};
  // After a hand-off, a model or the user has chosen the agent.
  const isUnconfirmed = task.handoffs === 0 && reason !== "fallback";
  return textKind === "greeting" || (textKind === "vague" && isUnconfirmed);
}
