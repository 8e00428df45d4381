/**
 * Makes the calls of a step that have no recorded outcome: records the intent, runs the code or
 * waits for the cluster, and passes the outcome on. The labels are those of effect-journal.ts.
 */
import type { CommandResult } from "@triad/protocol";
import type { RecordedEffect } from "../core/index.ts";
import { CallTimeout } from "./call-clocks.ts";
import { recordIntent, recordIntentAlone } from "./call-intent.ts";
import { orderedCall } from "./call-order.ts";
import type { CallResults } from "./call-results.ts";
import { decideRepeat } from "./decide-call.ts";
import {
  ALREADY_BEGUN,
  createEffectKey,
  type EffectCall,
  getCallKind,
  never,
  type StepJournal,
} from "./effect-call.ts";
import type { ReadInput } from "./effect-input.ts";
import { type Ended, invokeCall } from "./invocation.ts";
import { awaitEndOfSleep } from "./sleep-end.ts";
import type { StepStart } from "./step-start.ts";
import { OutcomeUnknown } from "./uncertain-outcome.ts";

export interface PendingCall {
  readonly call: EffectCall;
  readonly input: ReadInput;
  readonly invoke: (key: string) => unknown;
}

export class CallMaker {
  /** The calls whose code runs, the oldest first. */
  readonly running: Set<EffectCall> = new Set();
  private readonly start: StepStart;
  private readonly results: CallResults;
  private readonly journal: StepJournal;

  constructor(start: StepStart, results: CallResults, journal: StepJournal) {
    this.start = start;
    this.results = results;
    this.journal = journal;
  }

  /** @param record what an earlier start has recorded about the call */
  async makeCall(pending: PendingCall, record?: RecordedEffect): Promise<unknown> {
    const { start, results } = this;
    const { phase, activity, log, queue, ports } = start;
    const { call, input } = pending;
    if (getCallKind(call).endedBy !== "worker") return this.waitWithoutWorker(pending, record);

    // The cluster answers the second intent of such a call with a question to a person.
    const isInDoubt = record !== undefined && (record.outcome === undefined || record.isWatchDoubt);
    const mayAsk = isInDoubt === true && call.onDoubt === "ask";
    if (mayAsk) {
      orderedCall.getStore()?.stepAside();
      await activity.untilIdle("doubt");
    } else if (call.ordered !== undefined) await phase.unlessAborted(call.ordered.awaitStart());
    if (phase.isOver) return never();

    // Before the intent, so that a crash leaves no doubt about a call that only waited.
    const releaseLimit =
      call.place === undefined
        ? () => undefined
        : await activity.during(phase.waitForLimit(call.place));
    if (releaseLimit === undefined) return never();

    const place = record ?? start.createPlace(input.sought);
    log.noteRecord({ n: place.n }, call);
    let ended: Ended | undefined;
    activity.beginCall();
    try {
      const intent = { place, call, input };
      const reply = await (mayAsk ? recordIntentAlone(start, intent) : recordIntent(start, intent));
      if (record !== undefined) call.onRepeat?.();
      if (reply !== undefined) ended = await this.runCode(pending, place.n, reply);
    } finally {
      releaseLimit();
      activity.endCall();
    }
    if (ended === undefined) return never();

    if (phase.is === "returned")
      ports.warn(
        `"${call.name}" ended after the step had returned, so the code after it did not run; await every call`,
      );
    await queue.awaitDelivery(place.n, true);
    const result =
      "error" in ended
        ? results.recordFailure(place.n, ended, call)
        : results.recordResult(place.n, ended, call);
    // The tool's call never ends now, and the start can't end while other calls wait for it.
    if (phase.isOver) call.ordered?.stepAside();
    return result;
  }

  /** J7 */
  async repeatCall(pending: PendingCall, record: RecordedEffect): Promise<unknown> {
    switch (decideRepeat(pending.call, record)) {
      case "call":
        return this.makeCall(pending, record);
      case "failAsUnknown":
        return this.makeCall({ ...pending, invoke: throwCutOff }, record);
      case "approveAgain":
        this.start.log.noteRecord({ n: record.n }, pending.call);
        await pending.call.approveAgain?.(`${record.n} ${record.seq}`);
        return this.makeCall(pending, record);
    }
  }

  private async runCode(
    { call, invoke }: PendingCall,
    n: number,
    { effect, equalCall, hasTimedOut }: CommandResult,
  ): Promise<Ended> {
    const { dispatch, attemptEnd, ports, phase, queue } = this.start;
    if (call.ordered !== undefined) {
      // The tool must see the changes of the calls that an earlier start has recorded.
      await phase.unlessAborted(queue.awaitRecordedResults());
      await phase.unlessAborted(call.ordered.awaitReaders());
    }
    const isDuplicate = equalCall?.isDuplicate === true;
    const key = equalCall?.key ?? createEffectKey(dispatch, n, effect?.round ?? 0);
    // Level 6 can't store what the watch finds.
    const watches = isWatched(call) && !isDuplicate && (dispatch.level ?? 0) >= 7;
    const code = hasTimedOut && call.endsAtTimeout ? throwTimedOut : () => invoke(key);
    this.running.add(call);
    attemptEnd.hasCalled = true;
    try {
      return await invokeCall(call, isDuplicate ? throwDuplicate : code, {
        journal: this.journal,
        hasEarlierDoubt: watches && equalCall?.isInDoubt === true,
        watchedKey: watches ? key : undefined,
        nowMs: () => ports.nowMs(),
        isAborted: () => phase.isAborted,
      });
    } finally {
      this.running.delete(call);
    }
  }

  /** J4: for a question, a sleep or the call of an agent. */
  private async waitWithoutWorker(
    { call, input }: PendingCall,
    record: RecordedEffect | undefined,
  ): Promise<unknown> {
    const { start, results } = this;
    const { phase, activity, log, queue, waits } = start;
    const place = record ?? start.createPlace(input.sought);
    const isAgentCall = getCallKind(call).endedBy === "task";
    log.noteRecord(place, call);
    if (record?.isOpen !== true) {
      activity.beginCall();
      try {
        await recordIntent(start, { place, call, input, keepsRunning: !isAgentCall });
      } finally {
        activity.endCall();
      }
    }

    if (!isAgentCall && call.kind !== "sleep") return waits.awaitQuestion(place.n);
    const answer = await (isAgentCall
      ? waits.awaitAnswer(place.n)
      : waits.awaitSleep(place.n, awaitEndOfSleep(call, record?.until)));
    if (answer !== undefined) return results.replay(answer, answer.outcome, call);

    // The worker's own timer has ended the sleep.
    if (phase.isOver) return never();
    await queue.awaitDelivery(place.n, true);
    return results.recordResult(place.n, { value: undefined, serviceMs: 0 }, call);
  }
}

/** The error of an MCP server says itself whether the call was taken. */
function isWatched({ kind, readOnly, isServerCall, isUnwatched }: EffectCall): boolean {
  return (kind === "tool" || kind === "effect") && !readOnly && !isServerCall && !isUnwatched;
}

/** The call's failure if `once` forbids it. */
function throwDuplicate(): never {
  throw Object.assign(new Error(ALREADY_BEGUN), { mayRetry: true });
}

function throwCutOff(): never {
  throw new OutcomeUnknown("its step was stopped during the call");
}

/** Its time ran out while it blocked its thread, so the earlier start could record nothing. */
function throwTimedOut(): never {
  throw new OutcomeUnknown(new CallTimeout("the tool did not end within its time limit"));
}
