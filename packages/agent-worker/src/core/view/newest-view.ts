/**
 * Selects the messages of a prompt for models with a large context window: the text that the
 * previous agent handed on, and then the newest messages that fit the budget.
 *
 * - The text that was handed on is always shown, or its beginning with a note about the rest. It
 *   has its own budget.
 * - The other messages are consecutive up to the latest one, so that nothing is missing between two
 *   lines. A first line counts the earlier messages.
 */
import { countTokens } from "../tokens.ts";
import { beginningWithin, fits } from "./beginning.ts";
import { steadyStart } from "./steady-start.ts";
import { lineOf, type TextView, type ViewEvent } from "./text-view.ts";

/** The text that the previous agent has passed in its hand-off, and its token budget. */
export interface HandedOn {
  /**
   * Numbers of its events: one event, or the answers of an ensemble, which share the budget
   * equally.
   */
  readonly seqs: readonly number[];
  readonly tokensMax: number;
}

/** Size of the line that counts the messages not shown. */
const OMISSION_NOTE_TOKENS = 16;
/** A shorter beginning is not worth showing. */
const BEGINNING_TOKENS_MIN = 64;

/**
 * A smaller budget gains nothing from prompt caching: providers cache no prompt below 1,024 tokens,
 * and keeping the prefix stable may leave out half of the messages.
 */
const PROMPT_CACHING_TOKENS_MIN = 2_048;
/** A view has at most this many events, unless its caller allows more. */
export const VIEW_EVENTS_MAX = 512;
/**
 * The first shown event lies at least this far inside the loaded events, so that it does not depend
 * on how many are loaded.
 */
const LOADED_EVENTS_MARGIN = 12;

/** The chosen events in order. The text is empty if an agent handed on only facts. */
export interface Chosen {
  readonly shown: readonly { readonly event: ViewEvent; readonly text: string }[];
  readonly leftOut: number;
  /** The line about the messages that are left out, if there are any. */
  readonly note: string | undefined;
}

/**
 * Selects the hand-off text and the newest messages that fit into `tokensMax`.
 * @param events oldest first
 * @param unloadedCount the number of earlier events that are not in `events`
 * @param wantsStablePrefix drop old messages in rare, large batches instead of one in each turn, so
 * that the provider's prompt cache stays valid (steady-start.ts)
 * @param eventsMax with a stable prefix, only this many of the latest events are considered
 */
export function chooseNewest(
  events: readonly ViewEvent[],
  unloadedCount: number,
  tokensMax: number,
  handedOn?: HandedOn,
  wantsStablePrefix = false,
  eventsMax: number = VIEW_EVENTS_MAX,
): Chosen {
  // 1. The hand-off text is always included.
  const { seqs = [], tokensMax: handoffTokens = 0 } = handedOn ?? {};
  const handoffEvents = events.filter(({ seq, text }) => seqs.includes(seq) && text !== "");
  const handoffTexts = handoffEvents.map((event) =>
    textWithin(event, Math.floor(handoffTokens / handoffEvents.length)),
  );
  // 2. The newest other messages after `cutoffSeq` fill the remaining budget. If any message is
  // left out, they are selected again, with tokens reserved for the note that says so.
  const keepsPrefixStable = wantsStablePrefix && tokensMax >= PROMPT_CACHING_TOKENS_MIN;
  const cutoffSeq = keepsPrefixStable
    ? (events.at(-1)?.seq ?? 0) - eventsMax + LOADED_EVENTS_MARGIN
    : Number.NEGATIVE_INFINITY;
  const otherEvents = events.filter((event) => !handoffEvents.includes(event));
  const candidates = otherEvents.filter(({ seq }) => seq > cutoffSeq);
  const remainingTokens = handoffTexts.reduce((left, text) => left - countTokens(text), tokensMax);
  const textsWithoutNote = takeNewestThatFit(candidates, remainingTokens);
  const texts =
    unloadedCount === 0 && textsWithoutNote.size === otherEvents.length
      ? textsWithoutNote
      : takeNewestThatFit(candidates, remainingTokens - OMISSION_NOTE_TOKENS);
  // 3. For prompt caching, drop further messages, up to one that will stay first for many turns.
  if (keepsPrefixStable && texts.size < otherEvents.length) {
    const firstSeq = steadyStart(
      [...texts].reverse().map(([{ seq }, text]) => ({ seq, tokens: countTokens(text) })),
    );
    for (const event of texts.keys()) if (event.seq < firstSeq) texts.delete(event);
  }
  for (const [i, event] of handoffEvents.entries()) texts.set(event, handoffTexts[i] ?? "");
  const shown = events.flatMap((event) =>
    texts.has(event) ? [{ event, text: texts.get(event) ?? "" }] : [],
  );
  const leftOut = events.length - shown.length + unloadedCount;
  // A positive `cutoffSeq` means a very long conversation. Its note says "many", because not every
  // unloaded event is a message, so a count would change with what is loaded.
  return {
    shown,
    leftOut,
    note: leftOut === 0 ? undefined : notShown(cutoffSeq > 0 ? "many" : leftOut),
  };
}

/** Renders the chosen events as a transcript. */
export function viewNewest({ shown, note }: Chosen, tokensMax: number): TextView {
  const lines = shown.flatMap(({ event, text }) =>
    text === "" ? [] : [lineOf({ ...event, text })],
  );
  if (note !== undefined && tokensMax >= OMISSION_NOTE_TOKENS) lines.unshift(note);
  const text = lines.join("\n");
  return { text, tokens: countTokens(text), shown: shown.map(({ event }) => event) };
}

export const notShown = (count: number | "many"): string =>
  `[${count} earlier ${count === 1 ? "message is" : "messages are"} not shown]`;

/** Takes the newest consecutive events that fit. The oldest of them may be cut. */
function takeNewestThatFit(
  events: readonly ViewEvent[],
  tokensMax: number,
): Map<ViewEvent, string> {
  const texts = new Map<ViewEvent, string>();
  let remainingTokens = tokensMax;
  for (const event of events.toReversed()) {
    const text = event.text === "" ? "" : textWithin(event, Number.POSITIVE_INFINITY);
    const tokens = text === "" ? 0 : countTokens(`${lineOf({ ...event, text })}\n`);
    if (tokens > remainingTokens) {
      const tokensMin = countTokens(event.by) + BEGINNING_TOKENS_MIN;
      if (remainingTokens >= tokensMin)
        texts.set(event, textWithin(event, remainingTokens - tokensMin + BEGINNING_TOKENS_MIN));
      break;
    }
    texts.set(event, text);
    remainingTokens -= tokens;
  }
  return texts;
}

/**
 * Truncates an event's text to `tokensMax`, with a note about what is missing. `more` is the size
 * of the rest of a long text that was not loaded.
 */
export function textWithin({ text, more = 0 }: ViewEvent, tokensMax: number): string {
  const note = (missing: number): string =>
    missing + more === 0
      ? ""
      : `… [${missing + more} more characters of this text are not shown; turn.read gives the whole]`;
  const fullText = text + note(0);
  return tokensMax === Number.POSITIVE_INFINITY || fits(fullText, tokensMax)
    ? fullText
    : beginningWithin(text, tokensMax, note);
}
