/** The questions, warnings and hints with which the journal explains a replay to people. */

import { cutWithMark, limits } from "@triad/protocol";
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import type { RecordedEffect } from "../../core/index.ts";
import { ASK_AGAIN } from "../effect-call.ts";
import { recordToError } from "../outcome/thrown-error.ts";
import { mayHaveHappened } from "../outcome/unknown-outcome.ts";

const SHOWN_LENGTH_MAX = 1_000;
const OTHERS_MAX = 5;
const SHOWN_SHORT = 200;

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

/** Log message about a failure that the next attempt will not call again. */
export function describeCompensatedFailure(n: number, undo: string): string {
  return (
    `effect ${n} failed and is not repeated: after the failure, the step called "${undo}", which may have undone earlier calls. ` +
    "To repeat all calls in each attempt, give each one an `id` that contains turn.attempt"
  );
}

/** Appended to the error message of an attempt that could only repeat the previous one. */
export function describeCaughtFailure(failure: unknown): string {
  const errorText = failure instanceof Error ? failure.message : String(failure);
  return ` (the call that failed with "${errorText.slice(0, SHOWN_SHORT)}" is not repeated, because the step continued after it; to repeat it, throw that error or set it as \`cause\`)`;
}

/** Appended instead if the attempt only replayed the same responses of models. */
export const KEPT_ANSWER_NOTE =
  " (all attempts had the same answer of the model, because the step called something after it or threw its own error; to have a bad answer replaced, pass `check` or `schema` to turn.generate)";

function describeOutcome({ outcome }: RecordedEffect): string {
  if (outcome === undefined) return "was started, and its outcome is unknown";
  if (outcome.kind === "threw") return `failed: ${shorten(outcome.error.message)}`;
  return outcome.value === "" ? "returned nothing" : `returned ${shorten(outcome.value)}`;
}

/** What a model reads about a tool call that can't be finished, because it no longer fits its records. */
export const createChangedToolError = (reason: string): Error =>
  Object.assign(
    new NonRetryableError(
      `The outcome is unknown. The tool could not continue after a restart, because ${reason}. Some of its work may be done, so don't repeat the call with this or another tool.`,
    ),
    { isChangedTool: true },
  );

/** Also recognizes the recorded form of that error. */
export const isChangedToolError = (error: unknown): boolean => Object(error).isChangedTool === true;

const shorten = (text: string): string =>
  text.length <= SHOWN_LENGTH_MAX ? text : `${text.slice(0, SHOWN_LENGTH_MAX)}…`;
