/** Formats a difference for the person who must explain it. */
import { stringify } from "yaml";
import type { Difference, Runs } from "./compare.ts";
import type { Observation } from "./trace.ts";

const CONTEXT_LINES = 8;
const LINE_LENGTH = 160;
const VALUE_LENGTH = 600;

const cut = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length)}…` : text;

const nameOf = (observation: Observation | undefined): string =>
  observation === undefined ? "the end" : `${observation.kind} "${observation.name}"`;

export const formatObservation = (observation: Observation, index: number): string =>
  `${String(index).padStart(4)} ${nameOf(observation)} ${JSON.stringify(observation.value)}`;

export function summarize({ index, path }: Difference, { program, before, after }: Runs): string {
  const what =
    path === ""
      ? `${nameOf(after[index])} instead of ${nameOf(before[index])}`
      : `${path} of "${before[index]?.name}"`;
  return `SEED=${program.seed}, defaults ${program.defaults}, observation ${index}: ${what}`;
}

export function formatDifference(difference: Difference, runs: Runs): string {
  const before = JSON.stringify(difference.before) ?? "nothing";
  const after = JSON.stringify(difference.after) ?? "nothing";
  // A long text is shown from shortly before the first character that differs.
  let equal = 0;
  while (equal < before.length && before[equal] === after[equal]) equal++;
  const show = (text: string): string =>
    cut(equal > LINE_LENGTH ? `…${text.slice(equal - LINE_LENGTH)}` : text, VALUE_LENGTH);
  const context = runs.before.slice(0, difference.index).map(formatObservation);
  return [
    summarize(difference, runs),
    `  before: ${show(before)}`,
    `  after:  ${show(after)}`,
    "The observations before it:",
    ...context.slice(-CONTEXT_LINES).map((line) => cut(line, LINE_LENGTH)),
    "The program:",
    stringify(runs.program, { aliasDuplicateObjects: false }).replaceAll(/^(?=.)/gm, "  "),
  ].join("\n");
}
