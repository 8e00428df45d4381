/**
 * A call that an edit has only reworded takes its old record anew in each replay. But if the code
 * then makes the same call again, as in a loop, the new record has exactly these words, and the next
 * replay would give it to the first call. So the first match is then recorded, like a "keep".
 */
import { hasSameIdOrInput, type RecordedEffect } from "../../core/effects/effect-matcher.ts";
import { compareVersion } from "../../core/effects/fingerprint.ts";
import type { Match } from "./decide-call.ts";
import type { OperatorAnswers } from "./operator-answers.ts";
import { type CurrentCall, identifyCall } from "./stop-question.ts";

export class RewordedCalls {
  private readonly answers: OperatorAnswers;
  private readonly version: string | undefined;
  /** The records that reworded calls have taken in this run, by the identity of the call. */
  private readonly taken = new Map<string, RecordedEffect[]>();

  constructor(answers: OperatorAnswers, version: string | undefined) {
    this.answers = answers;
    this.version = version;
  }

  note(current: CurrentCall, match: Match): void {
    const { sought } = current.input;
    if (!sought.isWorded) return;
    if (typeof match === "string") {
      if (this.taken.size > 0) this.keepEarlier(current);
      return;
    }
    if (hasSameIdOrInput(match, sought) || compareVersion(match.like, this.version) !== "other")
      return;

    const identity = identifyCall(current);
    const records = this.taken.get(identity) ?? [];
    records.push(match);
    this.taken.set(identity, records);
  }

  private keepEarlier(current: CurrentCall): void {
    const identity = identifyCall(current);
    const kept = new Set(this.answers.listKept(current));
    for (const record of this.taken.get(identity) ?? [])
      if (!kept.has(record.n)) this.answers.keep(current, record);
    this.taken.delete(identity);
  }
}
