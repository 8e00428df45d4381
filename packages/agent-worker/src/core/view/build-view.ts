/**
 * Selects what a prompt shows of a conversation, within a budget for facts and one for text, and
 * reports what it leaves out. Pure: the same conversation gives the same bytes on every machine.
 *
 * - Facts have their own budget, so that long messages can't push a fact out.
 * - Everything that is left out is counted in the step's ViewReport.
 */
import type { ViewReport } from "@triad/protocol";
import { countTokens } from "../tokens.ts";
import { type MeaningOf, type ViewFact, viewFacts } from "./fact-view.ts";
import {
  chooseNewest,
  type HandedOn,
  textWithin,
  VIEW_EVENTS_MAX,
  viewNewest,
} from "./newest-view.ts";
import { lineOf, type TextView, type ViewEvent, viewText } from "./text-view.ts";

export interface ViewInput {
  readonly facts: readonly ViewFact[];
  /** The messages, oldest first. The input is not included, because it has its own slot. */
  readonly events: readonly ViewEvent[];
  /** Number of earlier events that are not loaded. They count as left out. */
  readonly eventsElsewhere: number;
  /** The user's input. */
  readonly query: string;
  /** Without it, facts are found by their words alone. */
  readonly meaningOf?: MeaningOf;
  readonly factTokens: number;
  readonly textTokens: number;
  /**
   * True: choose the newest text first. Otherwise choose by the facts that it covers and by the
   * query, which suits budgets of a few hundred tokens.
   */
  readonly isNewestFirst?: boolean;
  /** With `isNewestFirst`: leave out old messages in rare, large cuts. */
  readonly isSteady?: boolean;
  /** Text that must always be shown. */
  readonly handedOn?: HandedOn;
  /** Default: VIEW_EVENTS_MAX. */
  readonly eventsMax?: number;
}

export interface View {
  /** The facts as a JSON object, with a note about those left out. */
  readonly facts: string;
  /** One line per event, `who: what`, in order. */
  readonly transcript: string;
  readonly factsLeftOut: readonly string[];
  readonly report: ViewReport;
}

export function buildView(input: ViewInput): View {
  const facts = viewFacts(input.facts, input.query, input.factTokens, input.meaningOf);
  const { eventsMax = VIEW_EVENTS_MAX } = input;
  const events = input.events.slice(-eventsMax);
  const values = Object.fromEntries(input.facts.map((fact) => [fact.name, fact.value]));
  const elsewhere = input.events.length - events.length + input.eventsElsewhere;
  const text =
    input.isNewestFirst === true
      ? viewNewest(
          chooseNewest(
            events,
            elsewhere,
            input.textTokens,
            input.handedOn,
            input.isSteady,
            eventsMax,
          ),
          input.textTokens,
        )
      : withHandedOn(
          events,
          (some, tokensMax) => viewText(some, values, input.query, tokensMax),
          input,
        );
  return {
    facts: facts.text,
    transcript: text.text,
    factsLeftOut: facts.leftOut,
    report: {
      factTokens: facts.tokens,
      textTokens: text.tokens,
      factsShown: facts.shown.length,
      factsLeftOut: facts.leftOut.length,
      eventsShown: text.shown.length,
      eventsLeftOut: input.events.length - text.shown.length + input.eventsElsewhere,
    },
  };
}

/**
 * If the chosen text lacks what was handed on, adds that first and fills the remaining budget with
 * the rest.
 */
function withHandedOn(
  events: readonly ViewEvent[],
  choose: (events: readonly ViewEvent[], tokensMax: number) => TextView,
  { textTokens, handedOn }: ViewInput,
): TextView {
  const chosen = choose(events, textTokens);
  const given = events.filter(
    ({ seq, text }) => handedOn?.seqs.includes(seq) === true && text !== "",
  );
  if (textTokens === 0 || given.every((event) => chosen.shown.includes(event))) return chosen;
  const share = Math.floor(textTokens / given.length);
  const lines = given
    .map((event) =>
      lineOf({ ...event, text: textWithin(event, share - countTokens(`${event.by}: `)) }),
    )
    .join("\n");
  const rest = choose(
    events.filter((event) => !given.includes(event)),
    textTokens - countTokens(`${lines}\n`),
  );
  const shown = events.filter((event) => given.includes(event) || rest.shown.includes(event));
  const text = rest.text === "" ? lines : `${rest.text}\n${lines}`;
  return { text, tokens: countTokens(text), shown };
}
