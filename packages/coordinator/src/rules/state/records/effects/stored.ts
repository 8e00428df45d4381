/**
 * Reads the state of an effect from its stored flags, and makes its transitions. No other file of
 * the rules knows these flags. A transition patches the record and never encodes it anew, so the
 * fields of old records stay as they are.
 */
import { type EffectDone, isSleep, type JournalEntry, limits } from "@triad/protocol";
import { isQuestionOutcome } from "@triad/protocol/internal";
import { isUndoneElsewhereAtLevel10 } from "../../../stored/old-records.ts";
import type { EffectRecord } from "../effect-records.ts";

/** These stay with the effect and not with its write, because each replay must get the same. */
interface StoredEffect extends EffectRecord {
  /** See `hasUnknownTry`. From feature level 3 on. */
  readonly doubt?: true;
  /** See `needsDecision`. From level 7 on. */
  readonly isWatchDoubt?: true;
  /** The call has used up its retries. From level 8 on. */
  readonly isSpent?: true;
}

/**
 * | state       | meaning                                         | next                                  |
 * | ----------- | ----------------------------------------------- | ------------------------------------- |
 * | `intended`  | the call has begun                              | any other, except `released`          |
 * | `backoff`   | a try has failed, and the worker will retry it  | `intended`                            |
 * | `asked`     | it waits for a person, a time or a signal       | `succeeded`, `failed`, `released`     |
 * | `released`  | a person has said that it must be made again    | `intended`, `asked`                   |
 * | `succeeded` | it has a result                                 | `intended` after an undo or `again`   |
 * | `failed`    | it has an error, and has changed nothing        | `intended`, `asked`                   |
 * | `unknown`   | it has an error, and may have happened          | `intended`, `asked`                   |
 */
type Progress = "intended" | "backoff" | "asked" | "released" | "succeeded" | "failed" | "unknown";

export function readProgress({ state, retryAt, doubt }: StoredEffect): Progress {
  if (state === "done") return "succeeded";
  if (state !== "failed") return state;
  return retryAt !== undefined ? "backoff" : doubt ? "unknown" : "failed";
}

/** A try with the call's key may have happened, and has no result. */
export const hasUnknownTry = (record: Partial<EffectRecord>): boolean =>
  (record as StoredEffect).doubt === true;

/** A try has thrown without proof that it has failed, so a person decides about its repeat. */
export const needsDecision = ({ isWatchDoubt }: StoredEffect): boolean => isWatchDoubt === true;

/** A tool that asks a person ends its record with the question, and goes on in a later one. */
export const hasAsked = ({ outcome }: EffectRecord): boolean => isQuestionOutcome(outcome);

/**
 * Whether the call has got the response of its service. A tool that has caught a timeout has not,
 * although it has returned. With "repeat", the unknown try has had another key.
 */
export const hasResult = (record: StoredEffect): boolean =>
  record.state === "done" && !hasAsked(record) && (!record.doubt || record.onDoubt === "repeat");

/** An equal call has prevented this one, which has had no earlier try that may have happened. */
export const wasNeverMade = ({ preventedBy, doubt }: StoredEffect): boolean =>
  preventedBy !== undefined && !doubt;

export const mayHaveHappened = (record: StoredEffect): boolean =>
  record.doubt === true ||
  (record.state !== "failed" && record.preventedBy === undefined && !hasAsked(record));

/**
 * Undefined if the call's key is derived from its address. `round` counts the repeats with a new key,
 * and the first of them replaces a given `key`.
 */
export const getStoredKey = ({ write, key, round }: EffectRecord): string | undefined =>
  write ?? (round === 0 ? key : undefined);

export const markUnknown = (record: EffectRecord): StoredEffect => ({ ...record, doubt: true });

/** For a try that sends the same key as an earlier one. */
export function keepUnknownTry(record: EffectRecord, earlier: Partial<StoredEffect>): StoredEffect {
  const { doubt, isWatchDoubt } = earlier;
  if ((doubt ?? isWatchDoubt) === undefined) return record;
  return { ...record, ...(doubt && { doubt }), ...(isWatchDoubt && { isWatchDoubt }) };
}

/** For a call that gets a new key, or of which a person has said that it did not happen. */
export function forgetTries(record: StoredEffect): EffectRecord {
  const { doubt: _doubt, isWatchDoubt: _watch, isKeyless: _keyless, ...rest } = record;
  return rest;
}

/** Whether the next try of this call replaces a result because of an undo, and not an error. */
export function replacesUndoneResult(record: StoredEffect): boolean {
  const { undone, repeatsUndone, followsUndoAt, readOnly, again, outcome } = record;
  const followsUndo = followsUndoAt !== undefined || (readOnly && repeatsUndone && again);
  if (outcome?.kind === "returned") return undone === true || followsUndo === true;
  return repeatsUndone === true && again !== true;
}

/** The record without its error. If the call is made again, it gets all its retries again. */
export function clearFailure(record: StoredEffect): EffectRecord {
  const {
    again: _again,
    seq: _seq,
    at: _at,
    endedAt: _endedAt,
    error: _error,
    errorKind: _errorKind,
    failedTries: _failedTries,
    retryAt: _retryAt,
    retryUntil: _retryUntil,
    isSpent: _isSpent,
    ...rest
  } = record;
  return { ...rest, outcome: null };
}

/** A person has said that the call did not happen. It needs no undo, and has no retries left. */
export function markAsFailed(record: EffectRecord): StoredEffect {
  return { ...forgetTries(record), isSpent: true, errorKind: "final" };
}

/** Whether the worker leaves the call without an outcome, until a person says what has happened. */
export const leavesOpen = (done: EffectDone): boolean => done.staysOpen === true;

/** Returns the record with what is known of all its tries, once one more has ended. */
export function endTry(before: StoredEffect, done: EffectDone): StoredEffect {
  const { outcome, retry } = done;
  const isPlainResult = outcome.kind === "returned" && (done.doubt ?? done.isSpent) === undefined;
  // This is the usual case, and copying a record without some of its fields is slow.
  const hasNoHistory = (before.doubt ?? before.isWatchDoubt) === undefined;
  if (isPlainResult && hasNoHistory && before.isKeyless === done.isKeyless) return before;

  const isRetried = retry !== undefined && outcome.kind === "threw";
  // With the same idempotency key, a result is that of all tries. But "repeat" uses a new key, and a
  // repeat that has only asked a person says nothing about the earlier uses of its write.
  const isQuestion = isQuestionOutcome(outcome);
  const isSettled = outcome.kind === "returned" && !(isQuestion && before.write !== undefined);
  const isUnknown = done.doubt ?? (before.doubt && (!isSettled || before.onDoubt === "repeat"));
  const lacksProof =
    (outcome.kind === "threw" || isQuestion) && (before.isWatchDoubt ?? done.isWatchDoubt);
  return {
    ...forgetTries(before),
    ...(done.isSpent && !isRetried && { isSpent: true }),
    ...(isUnknown && { doubt: true }),
    ...(lacksProof && { isWatchDoubt: true }),
    ...(done.isKeyless && { isKeyless: true }),
  };
}

/** Copies the fields that a worker needs to replay the effect. An undo has cleared its flags. */
export function toEntryFields(record: StoredEffect): Omit<JournalEntry, "outcome"> {
  const { n, name, inputDigest, attempt, like, after, question, round, call } = record;
  const isAsked = question !== null && !isSleep(record);
  const stands = record.undone !== true;
  const key = getStoredKey(record);
  return {
    n,
    name,
    inputDigest,
    attempt,
    ...(record.kind === undefined ? {} : { kind: record.kind }),
    ...(like === undefined ? {} : { like }),
    ...(after === undefined ? {} : { after }),
    ...(stands && record.undo && { undo: true }),
    ...(stands && record.doubt && { doubt: true }),
    ...(stands && record.isWatchDoubt && { isWatchDoubt: true }),
    ...(stands && record.isKeyless && { isKeyless: true }),
    ...((wasNeverMade(record) || isUndoneElsewhereAtLevel10(record)) && {
      isUndoneElsewhere: true,
    }),
    ...(record.repeatsUndone && { repeatsUndone: true }),
    ...(stands && readRetryFields(record)),
    ...(record.inTool && { toolCall: record.inTool.toolCall }),
    ...(record.toolEnd?.kind === "returned" && { hasToolEnd: true }),
    ...(record.draws && { draws: record.draws }),
    ...(record.parent !== undefined && { parent: record.parent }),
    ...(round === 0 ? {} : { round }),
    ...(key !== undefined && { key }),
    ...(call === undefined ? {} : { call }),
    ...(isAsked ? { question: question.slice(0, limits.QUESTION_COMPARED_LENGTH) } : {}),
  };
}

function readRetryFields(record: StoredEffect): Partial<JournalEntry> {
  const { failedTries, retryAt, isSpent, errorKind, retryUntil } = record;
  const common = {
    ...(errorKind && { errorKind }),
    ...(retryUntil !== undefined && { retryUntil }),
  };
  if (failedTries === undefined) return isSpent ? { ...common, isSpent } : common;
  return { ...common, failedTries, ...(retryAt !== undefined && { retryAt }) };
}
