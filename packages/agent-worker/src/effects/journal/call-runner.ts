/**
 * Makes a call that has no recorded outcome, or that must be repeated. machine.ts decides each step,
 * and this class carries it out: it waits, writes the intent to the log, and runs the call's code.
 */

import type { Outage } from "@triad/protocol";
import type { KeyNote } from "@triad/protocol/internal";
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import { CLOCK } from "../../clock.ts";
import type { RecordedEffect } from "../../core/index.ts";
import type { AcquireSlot, RecordedToolCall } from "../call.ts";
import { type CallFailure, type CallOutcome, isUnrecognized } from "../call-outcome.ts";
import { enclosingTool, toRecordedId } from "../enclosing-tool.ts";
import { OutcomeUnknown } from "../errors/unknown-outcome.ts";
import { createEffectKey, markPossibleRepeat } from "../input/call-input.ts";
import { checkEncoding } from "../input/check-encoding.ts";
import {
  type CallEnding,
  type MachineCommand,
  type MachineEvent,
  type MachineState,
  next,
  type RunCode,
  type Tries,
} from "../machine.ts";
import type { CallDecision } from "../match/decide-call.ts";
import {
  describeChangedInputWarning,
  writeRepeatQuestion,
  writeWasItMadeQuestion,
} from "../match/replay-messages.ts";
import { invokeCall } from "../observe/invocation.ts";
import { orderedCall } from "../order/call-order.ts";
import { never } from "../order/phase.ts";
import { createDuplicateError, UNKNOWN_REPEAT } from "../prevented-calls.ts";
import { replacesRepeat } from "../retry/call-retries.ts";
import { hasUnknownTry } from "../stored.ts";
import { CallTimeout } from "../timeouts/call-timeouts.ts";
import { pauseStep } from "../timeouts/pause-step.ts";
import { awaitCluster } from "./await-cluster.ts";
import type { CallResults } from "./call-results.ts";
import type { Intent, PendingCall, RecordRef } from "./effect-log.ts";
import { runningModelCall } from "./hand-over.ts";
import { reuseResult } from "./reused-result.ts";
import type { StepRunState } from "./step-run.ts";

/** A command that only waits, or only records something, causes no event. */
type Execution = MachineEvent | Promise<MachineEvent> | Promise<void> | undefined;

const READY: MachineEvent = { type: "ready" };
const RUN_ENDED: MachineEvent = { type: "runEnded" };

/** Carries out the decision about a call, and returns or throws its outcome. */
export function startCall(
  results: CallResults,
  given: PendingCall,
  decision: CallDecision,
): Promise<unknown> {
  const { stepRun } = results;
  const { call, policy } = given;
  if (decision.kind !== "replay") stepRun.recordDecisions();
  const repeat = results.repeats?.take(call);
  let pending = repeat === undefined ? given : { ...given, repeats: repeat.n };
  // A tool that waits stops blocking the other calls of its round. This also applies in a replay,
  // so that those calls start in the same order as before.
  if (policy.isOvertaken || decision.kind === "askPerson") orderedCall.getStore()?.stopBlocking();
  if (decision.kind === "replay") return results.replay(decision.record, decision.outcome, pending);

  const record = decision.kind === "callAgain" ? decision.record : undefined;
  if (decision.kind === "askPerson") {
    const question = writeWasItMadeQuestion(call.name, given.input.shown(), decision.candidates);
    stepRun.ports.warn(describeChangedInputWarning(call.name));
    return awaitCluster(results, { ...pending, question, input: markPossibleRepeat(given.input) });
  }
  if (repeat?.needsOperator && (decision.kind === "call" || record?.isOpen)) {
    if (stepRun.ports.isUserWaiting) return Promise.reject(new NonRetryableError(UNKNOWN_REPEAT));
    orderedCall.getStore()?.stopBlocking();
    const question = writeRepeatQuestion(call.name, given.input.shown(), repeat.n);
    return awaitCluster(results, { ...pending, question }, record);
  }
  if (decision.kind === "call" && decision.because === "changed")
    pending = { ...pending, input: markPossibleRepeat(given.input) };
  else if (
    decision.kind === "call" &&
    decision.because === "new" &&
    ("words" in call || "messages" in call)
  ) {
    const hasResults = stepRun.attemptEnd.hasCalled || stepRun.lastRecordedNumber > 0;
    const warning = checkEncoding(call, stepRun.dispatch, hasResults);
    if (warning !== undefined) stepRun.ports.warn(warning);
  }
  return policy.kind.endedBy === "worker"
    ? new CallRunner(results, pending, record).run()
    : awaitCluster(results, pending, record);
}

class CallRunner {
  private readonly stepRun: StepRunState;
  private readonly results: CallResults;
  private readonly pending: PendingCall;
  private readonly tool: RecordedToolCall | undefined;
  private readonly record: RecordedEffect | undefined;
  /** For a new call, this is undefined until the first try begins. */
  private ref: RecordRef | undefined;
  /**
   * The `seq` of the last result that the code had when it made the call. The results that other
   * branches get during a backoff, or a wait for a limit, must not count as earlier than the call.
   */
  private after = 0;
  /** Links the next intent to this call's failed tries, or to the failed call that it repeats. */
  private earlier: Intent["earlier"];
  /** The time at which `retryForMs` ends. It is set when the first try begins. */
  private retryUntil: number | undefined;
  /** What the model must know about the call's key. Undefined if no model reads the result. */
  private readonly keyNotes: Set<KeyNote> | undefined;
  private isTryOpen = false;
  /** The intent of the current try. */
  private intent: Intent | undefined;

  constructor(results: CallResults, pending: PendingCall, record: RecordedEffect | undefined) {
    const { call, policy, repeats } = pending;
    this.stepRun = results.stepRun;
    this.results = results;
    this.pending = pending;
    this.tool = call.kind === "tool" ? call : undefined;
    this.record = record;
    this.ref = record;
    this.earlier = repeats === undefined ? undefined : { repeats };
    this.retryUntil = policy.retryForMs === undefined ? undefined : record?.retryUntil;
    this.keyNotes = "rules" in call && call.rules?.onKeyNotes ? new Set() : undefined;
  }

  async run(): Promise<unknown> {
    const { attempt } = this.stepRun.dispatch;
    let state: MachineState = { stage: "new", policy: this.pending.policy };
    let event: MachineEvent = { type: "begin", record: this.record, attempt };
    try {
      while (state.stage !== "done") {
        const transition = next(state, event);
        state = transition.state;
        for (const command of transition.commands) {
          // An `await` without need would let other branches of the step pass this call.
          const result = this.execute(command);
          event = (result instanceof Promise ? await result : result) ?? event;
        }
      }
    } finally {
      this.closeTry();
    }
    return this.finish(state.ending);
  }

  private execute(command: MachineCommand): Execution {
    switch (command.type) {
      case "requestApproval":
        return this.requestApproval(command.record);
      case "awaitIdleStep":
        // A call that waits for a person must not hold up the other calls of its round.
        orderedCall.getStore()?.stopBlocking();
        return this.stepRun.untilIdleToAsk();
      case "awaitTurn":
        return (
          this.tool?.ordered && this.stepRun.phase.unlessAborted(this.tool.ordered.awaitStart())
        );
      case "takeTurn":
        this.after = this.stepRun.delivered.lastSeq;
        return this.stepRun.phase.isOver ? RUN_ENDED : READY;
      case "startBackoff":
        return this.backOff(command.ms);
      case "resumeBackoff":
        return this.backOff(Math.max(0, command.endsAt - CLOCK.wallMs()));
      case "recordIntent":
        return this.openTry(command.tries);
      case "runCode":
        return this.runCode(command);
      case "decideRetry":
        return this.decideRetry(command.tries, command.failure);
      case "recordTry": {
        const { failure, failedTries, pauseMs } = command;
        this.results.recordTry(this.n, failure, { failedTries, pauseMs });
        this.tool?.ordered?.stopReading();
        this.earlier = { ...this.earlier, failedTries };
        return undefined;
      }
      case "explainMissingRetries":
        this.results.noteMissingRetries(this.n, command.failure, this.pending);
        return undefined;
      case "awaitDelivery":
        return this.awaitDelivery(command.outcome);
    }
  }

  /** The number of the call's record. Read it only after the first intent. */
  private get n(): number {
    return (this.ref as RecordRef).n;
  }

  private async requestApproval({ n, seq }: RecordedEffect): Promise<MachineEvent> {
    const { call } = this.pending;
    this.stepRun.log.noteRecord({ n }, this.pending);
    if ("rules" in call) await call.rules?.approveAgain?.(`${n} ${seq}`);
    return READY;
  }

  /** If the step's run ends meanwhile, its replay continues the retries. */
  private async backOff(ms: number): Promise<MachineEvent> {
    const { phase, activity, log, ports, handOver } = this.stepRun;
    if (phase.isOver) return RUN_ENDED;
    const wait = async (endSignal: AbortSignal): Promise<() => void> => {
      const signal = (): AbortSignal => AbortSignal.any([ports.pauses.signal(), endSignal]);
      await Promise.all([pauseStep(ms, { ...ports.pauses, signal }), log.allRecorded]);
      return () => undefined;
    };
    const endsAt = CLOCK.wallMs() + ms;
    const waiting = handOver.duringWait(this.pending.parent, phase.waitForLimit(wait));
    const hasWaited = await activity.duringBackoff(endsAt, waiting);
    // The test kit skips a backoff, and the skipped time counts too.
    if (this.retryUntil !== undefined) this.retryUntil -= Math.max(0, endsAt - CLOCK.wallMs());
    return hasWaited === undefined ? RUN_ENDED : READY;
  }

  /**
   * Takes a slot of the call's limits, and then records the intent. In the other order, a crash
   * during the wait would leave an unknown outcome for a call that never began.
   */
  private async openTry(tries: Tries): Promise<MachineEvent> {
    const { stepRun, pending } = this;
    const { acquireSlot } = pending.policy;
    for (;;) {
      const releaseSlot =
        acquireSlot === undefined || stepRun.isHeld(pending)
          ? () => undefined
          : await this.waitForSlot(acquireSlot, tries);
      if (releaseSlot === undefined) return RUN_ENDED;
      if (!stepRun.isHeld(pending)) return await this.recordIntent(tries, releaseSlot);

      releaseSlot();
      // The step is not idle during a hand-over. If it were suspended for a question or a subagent,
      // the held call would wait for that too.
      await stepRun.activity.during(stepRun.handOver.hold(pending.parent));
      if (stepRun.phase.isOver) return RUN_ENDED;
    }
  }

  private waitForSlot(acquire: AcquireSlot, tries: Tries): Promise<(() => void) | undefined> {
    const { phase, activity, handOver } = this.stepRun;
    const { retryUntil } = this;
    const isTimed = retryUntil !== undefined && tries.lastFailure !== undefined;
    const wait: AcquireSlot = isTimed
      ? (end) => this.acquireUntil(retryUntil, acquire, end)
      : acquire;
    return activity.during(handOver.duringWait(this.pending.parent, phase.waitForLimit(wait)));
  }

  /** A retry waits for its slot only until `retryForMs` is over. */
  private async acquireUntil(
    until: number,
    acquire: AcquireSlot,
    end: AbortSignal,
  ): Promise<() => void> {
    const timeout = CLOCK.timeoutSignal(Math.max(0, until - CLOCK.wallMs()));
    try {
      return await acquire(AbortSignal.any([end, timeout]));
    } catch (error) {
      if (!timeout.aborted) throw error;
      // A timer may fire just before its time.
      this.retryUntil = Math.min(until, CLOCK.wallMs());
      return () => undefined;
    }
  }

  private async recordIntent({ opening }: Tries, releaseSlot: () => void): Promise<MachineEvent> {
    const { stepRun, pending, after, earlier } = this;
    const { call, input, policy } = pending;
    const isRepeat = this.ref !== undefined;
    this.ref ??= stepRun.allocateRecord(input.sought);
    stepRun.log.noteRecord({ n: this.n }, pending);
    if (policy.retryForMs !== undefined) this.retryUntil ??= CLOCK.wallMs() + policy.retryForMs;
    stepRun.openTry(this.n, pending, releaseSlot);
    this.isTryOpen = true;

    // The step keeps its worker, so that it can ask about several calls at once. But an undo must
    // not begin before the answer, so it holds back all other calls.
    const keepsRunning = opening === "ask" && stepRun.undoing === undefined;
    const isKeyless = policy.onUnknown.needsKey && stepRun.ports.keylessNames?.has(call.name);
    const asksFirst = opening === "ask";
    const intent = { ref: this.ref, pending, after, earlier, keepsRunning, asksFirst, isKeyless };
    this.intent = intent;
    const reply = await (opening === "ask" && !keepsRunning
      ? stepRun.recordIntentAlone(intent)
      : stepRun.recordIntent(intent));
    if (isRepeat && reply?.isAsked !== true && "hooks" in call) call.hooks?.onRepeat?.();
    return reply === undefined ? RUN_ENDED : { type: "intentRecorded", reply };
  }

  private closeTry(): void {
    if (this.isTryOpen) this.stepRun.closeTry(this.n);
    this.isTryOpen = false;
  }

  private async runCode(command: RunCode): Promise<MachineEvent> {
    const { stepRun, pending, tool, n } = this;
    const { dispatch, ports, phase } = stepRun;
    const { call, policy } = pending;
    const { tries, reply, judgesRequests, followsUnknownTry } = command;
    if (tool?.ordered !== undefined) {
      // The tool must see the changes of the calls that an earlier run has recorded.
      await phase.unlessAborted(stepRun.queue.awaitRecordedResults());
      await phase.unlessAborted(tool.ordered.awaitReaders());
    }

    const key = reply.equalCall?.key ?? createEffectKey(dispatch, n, reply.effect?.round ?? 0);
    // An undo may repeat its call, to learn the result.
    const callKey = call.kind === "effect" ? call.undoes?.key : undefined;
    let runs = 0;
    const run = (): unknown => this.invoke(command, key, runs++);
    const reuseOrRun = async (): Promise<unknown> => {
      const reused = command.code === "call" ? await reuseResult(stepRun, n, call) : undefined;
      if (reused === undefined) return run();
      this.keyNotes?.add("shared");
      return reused.value;
    };
    stepRun.runningCalls.add(call);
    stepRun.attemptEnd.hasCalled = true;
    try {
      const tried = await invokeCall(pending, reply.equalCall?.mayReuse ? reuseOrRun : run, {
        journal: stepRun.journal,
        identity: { n, key },
        keys: callKey === undefined ? [key] : [key, callKey],
        judgesRequests,
        followsUnknownTry,
        isDuplicate: command.code === "duplicate",
        sharesKey: reply.equalCall?.sharesKey === true || this.continuesOtherToolCall(),
        keyNotes: this.keyNotes,
        isRetriedLater: (failure) =>
          replacesRepeat(policy, failure) ||
          (tries.isLaterAttempt && isUnrecognized(policy, failure)) ||
          this.isOverdue,
        onKeylessWrite: () => this.markKeyless(),
        pauseStepTimeout: ports.pauses.pause,
        nowMs: () => ports.nowMs(),
        isAborted: () => phase.isAborted,
      });
      // If the call's code has not run, the earlier try is still the last one that has written.
      const wasKeyless = command.code === "call" ? runs === 0 : this.record?.isKeyless;
      const outcome =
        wasKeyless && tried.state !== "succeeded" ? { ...tried, isKeyless: true } : tried;
      if (outcome.state === "succeeded") {
        stepRun.noteSuccess(pending);
        if (outcome.marks?.hasReadKey) ports.keylessNames?.delete(call.name);
      }
      return { type: "tryEnded", outcome, outage: this.findOutage(outcome) };
    } finally {
      stepRun.runningCalls.delete(call);
      this.closeTry();
    }
  }

  /**
   * Records that the running call lacks its key, in case the process dies. The request does not wait
   * for that, so later calls of the same name say so in their intents.
   */
  private markKeyless(): void {
    const { stepRun, intent, after } = this;
    stepRun.ports.keylessNames?.add(this.pending.call.name);
    if (intent === undefined || intent.isKeyless) return;
    stepRun.log.repeatIntent({ ...intent, after, isKeyless: true });
  }

  /**
   * After an undo, a model is asked again. An effect inside its new tool call then takes the record,
   * and so the key, of one that may have happened in a call of the previous response.
   */
  private continuesOtherToolCall(): boolean {
    const { record } = this;
    const tool = enclosingTool.getStore();
    if (tool === undefined) return false;
    if (record?.toolCall === undefined || record.toolCall === toRecordedId(tool.toolCallId))
      return false;
    return record.outcome === undefined || hasUnknownTry(record);
  }

  /** @param repeats how often this try has already run the code */
  private invoke({ code, tries }: RunCode, key: string, repeats: number): unknown {
    const { stepRun, n } = this;
    const { call, invoke } = this.pending;
    if (code === "duplicate") throw createDuplicateError(stepRun.dispatch.attempt);
    // The call timed out while it blocked its thread, so no outcome was recorded.
    if (code === "timedOut")
      throw new OutcomeUnknown(new CallTimeout("the tool did not end within its time limit"));
    // A crash or a rate limit has delayed this retry beyond `retryForMs`.
    if (tries.lastFailure !== undefined && this.isOverdue) throw tries.lastFailure.error;

    // A replay would begin with the first run, and not with its immediate repeat.
    if (repeats > 0) stepRun.handOver.letFinish(n);
    this.tool?.hooks?.onRun?.({ n, name: `${tries.failed}.${repeats}` });
    if (code === "cutOff") throw new OutcomeUnknown("its step was stopped during the call");
    if (call.kind !== "model" && call.kind !== "embedding") return invoke(key);
    return runningModelCall.run({ handOver: stepRun.handOver, n }, invoke, key);
  }

  private get isOverdue(): boolean {
    return this.retryUntil !== undefined && CLOCK.wallMs() >= this.retryUntil;
  }

  private findOutage(outcome: CallOutcome): Outage | undefined {
    if (outcome.state === "succeeded") return undefined;
    return this.stepRun.ports.getOutages?.().findOutage(outcome.lastError ?? outcome.error);
  }

  private decideRetry(tries: Tries, failure: CallFailure): MachineEvent {
    const { retryUntil } = this;
    const uncaught = tries.isLaterAttempt ? tries.lastFailure : undefined;
    const { retries } = this.stepRun;
    const decision = retries.decide(this.pending, failure, tries.failed, retryUntil, uncaught);
    return { type: "retryDecided", decision, retryUntil };
  }

  private async awaitDelivery(outcome: CallOutcome): Promise<MachineEvent> {
    const { phase, queue, ports } = this.stepRun;
    this.closeTry();
    if (phase.is === "returned" && !phase.isAborted)
      ports.warn(
        `"${this.pending.call.name}" ended after the step had returned, so the code after it did not run; await every call`,
      );
    await queue.awaitDelivery(this.n, true);
    return { type: "due", hasCodeEnded: phase.isOver, outage: this.findOutage(outcome) };
  }

  private finish(ending: CallEnding): unknown {
    const { stepRun, pending } = this;
    if (!("outcome" in ending))
      return ending.is === "asked" ? stepRun.waits.awaitDecision(this.n) : never();

    const result = this.results.record(this.n, ending, pending, this.listKeyNotes(ending.outcome));
    // The tool's call will never return now, and the run can't end while other calls wait for it.
    if (stepRun.phase.isOver) this.tool?.ordered?.stopBlocking();
    return result;
  }

  private listKeyNotes(outcome: CallOutcome): readonly KeyNote[] | undefined {
    const { keyNotes, tool } = this;
    const { call } = this.pending;
    if (keyNotes === undefined) return undefined;
    // Only a failure needs this note. A tool with `effect: false` may still throw after its effect.
    if (tool !== undefined && outcome.state === "succeeded") keyNotes.delete("written");
    const notes = ("recording" in call && call.recording?.readKeyNotes()) || [...keyNotes];
    return notes.length === 0 ? undefined : notes;
  }
}
