/** Shortens the tool results of rounds for the model. The journal keeps them in full. */
import type { Json } from "@triad/protocol";
import type { ToolRound } from "../../compat/tool-round.ts";
import {
  type Output,
  type OutputContent,
  readOutputContent,
  replaceOutputContent,
} from "../output-size.ts";
import { truncateResults } from "../shown-text.ts";

type GetModelOutput = (round: ToolRound, i: number) => Output | undefined;

/** The version of a result that the tool itself has made for the model, with `toModelOutput`. */
const ownVersion: GetModelOutput = ({ outputs = [] }, i) =>
  (outputs[i] as unknown as Output | null | undefined) ?? undefined;
const noVersion: GetModelOutput = () => undefined;

/**
 * Shortens the results anew for each request, so the cut moves with every round. round-budget.ts
 * has the method that cuts only rarely.
 * @param tokensMax budget for all results together
 */
export function truncateRounds(
  rounds: readonly ToolRound[],
  tokensMax: number,
): readonly ToolRound[] {
  return fitResults(rounds, tokensMax, ownVersion);
}

/**
 * The shortened results by which feature levels 0 to 2 identify a model call. They ignore a tool's
 * own version for the model, and must never change.
 */
export function identifyingRounds(
  rounds: readonly ToolRound[],
  tokensMax: number,
): readonly ToolRound[] {
  return fitResults(rounds, tokensMax, noVersion);
}

function fitResults(
  rounds: readonly ToolRound[],
  tokensMax: number,
  getModelOutput: GetModelOutput,
): readonly ToolRound[] {
  const contents = rounds.map((round) => readResults(round, getModelOutput));
  const shown = [...truncateResults(contents.flat(), tokensMax)];
  return rounds.map((round) =>
    withResults(round, shown.splice(0, round.results.length), getModelOutput),
  );
}

/** @param shown for each of `readResults(round)`: the same object, or its shortened version */
export function withResults(
  round: ToolRound,
  shown: readonly OutputContent[],
  getModelOutput: GetModelOutput = ownVersion,
): ToolRound {
  const contents = readResults(round, getModelOutput);
  const results: Json[] = [];
  const outputs: Json[] = [];
  for (const [i, result] of round.results.entries()) {
    const part = shown[i] as OutputContent;
    const own = getModelOutput(round, i);
    const isWhole = part === contents[i];
    results.push(isWhole || own !== undefined ? result : part.text);
    outputs.push(
      own === undefined
        ? null
        : ((isWhole ? own : replaceOutputContent(own, part)) as unknown as Json),
    );
  }
  return { ...round, results, ...(round.outputs === undefined ? {} : { outputs }) };
}

const read = new Map(
  [ownVersion, noVersion].map((getModelOutput) => [
    getModelOutput,
    new WeakMap<ToolRound, readonly OutputContent[]>(),
  ]),
);

/** Returns the same objects for the same round. */
export function readResults(
  round: ToolRound,
  getModelOutput: GetModelOutput = ownVersion,
): readonly OutputContent[] {
  const known = read.get(getModelOutput)?.get(round);
  if (known !== undefined) return known;
  const contents = round.results.map((result, i): OutputContent => {
    const own = getModelOutput(round, i);
    return own === undefined
      ? { text: typeof result === "string" ? result : JSON.stringify(result), files: 0 }
      : readOutputContent(own);
  });
  read.get(getModelOutput)?.set(round, contents);
  return contents;
}
