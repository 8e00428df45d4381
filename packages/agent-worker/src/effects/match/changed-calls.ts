/**
 * Checks that a step's changed code still matches its records (docs/steps/code-changes.md). A call
 * without a record may be a recorded call that was changed, or one that was added. The call itself
 * does not show which, but the calls after it do. And a replay has no side effects, so it can try a
 * match first.
 *
 * A call's position is the result after which the code makes it. A record is *free* while no call
 * has claimed it, and *usable* if it can be replayed without calling anything. It is *followed* if
 * the old code made another call after getting its result. If the step stops, an operator may answer
 * "keep" to give the new call the recorded result, or "redo" to make the new call.
 *
 * 1. A call without a record is tentatively matched with an unclaimed record of its kind at its
 *    position. Nothing new is called until the code reaches a record that followed that one.
 * 2. If a later call turns out to own that record, or the code does not get that far, the code runs
 *    again without the tentative match. The new call then counts as a possible replacement of the
 *    record. If it is at the record's position and is no effect, only models and reads may run until
 *    that is resolved.
 * 3. A tentative match is accepted only if an operator has answered "keep".
 * 4. The step stops if a new result would replace one that later records have depended on.
 * 5. These rules apply to the records of another version. With `isStrict`, they also apply to each
 *    record that a wait has followed.
 */
import type { EffectMatcher, RecordedEffect } from "../../core/effects/effect-matcher.ts";
import { isPossibleRepeat, listIdentities } from "../../core/effects/fingerprint.ts";
import type { CallTraits } from "./call-traits.ts";
import type { Match } from "./decide-call.ts";
import type { OperatorAnswers } from "./operator-answers.ts";
import { type CandidateParts, RecordCandidates } from "./record-candidates.ts";
import { follows } from "./recorded-history.ts";
import type { CurrentCall, Stop } from "./stop-question.ts";

interface ChangedCallsParts extends CandidateParts {
  readonly matcher: EffectMatcher;
  readonly answers: OperatorAnswers;
  /** An undo uses tentative matches to find its calls, but never stops. */
  readonly isUndoing: boolean;
}

interface TentativeMatch {
  readonly recorded: RecordedEffect;
  readonly current: CurrentCall;
  /** If false, the match only tests whether a later call owns the record (rule 3). */
  readonly isKept: boolean;
}

/** A new call that may replace an unclaimed record (rule 2). */
interface Replacement {
  readonly current: CurrentCall;
  /** The number of the call's own record if an earlier run has made it, and otherwise NEW. */
  readonly n: number;
  /** Only models and reads may run while the record is unclaimed. */
  readonly blocksActions: boolean;
}

const ALL = Number.POSITIVE_INFINITY;
/** Stands for the number of a call without a record, so that it sorts after all records. */
const NEW = Number.POSITIVE_INFINITY;

const isWritingEffect = ({ kind, readOnly }: CallTraits): boolean => kind === "effect" && !readOnly;

const describeReplaced = ({ name }: RecordedEffect): string =>
  `it makes another call in place of the recorded "${name}"`;
const describeSkipped = ({ name }: RecordedEffect): string =>
  `it skips a recorded "${name}", and another call of that name is new or changed`;

export class ChangedCalls {
  /** Once this is set, no further call is made. The code runs again, or the step stops. */
  mismatch: "rerun" | Stop | undefined;
  private readonly parts: ChangedCallsParts;
  private readonly candidates: RecordCandidates;
  /** The tentative matches that `check` has not confirmed yet. */
  private tentativeMatches: TentativeMatch[] = [];
  private readonly tentativeByIdentity = new Map<string, TentativeMatch>();
  /** The keys are the unclaimed records that the calls may have replaced. */
  private readonly replacements = new Map<RecordedEffect, Replacement>();

  constructor(parts: ChangedCallsParts) {
    this.parts = parts;
    this.candidates = new RecordCandidates(parts);
  }

  /** Whether the code may have received the result of another call. */
  get hasTentativeMatches(): boolean {
    return this.tentativeMatches.length > 0;
  }

  /**
   * Takes what the matcher has found for a call, and returns the final match. The strongest
   * evidence wins: the call's own record, then its record that another call has wrongly taken, then
   * a tentative match. Otherwise the call is new.
   */
  review(current: CurrentCall, match: Match): Match {
    if (typeof match !== "string") {
      this.handleMatchedRecord(current, match);
      return match;
    }
    if (this.reclaim(current)) return match;

    const tentativeRecord = this.matchTentatively(current);
    if (tentativeRecord !== undefined) return tentativeRecord;

    this.checkRepair(current);
    const mayReplace = this.addReplacement(current, NEW);
    // "unsure" marks the call's record, so that later replays know it as a possible replacement
    // too.
    return mayReplace && current.call.kind === "model" ? "unsure" : match;
  }

  /**
   * Applies rules 1 and 4. Call this before anything new is called, and before the step's run ends.
   */
  check(next?: CallTraits): void {
    if (this.hasTentativeMatches) this.checkTentativeMatches();

    const isHarmless = next?.kind === "model" || next?.readOnly === true;
    if (!isHarmless) {
      for (const [recorded, { current, blocksActions }] of this.replacements) {
        if (!blocksActions || !this.parts.history.isFree(recorded)) continue;
        this.rerunOrStop({ reason: describeReplaced(recorded), recorded, current });
      }
    }
    if (this.mismatch !== undefined) return;

    for (const { isKept, current, recorded } of this.tentativeMatches)
      if (isKept) this.parts.answers.keep(current, recorded);
    this.tentativeMatches = [];
  }

  /** Stops the step, unless an operator has answered "redo" for this version. */
  stop(stop: Stop): void {
    if (!this.parts.answers.has("redo")) this.stopDespiteRedo(stop);
  }

  /** For a stop that a "redo" of another call must not cover. */
  stopDespiteRedo(stop: Stop): void {
    if (!this.parts.isUndoing) this.mismatch ??= stop;
  }

  /** An operator has decided about this call, so it replaces no record. */
  removeReplacement(call: CallTraits): void {
    for (const [recorded, { current }] of this.replacements)
      if (current.call === call) this.replacements.delete(recorded);
  }

  rerun(): void {
    this.mismatch ??= "rerun";
  }

  /**
   * Stops the step. But if a wrong tentative match may be the cause, the code first runs again
   * (rule 2).
   */
  rerunOrStop(stop: Stop): void {
    if (this.parts.isUndoing || this.mismatch !== undefined) return;
    if (!this.hasTentativeMatches) {
      this.stop(stop);
      return;
    }

    this.parts.findings.hasTentativeMatchFailed = true;
    this.rerun();
  }

  /**
   * A call has found its own record. If the old code made that call after a result that a new call
   * may replace, old and new results would be mixed (rule 4).
   */
  private handleMatchedRecord(current: CurrentCall, record: RecordedEffect): void {
    const { history, answers } = this.parts;
    this.replacements.delete(record);
    for (const [recorded, replacement] of this.replacements) {
      const hasUsedOldValue = record.n < replacement.n && follows(record, recorded);
      if (!hasUsedOldValue || !history.isFree(recorded)) continue;
      this.rerunOrStop({
        reason: describeReplaced(recorded),
        recorded,
        current: replacement.current,
      });
    }

    const wasReplacement = isPossibleRepeat(record.like) && record.kind === "model";
    if (wasReplacement && !answers.hasRedoBefore(record)) this.addReplacement(current, record.n);
    history.noteReached(record);
  }

  /** Finds the tentative match that has given this call's own record to another call. */
  findTentativeMatch({ input }: CurrentCall): TentativeMatch | undefined {
    if (!this.hasTentativeMatches) return undefined;
    return listIdentities(input.sought).flatMap(
      (one) => this.tentativeByIdentity.get(one) ?? [],
    )[0];
  }

  /**
   * If another call has taken this call's record, this schedules a rerun and returns true (rule 2).
   */
  private reclaim(current: CurrentCall): boolean {
    const wrongMatch = this.findTentativeMatch(current);
    if (wrongMatch === undefined) return false;

    const { owned, addedEffects } = this.parts.findings;
    const { name } = wrongMatch.current.call;
    owned.add(wrongMatch.recorded.n);
    if (name !== wrongMatch.recorded.name) addedEffects.add(name);
    this.mismatch = "rerun";
    return true;
  }

  /** Looks for a record to match the call with tentatively (rules 1 and 3). */
  private matchTentatively(current: CurrentCall): RecordedEffect | undefined {
    const { history, matcher, findings, answers } = this.parts;
    const { call } = current;
    const isQuestion = call.kind === "question";
    const isOwnWrite = isWritingEffect(call);
    // A "keep" for another call must not give a question the answer to another text, or a write the
    // result of another write.
    const isKept =
      answers.covers("keep", current) || (!isQuestion && !isOwnWrite && answers.has("keep"));
    if (
      findings.hasTentativeMatchFailed ||
      call.waitsFor === "exactQuestion" ||
      (answers.has("redo") && !isKept)
    )
      return undefined;

    if (call.kind === "effect" && findings.addedEffects.has(call.name)) return undefined;

    const [first] = this.candidates.listAtPosition(current, 1);
    const recorded = isOwnWrite ? this.candidates.chooseForWrite(current, first) : first;
    if (recorded === undefined) return undefined;

    // Another question is simply asked, unless the step has used the old answer.
    if (isQuestion && !history.isFollowed(recorded)) return undefined;

    const tentative: TentativeMatch = { recorded, current, isKept };
    this.tentativeMatches.push(tentative);
    for (const identity of listIdentities(recorded))
      this.tentativeByIdentity.set(identity, tentative);
    return matcher.claim(recorded);
  }

  /**
   * Rejects a tentative match if the code has not reached the calls that followed its record,
   * or if no operator has accepted it.
   */
  private checkTentativeMatches(): void {
    const { history, answers } = this.parts;
    // The matches that an operator has accepted need no check.
    const tentativeMatches = this.tentativeMatches.filter(
      ({ current }) => !answers.covers("keep", current),
    );
    const toStop = ({ recorded, current }: TentativeMatch): Stop => ({
      reason: describeReplaced(recorded),
      recorded,
      current,
    });

    const unconfirmedMatch = tentativeMatches.find(({ recorded }) =>
      history.hasUnreachedFollowers(recorded),
    );
    if (unconfirmedMatch) this.rerunOrStop(toStop(unconfirmedMatch));

    const unacceptedMatch = tentativeMatches.find(({ isKept }) => !isKept);
    if (unacceptedMatch) this.stop({ ...toStop(unacceptedMatch), mayKeep: true });
  }

  /**
   * Stops the step if a model is asked to repair a response that the old code has accepted and
   * used.
   */
  private checkRepair(current: CurrentCall): void {
    const { history, positions } = this.parts;
    const recorded = history.get(positions.findPrevious(current.position));
    if (!current.call.isRepair || recorded === undefined) return;
    if (!history.isOfOtherCode(recorded) || !history.hasUnreachedFollowers(recorded)) return;

    this.rerunOrStop({
      reason: "a recorded answer no longer fits its `schema` or `check`",
      recorded,
      current,
    });
  }

  /** Returns whether the call may replace a recorded one. */
  private addReplacement(current: CurrentCall, n: number): boolean {
    const { history, positions } = this.parts;
    const { call, position } = current;
    const unreachedRecord = history.findAhead();
    if (unreachedRecord === undefined) return false;

    const candidates = isWritingEffect(call)
      ? this.candidates.listAtPosition(current, ALL)
      : this.candidates.list(call);
    const usedRecords = candidates.filter((record) => record.n < n && history.isFollowed(record));
    for (const record of usedRecords) {
      const isAtSamePosition = positions.isAtPosition(record, position);
      if (!isAtSamePosition && record.name !== call.name) continue;
      this.replacements.set(record, {
        current,
        n,
        blocksActions: isAtSamePosition && call.kind !== "effect",
      });
    }

    // The call may also be a recorded one that an edit has moved to a later position.
    const mayBeMoved = unreachedRecord.n < n && (call.kind === "model" || call.kind === "agent");
    const recorded = mayBeMoved ? this.candidates.findSkipped(call) : undefined;
    if (recorded) this.stop({ reason: describeSkipped(recorded), recorded, current });
    return usedRecords.length > 0;
  }
}
