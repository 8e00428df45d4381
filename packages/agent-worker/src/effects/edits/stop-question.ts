/** The question to the staff with which a step stops if its code no longer fits its records. */
import type { TaskError } from "@triad/protocol";
import { textToValue } from "../../authoring/results/stored-value.ts";
import { compareVersion, type RecordedEffect } from "../../core/effects/effect-matcher.ts";
import type { EffectCall } from "../effect-call.ts";
import type { ReadInput } from "../effect-input.ts";

const NAME = "code changed";
const REDO_CALL =
  "goes on with the new call or value. An action then happens a second time, and earlier approvals count for the new result";
const REDO_ERROR =
  "lets the step fail. This code can't undo the calls that it does not reach, so roll back before that or a cancellation";
const REASON_LENGTH = 1_000;

/** A call as today's code makes it. */
export interface CurrentCall {
  readonly call: EffectCall;
  readonly input: ReadInput;
  /** See GivenResults. */
  readonly position: number;
}

export interface Stop {
  readonly reason: string;
  readonly recorded?: RecordedEffect | undefined;
  readonly current?: CurrentCall | undefined;
  /** The current call could take the recorded result. */
  readonly mayKeep?: boolean;
  /** The step fails with this if the staff lets it go on. */
  readonly error?: TaskError;
}

export const isStop = ({ kind, name }: RecordedEffect): boolean =>
  kind === "question" && name === NAME;

/** What the staff has answered to the stops of this version. */
export function readStaffAnswers(
  stops: readonly RecordedEffect[],
  version: string | undefined,
): ReadonlySet<unknown> {
  const own = stops.filter(({ like }) => compareVersion(like, version) === "same");
  return new Set(
    own.map(({ outcome }) => outcome?.kind === "returned" && textToValue(outcome.value)),
  );
}

/** Whether the staff has asked for this record with "redo", in whichever version. */
export function wasRedone(stops: readonly RecordedEffect[], { n }: RecordedEffect): boolean {
  return stops.some(
    (stop) => stop.n < n && stop.outcome?.kind === "returned" && stop.outcome.value === '"redo"',
  );
}

export function toStopQuestion({ reason, recorded, current, mayKeep, error }: Stop): EffectCall {
  const meanings = {
    retry: "replays the step, as each deployment does",
    ...(mayKeep && { keep: "gives the new call the recorded result" }),
    redo: error === undefined ? REDO_CALL : REDO_ERROR,
  };
  const question = [
    `The code no longer fits this task: ${reason.slice(0, REASON_LENGTH).toWellFormed()}.`,
    "Nothing is undone.",
    ...Object.entries(meanings).map(([choice, meaning]) => `"${choice}" ${meaning}.`),
  ].join(" ");

  return {
    kind: "question",
    name: NAME,
    input: question,
    words: question,
    question,
    onDoubt: "ask",
    answer: { choices: Object.keys(meanings), answeredBy: "staff" },
    stop: {
      ...(recorded && { recorded: recorded.n }),
      ...(current && { call: { name: current.call.name, arguments: current.input.shown() } }),
      ...(error && { error }),
    },
  };
}
