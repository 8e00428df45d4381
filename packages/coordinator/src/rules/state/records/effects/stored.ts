/**
 * Reads the states of an effect (effect.ts) from its stored flags, and makes their transitions. No
 * other file of the coordinator knows these flags. A transition patches the record and never encodes
 * it anew, so the fields of old records stay as they are.
 */
import {
  type EffectDone,
  effectKind,
  isSleep,
  type JournalEntry,
  kindOf,
  limits,
} from "@triad/protocol";
import { addTry, isQuestionOutcome, WRITES_KEPT } from "@triad/protocol/internal";
import type { EffectAddress, EffectRecord } from "../effect-records.ts";
import type { Action, Effect, KeyState, Progress, UndoState } from "./effect.ts";

interface StoredEffect extends EffectRecord {
  /** See `hasUnknownTry`. From feature level 3 on. */
  readonly doubt?: true;
  /** Another record stands for this call. From level 5 on. */
  readonly isSuperseded?: true;
  /** The record that has the duty to undo this call. From level 6 on. */
  readonly undoneBy?: EffectAddress;
  /** See `needsDecision`. From level 7 on, like the next flag. */
  readonly isWatchDoubt?: true;
  readonly isKeyFreed?: true;
  /** The effect of this step that has taken over the key. From level 8 on, like the next flag. */
  readonly keyHeir?: number;
  /** The call has used up its retries. */
  readonly isSpent?: true;
}

export function readEffect(record: EffectRecord): Effect {
  const { doubt, isWatchDoubt, onDoubt, call: task, decidedOutcome }: StoredEffect = record;
  const states = {
    progress: readProgress(record),
    undo: readUndo(record),
    hasUnknownTry: doubt === true,
    needsDecision: isWatchDoubt === true,
    onDoubt,
  };
  if (task !== undefined) return { kind: "subagent", task, ...states };
  // The kind is read without the question, which an action has while a person is asked about it.
  const { work } = effectKind({ name: record.name, kind: kindOf(record) });
  if (work !== "deed") return { kind: work ?? "wait", ...states };
  return { kind: "action", key: readKey(record), decidedOutcome, ...states } satisfies Action;
}

function readProgress({ state, retryAt, doubt }: StoredEffect): Progress {
  if (state === "done") return "succeeded";
  if (state !== "failed") return state;
  return retryAt !== undefined ? "backoff" : doubt ? "unknown" : "failed";
}

export function readKey(record: EffectRecord): KeyState {
  const { isSuperseded, isKeyFreed, keyHeir }: StoredEffect = record;
  if (isKeyFreed) return { is: "freed" };
  if (isSuperseded) return { is: "passedOn", heir: keyHeir };
  const key = getInheritedKey(record);
  return key === undefined ? { is: "own" } : { is: "inherited", key };
}

export function readUndo(record: EffectRecord): UndoState {
  const { undo, undone, undoneBy }: StoredEffect = record;
  if (undone) return { is: "done" };
  if (undoneBy !== undefined) return { is: "handedOver", to: undoneBy };
  return { is: undo ? "owed" : "none" };
}

/** The call had left its undo to another record, which has undone it. */
export const wasUndoneByOther = ({ undone, undoneBy }: StoredEffect): boolean =>
  undone === true && undoneBy !== undefined;

export const hasUnknownTry = (record: Partial<EffectRecord>): boolean =>
  (record as StoredEffect).doubt === true;

/** `round` counts the repeats that asked for a new key. The first of them ends the inheritance. */
export const getInheritedKey = ({ key, round }: EffectRecord): string | undefined =>
  round === 0 ? key : undefined;

/** A try of the call may have happened. */
export const markUnknown = (record: EffectRecord): StoredEffect => ({ ...record, doubt: true });

/** The unknown try now belongs to the record in which the call continues. */
export const unmarkUnknown = ({ doubt: _, ...record }: StoredEffect): EffectRecord => record;

/** Another record now stands for this call, so this one must not be undone too. */
export const passKey = ({ undo: _, ...record }: EffectRecord, heir?: number): StoredEffect => ({
  ...record,
  isSuperseded: true,
  ...(heir !== undefined && { keyHeir: heir }),
});

export const markKeyFreed = (record: EffectRecord): StoredEffect => ({
  ...record,
  isKeyFreed: true,
});

export function handOverUndo(
  { undo: _, ...record }: EffectRecord,
  to: EffectAddress,
): StoredEffect {
  return { ...record, undoneBy: to };
}

export function takeOverUndo({ undoneBy: _, ...record }: StoredEffect): EffectRecord {
  return { ...record, undo: true };
}

/** What the earlier tries with a key have done. This history moves with the key. */
export function readKeyHistory(record: Partial<StoredEffect>): Partial<EffectRecord> {
  const { keyUse, writes, isWatchDoubt, sharesKey, keyOrigins } = record;
  return {
    ...(keyUse && { keyUse }),
    ...(writes && { writes }),
    ...(isWatchDoubt && { isWatchDoubt }),
    ...(sharesKey && { sharesKey }),
    ...(keyOrigins && { keyOrigins }),
  };
}

/** For a call that gets a new key, or of which a person has said that it did not happen. */
export function forgetTries(record: StoredEffect): EffectRecord {
  const { doubt: _doubt, isWatchDoubt: _watch, keyUse: _use, writes: _writes, ...rest } = record;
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
  const { doubt, isWatchDoubt, keyUse, writes: earlierWrites } = before;
  const isFirstTry = (doubt ?? isWatchDoubt ?? keyUse ?? earlierWrites) === undefined;
  const isPlainResult = outcome.kind === "returned" && (done.doubt ?? done.isSpent) === undefined;
  // This is the usual case, and copying a record without some of its fields is slow.
  if (isFirstTry && isPlainResult && !isQuestionOutcome(outcome)) return before;

  const isRetried = retry !== undefined && outcome.kind === "threw";
  const ended = {
    ...forgetTries(before),
    ...(done.isSpent && !isRetried && { isSpent: done.isSpent }),
  };
  // With the same idempotency key, a result is that of all tries. But "repeat" uses a new key, and a
  // repeat that has only asked a person says nothing about the call whose key it took over.
  const hasAsked = isQuestionOutcome(outcome);
  const hasResult = outcome.kind === "returned" && !(before.key !== undefined && hasAsked);
  const isUnknown = done.doubt ?? (before.doubt && (!hasResult || before.onDoubt === "repeat"));
  const record = isUnknown ? markUnknown(ended) : ended;
  // Once the call has a result, the history of its key is no longer needed.
  if (outcome.kind === "returned" && !hasAsked) return record;

  // A try whose requests were not observed may have done anything, so its key counts as used.
  const previousUse = before.keyUse ?? (before.doubt && "used");
  const isUnobserved = outcome.kind === "threw" && (previousUse ?? done.doubt) !== undefined;
  const latestUse = done.keyUse ?? (isUnobserved ? "used" : previousUse);
  const writes = [...new Set([before.writes ?? [], done.writes ?? []].flat())];
  return {
    ...record,
    ...(latestUse && before.equality?.rule && { keyUse: addTry(previousUse, latestUse) }),
    ...(writes.length > 0 && { writes: writes.slice(0, WRITES_KEPT) }),
    ...((before.isWatchDoubt || done.isWatchDoubt) && { isWatchDoubt: true }),
  };
}

/** Copies the fields that a worker needs to replay the effect. An undo has cleared its flags. */
export function toEntryFields(record: StoredEffect): Omit<JournalEntry, "outcome"> {
  const { n, name, inputDigest, attempt, like, after, question, round, call } = record;
  const isAsked = question !== null && !isSleep(record);
  const stands = record.undone !== true;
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
    ...((record.undoneBy ?? record.isSuperseded) !== undefined && { isUndoneElsewhere: true }),
    ...(record.repeatsUndone && { repeatsUndone: true }),
    ...(stands && readRetryFields(record)),
    ...(record.inTool && { toolCall: record.inTool.toolCall }),
    ...(record.toolEnd?.kind === "returned" && { hasToolEnd: true }),
    ...(record.draws && { draws: record.draws }),
    ...(record.parent !== undefined && { parent: record.parent }),
    ...(round === 0 ? {} : { round }),
    ...(round === 0 && record.key !== undefined && { key: record.key }),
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
