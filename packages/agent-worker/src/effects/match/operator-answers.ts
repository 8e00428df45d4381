/**
 * Reads what operators have answered when a step stopped after a code change, and tracks what those
 * answers have decided.
 *
 * An answer covers all calls with the name that its stop showed, as long as the version stays the
 * same. What it has decided for each call is recorded, so that it survives later deployments: a
 * skipped call gets a record of its own, and all other decisions go into notes.
 */
import { textToValue } from "../../authoring/results/stored-value.ts";
import type { RecordedEffect } from "../../core/effects/effect-matcher.ts";
import { compareVersion } from "../../core/effects/fingerprint.ts";
import {
  type CurrentCall,
  identifyCall,
  isAboutCall,
  isAboutInput,
  isAboutName,
  isStop,
  type StopAnswer,
} from "./stop-question.ts";

/**
 * The number of a record, and the identity of the call that takes it over. Without a call, the
 * record is dismissed: the code need not reach it any more.
 */
export type Decision = readonly [n: number, call?: string];

export const DECISIONS_NOTE = "turn.stopDecisions";
/** A note must be small enough to stay in the log, because a replay reads it at once. */
const DECISIONS_PER_NOTE = 100;

const isDecisionsNote = ({ kind, name }: RecordedEffect): boolean =>
  kind === "note" && name === DECISIONS_NOTE;

/**
 * Whether the record is a stop or a note of decisions. Neither belongs to a call of the step's
 * code.
 */
export const isOperatorRecord = (record: RecordedEffect): boolean =>
  isStop(record) || isDecisionsNote(record);

const readValue = ({ outcome }: RecordedEffect): unknown =>
  outcome?.kind === "returned" && outcome.body === undefined
    ? textToValue(outcome.value)
    : undefined;

export class OperatorAnswers {
  readonly stops: readonly RecordedEffect[];
  private readonly stopsByAnswer: ReadonlyMap<unknown, readonly RecordedEffect[]>;
  private readonly version: string | undefined;
  private readonly keptByCall = new Map<string, number[]>();
  private readonly dismissed = new Set<number>();
  private readonly unrecorded: Decision[] = [];

  constructor(records: readonly RecordedEffect[], version: string | undefined) {
    this.version = version;
    this.stops = records.filter(isStop);
    this.stopsByAnswer = Map.groupBy(this.stops, readValue);
    for (const note of records.filter(isDecisionsNote))
      for (const decision of (readValue(note) ?? []) as readonly Decision[]) this.apply(decision);
  }

  /**
   * Whether any stop of this version got this answer. A "keep" for the task's input does not count.
   */
  has(answer: StopAnswer): boolean {
    return this.list(answer).some(
      (stop) => this.isOfThisVersion(stop) && !(answer === "keep" && isAboutInput(stop)),
    );
  }

  /** What an operator has decided about the task's input under this version. */
  findInputAnswer(): "keep" | "redo" | undefined {
    return (["redo", "keep"] as const).find((answer) =>
      this.list(answer).some((stop) => this.isOfThisVersion(stop) && isAboutInput(stop)),
    );
  }

  /** Whether a stop with this answer applies to the call. */
  covers(answer: StopAnswer, current: CurrentCall): boolean {
    return this.list(answer).some((stop) =>
      this.isOfThisVersion(stop)
        ? isAboutName(stop, current.call.name)
        : answer !== "redo" && isAboutCall(stop, current),
    );
  }

  /** Whether an operator has let this version end the step early. */
  get allowsEnd(): boolean {
    return this.list("redo").some((stop) => this.isOfThisVersion(stop) && isAboutName(stop));
  }

  /** Whether a stop after this record has got "redo", in whichever version. */
  hasRedoAfter({ n }: RecordedEffect): boolean {
    return this.list("redo").some((stop) => stop.n > n);
  }

  /** The same for a stop before the record. */
  hasRedoBefore({ n }: RecordedEffect): boolean {
    return this.list("redo").some((stop) => stop.n < n);
  }

  /** The numbers of the records that a "keep" has given to this call. */
  listKept(current: CurrentCall): readonly number[] {
    return this.keptByCall.size === 0 ? [] : (this.keptByCall.get(identifyCall(current)) ?? []);
  }

  keep(current: CurrentCall, { n }: RecordedEffect): void {
    this.add([n, identifyCall(current)]);
  }

  isDismissed({ n }: RecordedEffect): boolean {
    return this.dismissed.has(n);
  }

  dismiss(records: readonly RecordedEffect[]): void {
    for (const { n } of records) if (!this.dismissed.has(n)) this.add([n]);
  }

  /** The value of the next note. Empty if all decisions are recorded. */
  takeUnrecorded(): readonly Decision[] {
    return this.unrecorded.splice(0, DECISIONS_PER_NOTE);
  }

  private add(decision: Decision): void {
    this.apply(decision);
    this.unrecorded.push(decision);
  }

  private apply([n, call]: Decision): void {
    if (call === undefined) this.dismissed.add(n);
    else this.keptByCall.set(call, [...(this.keptByCall.get(call) ?? []), n]);
  }

  private list(answer: StopAnswer): readonly RecordedEffect[] {
    return this.stopsByAnswer.get(answer) ?? [];
  }

  private isOfThisVersion({ like }: RecordedEffect): boolean {
    return compareVersion(like, this.version) === "same";
  }
}
