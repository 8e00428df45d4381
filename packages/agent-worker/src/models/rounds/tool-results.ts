/** Shortens the tool results of rounds for the model. The journal keeps them in full. */
import type { Json } from "@triad/protocol";
import type { ToolRound } from "../../tool-round.ts";
import {
  type Output,
  type OutputContent,
  readOutputContent,
  replaceOutputContent,
} from "../output-size.ts";
import { truncateResults } from "../shown-text.ts";

type GetModelOutput = (round: ToolRound, i: number) => Output | undefined;

/** The version of a result that the tool itself has made for the model, with `toModelOutput`. */
const readToolOutput: GetModelOutput = ({ outputs = [] }, i) =>
  (outputs[i] as unknown as Output | null | undefined) ?? undefined;
const ignoreToolOutput: GetModelOutput = () => undefined;

/**
 * Shortens the results anew for each request, so the cut moves with every round. round-budget.ts
 * has the method that cuts only rarely.
 * @param tokensMax budget for all results together
 */
export function truncateRounds(
  rounds: readonly ToolRound[],
  tokensMax: number,
): readonly ToolRound[] {
  return fitResults(rounds, tokensMax, readToolOutput);
}

/**
 * The shortened results by which feature levels 0 to 2 identify a model call. They ignore a tool's
 * own version for the model, and must never change.
 */
export function truncateRoundsForIdentity(
  rounds: readonly ToolRound[],
  tokensMax: number,
): readonly ToolRound[] {
  return fitResults(rounds, tokensMax, ignoreToolOutput);
}

function fitResults(
  rounds: readonly ToolRound[],
  tokensMax: number,
  getModelOutput: GetModelOutput,
): readonly ToolRound[] {
  const contents = rounds.map((round) => readResults(round, getModelOutput));
  const truncated = [...truncateResults(contents.flat(), tokensMax)];
  return rounds.map((round) =>
    withResults(round, truncated.splice(0, round.results.length), getModelOutput),
  );
}

/** @param truncated for each of `readResults(round)`: the same object, or its shortened version */
export function withResults(
  round: ToolRound,
  truncated: readonly OutputContent[],
  getModelOutput: GetModelOutput = readToolOutput,
): ToolRound {
  const contents = readResults(round, getModelOutput);
  const results: Json[] = [];
  const outputs: Json[] = [];
  for (const [i, result] of round.results.entries()) {
    const content = truncated[i] as OutputContent;
    const modelOutput = getModelOutput(round, i);
    const isWhole = content === contents[i];
    results.push(isWhole || modelOutput !== undefined ? result : content.text);
    outputs.push(
      modelOutput === undefined
        ? null
        : ((isWhole ? modelOutput : replaceOutputContent(modelOutput, content)) as unknown as Json),
    );
  }
  return { ...round, results, ...(round.outputs === undefined ? {} : { outputs }) };
}

const contentCaches = new Map(
  [readToolOutput, ignoreToolOutput].map((getModelOutput) => [
    getModelOutput,
    new WeakMap<ToolRound, readonly OutputContent[]>(),
  ]),
);

/** Returns the same objects for the same round. */
export function readResults(
  round: ToolRound,
  getModelOutput: GetModelOutput = readToolOutput,
): readonly OutputContent[] {
  const cached = contentCaches.get(getModelOutput)?.get(round);
  if (cached !== undefined) return cached;
  const contents = round.results.map((result, i): OutputContent => {
    const modelOutput = getModelOutput(round, i);
    return modelOutput === undefined
      ? { text: typeof result === "string" ? result : JSON.stringify(result), files: 0 }
      : readOutputContent(modelOutput);
  });
  contentCaches.get(getModelOutput)?.set(round, contents);
  return contents;
}
