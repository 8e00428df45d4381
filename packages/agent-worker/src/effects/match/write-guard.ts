/**
 * Enforces the rule for a replay after a deployment (docs/steps/code-changes.md): the step makes no
 * new write, and does not end, until it has the result that it was waiting for. And no new write
 * runs while a recorded write is unclaimed, because the two may be the same.
 *
 * At the first new write, the code has not yet shown which records it still claims. So it first
 * continues in a dry run, in which new effects return `undefined` and nothing is called. Then it
 * runs again, and the guard decides.
 */
import { limits } from "@triad/protocol";
import {
  type EffectMatcher,
  hasSameIdOrInput,
  type RecordedEffect,
} from "../../core/effects/effect-matcher.ts";
import { hasSameVersion } from "../../core/effects/fingerprint.ts";
import type { CallTraits } from "./call-traits.ts";
import type { ChangedCalls } from "./changed-calls.ts";
import type { Match } from "./decide-call.ts";
import type { OperatorAnswers } from "./operator-answers.ts";
import type { Findings } from "./record-candidates.ts";
import { isUsable } from "./recorded-history.ts";
import { isWait, isWrite, type ReplayProgress } from "./replay-progress.ts";
import type { ResultPositions } from "./result-positions.ts";
import type { CurrentCall, Stop } from "./stop-question.ts";

export interface GuardParts {
  readonly records: readonly RecordedEffect[];
  readonly progress: ReplayProgress;
  readonly answers: OperatorAnswers;
  readonly changedCalls: ChangedCalls;
  readonly positions: ResultPositions;
  readonly matcher: EffectMatcher;
  readonly findings: Findings;
}

/** A call that has no record. */
export interface NewCall extends CurrentCall {
  readonly found: "new" | "unsure";
  /** See ReplayProgress. */
  readonly isBeforeSuspension: boolean;
}

export type Objection = Pick<Stop, "reason" | "recorded">;

type RecordFilter = (record: RecordedEffect) => boolean;

const WAITING_POINT = "the point where this task was waiting";

/**
 * If the guard stops the step, an operator may answer "skip" to leave the new write out, "keep" to
 * give it the result of a recorded write, or "redo" to make it. The code is "in the past" while it
 * has not reached the point where the task was waiting.
 */
export class WriteGuard {
  /** The number of new calls that the dry run has passed. Undefined outside of a dry run. */
  private dryRunCalls: number | undefined;
  /** A write was skipped or made on an operator's answer, and the code has not caught up since. */
  private hasUsedAnswer = false;
  /** The digests of the writes that this run has skipped or made on an operator's answer. */
  private readonly answeredDigests = new Set<string>();
  protected readonly parts: GuardParts;

  constructor(parts: GuardParts) {
    this.parts = parts;
  }

  get isInDryRun(): boolean {
    return this.dryRunCalls !== undefined;
  }

  /** The recorded write that the code has left out, and because of which a new write would stop. */
  get blockingWrite(): RecordedEffect | undefined {
    return this.findUnclaimed();
  }

  /** Whether the call must wait until the replay is idle, and then needs `decide`. */
  mustHold(current: NewCall): boolean {
    return isWrite(current.call) && this.findObjection(current) !== undefined;
  }

  /** Returns the final match of a held call. It may instead stop the step, or begin the dry run. */
  decide(current: NewCall): Match | "skip" {
    const { answers, changedCalls, findings } = this.parts;
    changedCalls.check(current.call);
    const stop = changedCalls.mismatch === undefined ? this.findObjection(current) : undefined;
    if (stop === undefined) return current.found;

    const isInPast = this.isInPast(current);
    const maySkip = isInPast && current.call.kind === "effect";
    if (maySkip && answers.covers("skip", current)) {
      this.noteAnswer(current);
      changedCalls.removeReplacement(current.call);
      return "skip";
    }
    if (isInPast && findings.dryRun === "none") {
      findings.dryRun = "begun";
      this.dryRunCalls = 0;
      changedCalls.rerun();
      return current.found;
    }

    const sameWrite = this.findSameWrite(current);
    if (sameWrite !== undefined && answers.covers("keep", current))
      return this.keep(current, sameWrite);
    if (answers.covers("redo", current)) return this.redo(current);

    const recorded = sameWrite ?? stop.recorded ?? this.findRemoved();
    changedCalls.stopDespiteRedo({
      ...stop,
      recorded,
      current,
      mayKeep: sameWrite !== undefined,
      maySkip,
    });
    return current.found;
  }

  /** Returns whether the dry run goes on after this call. */
  continueDryRun(current: Omit<NewCall, "found">, match: Match): boolean {
    const { progress, findings } = this.parts;
    if (typeof match === "string") {
      const calls = (this.dryRunCalls ?? 0) + 1;
      this.dryRunCalls = calls;
      // A loop may poll until it gets a result.
      const hasNoEnd = calls > limits.EFFECTS_MAX;
      const { call } = current;
      return (call.kind === "effect" || isWrite(call)) && this.isInPast(current) && !hasNoEnd;
    }

    findings.owned.add(match.n);
    const hasUnclaimedRecords =
      progress.findAhead() !== undefined || this.findRemoved() !== undefined;
    return hasUnclaimedRecords && isUsable(match);
  }

  /** Stops the step if its code has returned too early, or hands off without a recorded write. */
  checkEnd(isHandoff: boolean): void {
    const { answers, changedCalls, findings } = this.parts;
    if (this.isInDryRun) findings.dryRun = "returned";
    if (changedCalls.mismatch !== undefined || answers.allowsEnd) return;

    const earlyEnd = this.findEarlyEnd();
    if (earlyEnd !== undefined) {
      changedCalls.stopDespiteRedo({ ...earlyEnd, end: "result" });
      return;
    }

    this.dismissAnsweredWrites();
    const recorded = isHandoff ? this.blockingWrite : undefined;
    if (recorded === undefined) return;
    changedCalls.stopDespiteRedo({
      reason: this.describeHandoff(recorded),
      recorded,
      end: "result",
    });
  }

  /**
   * An answer about a write also covers the recorded writes that are left once the code has caught
   * up. Otherwise a renamed write would stop each later write too.
   */
  dismissAnsweredWrites(): void {
    const { progress, answers } = this.parts;
    if (!this.hasUsedAnswer || progress.isInPast) return;
    this.hasUsedAnswer = false;
    answers.dismiss(progress.listUnclaimed().filter(isWrite));
  }

  /** Returns a record because of which the code must not throw here. */
  findUnreachedAtThrow(): RecordedEffect | undefined {
    return this.parts.progress.findAhead();
  }

  protected describeHandoff({ name }: RecordedEffect): string {
    return `it hands off, and no longer makes the recorded "${name}"`;
  }

  /** Whether the code must still make this recorded write. */
  protected counts(_write: RecordedEffect): boolean {
    return true;
  }

  protected findEarlyEnd(): Objection | undefined {
    const { progress } = this.parts;
    const recorded = progress.findAhead(mustBeReached);
    if (recorded === undefined && !progress.hasOnlyOldResults) return undefined;
    return { reason: `it ends before ${WAITING_POINT}`, recorded };
  }

  /** Says why the write must not run, or returns undefined if it may. */
  protected findObjection(current: NewCall): Objection | undefined {
    const { call, input, found } = current;
    if (found === "unsure" && !input.sought.isWorded) {
      const recorded = this.parts.progress.findUnclaimedWrite(
        (one) => one.name === call.name && this.counts(one),
      );
      if (recorded !== undefined) return describeChangedInput(call, recorded);
    }

    this.dismissAnsweredWrites();
    const objection = this.findObjectionToNewWrite(current);
    const renamed = objection === undefined ? this.findDismissedForm(current) : undefined;
    return renamed === undefined ? objection : describeOmittedWrite(call, renamed);
  }

  /**
   * An answer about another write may have dismissed the record of this one, which an edit has
   * renamed. It needs an answer of its own, unless a new write has already taken the record's place.
   */
  private findDismissedForm({ call, input }: NewCall): RecordedEffect | undefined {
    const { progress, answers, records } = this.parts;
    if (this.answeredDigests.has(input.sought.inputDigest)) return undefined;
    const isReplaced = (old: RecordedEffect): boolean =>
      records.some(
        (one) =>
          one.n > old.n &&
          one.inputDigest === old.inputDigest &&
          !hasSameVersion(one.like, old.like),
      );
    return progress.findUnclaimedWrite(
      (one) =>
        one.kind === call.kind &&
        hasSameIdOrInput(one, input.sought) &&
        answers.isDismissed(one) &&
        this.counts(one) &&
        !isReplaced(one),
    );
  }

  private noteAnswer({ input }: NewCall): void {
    this.hasUsedAnswer = true;
    this.answeredDigests.add(input.sought.inputDigest);
  }

  /** The same for a write that is not just a recorded one with another input. */
  protected findObjectionToNewWrite(current: NewCall): Objection | undefined {
    const { call } = current;
    if (this.isInPast(current)) {
      return { reason: `it makes the new call "${call.name}" before ${WAITING_POINT}` };
    }
    const recorded = this.findUnclaimed();
    return recorded && describeOmittedWrite(call, recorded);
  }

  private isInPast({ call, isBeforeSuspension }: Omit<NewCall, "found">): boolean {
    return isBeforeSuspension || this.parts.progress.findAhead(undefined, call) !== undefined;
  }

  protected findUnclaimed(predicate: RecordFilter = () => true): RecordedEffect | undefined {
    const { progress, answers } = this.parts;
    return progress.findUnclaimedWrite(
      (record) => !answers.isDismissed(record) && this.counts(record) && predicate(record),
    );
  }

  /** An unclaimed write that no later call is known to claim. */
  protected findRemoved(predicate: RecordFilter = () => true): RecordedEffect | undefined {
    return this.findUnclaimed((one) => !this.parts.findings.owned.has(one.n) && predicate(one));
  }

  /** The recorded write that has the call's name, or else its `id` or input. */
  private findSameWrite({ call, input, position }: NewCall): RecordedEffect | undefined {
    const { progress, findings, positions } = this.parts;
    const find = (fits: (record: RecordedEffect) => boolean): RecordedEffect | undefined =>
      progress.findUnclaimedWrite(
        (one) => fits(one) && !findings.owned.has(one.n) && isUsable(one),
      );
    return (
      find((one) => one.name === call.name && positions.isAtPosition(one, position)) ??
      find((one) => one.name === call.name) ??
      find((one) => one.kind === call.kind && hasSameIdOrInput(one, input.sought))
    );
  }

  private keep(current: NewCall, record: RecordedEffect): Match {
    const { answers, matcher, changedCalls } = this.parts;
    answers.keep(current, record);
    changedCalls.removeReplacement(current.call);
    return changedCalls.review(current, matcher.claim(record));
  }

  private redo(current: NewCall): Match {
    const { call, input, found } = current;
    const { progress, answers, findings } = this.parts;
    this.noteAnswer(current);
    // The code never reaches the wait. One answer accepts that, also for its later writes.
    if (findings.dryRun === "returned")
      answers.dismiss(progress.listUnclaimed().filter(({ n }) => !findings.owned.has(n)));

    // If the outcome of the recorded call is unknown, a person must still say what has happened.
    const isUnknown = (one: RecordedEffect): boolean => one.name === call.name && !isUsable(one);
    return input.sought.isWorded || progress.findUnclaimedWrite(isUnknown) ? found : "new";
  }
}

export function describeChangedInput(call: CallTraits, recorded: RecordedEffect): Objection {
  return { reason: `it calls "${call.name}" with another input than the recorded one`, recorded };
}

export function describeOmittedWrite(call: CallTraits, recorded: RecordedEffect): Objection {
  const reason = `it makes the new call "${call.name}", and has not made the recorded "${recorded.name}"`;
  return { reason, recorded };
}

/** Whether the step must not end while this record lies ahead. An unusable call is made again. */
const mustBeReached = (record: RecordedEffect): boolean =>
  record.isVoid === true || isWrite(record) || isWait(record) || !isUsable(record);
