/** Finds the record of a call whose input differs from all recorded ones of its name. */
import {
  hasSameInput,
  hasSameVersion,
  isPossibleRepeat,
  type SoughtEffect,
} from "../../core/effects/effect-matcher.ts";
import type { EffectCall } from "../effect-call.ts";
import {
  createChangingQuestionError,
  mayReuseAnswer,
  QUESTION_REPEATS_MAX,
  REUSED_ANSWER_WARNING,
} from "../replay/changed-input/changed-questions.ts";
import type { Match } from "../replay/decide-call.ts";
import type { StepStart } from "./step-start.ts";

/** @throws NonRetryableError for a question that keeps changing (changed-questions.ts) */
export function matchChangedInput(
  call: EffectCall,
  sought: SoughtEffect,
  { matcher, codeChanges, undoing, ports }: StepStart,
): Match {
  // A step that checks all its calls stops at such a question. An undo needs the old answer to
  // reach the calls that followed it.
  const isQuestion = call.question !== undefined && call.words !== undefined;
  if (!isQuestion || codeChanges.checksAllCalls || undoing !== undefined)
    return matcher.decide(sought, (record) => codeChanges.mayMatchByWords(record));

  if (mayReuseAnswer(call, ports.defaults)) {
    const match = matcher.decide(sought);
    if (typeof match !== "string" && !hasSameInput(match, sought))
      ports.warn(REUSED_ANSWER_WARNING);
    return match;
  }

  const match = matcher.decide(sought, ({ like }) => !isPossibleRepeat(like));
  if (typeof match !== "string") return match;
  // The repeats of an earlier question stay unclaimed once it has failed or has settled, so only
  // those at this position count.
  const { positions } = codeChanges;
  const repeats = matcher
    .listUnclaimed(call.name)
    .filter((one) => isPossibleRepeat(one.like) && hasSameVersion(one.like, sought.like))
    .filter((one) => one.outcome !== undefined && positions.isAtPosition(one, positions.position));
  if (repeats.length >= QUESTION_REPEATS_MAX) throw createChangingQuestionError();
  return match;
}
