/** Says in a sentence how a question ended that the reader did not answer. Pure. */

import { answererWords, summarizeJson } from "@triad/protocol/internal";
import { textOf, type WaitingView } from "@triad/protocol/words";
import { clockTime } from "./format.ts";
import { isCancelled, type ShownStep } from "./step-times.ts";

/** Undefined while the question can still be answered, or if the step has no record of it. */
export function questionEnd(
  { n, member, until, question, detached }: WaitingView,
  step: ShownStep,
): string | undefined {
  const effect = step.effects?.find((one) => one.n === n && one.member === member);
  if (effect === undefined) return undefined;
  // The question whether a call has happened stays open after its step.
  const isUndecided = detached
    ? answererWords(effect) === undefined && effect.state !== "done"
    : question === undefined && effect.state === "waiting";
  if (isUndecided) return undefined;
  const { state, endedAt, output } = effect;
  const answeredBy = answererWords(effect);
  // The end of a task leaves its questions as `running`.
  if (state === "waiting" || (state === "running" && answeredBy === undefined)) {
    if (isCancelled(step)) return "The task was cancelled.";
    if (step.outcome !== "open") return "The task went on or ended without an answer.";
    if (state === "waiting") return undefined;
  }
  const at = endedAt === undefined ? "" : ` at ${clockTime(Date.parse(endedAt))}`;
  const isLate =
    answeredBy === undefined &&
    until !== undefined &&
    endedAt !== undefined &&
    Date.parse(endedAt) >= Date.parse(until);
  if (isLate) return `Nobody answered in time. The question ended${at}.`;
  if (output === undefined)
    return answeredBy === undefined ? `Decided${at}.` : `${answeredBy} decided this${at}.`;
  return `${answeredBy === undefined ? "Answered" : `${answeredBy} answered this`}${at}: ${summarizeJson(textOf(output))}`;
}
