/**
 * What the journal does about edits of a step's code. past-fit.ts checks the calls, and
 * recorded-draws.ts the random values. If they find a misfit, the start ends: the code runs
 * again with what was found, or the step stops and asks the staff.
 */
import type { Dispatch, TaskError } from "@triad/protocol";
import { compareVersion, type RecordedEffect } from "../../core/effects/effect-matcher.ts";
import type { EffectMatcher } from "../../core/index.ts";
import type { Match } from "../decide-call.ts";
import type { DrawSource } from "../derived-randomness.ts";
import type { EffectCall, JournalPorts } from "../effect-call.ts";
import type { ReadInput } from "../effect-input.ts";
import { GivenResults } from "./given-results.ts";
import { type Findings, isUsable, PastFit } from "./past-fit.ts";
import { type Drawn, RecordedDraws } from "./recorded-draws.ts";
import { RecordedPast } from "./recorded-past.ts";
import { type CurrentCall, isStop, readStaffAnswers } from "./stop-question.ts";

/** Where the code stood when it made a call. */
interface CallOrigin {
  readonly position: number;
  readonly drawn: Drawn | undefined;
}

/** All runs of one start have the same dispatch. */
const findingsByStart = new WeakMap<Dispatch, Findings>();

export class CodeChanges {
  readonly given: GivenResults = new GivenResults();
  readonly fit: PastFit;
  /** The step's earlier stops. No call of its code has these records. */
  readonly stops: readonly RecordedEffect[];
  private readonly draws: RecordedDraws;
  private readonly recordsDraws: boolean;
  private readonly mayStop: boolean;
  /** What edited code has shown while it is not known to fit. */
  private held: (() => void)[] | undefined;

  constructor(
    dispatch: Dispatch,
    all: readonly RecordedEffect[],
    matcher: EffectMatcher,
    ports: JournalPorts,
  ) {
    const { version } = ports.begin;
    const records = all.filter((record) => !isStop(record));
    this.stops = all.filter(isStop);

    this.mayStop = ports.stops !== undefined;
    // Release 0.8.0 recorded no random values. In a step that began on it, a changed value must not
    // outlast a rollback.
    this.recordsDraws = records.every(({ like }) => compareVersion(like, version) !== "unknown");

    const findings = findingsByStart.get(dispatch) ?? {
      owned: new Set(),
      addedEffects: new Set(),
      hasLoanFailed: false,
      drawsEarly: false,
    };
    if (records.length > 0) findingsByStart.set(dispatch, findings);

    // A call that is repeated after an error may lead elsewhere (C4 of the matcher).
    const isRetry =
      records.some(({ again }) => again) ||
      records.every(({ attempt }) => attempt < dispatch.attempt);
    const isUndoing = dispatch.undoes === true;
    const isStrict = ports.stops === "strict" && !isRetry && !isUndoing;
    const past = new RecordedPast(this.mayStop ? records : [], matcher, version);
    const staffAnswers = readStaffAnswers(this.stops, version);
    const { given, stops } = this;
    this.fit = new PastFit({
      past,
      given,
      matcher,
      findings,
      staffAnswers,
      stops,
      isStrict,
      isUndoing,
    });
    this.draws = new RecordedDraws(records, { past, given, findings, fit: this.fit });
    this.held = past.isEdited ? [] : undefined;
  }

  /** Call this at once when the code makes a call. */
  readOrigin(): CallOrigin {
    return { position: this.given.position, drawn: this.draws.takeDrawn() };
  }

  mayGuess(record: RecordedEffect): boolean {
    return !this.mayStop || this.fit.mayGuess(record);
  }

  /** Returns the record that counts for a call, and its input with the new random values. */
  review(
    call: EffectCall,
    input: ReadInput,
    found: Match,
    { position, drawn }: CallOrigin,
  ): { match: Match; input: ReadInput } {
    const current: CurrentCall = { call, input, position };
    const match = this.fit.review(current, found);
    const lent = typeof found === "string" && match === found && this.fit.findLoan(current);
    if (lent) this.draws.noteReclaimed(lent.recorded, drawn);
    const draws = this.draws.noteCall(match, position, drawn);

    const isMade = typeof match === "string" || !isUsable(match);
    if (isMade) this.check(call);
    return { match, input: draws === undefined ? input : { ...input, draws } };
  }

  draw(derived: DrawSource): DrawSource {
    return this.recordsDraws ? this.draws.draw(derived) : derived;
  }

  /** Call this before anything new is called, and before the start ends. */
  check(next?: EffectCall): void {
    this.fit.check(next);
    if (this.fit.misfit !== undefined || this.held === undefined) return;

    const { held } = this;
    this.held = undefined;
    for (const show of held) show();
  }

  /** The task's input was accepted, and no longer fits. */
  stopForInput(error: TaskError): void {
    if (this.mayStop) this.fit.stop({ reason: error.message, error });
  }

  /** Shows something to readers, but not while it may come from another call's result. */
  whenFitting(show: () => void): void {
    if (this.fit.hasLoans || this.fit.misfit !== undefined) this.held ??= [];
    if (this.held === undefined) show();
    else this.held.push(show);
  }
}
