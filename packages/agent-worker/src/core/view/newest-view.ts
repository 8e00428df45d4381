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

export interface HandedOn {
  /**
   * Numbers of its events: one event, or the answers of an ensemble, which share the budget
   * equally.
   */
  readonly seqs: readonly number[];
  readonly tokensMax: number;
}

/** Size of the line that counts the messages not shown. */
const COUNT_TOKENS = 16;
/** A shorter beginning is not worth showing. */
const BEGINNING_TOKENS_MIN = 64;

/** Providers cache no prompt below 1,024 tokens, and steady-start.ts may leave out half. */
const STEADY_TOKENS_MIN = 2_048;
/** A view has at most this many events, unless its caller allows more. */
export const VIEW_EVENTS_MAX = 512;
/**
 * The first shown event lies at least this far inside the loaded events, so that it does not depend
 * on how many are loaded.
 */
const STEADY_MARGIN = 12;

/** The chosen events in order. The text is empty if an agent handed on only facts. */
export interface Chosen {
  readonly shown: readonly { readonly event: ViewEvent; readonly text: string }[];
  readonly leftOut: number;
  /** The line about the messages that are left out, if there are any. */
  readonly note: string | undefined;
}

/**
 * @param events oldest first
 * @param elsewhere number of earlier events that are not loaded
 * @param isSteady leave out old messages in rare, large cuts (steady-start.ts)
 */
export function chooseNewest(
  events: readonly ViewEvent[],
  elsewhere: number,
  tokensMax: number,
  handedOn?: HandedOn,
  isSteady = false,
  eventsMax: number = VIEW_EVENTS_MAX,
): Chosen {
  const { seqs = [], tokensMax: givenTokens = 0 } = handedOn ?? {};
  const given = events.filter(({ seq, text }) => seqs.includes(seq) && text !== "");
  const givenTexts = given.map((event) =>
    textWithin(event, Math.floor(givenTokens / given.length)),
  );
  const steadies = isSteady && tokensMax >= STEADY_TOKENS_MIN;
  const tooOld = steadies
    ? (events.at(-1)?.seq ?? 0) - eventsMax + STEADY_MARGIN
    : Number.NEGATIVE_INFINITY;
  const rest = events.filter((event) => !given.includes(event));
  const recent = rest.filter(({ seq }) => seq > tooOld);
  const room = givenTexts.reduce((left, text) => left - countTokens(text), tokensMax);
  const whole = stretch(recent, room);
  const texts =
    elsewhere === 0 && whole.size === rest.length ? whole : stretch(recent, room - COUNT_TOKENS);
  if (steadies && texts.size < rest.length) {
    const start = steadyStart(
      [...texts].reverse().map(([{ seq }, text]) => ({ seq, tokens: countTokens(text) })),
    );
    for (const event of texts.keys()) if (event.seq < start) texts.delete(event);
  }
  for (const [i, event] of given.entries()) texts.set(event, givenTexts[i] ?? "");
  const shown = events.flatMap((event) =>
    texts.has(event) ? [{ event, text: texts.get(event) ?? "" }] : [],
  );
  const leftOut = events.length - shown.length + elsewhere;
  // Not every event that is not loaded is a message. So the count of a very long conversation would
  // change with what is loaded.
  return {
    shown,
    leftOut,
    note: leftOut === 0 ? undefined : notShown(tooOld > 0 ? "many" : leftOut),
  };
}

export function viewNewest({ shown, note }: Chosen, tokensMax: number): TextView {
  const lines = shown.flatMap(({ event, text }) =>
    text === "" ? [] : [lineOf({ ...event, text })],
  );
  if (note !== undefined && tokensMax >= COUNT_TOKENS) lines.unshift(note);
  const text = lines.join("\n");
  return { text, tokens: countTokens(text), shown: shown.map(({ event }) => event) };
}

export const notShown = (count: number | "many"): string =>
  `[${count} earlier ${count === 1 ? "message is" : "messages are"} not shown]`;

/** Takes the newest consecutive events that fit. The oldest of them may be cut. */
function stretch(events: readonly ViewEvent[], tokensMax: number): Map<ViewEvent, string> {
  const texts = new Map<ViewEvent, string>();
  let room = tokensMax;
  for (const event of events.toReversed()) {
    const text = event.text === "" ? "" : textWithin(event, Number.POSITIVE_INFINITY);
    const tokens = text === "" ? 0 : countTokens(`${lineOf({ ...event, text })}\n`);
    if (tokens > room) {
      const least = countTokens(event.by) + BEGINNING_TOKENS_MIN;
      if (room >= least) texts.set(event, textWithin(event, room - least + BEGINNING_TOKENS_MIN));
      break;
    }
    texts.set(event, text);
    room -= tokens;
  }
  return texts;
}

export function textWithin({ text, more = 0 }: ViewEvent, tokensMax: number): string {
  const note = (missing: number): string =>
    missing + more === 0
      ? ""
      : `… [${missing + more} more characters of this text are not shown; turn.read gives the whole]`;
  const whole = text + note(0);
  return tokensMax === Number.POSITIVE_INFINITY || fits(whole, tokensMax)
    ? whole
    : beginningWithin(text, tokensMax, note);
}
