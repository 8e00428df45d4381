/**
 * Tracks whether a replay has caught up with the task: whether the code has received the result
 * that the step was waiting for. Until then, the code is at a position that the task has passed.
 *
 * There are two signs that it has not caught up:
 *
 * - A record of another version still lies ahead. This needs only the records, so it also works
 *   after a crash or an error.
 * - The call follows only results that the step already had when it was last suspended. The code
 *   of that time did all that it had to do with those results. This also covers a branch that runs
 *   in parallel to the wait.
 */
import { type Dispatch, effectKind, isAgentsDeed, kindOf, seqOfOthers } from "@triad/protocol";
import {
  type EffectMatcher,
  isReverted,
  type RecordedEffect,
} from "../../core/effects/effect-matcher.ts";
import {
  compareVersion,
  hasSameVersion,
  isPossibleRepeat,
} from "../../core/effects/fingerprint.ts";
import { ASK_AGAIN } from "../call.ts";
import { findRestartedCalls, omitAbandonedPaths } from "./abandoned-calls.ts";
import type { CallTraits } from "./call-traits.ts";
import type { Match } from "./decide-call.ts";
import { isUsable } from "./recorded-history.ts";

type CallOrRecord = Pick<RecordedEffect, "name" | "kind"> & { readonly readOnly?: boolean };

/** A subagent call, or an effect or a tool without `readOnly`. */
export const isWrite = ({ name, kind, readOnly }: CallOrRecord): boolean =>
  kindOf({ name, kind }) === "agent" || (isAgentsDeed({ name, kind }) && readOnly !== true);

/** A question, a sleep, a wait for a signal, or a subagent call. */
export const isWait = ({ name, kind }: CallOrRecord): boolean =>
  effectKind({ name, kind }).endedBy !== "worker";

interface ProgressParts {
  readonly dispatch: Dispatch;
  readonly matcher: EffectMatcher;
  readonly version: string | undefined;
  /** An operator has accepted that the code no longer makes this call. */
  isDismissed(record: RecordedEffect): boolean;
  hasReadAttempt(): boolean;
  /** This attempt has stopped for an operator before. */
  readonly hasStopped: boolean;
}

/**
 * `turn.patched` and write-guard.ts use this progress, so that new code does not act at a point
 * that the task has already passed.
 *
 * A record's `n` numbers the call, and `seq` orders its result. `after` is the `seq` of the last
 * result that the code had when it made the call. The fingerprint `like` includes the version of
 * that code. A call claims a record when the replay matches the two. A record is usable if it can
 * be replayed without calling anything.
 */
export class ReplayProgress {
  /** The writes that other versions have made and not reverted, whether claimed or not. */
  readonly writes: readonly RecordedEffect[];
  private readonly parts: ProgressParts;
  /** The records of earlier attempts that don't count if the code reads `turn.attempt`. */
  private readonly attemptSpecific: ReadonlySet<RecordedEffect>;
  /**
   * The records of the task's original run, without those that a later version inserted at passed
   * positions.
   */
  private readonly originalRecords: ReadonlySet<RecordedEffect>;
  /** The waits that have ended, and that no write or other wait has followed yet. */
  private readonly lastWaits: ReadonlySet<RecordedEffect>;
  /**
   * The records of other versions that the code should still reach. `findAhead` removes those that
   * are claimed, passed or dismissed.
   */
  private readonly expectedRecords: Set<RecordedEffect>;
  /**
   * The writes among those records. A write stays here even if the code has passed it, because a
   * later call might repeat it.
   */
  private readonly expectedWrites: Set<RecordedEffect>;
  /**
   * The names of the new calls whose results have come since the code last claimed one of
   * `originalRecords`.
   */
  private readonly newCallNames = new Set<string>();
  /** The highest `after` among the `originalRecords` that the code has claimed. */
  private reachedPosition = 0;
  /**
   * The code has received the result of one of `lastWaits`, or of a call that had to be repeated.
   * No record lies ahead after that.
   */
  private hasAwaitedResult = false;
  /**
   * Whether the latest result is from after the last suspension, or follows from such a result. The
   * next field says the same of any result so far.
   */
  private isLatestResultNew = false;
  private hasNewResult = false;

  constructor(records: readonly RecordedEffect[], parts: ProgressParts) {
    const { dispatch, version } = parts;
    const isOfThisVersion = ({ like }: RecordedEffect): boolean =>
      compareVersion(like, version) === "same";
    const calls = records.every(isOfThisVersion) ? [] : records.filter(isCallOfCode);
    calls.sort((a, b) => a.n - b.n);
    const originalRecords = omitAddedCalls(calls, dispatch.lastSuspension?.effects ?? 0);
    const expected = omitDecidedWrites(
      omitAbandonedPaths(originalRecords, dispatch.attempt, parts.hasStopped),
    ).filter((one) => !isOfThisVersion(one));
    this.parts = parts;
    this.originalRecords = new Set(originalRecords);
    this.expectedRecords = new Set(expected);
    this.writes = expected.filter((one) => isWrite(one) && !isReverted(one));
    this.expectedWrites = new Set(this.writes);
    this.attemptSpecific = findRestartedCalls(calls);

    // After a rollback, the version's own last wait counts, unless a write has followed it.
    const lastWriteAfter = findMaxAfter(originalRecords.filter(isWrite));
    const lastAfter = Math.max(
      lastWriteAfter,
      findMaxAfter(originalRecords.filter(isWait)),
      this.seqAtSuspension,
    );
    const isLast = (wait: RecordedEffect): boolean =>
      (wait.seq ?? 0) > (isOfThisVersion(wait) ? lastWriteAfter : lastAfter);
    this.lastWaits = new Set(originalRecords.filter((one) => isWait(one) && isLast(one)));
  }

  /** False if this version has made all records. The replay then needs no tracking. */
  get hasOtherVersions(): boolean {
    return this.originalRecords.size > 0;
  }

  /**
   * Whether the code is running because of a result from before the last suspension. Read this
   * synchronously when the code makes a call.
   */
  get isBeforeSuspension(): boolean {
    return this.hasSuspension && !this.isLatestResultNew;
  }

  /** Whether no branch of the code has received a result from after the last suspension. */
  get hasOnlyOldResults(): boolean {
    return this.hasSuspension && !this.hasNewResult;
  }

  /** Whether the task has passed the position of the code, as far as can be told at once. */
  get isInPast(): boolean {
    const missesLastWait =
      !this.hasSuspension && !this.hasAwaitedResult && this.lastWaits.size > 0 && !this.hasNewWait;
    return this.isBeforeSuspension || missesLastWait || this.findAhead() !== undefined;
  }

  /** A call has claimed this record. */
  noteClaim(record: RecordedEffect): void {
    if (!this.originalRecords.has(record)) return;
    this.reachedPosition = Math.max(this.reachedPosition, record.after ?? 0);
    this.newCallNames.clear();
  }

  /** @param wasBeforeSuspension the value of `isBeforeSuspension` when the code made the call */
  noteResult(call: CallTraits, match: Match, wasBeforeSuspension: boolean): void {
    // The code does not await `turn.show`.
    if (call.kind === "data") return;
    const record = typeof match === "string" ? undefined : match;
    if (record === undefined || !this.originalRecords.has(record)) this.newCallNames.add(call.name);
    else this.hasAwaitedResult ||= this.wasAwaited(record);
    // A call with `once` that has reused a result has only the note of its lookup. After an undo,
    // that lookup is repeated in place of the call.
    this.hasAwaitedResult ||= record?.kind === "note" && record.again === true;

    this.isLatestResultNew = !wasBeforeSuspension || this.isNewResult(call, record);
    this.hasNewResult ||= this.isLatestResultNew;
  }

  /**
   * The first record of another version that the code has yet to reach.
   * @param next the new call that the code is about to make. It may replace a rejected one
   */
  findAhead(
    predicate: (record: RecordedEffect) => boolean = () => true,
    next?: CallTraits,
  ): RecordedEffect | undefined {
    if (this.hasAwaitedResult) return undefined;
    for (const record of this.expectedRecords) {
      if (!this.isUnclaimed(record) || this.isPassed(record) || this.parts.isDismissed(record)) {
        this.expectedRecords.delete(record);
        continue;
      }
      // For example, a reworded question takes the place of the recorded one.
      const hasSameName = this.newCallNames.has(record.name) || record.name === next?.name;
      const isReplaced = hasSameName && (!isWrite(record) || isReverted(record));
      if (!isReplaced && predicate(record)) return record;
    }
    return undefined;
  }

  /** The oldest write of another version that no call has claimed. */
  findUnclaimedWrite(predicate: (record: RecordedEffect) => boolean): RecordedEffect | undefined {
    for (const record of this.expectedWrites) {
      if (!this.isUnclaimed(record)) this.expectedWrites.delete(record);
      else if (predicate(record)) return record;
    }
    return undefined;
  }

  /** Lists all unclaimed writes of other versions, and the other records that may lie ahead. */
  listUnclaimed(): readonly RecordedEffect[] {
    return [...new Set([...this.expectedRecords, ...this.expectedWrites])].filter((one) =>
      this.isUnclaimed(one),
    );
  }

  private get hasSuspension(): boolean {
    return this.parts.dispatch.lastSuspension !== undefined && this.hasOtherVersions;
  }

  /** The highest `seq` that a result from before the last suspension can have. */
  private get seqAtSuspension(): number {
    const { lastSuspension } = this.parts.dispatch;
    return lastSuspension === undefined ? 0 : seqOfOthers(lastSuspension.start);
  }

  /**
   * Whether a new call has taken the place of one of the last waits, such as a reworded question.
   */
  private get hasNewWait(): boolean {
    return [...this.lastWaits].some(({ name }) => this.newCallNames.has(name));
  }

  private wasAwaited(record: RecordedEffect): boolean {
    return this.lastWaits.has(record) || !isUsable(record);
  }

  private isUnclaimed(record: RecordedEffect): boolean {
    const { matcher, hasReadAttempt } = this.parts;
    return matcher.isFree(record) && !(this.attemptSpecific.has(record) && hasReadAttempt());
  }

  /** The code has claimed a record that was made after this one had ended. */
  private isPassed(record: RecordedEffect): boolean {
    const { seq, after = 0 } = record;
    return seq !== undefined && isUsable(record)
      ? seq <= this.reachedPosition
      : after < this.reachedPosition;
  }

  /** An added read or model call has a new result too, but the step was not waiting for it. */
  private isNewResult(call: CallTraits, record: RecordedEffect | undefined): boolean {
    // A write that an operator has skipped is recorded as a note.
    const isWriteOrWait = record?.kind !== "note" && (isWrite(call) || isWait(call));
    if (record === undefined) return isWriteOrWait;
    if (this.lastWaits.has(record)) return true;

    const hasEndedSince = !isUsable(record) || (record.seq ?? Infinity) > this.seqAtSuspension;
    const wasOpen = record.n <= (this.parts.dispatch.lastSuspension?.effects ?? 0);
    return hasEndedSince && (isWriteOrWait || wasOpen);
  }
}

/** False for the records that Triad makes for itself, which a replay need not reach. */
function isCallOfCode(record: RecordedEffect): boolean {
  const { name, kind, after, isUndo } = record;
  const isNote = effectKind({ name, kind }).work === "note";
  return after !== undefined && !isNote && !isUndo && name !== ASK_AGAIN;
}

const findMaxAfter = (records: readonly RecordedEffect[]): number =>
  records.reduce((max, { after = 0 }) => Math.max(max, after), 0);

/**
 * A version may have added reads or questions at a position that the task had passed, and then have
 * been replaced before it caught up. Later versions need not reach those records.
 * @param suspendedAfter the number of effects at the last suspension
 */
function omitAddedCalls(
  calls: readonly RecordedEffect[],
  suspendedAfter: number,
): readonly RecordedEffect[] {
  const caughtUpAt = Math.max(suspendedAfter, calls.findLast(isWrite)?.n ?? 0);
  let maxAfter = 0;
  for (const [i, record] of calls.entries()) {
    const { n, after = 0 } = record;
    const beginsVersion = !hasSameVersion(record.like, (calls[i - 1] ?? record).like);
    if (n > caughtUpAt && beginsVersion && after <= maxAfter) return calls.slice(0, i);
    maxAfter = Math.max(maxAfter, after);
  }
  return calls;
}

/** A person has said whether a call with another input was one of these (decide-call.ts). */
function omitDecidedWrites(calls: readonly RecordedEffect[]): readonly RecordedEffect[] {
  const decidedWrites = calls.filter(
    (one) => isPossibleRepeat(one.like) && isWrite(one) && !isWait(one),
  );
  const decidedUpTo = new Map(decidedWrites.map(({ name, n }) => [name, n]));
  return calls.filter(({ name, n }) => n > (decidedUpTo.get(name) ?? 0));
}
