/** The questions, warnings and hints with which the journal explains a replay to people. */

import { cutWithMark, limits } from "@triad/protocol";
import type { RecordedEffect } from "../../core/index.ts";
import { ASK_AGAIN } from "../call.ts";
import { recordToError } from "../errors/thrown-error.ts";
import { mayHaveHappened } from "../errors/unknown-outcome.ts";

const SHOWN_LENGTH_MAX = 1_000;
const OTHERS_MAX = 5;

/**
 * The question for a call whose input differs from the recorded one, so that it may have been made.
 */
export function writeWasItMadeQuestion(
  name: string,
  input: string,
  others: readonly RecordedEffect[],
): string {
  const same = others.filter((other) => other.name === name);
  const listed = same
    .slice(0, OTHERS_MAX)
    .map((other) => `effect ${other.n}, which ${describeOutcome(other)}`);
  const more = same.length > OTHERS_MAX ? `, and ${same.length - OTHERS_MAX} more` : "";
  const question =
    `Was the call "${name}" with the input ${shorten(input)} already made? ` +
    `An earlier start of this step called "${name}" with another input: ${listed.join("; ")}${more}. ` +
    "If it is the same call, say that it is done and what it returned. If it is another one, say that it must be made.";
  return cutWithMark(question, limits.QUESTION_LENGTH_MAX);
}

/** The question for an effect that the step's code calls again after an unknown outcome. */
export function writeRepeatQuestion(name: string, input: string, earlier: number): string {
  const question =
    `Was the call "${name}" with the input ${shorten(input)} already made? ` +
    `The outcome of an equal call of this step (effect ${earlier}) is unknown, and this one would not have its idempotency key. ` +
    "If that call has happened and this is its repeat, say that it is done and what it returned. Otherwise say that it must be made.";
  return cutWithMark(question, limits.QUESTION_LENGTH_MAX);
}

/**
 * Log message about recorded calls that the step's code did not reach this time: an edit may have
 * removed them, or the data changed.
 */
export function describeUnreachedCalls(records: readonly RecordedEffect[]): string | undefined {
  // A recorded tool does not run again, so a replay never reaches its data or its second approval.
  const calls = records.filter(({ kind, name }) => kind !== "data" && name !== ASK_AGAIN);
  const made = calls.filter(
    ({ outcome }) => outcome?.kind !== "threw" || mayHaveHappened(recordToError(outcome.error)),
  );
  if (made.length === 0) return undefined;
  const listed = made
    .map((record) => `effect ${record.n}, "${record.name}", which ${describeOutcome(record)}`)
    .join("; ");
  return `the step did not reach calls that an earlier start made: ${listed}`;
}

function describeOutcome({ outcome }: RecordedEffect): string {
  if (outcome === undefined) return "was started, and its outcome is unknown";
  if (outcome.kind === "threw") return `failed: ${shorten(outcome.error.message)}`;
  return outcome.value === "" ? "returned nothing" : `returned ${shorten(outcome.value)}`;
}

const shorten = (text: string): string =>
  text.length <= SHOWN_LENGTH_MAX ? text : `${text.slice(0, SHOWN_LENGTH_MAX)}…`;

export const describeChangedInputWarning = (name: string): string =>
  `a person is asked whether "${name}" was already called, because its input has changed; to avoid this, give the call an \`id\``;
