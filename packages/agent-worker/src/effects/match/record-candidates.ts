/** Finds the unclaimed records of which a new call may be a changed form. changed-calls.ts decides. */
import type { KindName } from "@triad/protocol";
import { hasSameIdOrInput, type RecordedEffect } from "../../core/effects/effect-matcher.ts";
import { isIdentified } from "../../core/effects/fingerprint.ts";
import type { CallTraits } from "./call-traits.ts";
import { isUsable, type RecordedHistory } from "./recorded-history.ts";
import type { ResultPositions } from "./result-positions.ts";
import type { CurrentCall } from "./stop-question.ts";

/**
 * What earlier runs of the code with the same dispatch have shown. It only grows, so the reruns
 * come to an end.
 */
export interface Findings {
  /**
   * The records that a call has claimed as its own, after a tentative match with another call or in
   * the dry run.
   */
  readonly owned: Set<number>;
  /**
   * The names of the effects that were wrongly matched with such a record. They are added, not
   * renamed.
   */
  readonly addedEffects: Set<string>;
  /** A run with tentative matches has failed, so later runs make none. */
  hasTentativeMatchFailed: boolean;
  /**
   * The code may take random values before their recorded position (rule 3 of recorded-draws.ts).
   */
  drawsEarly: boolean;
  /** A record whose random values go to an added call. */
  misdrawn?: number;
  /** See write-guard.ts. `returned`: the step's code has come to its end in the dry run. */
  dryRun: "none" | "begun" | "returned";
}

export interface CandidateParts {
  readonly history: RecordedHistory;
  readonly positions: ResultPositions;
  readonly findings: Findings;
  /** Also guard the records that a wait has followed, even if this version made them. */
  readonly isStrict: boolean;
}

const WORDED_KINDS: ReadonlySet<KindName | undefined> = new Set([
  "model",
  "agent",
  "question",
] as const);

export class RecordCandidates {
  private readonly parts: CandidateParts;

  constructor(parts: CandidateParts) {
    this.parts = parts;
  }

  /**
   * Finds a record of another version that has the call's name, and that the code has passed
   * without claiming it.
   */
  findSkipped(call: CallTraits): RecordedEffect | undefined {
    const { history } = this.parts;
    for (const record of history.listFree(call.kind)) {
      const mayBeSame = record.name === call.name && !hasOtherId(record, call);
      if (mayBeSame && history.isOfOtherCode(record) && history.isPassed(record)) return record;
    }
    return undefined;
  }

  list(call: CallTraits): readonly RecordedEffect[] {
    return [...this.parts.history.listFree(call.kind)].filter((record) =>
      this.mayBeSameCall(record, call),
    );
  }

  /**
   * Lists the candidates at the call's position, without reading the records of later positions.
   */
  listAtPosition({ call, position }: CurrentCall, countMax: number): readonly RecordedEffect[] {
    const { history, positions } = this.parts;
    const candidates: RecordedEffect[] = [];
    if (history.findAhead() === undefined) return candidates;

    for (const record of history.listFree(call.kind)) {
      if (candidates.length === countMax || (record.after ?? 0) > positions.replayedSeqMax) break;
      if (this.mayBeSameCall(record, call) && positions.isAtPosition(record, position))
        candidates.push(record);
    }
    return candidates;
  }

  /**
   * Among parallel writes, the first record need not be this write's. One with its name is left to
   * write-guard.ts, so the result is undefined. One with its `id` or input is preferred.
   */
  chooseForWrite(
    { call, input, position }: CurrentCall,
    first: RecordedEffect | undefined,
  ): RecordedEffect | undefined {
    const { history, positions } = this.parts;
    if (first === undefined) return undefined;
    for (const record of history.listFree(call.kind)) {
      if ((record.after ?? 0) > positions.replayedSeqMax) break;
      const hasName = record.name === call.name && !hasOtherId(record, call);
      const hasContent = hasSameIdOrInput(record, input.sought);
      if (!(hasName || hasContent) || !positions.isAtPosition(record, position)) continue;
      if (hasName) return undefined;
      if (this.mayBeSameCall(record, call)) return record;
    }
    return first;
  }

  /** Whether the call may be a changed form of this unclaimed record. */
  private mayBeSameCall(record: RecordedEffect, call: CallTraits): boolean {
    const { history, findings } = this.parts;
    const isTaken = findings.owned.has(record.n) || history.isPassed(record);
    return !isTaken && isUsable(record) && this.isGuarded(record, call);
  }

  /**
   * Whether the rules of changed-calls.ts apply to the record (its rule 5). write-guard.ts handles a write with another
   * input.
   */
  private isGuarded(record: RecordedEffect, call: CallTraits): boolean {
    const { history, isStrict } = this.parts;
    const isSameName = record.name === call.name;
    if (isSameName && hasOtherId(record, call)) return false;
    if (call.waitsFor === "signal") return isSameName && (isStrict || history.isEdited);

    const isStrictlyGuarded = isStrict && history.isFollowedByWait(record);
    if (call.kind === "effect") {
      if (isSameName) return isStrictlyGuarded && call.readOnly;
      const isReadForWrite = call.readOnly && record.readOnly !== true;
      return isStrictlyGuarded && history.isEdited && !isReadForWrite;
    }
    return (
      isSameName &&
      WORDED_KINDS.has(call.kind) &&
      (isStrictlyGuarded || history.isOfOtherCode(record))
    );
  }
}

const hasOtherId = (record: RecordedEffect, call: CallTraits): boolean =>
  isIdentified(record.like) && call.id !== "none";
