/**
 * Checks that a step's code still fits its records (docs/steps/code-changes.md). One call can't show
 * whether it is a changed call or an added one. What follows it can. And a replay calls nothing, so
 * it can try a match first.
 *
 * - E1: A call without a record borrows a free record of its kind at its place. Nothing new is
 *   called until the code reaches a record that followed the borrowed one.
 * - E2: If a later call owns that record, or the code can't get so far, the code runs again without
 *   the loan. The new call is then the record's rival, and only models and reads may run.
 * - E3: A loan holds if the call is only reworded (C2 of the matcher), or if an operator says "keep".
 * - E4: The step stops if a new value would replace one that other records have followed.
 * - E5: These rules apply to records of another version. With `isStrict`, they also apply to each
 *   record that a wait has followed.
 */
import type { KindName } from "@triad/protocol";
import {
  type EffectMatcher,
  findReworded,
  isIdentified,
  isSettled,
  listIdentities,
  type RecordedEffect,
} from "../../../core/effects/effect-matcher.ts";
import type { EffectCall } from "../../effect-call.ts";
import type { Match } from "../decide-call.ts";
import type { GivenResults } from "./result-positions.ts";
import type { OperatorAnswers } from "./operator-answers.ts";
import { follows, isUsable, type RecordedPast } from "./recorded-history.ts";
import type { CurrentCall, Stop } from "./stop-question.ts";

/** What earlier runs of this start have shown. It only grows, so the runs come to an end. */
export interface Findings {
  /** The records that calls have found as their own after they were lent, or in the dry run. */
  readonly owned: Set<number>;
  /** The names of the effects that had borrowed such a record. They are added, and not renamed. */
  readonly addedEffects: Set<string>;
  hasLoanFailed: boolean;
  /** See recorded-draws.ts. */
  drawsEarly: boolean;
  /** A record whose random values go to an added call. */
  misdrawn?: number;
  /** See write-guard.ts. `returned`: the step's code has come to its end in the dry run. */
  dryRun: "none" | "begun" | "returned";
}

interface FitParts {
  readonly past: RecordedPast;
  readonly given: GivenResults;
  readonly matcher: EffectMatcher;
  readonly findings: Findings;
  readonly answers: OperatorAnswers;
  readonly isStrict: boolean;
  /** An undo borrows records to find its calls, and never stops. */
  readonly isUndoing: boolean;
  /** Whether the records of reads have `readOnly`. */
  readonly knowsReads: boolean;
}

interface Loan {
  readonly recorded: RecordedEffect;
  readonly current: CurrentCall;
  /** Why it holds (E3). Without a reason, it only shows whether a later call owns the record. */
  readonly holds: "reworded" | "kept" | undefined;
}

interface Rival {
  readonly current: CurrentCall;
  /** Its own number, if an earlier start has made it. */
  readonly n: number;
  readonly blocksActions: boolean;
}

const WORDED: ReadonlySet<KindName | undefined> = new Set(["model", "agent", "question"] as const);
const ALL = Number.POSITIVE_INFINITY;
const NEW = Number.POSITIVE_INFINITY;

const describeReplaced = ({ name }: RecordedEffect): string =>
  `it makes another call in place of the recorded "${name}"`;
const describeSkipped = ({ name }: RecordedEffect): string =>
  `it skips a recorded "${name}", and another call of that name is new or changed`;

export class PastFit {
  /** Once this is set, the start makes no further call. */
  misfit: "rerun" | Stop | undefined;
  private readonly parts: FitParts;
  /** Those that `check` has not confirmed yet. */
  private loans: Loan[] = [];
  private readonly lentByIdentity = new Map<string, Loan>();
  /** By the free record that the call may have replaced. */
  private readonly rivals = new Map<RecordedEffect, Rival>();

  constructor(parts: FitParts) {
    this.parts = parts;
  }

  /** The code may hold a result that is not its own. */
  get hasLoans(): boolean {
    return this.loans.length > 0;
  }

  /** The matcher still finds the records that can't be borrowed by their words. */
  mayGuess(record: RecordedEffect): boolean {
    const { past, answers } = this.parts;
    const isCovered =
      WORDED.has(record.kind) && record.after !== undefined && past.isOfOtherCode(record);
    if (!isCovered || !isUsable(record)) return true;

    // After "redo" nothing is borrowed, but a reworded call still keeps its result.
    return answers.has("redo");
  }

  /** Takes what the matcher has found for a call, and returns what counts. */
  review(current: CurrentCall, found: Match): Match {
    if (typeof found !== "string") {
      this.noteOwnRecord(current, found);
      return found;
    }
    if (this.reclaim(current)) return found;

    const borrowed = this.borrow(current);
    if (borrowed !== undefined) return borrowed;

    this.checkRepair(current);
    const isRival = this.addRival(current, NEW);
    // Its record is then marked, so that later starts know it as a rival too.
    return isRival && current.call.kind === "model" ? "unsure" : found;
  }

  /** Call this before anything new is called, and before the start ends (E1, E4). */
  check(next?: EffectCall): void {
    if (this.hasLoans) this.checkLoans();

    const isHarmless = next?.kind === "model" || next?.readOnly === true;
    if (!isHarmless) {
      for (const [recorded, { current, blocksActions }] of this.rivals) {
        if (!blocksActions || !this.parts.past.isFree(recorded)) continue;
        this.giveBackOrStop({ reason: describeReplaced(recorded), recorded, current });
      }
    }
    if (this.misfit !== undefined) return;

    for (const { holds, current, recorded } of this.loans)
      if (holds === "kept") this.parts.answers.keep(current, recorded);
    this.loans = [];
  }

  stop(stop: Stop): void {
    if (!this.parts.answers.has("redo")) this.stopDespiteRedo(stop);
  }

  /** For a stop that a "redo" of another call must not cover. */
  stopDespiteRedo(stop: Stop): void {
    if (!this.parts.isUndoing) this.misfit ??= stop;
  }

  /** An operator has decided about this call, so it replaces no record. */
  removeRival(call: EffectCall): void {
    for (const [recorded, { current }] of this.rivals)
      if (current.call === call) this.rivals.delete(recorded);
  }

  rerun(): void {
    this.misfit ??= "rerun";
  }

  /** A wrong loan may be the cause, so the code first runs without loans (E2). */
  giveBackOrStop(stop: Stop): void {
    if (this.parts.isUndoing || this.misfit !== undefined) return;
    if (!this.hasLoans) {
      this.stop(stop);
      return;
    }

    this.parts.findings.hasLoanFailed = true;
    this.rerun();
  }

  private noteOwnRecord(current: CurrentCall, record: RecordedEffect): void {
    const { past, answers } = this.parts;
    this.rivals.delete(record);
    for (const [recorded, rival] of this.rivals) {
      const hasUsedOldValue = record.n < rival.n && follows(record, recorded);
      if (!hasUsedOldValue || !past.isFree(recorded)) continue;
      this.giveBackOrStop({ reason: describeReplaced(recorded), recorded, current: rival.current });
    }

    const wasRival = isSettled(record.like) && record.kind === "model";
    if (wasRival && !answers.listRedos().some((n) => n < record.n))
      this.addRival(current, record.n);
    past.noteReached(record);
  }

  /** The loan of the call's own record to another call. */
  findLoan({ input }: CurrentCall): Loan | undefined {
    if (!this.hasLoans) return undefined;
    return listIdentities(input.sought).flatMap((one) => this.lentByIdentity.get(one) ?? [])[0];
  }

  /** Returns whether the call's own record is lent (E2). */
  private reclaim(current: CurrentCall): boolean {
    const lent = this.findLoan(current);
    if (lent === undefined) return false;

    const { owned, addedEffects } = this.parts.findings;
    const { name } = lent.current.call;
    owned.add(lent.recorded.n);
    if (name !== lent.recorded.name) addedEffects.add(name);
    this.misfit = "rerun";
    return true;
  }

  /** Follows E1 and E3. */
  private borrow(current: CurrentCall): RecordedEffect | undefined {
    const { past, matcher, findings, answers } = this.parts;
    const { call, input } = current;
    const isQuestion = call.kind === "question";
    // A "keep" for another call must not give a question the answer to another text.
    const isKept = answers.covers("keep", current) || (!isQuestion && answers.has("keep"));
    if (findings.hasLoanFailed || call.isExact || (answers.has("redo") && !isKept))
      return undefined;

    if (call.kind === "effect" && findings.addedEffects.has(call.name)) return undefined;

    const here = this.listHere(current, input.sought.isWorded ? ALL : 1);
    const edited = here.filter((record) => past.isOfOtherCode(record));
    const reworded = call.signal === undefined ? findReworded(edited, input.sought) : undefined;
    const recorded = reworded ?? here[0];
    if (recorded === undefined) return undefined;

    // Another question is simply asked, unless the step has used the old answer.
    if (isQuestion && !past.isFollowed(recorded)) return undefined;

    const holds = isKept ? "kept" : reworded && "reworded";
    const loan: Loan = { recorded, current, holds };
    this.loans.push(loan);
    for (const identity of listIdentities(recorded)) this.lentByIdentity.set(identity, loan);
    return matcher.claim(recorded);
  }

  private checkLoans(): void {
    const { past, answers } = this.parts;
    // An operator has seen and accepted the others.
    const loans = this.loans.filter(({ current }) => !answers.covers("keep", current));
    const toStop = ({ recorded, current }: Loan): Stop => ({
      reason: describeReplaced(recorded),
      recorded,
      current,
    });

    const unproven = loans.find(({ recorded }) => past.hasUnreachedFollowers(recorded));
    if (unproven) this.giveBackOrStop(toStop(unproven));

    const changed = loans.find(({ holds }) => holds === undefined);
    if (changed) this.stop({ ...toStop(changed), mayKeep: true });
    if (answers.has("keep")) return;

    const byName = new Map(loans.map(({ current }) => [current.call.name, current]));
    for (const current of byName.values()) {
      const recorded = this.findSkipped(current.call);
      if (recorded)
        this.stop({ reason: describeSkipped(recorded), recorded, current, mayKeep: true });
    }
  }

  /** A model is asked to repair an answer that the old code has accepted and used. */
  private checkRepair(current: CurrentCall): void {
    const { past, given } = this.parts;
    const recorded = past.get(given.findPrevious(current.position));
    if (!current.call.isRepair || recorded === undefined) return;
    if (!past.isOfOtherCode(recorded) || !past.hasUnreachedFollowers(recorded)) return;

    this.giveBackOrStop({
      reason: "a recorded answer no longer fits its `schema` or `check`",
      recorded,
      current,
    });
  }

  /** Returns whether the call may replace a recorded one. */
  private addRival(current: CurrentCall, n: number): boolean {
    const { past, given } = this.parts;
    const { call, position } = current;
    const ahead = past.findAhead();
    if (ahead === undefined) return false;

    const isAction = call.kind === "effect" && call.readOnly !== true;
    const candidates = isAction ? this.listHere(current, ALL) : this.listCandidates(call);
    const used = candidates.filter((record) => record.n < n && past.isFollowed(record));
    for (const record of used) {
      const isHere = given.isAtPlace(record, position);
      if (!isHere && record.name !== call.name) continue;
      this.rivals.set(record, { current, n, blocksActions: isHere && call.kind !== "effect" });
    }

    // The call may also have been moved to a later place of the past.
    const mayBeMoved = ahead.n < n && (call.kind === "model" || call.kind === "agent");
    const recorded = mayBeMoved ? this.findSkipped(call) : undefined;
    if (recorded) this.stop({ reason: describeSkipped(recorded), recorded, current });
    return used.length > 0;
  }

  private findSkipped(call: EffectCall): RecordedEffect | undefined {
    const { past } = this.parts;
    for (const record of past.listFree(call.kind)) {
      const mayBeSame = record.name === call.name && !hasOtherId(record, call);
      if (mayBeSame && past.isOfOtherCode(record) && past.isPassed(record)) return record;
    }
    return undefined;
  }

  private listCandidates(call: EffectCall): readonly RecordedEffect[] {
    return [...this.parts.past.listFree(call.kind)].filter((record) => this.mayBe(record, call));
  }

  /** The candidates at the call's place. It reads no record of a later place. */
  private listHere({ call, position }: CurrentCall, countMax: number): readonly RecordedEffect[] {
    const { past, given } = this.parts;
    const here: RecordedEffect[] = [];
    if (past.findAhead() === undefined) return here;

    for (const record of past.listFree(call.kind)) {
      if (here.length === countMax || (record.after ?? 0) > given.replayedSeqMax) break;
      if (this.mayBe(record, call) && given.isAtPlace(record, position)) here.push(record);
    }
    return here;
  }

  /** Whether the call may be this free record, in a changed form. */
  private mayBe(record: RecordedEffect, call: EffectCall): boolean {
    const { past, findings } = this.parts;
    const isTaken = findings.owned.has(record.n) || past.isPassed(record);
    return !isTaken && isUsable(record) && this.isGuarded(record, call);
  }

  /** Follows E5. write-guard.ts handles a write with another input. */
  private isGuarded(record: RecordedEffect, call: EffectCall): boolean {
    const { past, isStrict, knowsReads } = this.parts;
    const isSameName = record.name === call.name;
    if (isSameName && hasOtherId(record, call)) return false;
    if (call.signal !== undefined) return isSameName && (isStrict || past.isEdited);

    const isStrictlyGuarded = isStrict && past.isFollowedByWait(record);
    if (call.kind === "effect") {
      if (isSameName) return isStrictlyGuarded && call.readOnly === true;
      const isReadForWrite = knowsReads && call.readOnly === true && record.readOnly !== true;
      return isStrictlyGuarded && past.isEdited && !isReadForWrite;
    }
    return isSameName && WORDED.has(call.kind) && (isStrictlyGuarded || past.isOfOtherCode(record));
  }
}

const hasOtherId = (record: RecordedEffect, call: EffectCall): boolean =>
  isIdentified(record.like) && call.id !== undefined;
