/**
 * Matches the calls of a step with the records of its earlier runs. The code may have changed since
 * (docs/steps/code-changes.md), so three checks review each match:
 *
 * - changed-calls.ts finds the records of calls that have changed.
 * - write-guard.ts checks new writes, and the end of the step.
 * - recorded-draws.ts keeps the step's random values the same.
 *
 * If one of them finds a mismatch, the current run of the code ends. The code then runs again with
 * what was learned, or the step stops and asks an operator.
 */

import { type Dispatch, type StoredBody, type TaskError, TriadError } from "@triad/protocol";
import {
  EffectMatcher,
  hasSameIdOrInput,
  type RecordedEffect,
  type SoughtEffect,
} from "../../core/effects/effect-matcher.ts";
import {
  compareVersion,
  hasSameStableInput,
  hasSameVersion,
  isPossibleRepeat,
} from "../../core/effects/fingerprint.ts";
import type { ReadInput } from "../input/call-input.ts";
import type { DrawSource } from "../input/new-draws.ts";
import type { StepBegin } from "../input/volatile-values.ts";
import type { CallTraits } from "./call-traits.ts";
import { ChangedCalls } from "./changed-calls.ts";
import { ChangedQuestions } from "./changed-questions.ts";
import { type ChatScope, ChatWriteGuard } from "./chat-write-guard.ts";
import type { Match } from "./decide-call.ts";
import { LostStreams } from "./lost-streams.ts";
import { ModelChoices } from "./model-choices.ts";
import { isOperatorRecord, OperatorAnswers } from "./operator-answers.ts";
import { OwnWriteGuard } from "./own-write-guard.ts";
import type { Findings } from "./record-candidates.ts";
import { type Drawn, RecordedDraws } from "./recorded-draws.ts";
import { isUsable, RecordedHistory } from "./recorded-history.ts";
import { isWrite, ReplayProgress } from "./replay-progress.ts";
import { ResultPositions } from "./result-positions.ts";
import type { CurrentCall } from "./stop-question.ts";
import { UnrecordedTools } from "./unrecorded-tools.ts";
import { WriteGuard } from "./write-guard.ts";

export interface ReplayPorts {
  /**
   * What happens if the code no longer matches its records. `strict`: the step stops, for a record
   * of another version or one that a wait has followed. `ownWrites`: it stops only to protect the
   * writes of the author's code. `fails`: the step fails instead of stopping. Default: nothing.
   */
  readonly stops?: "strict" | "ownWrites" | "fails" | undefined;
  /** Whether the step's code has read `turn.attempt`. */
  hasReadAttempt?(): boolean;
  readonly begin: StepBegin;
}

/** Where in the replay the code was when it made a call. */
export interface CallOrigin {
  /** The number of results that the code had received. */
  readonly position: number;
  /** The random values that it had drawn since its previous call. */
  readonly drawn: Drawn | undefined;
  /** The code has made the call because of a result from before the step's last suspension. */
  readonly isBeforeSuspension: boolean;
}

/**
 * What is kept when the code runs again with the same dispatch.
 */
const stateByDispatch = new WeakMap<Dispatch, { findings: Findings; answers: OperatorAnswers }>();

export class Replay {
  readonly positions: ResultPositions = new ResultPositions();
  readonly unrecordedTools: UnrecordedTools = new UnrecordedTools();
  readonly changedCalls: ChangedCalls;
  readonly progress: ReplayProgress;
  readonly answers: OperatorAnswers;
  /** Undefined if the replay has nothing to guard. */
  readonly guard: WriteGuard | undefined;
  /** Set if the guard treats the calls that a model has chosen differently. */
  readonly choices: ModelChoices | undefined;
  /** Settles when the guard has read the recorded responses. A failure breaks the journal. */
  readonly loading: Promise<unknown> | undefined;
  /** The records of the code's own calls, without those of operators' decisions. */
  readonly records: readonly RecordedEffect[];
  readonly matcher: EffectMatcher;
  /**
   * Whether changed prompts, questions and reads can stop the step too. Otherwise only writes are
   * checked, and such a call is simply made again.
   */
  private readonly checksAllCalls: boolean;
  private readonly isUndoing: boolean;
  /** An operator can be asked. A chat agent and Triad's own steps fail instead. */
  private readonly mayStop: boolean;
  /** Whether the record is from an earlier attempt, and the code depends on `turn.attempt`. */
  private readonly isOfOtherAttempt: (record: RecordedEffect) => boolean;
  private recordsByNumber: ReadonlyMap<number, RecordedEffect> | undefined;
  private readonly changedQuestions: ChangedQuestions;
  private readonly lostStreams: LostStreams;
  private readonly draws: RecordedDraws;
  private readonly recordsDraws: boolean;
  /**
   * The output that changed code has emitted, held back until the code is known to match its
   * records.
   */
  private deferredOutput: (() => void)[] | undefined;

  constructor(
    dispatch: Dispatch,
    all: readonly RecordedEffect[],
    ports: ReplayPorts,
    scope: ChatScope,
    readBody: (body: StoredBody) => Promise<string>,
  ) {
    const { version } = ports.begin;
    const records = all.filter((record) => !isOperatorRecord(record));
    const matcher = new EffectMatcher(
      records,
      (record) => this.unrecordedTools.isAnswerOfOther(record),
      (record, sought) => this.lostStreams.isOutdated(record, sought),
    );
    this.matcher = matcher;
    this.records = records;
    this.checksAllCalls = ports.stops === "strict";
    // Releases up to 0.8.0 recorded no random values. A step that began on one records none now
    // either, because a changed value would otherwise survive a rollback.
    this.recordsDraws = records.every(({ like }) => compareVersion(like, version) !== "unknown");

    const { findings, answers } = stateByDispatch.get(dispatch) ?? {
      findings: createFindings(),
      answers: new OperatorAnswers(all, version),
    };
    if (records.length > 0) stateByDispatch.set(dispatch, { findings, answers });
    this.answers = answers;

    // A call that is repeated after an error may lead to other calls (rule 4 of the matcher).
    const isRetry =
      records.some(({ again }) => again) ||
      records.every(({ attempt }) => attempt < dispatch.attempt);
    const isUndoing = dispatch.undoes === true;
    this.isUndoing = isUndoing;
    this.mayStop = this.checksAllCalls || ports.stops === "ownWrites";
    this.isOfOtherAttempt = ({ attempt }) =>
      attempt < dispatch.attempt && ports.hasReadAttempt?.() === true;
    const isStrict = this.checksAllCalls && !isRetry && !isUndoing;
    const history = new RecordedHistory(this.checksAllCalls ? records : [], matcher, version);
    const { positions } = this;
    const parts = { history, positions, matcher, findings, answers };
    const changedCalls = new ChangedCalls({ ...parts, isStrict, isUndoing });
    const progress = new ReplayProgress(records, {
      dispatch,
      matcher,
      version,
      isDismissed: (record) => answers.isDismissed(record),
      hasReadAttempt: () => ports.hasReadAttempt?.() === true,
      hasStopped: answers.stops.some(({ attempt }) => attempt === dispatch.attempt),
    });
    this.changedCalls = changedCalls;
    this.changedQuestions = new ChangedQuestions(records, matcher, positions);
    this.lostStreams = new LostStreams(records, answers, isUndoing);
    this.progress = progress;
    const guardParts = { ...parts, changedCalls, progress, records };
    const hasOldWrites = progress.writes.some(
      ({ like }) => compareVersion(like, version) === "other",
    );
    const guardsWrites = hasOldWrites || (scope === "tool" && records.some(isWrite));
    // Edited code whose calls are all checked gets the general guard. Otherwise only writes are guarded.
    if (history.isEdited && !isUndoing) {
      this.guard = new WriteGuard(guardParts);
    } else if (guardsWrites && !isUndoing && ports.stops !== undefined) {
      this.choices = new ModelChoices(records, matcher);
      this.loading = Promise.allSettled([this.choices.load(readBody)]);
      this.guard =
        ports.stops === "fails"
          ? new ChatWriteGuard(guardParts, this.choices, scope)
          : new OwnWriteGuard(guardParts, this.choices);
    }
    this.draws = new RecordedDraws(records, { history, positions, findings, changedCalls });
    this.deferredOutput = history.isEdited ? [] : undefined;
  }

  /** The guard, if it fails the step and asks no operator (`stops: "fails"`). */
  get chatGuard(): ChatWriteGuard | undefined {
    return this.guard instanceof ChatWriteGuard ? this.guard : undefined;
  }

  /** Call this once the call's final match is known. */
  noteCall({ call }: CurrentCall, match: Match): void {
    if (typeof match !== "string") this.progress.noteClaim(match);
    if (typeof match !== "string" && isQuestion(call)) this.changedQuestions.close(match);
    if (typeof match !== "string" && call.hasStreamBegun !== undefined)
      this.lostStreams.add({ record: match, hasBegun: call.hasStreamBegun });
    if (call.kind === "model") this.choices?.noteModelCall(match);
    this.chatGuard?.noteCall(call);
  }

  /** Call this when the code has returned. A chat agent has checked its end by then. */
  checkReturn(isHandoff: boolean): void {
    this.changedCalls.check();
    if (this.chatGuard === undefined) this.guard?.checkEnd(isHandoff);
    this.check();
  }

  /** Call this at once when the code makes a call. */
  readOrigin(): CallOrigin {
    const { isBeforeSuspension } = this.progress;
    return { position: this.positions.position, drawn: this.draws.takeDrawn(), isBeforeSuspension };
  }

  /** Finds the call's own record, or one that a "keep" has given to it. */
  find(current: CurrentCall): Match {
    if (isQuestion(current.call)) this.changedQuestions.dropReplacedTexts(current.position);
    return this.matcher.find(current.input.sought, this.listKept(current), (record) =>
      this.unrecordedTools.readOwner(record),
    );
  }

  /** Whether a parallel tool may be about to claim a record that a call of this name could take. */
  expectsClaim(name: string): boolean {
    return this.matcher
      .listUnclaimed(name)
      .some((one) => !this.matcher.isWithheld(one) && this.unrecordedTools.isOwnerAtWork(one));
  }

  /** Whether a tool may be about to reach a question or another wait that is still open. */
  expectsOpenWait(): boolean {
    return this.matcher
      .listUnclaimed()
      .some((one) => one.isOpen === true && this.unrecordedTools.isOwnerAtWork(one));
  }

  /**
   * Finds the record of a call whose input differs from all recorded ones of its name.
   * @throws NonRetryableError for a question that keeps changing (changed-questions.ts)
   */
  matchChangedInput(call: CallTraits, sought: SoughtEffect, { position }: CallOrigin): Match {
    // A step that checks all its calls stops at such a question. An undo needs the old answer to
    // reach the calls that followed it.
    if (isQuestion(call) && !this.checksAllCalls && !this.isUndoing)
      return this.changedQuestions.decide(sought);

    // Where nobody can be asked, a changing prompt is sent again. A subagent would act again.
    const mayChange = call.id === "none" && (this.mayStop || call.kind === "agent");
    return this.matcher.decide(
      sought,
      (record) => mayChange && this.mayBeEarlierForm(record, sought, position),
    );
  }

  /**
   * Whether the same code may have made this call with another input in an earlier run (rule 5 of
   * the matcher). The records of other versions are left to changed-calls.ts.
   */
  private mayBeEarlierForm(
    record: RecordedEffect,
    { like }: SoughtEffect,
    position: number,
  ): boolean {
    if (!hasSameVersion(record.like, like) || this.positions.hasPassed(record, position))
      return false;
    if (!isPossibleRepeat(record.like)) return true;
    // After "redo", the call is made once more.
    return isUsable(record) && !this.answers.hasRedoAfter(record) && !this.isOfOtherAttempt(record);
  }

  /**
   * Reviews what the matcher has found for a call. Returns the final match, and the call's input
   * with the new random values that its record must store.
   */
  review(
    call: CallTraits,
    input: ReadInput,
    matched: Match,
    { position, drawn }: CallOrigin,
  ): { match: Match; input: ReadInput } {
    const current: CurrentCall = { call, input, position };
    if (this.guard?.isInDryRun === true) return { match: matched, input };
    if (typeof matched !== "string") this.checkInput(current, matched);

    const match = this.changedCalls.review(current, matched);
    const wrongMatch =
      typeof matched === "string" &&
      match === matched &&
      this.changedCalls.findTentativeMatch(current);
    if (wrongMatch) this.draws.noteReclaimed(wrongMatch.recorded, drawn);
    const draws = this.draws.noteCall(match, position, drawn);

    const willRun = typeof match === "string" || !isUsable(match);
    if (willRun) this.check(call);
    return { match, input: draws === undefined ? input : { ...input, draws } };
  }

  draw(derived: DrawSource): DrawSource {
    return this.recordsDraws ? this.draws.draw(derived) : derived;
  }

  /** Call this before anything new is called, and before the run ends. */
  check(next?: CallTraits): void {
    this.changedCalls.check(next);
    if (this.changedCalls.mismatch !== undefined || this.deferredOutput === undefined) return;

    const { deferredOutput: held } = this;
    this.deferredOutput = undefined;
    for (const show of held) show();
  }

  /**
   * Changed code must not throw before it has reached all its records, because an undo could not
   * reach them either.
   */
  checkThrow(error: TaskError): void {
    const recorded = this.chatGuard ? undefined : this.guard?.findUnreachedAtThrow();
    if (recorded === undefined) return;

    const reason = `it throws before the end of its recorded calls: ${error.message}`;
    this.changedCalls.rerunOrStop({ reason, recorded, end: error });
  }

  /**
   * Runs `show`, which emits output. That is delayed while the code may hold another call's result.
   */
  whenConfirmed(show: () => void): void {
    if (this.changedCalls.hasTentativeMatches || this.changedCalls.mismatch !== undefined)
      this.deferredOutput ??= [];
    if (this.deferredOutput === undefined) show();
    else this.deferredOutput.push(show);
  }

  private listKept(current: CurrentCall): readonly RecordedEffect[] {
    return this.answers.listKept(current).flatMap((n) => {
      this.recordsByNumber ??= new Map(this.records.map((record) => [record.n, record]));
      return this.recordsByNumber.get(n) ?? [];
    });
  }

  /**
   * Stops the step if the call has found a result that was given for another input, unless an
   * operator has answered "keep".
   * @throws TriadError TRIAD_EFFECT_MISMATCH if the step can't stop
   */
  private checkInput(current: CurrentCall, recorded: RecordedEffect): void {
    const reason = this.isUndoing ? undefined : this.explainOtherInput(current, recorded);
    if (reason === undefined) return;
    if (this.answers.covers("keep", current) || this.listKept(current).includes(recorded)) return;

    if (!this.mayStop)
      throw new TriadError("TRIAD_EFFECT_MISMATCH", `The replay can't continue: ${reason}`);
    this.changedCalls.stopDespiteRedo({ reason, recorded, current, mayKeep: true });
  }

  private explainOtherInput(
    { call, input: { sought } }: CurrentCall,
    recorded: RecordedEffect,
  ): string | undefined {
    if (
      call.kind === "agent" &&
      isUsable(recorded) &&
      this.lostStreams.isAboutLostText(recorded, sought)
    )
      return "a model's stream was lost, and the recorded subagent call was made with another input";
    if (!sought.isWorded || !isPossibleRepeat(recorded.like)) return undefined;
    if (hasSameIdOrInput(recorded, sought) || hasSameStableInput(recorded.like, sought.like))
      return undefined;
    return isQuestion(call)
      ? "its question differs in each replay, so the answer was given to another text"
      : `the input of its call "${call.name}" differs in each replay, so the result belongs to another input`;
  }
}

const isQuestion = ({ waitsFor }: CallTraits): boolean =>
  waitsFor === "question" || waitsFor === "exactQuestion";

function createFindings(): Findings {
  return {
    owned: new Set(),
    addedEffects: new Set(),
    hasTentativeMatchFailed: false,
    drawsEarly: false,
    dryRun: "none",
  };
}
