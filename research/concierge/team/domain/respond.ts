/**
 * One step of a domain's agent as a pure function: it takes words and facts, and returns an answer
 * and the changed facts.
 *
 * R1: what another domain settled arrives only through `facts` (the committed conversation). There
 * is no other memory.
 * R2: the same input gives the same result, including references and cars, so a step may run again.
 */
import type { Domain, GoldAct } from "../data/dialogue.ts";
import type { Tables } from "../data/tables.ts";
import type { Facts, Frame } from "../nlu/frame.ts";
import { readOracle } from "../nlu/oracle.ts";
import { readRules } from "../nlu/rules.ts";
import type { Answer, ToolInput } from "./answer.ts";
import { answerTaxi } from "./rides.ts";
import { answerGeneral, answerHospital, answerPolice } from "./services.ts";
import { changedFacts, settledFacts, trailWith, withObserved } from "./settle.ts";
import { answerTrain } from "./trains.ts";
import { answerVenue } from "./venues.ts";

export interface TurnInput {
  readonly userText: string;
  /**
   * What the user was told last: the recorded answer, or the agent's own if there is no recording.
   */
  readonly lastSystemText?: string | undefined;
  readonly facts: Facts;
  /** The turn's gold acts under `--nlu oracle`. Without them, rules read the words. */
  readonly acts?: readonly GoldAct[] | undefined;
}

export interface Response {
  readonly output: string;
  /** The facts that this turn changed, by name. */
  readonly facts: Readonly<Record<string, string>>;
  readonly frame: Frame;
}

type Tool = (input: ToolInput, userText: string) => Answer;

const TOOLS: Readonly<Record<Domain, Tool>> = {
  hotel: (input) => answerVenue("hotel", input),
  restaurant: (input) => answerVenue("restaurant", input),
  attraction: (input) => answerVenue("attraction", input),
  train: answerTrain,
  taxi: answerTaxi,
  hospital: answerHospital,
  police: answerPolice,
  general: (_input, userText) => answerGeneral(userText),
};

/** The response of the agent of `domain` to a turn. */
export function respond(domain: Domain, input: TurnInput, tables: Tables): Response {
  const { userText, lastSystemText, acts } = input;
  const { facts: known, observed } = withObserved(input.facts, lastSystemText, tables);
  const words = { userText, lastSystemText };
  const frame = acts
    ? readOracle(domain, words, acts, known, tables)
    : readRules(domain, words, known, tables);
  const settled = settledFacts(frame);
  const answer = TOOLS[domain]({ frame, facts: { ...known, ...settled }, tables }, userText);
  const trail = trailWith(input.facts, domain);
  const next = { ...observed, ...answer.facts, ...settled, ...(trail === "" ? {} : { trail }) };
  return { output: answer.output, facts: changedFacts(input.facts, next), frame };
}
