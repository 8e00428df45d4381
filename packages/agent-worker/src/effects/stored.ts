/**
 * Translates between the states of a call and the flags that the log stores for them. No other file
 * of the worker knows these flags.
 *
 * | what is known of a failed try             | `doubt` | `isWatchDoubt` |
 * | ----------------------------------------- | ------- | -------------- |
 * | it may have happened, by its error        | set     |                |
 * | it may have happened, by its requests     | set     | set            |
 * | nothing proves that it has failed         |         | set            |
 * | it has failed                             |         |                |
 */
import type { Dispatch, EffectDone, JournalEntry } from "@triad/protocol";
import type { RecordedEffect } from "../core/index.ts";
import { allowsNoAttempt, type CallFailure } from "./call-outcome.ts";
import { recordToError } from "./errors/thrown-error.ts";
import { mayHaveHappened } from "./errors/unknown-outcome.ts";

type Flags = Pick<EffectDone, "doubt" | "isWatchDoubt" | "isSpent" | "staysOpen" | "again">;

/** The call may have happened, whatever its recorded outcome says. */
export const MAY_HAVE_HAPPENED: Flags = { doubt: true };
/** The code does not get this error. The call is made again, by this run of the step or the next. */
export const TO_REPEAT: Flags = { again: true };
/** The call gets no outcome yet. Its error is kept for the person who must say what happened. */
export const STAYS_OPEN: Flags = { staysOpen: true };

/** Whether a later outcome replaces this one. */
export const isTemporary = ({ retry, staysOpen }: Partial<EffectDone>): boolean =>
  retry !== undefined || staysOpen === true;

export function toUncertaintyFlags(failure: CallFailure): Flags {
  if (failure.state !== "unknown")
    return failure.ifUncaught === "askFirst" ? { isWatchDoubt: true } : {};
  return failure.shownBy === "requests" ? { doubt: true, isWatchDoubt: true } : { doubt: true };
}

export const toExhaustionFlags = (failure: CallFailure): Flags =>
  allowsNoAttempt(failure) ? { isSpent: true } : {};

/** Whether one of the call's tries may have happened, and has no result. */
export const hasUnknownTry = ({ doubt }: RecordedEffect): boolean => doubt === true;

/** Whether a person must decide before an at-most-once call is repeated, although it has an error. */
export const needsDecision = ({ isWatchDoubt }: RecordedEffect): boolean => isWatchDoubt === true;

/** Whether the call's error gives the step no further attempt. */
export const isExhausted = ({ isSpent }: RecordedEffect): boolean => isSpent === true;

/** Sets `isVoid` on a record that will be repeated, and whose failure proves that nothing happened. */
function classifyRecord(entry: JournalEntry): RecordedEffect {
  const { again, outcome } = entry;
  if (again !== true || hasUnknownTry(entry) || needsDecision(entry) || entry.isKeyless)
    return entry;
  // The error is classified again, because records from before feature level 3 have no flags.
  const isVoid = outcome.kind === "threw" && !mayHaveHappened(recordToError(outcome.error));
  return isVoid ? { ...entry, isVoid } : entry;
}

/** Lists the records of a dispatch. */
export function listRecords({
  effects = [],
  openEffects = [],
  undoes,
}: Dispatch): RecordedEffect[] {
  const ended = effects.map((entry) => {
    if (undoes !== true) return classifyRecord(entry);
    // An undo repeats no failed call, so it ignores `again`. The exception is a call between two
    // retries, whose error the code has never received.
    const { again: _, ...final } = entry;
    return entry.retryAt === undefined ? final : entry;
  });
  return [...ended, ...openEffects];
}
