/** Shortens the tool results of rounds for the model. The journal keeps them in full. */
import type { Json } from "@triad/protocol";
import { countTokens, fits } from "../core/index.ts";
import type { ToolRound } from "../model.ts";
import { shownResults } from "./shown-text.ts";
import { type Output, type Told, toldOf, withTold } from "./told-output.ts";

type OwnOf = (round: ToolRound, i: number) => Output | undefined;

/** The version for the model that the tool itself has made. */
const ownVersion: OwnOf = ({ outputs = [] }, i) =>
  (outputs[i] as unknown as Output | null | undefined) ?? undefined;
const noVersion: OwnOf = () => undefined;

/**
 * With several rounds, the cut moves in each one. round-budget.ts cuts rarely.
 * @param tokensMax budget for all results together
 */
export function toldRounds(rounds: readonly ToolRound[], tokensMax: number): readonly ToolRound[] {
  return fitted(rounds, tokensMax, ownVersion);
}

/**
 * The results of one round share the budget. A short one takes nothing from the others, and a
 * single one may have all of it.
 */
export function toldRound(round: ToolRound, tokensMax: number): ToolRound {
  const told = toldIn(round);
  const long = told.filter(({ text }) => !fits(text, tokensMax / told.length));
  const short = long.length === 0 ? [] : told.filter((one) => !long.includes(one));
  const left = short.reduce((tokens, { text }) => tokens - countTokens(text), tokensMax);
  return withResults(round, shownResults(told, tokensMax, left / Math.max(1, long.length)));
}

/**
 * The results by which levels 0 to 2 identify a model call, without regard to a tool's own version
 * for the model. They must never change.
 */
export function identifyingRounds(
  rounds: readonly ToolRound[],
  tokensMax: number,
): readonly ToolRound[] {
  return fitted(rounds, tokensMax, noVersion);
}

function fitted(
  rounds: readonly ToolRound[],
  tokensMax: number,
  ownOf: OwnOf,
): readonly ToolRound[] {
  const told = rounds.map((round) => toldIn(round, ownOf));
  const shown = [...shownResults(told.flat(), tokensMax)];
  return rounds.map((round) => withResults(round, shown.splice(0, round.results.length), ownOf));
}

/** @param shown for each of `toldIn(round)`: the same object, or what is shown of it */
export function withResults(
  round: ToolRound,
  shown: readonly Told[],
  ownOf: OwnOf = ownVersion,
): ToolRound {
  const told = toldIn(round, ownOf);
  const results: Json[] = [];
  const outputs: Json[] = [];
  for (const [i, result] of round.results.entries()) {
    const part = shown[i] as Told;
    const own = ownOf(round, i);
    const isWhole = part === told[i];
    results.push(isWhole || own !== undefined ? result : part.text);
    outputs.push(
      own === undefined ? null : ((isWhole ? own : withTold(own, part)) as unknown as Json),
    );
  }
  return { ...round, results, ...(round.outputs === undefined ? {} : { outputs }) };
}

const read = new Map(
  [ownVersion, noVersion].map((ownOf) => [ownOf, new WeakMap<ToolRound, readonly Told[]>()]),
);

/** Returns the same objects for the same round. */
export function toldIn(round: ToolRound, ownOf: OwnOf = ownVersion): readonly Told[] {
  const known = read.get(ownOf)?.get(round);
  if (known !== undefined) return known;
  const told = round.results.map((result, i): Told => {
    const own = ownOf(round, i);
    return own === undefined
      ? { text: typeof result === "string" ? result : JSON.stringify(result), files: 0 }
      : toldOf(own);
  });
  read.get(ownOf)?.set(round, told);
  return told;
}
