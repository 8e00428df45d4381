/**
 * A step's code reads a model's stream before the response is recorded, and may make calls about the
 * text so far, such as a check by another model. If that stream is lost, the replay gets another
 * text. The results of those calls then count only for their own input, even if the calls have ids.
 */
import { effectKind, SEQS_APART } from "@triad/protocol";
import type { RecordedEffect, SoughtEffect } from "../../core/effects/effect-matcher.ts";
import { hasLikeDigest, hasSameStableInput, isIdentified } from "../../core/effects/fingerprint.ts";
import { hashJson } from "../input/call-input.ts";
import type { OperatorAnswers } from "./operator-answers.ts";
import { follows, isUsable } from "./recorded-history.ts";
import { isAboutName } from "./stop-question.ts";

interface Stream {
  readonly record: RecordedEffect;
  hasBegun(): boolean;
}

/** A chat agent's model calls with tools record no input. Up to release 1.1.0, none of them did. */
const NO_INPUT = hashJson(null);

export class LostStreams {
  /** The streams of this run that an earlier run has begun too. */
  private readonly streams: Stream[] = [];
  private readonly records: readonly RecordedEffect[];
  private readonly answers: OperatorAnswers;
  private readonly isUndoing: boolean;

  constructor(records: readonly RecordedEffect[], answers: OperatorAnswers, isUndoing: boolean) {
    this.records = records;
    this.answers = answers;
    this.isUndoing = isUndoing;
  }

  add(stream: Stream): void {
    this.streams.push(stream);
  }

  /**
   * Whether the call must ignore this record, and be made again. A write keeps its record, so that
   * it happens once. A subagent may have written, so it runs again only after an operator's "redo".
   */
  isOutdated(record: RecordedEffect, sought: SoughtEffect): boolean {
    if (!this.isAboutLostText(record, sought)) return false;
    const { kind, readOnly } = record;
    if (kind === "agent") return this.answers.hasRedoAfter(record);
    const isQuestion = kind === "question" || kind === "approval";
    return isQuestion || readOnly === true || effectKind(record).work === "model";
  }

  /** A call that the code makes before it has read from a stream can't be about that stream. */
  isAboutLostText(record: RecordedEffect, sought: SoughtEffect): boolean {
    return (
      this.streams.length > 0 &&
      hasOtherInput(record, sought) &&
      this.streams.some((one) => one.hasBegun() && this.hasSeenLostText(record, one.record))
    );
  }

  private hasSeenLostText(record: RecordedEffect, stream: RecordedEffect): boolean {
    if (!wasMadeDuring(record, stream)) return false;
    // An undo calls no model again, so it only follows what an earlier run has decided.
    if (!this.isUndoing && endsInLaterRun(stream, record)) return true;

    // The answer of a person or a subagent may have come after the new stream had ended. The run
    // with that stream has then made the call again, or has stopped at it.
    const { n, name, inputDigest } = record;
    const isRepeat = (one: RecordedEffect): boolean =>
      one.name === name && one.inputDigest === inputDigest && wasMadeDuring(one, stream);
    return (
      this.records.some((one) => one.n > n && isRepeat(one)) ||
      this.answers.stops.some((stop) => stop.n > n && isAboutName(stop, name))
    );
  }
}

function hasOtherInput({ like, inputDigest }: RecordedEffect, sought: SoughtEffect): boolean {
  const soughtDigest = isIdentified(sought.like) ? sought.plainDigest : sought.inputDigest;
  if (like === undefined || hasLikeDigest(like, NO_INPUT)) return false;
  return inputDigest !== soughtDigest && !hasSameStableInput(like, sought.like);
}

const wasMadeDuring = (record: RecordedEffect, stream: RecordedEffect): boolean =>
  record.n > stream.n && !(isUsable(stream) && follows(record, stream));

/** Whether the stream has got no response in the run that made the record's call. */
function endsInLaterRun(stream: RecordedEffect, { seq = 0, isOpen }: RecordedEffect): boolean {
  if (!isUsable(stream) || stream.outcome?.kind !== "returned") return true;
  // Each run numbers its results in a range of its own.
  return (
    isOpen !== true && Math.floor(seq / SEQS_APART) < Math.floor((stream.seq ?? 0) / SEQS_APART)
  );
}
