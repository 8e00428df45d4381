/**
 * Records how a call has ended, and gives its result or error to the step's code. A new outcome is
 * converted to its record first, and the code gets the value of that record. So it sees the same
 * value as in a replay.
 *
 * Once the step's run has ended, these methods return `never()`, so that its code does not continue.
 */

import {
  type EffectDone,
  type EffectOutcome,
  hasOnlyAsked,
  limits,
  listOutcomeBodies,
  loadOutcome,
  type Outage,
} from "@triad/protocol";
import type { FactRead, KeyNote } from "@triad/protocol/internal";
import { textToValue } from "../../authoring/results/stored-value.ts";
import type { RecordedEffect } from "../../core/index.ts";
import type { EffectCall } from "../call.ts";
import {
  type CallMarks,
  callMarks,
  markFactRead,
  markPrivate,
  pickedModelErrors,
} from "../call-marks.ts";
import {
  allowsNoAttempt,
  type CallFailure,
  type CallSuccess,
  getErrorKind,
} from "../call-outcome.ts";
import { noteUnknownOutcomeInTool } from "../enclosing-tool.ts";
import { readFrames } from "../errors/step-failure.ts";
import { errorToRecord, rebuildError, recordToError, wasMade } from "../errors/thrown-error.ts";
import type { CallEnding } from "../machine.ts";
import { isCausedByBug } from "../observe/transient-errors.ts";
import { never } from "../order/phase.ts";
import type { Delivery } from "../order/result-queue.ts";
import { toConflictFailure, toUndecidedFailure } from "../prevented-calls.ts";
import { explainMissingRetries } from "../retry/call-retries.ts";
import { type FailedEffect, RepeatedEffects } from "../retry/repeated-effects.ts";
import {
  hasUnknownTry,
  isExhausted,
  MAY_HAVE_HAPPENED,
  STAYS_OPEN,
  TO_REPEAT,
  toExhaustionFlags,
  toUncertaintyFlags,
} from "../stored.ts";
import { AttachedFiles } from "./attached-files.ts";
import type { PendingCall } from "./effect-log.ts";
import { createOutcome, readUsage } from "./effect-outcome.ts";
import type { StepRunState } from "./step-run.ts";

type ReturnedOutcome = Extract<EffectOutcome, { kind: "returned" }>;
type KeyNotes = readonly KeyNote[] | undefined;

export class CallResults {
  readonly stepRun: StepRunState;
  /** Undefined until a tool, a model or the step has attached a file. */
  filesSoFar: AttachedFiles | undefined;
  /** Undefined until a call has failed. */
  repeats: RepeatedEffects | undefined;

  constructor(stepRun: StepRunState) {
    this.stepRun = stepRun;
  }

  get files(): AttachedFiles {
    this.filesSoFar ??= new AttachedFiles();
    return this.filesSoFar;
  }

  /** Returns or throws what an earlier run of the step has recorded. */
  async replay(
    record: RecordedEffect,
    outcome: EffectOutcome,
    pending: PendingCall,
  ): Promise<unknown> {
    const { stepRun } = this;
    const { log, queue, phase, attemptEnd } = stepRun;
    const { call, policy } = pending;
    const { n, seq = 0 } = record;
    log.noteRecord(record, pending);
    if (call.kind === "tool")
      call.ordered?.noteReplay(outcome.kind === "returned" && outcome.overwritten !== undefined);
    // `wasMade` means that the call has succeeded, and only its result could not be stored.
    const isFailure = outcome.kind === "threw" && !wasMade(outcome);
    if (isFailure) attemptEnd.undeliveredFailures.add(n);
    if (record.errorKind !== undefined) attemptEnd.errorKinds.set(n, record.errorKind);
    const loading =
      outcome.kind === "returned" && listOutcomeBodies(outcome).length > 0
        ? loadOutcome(outcome, (body) => log.loadBody(body), call.kind === "agent")
        : undefined;
    await queue.awaitDelivery(n, false, loading);
    if (phase.isOver) return never();

    attemptEnd.undeliveredFailures.delete(n);
    stepRun.delivered.deliver(record, policy.kind);
    stepRun.notePosition(n, seq, true);
    if (outcome.kind === "returned") {
      const loadedOutcome = (await loading) ?? outcome;
      stepRun.replay?.matcher.isGiven(undefined);
      return this.deliverResult(n, seq, call, loadedOutcome, record.isKeyless);
    }

    const error = recordToError(outcome.error);
    const hasAgentFailed = call.kind === "agent" && outcome.error.code === "TRIAD_CALL_FAILED";
    if (hasUnknownTry(record)) noteUnknownOutcomeInTool(pending.call);
    if (isFailure) {
      const isUnknown = hasUnknownTry(record) || record.isKeyless === true;
      this.noteFailure({ n, isUnknown, isKeyless: record.isKeyless === true }, error, pending);
    }
    if (hasAgentFailed || isExhausted(record)) attemptEnd.exhaustedCalls.add(n);
    else if (isFailure) attemptEnd.noteUnretried(n, error, pending);
    return this.deliverError(error, call, outcome.keyNotes);
  }

  /** Carries out the ending of a call that has just ended. */
  record(
    n: number,
    ending: Extract<CallEnding, { outcome: unknown }>,
    pending: PendingCall,
    keyNotes?: KeyNotes,
  ): unknown {
    if (ending.is === "result") {
      const facts = pending.call.kind === "tool" ? pending.call.facts : undefined;
      const conflict = facts?.findConflict?.(ending.outcome.isKeyless);
      if (!conflict) return this.recordResult(n, ending.outcome, pending, keyNotes);
      const failure = toConflictFailure(conflict, ending.outcome, pending.policy);
      const asksOperator = failure.state === "unknown" && pending.policy.onUnknown.blocksEqualCalls;
      return this.recordError(n, failure, pending, keyNotes, asksOperator ? { asksOperator } : {});
    }
    if (ending.is === "outage")
      return this.waitForService(n, ending.outcome, pending, ending.outage);

    const { stepRun } = this;
    const failure = ending.outcome;
    const { error, ownError, serviceMs, keyReport } = failure;
    const errorKind = getErrorKind(failure);
    if (errorKind !== undefined) stepRun.attemptEnd.errorKinds.set(n, errorKind);
    switch (ending.is) {
      case "error":
        return this.recordError(n, failure, pending, keyNotes);
      case "notifyOperator":
        return this.recordError(n, toUndecidedFailure(failure), pending, keyNotes, {
          asksOperator: true,
        });
      case "askOperator":
        // The next run finds the record without an outcome, and asks whether the call has happened.
        stepRun.log.record(n, toThrown(ownError ?? error), serviceMs, STAYS_OPEN);
        return stepRun.restart();
      case "askApproval": {
        const fields = { ...stepRun.delivered.next(), ...keyReport, ...MAY_HAVE_HAPPENED };
        stepRun.log.record(n, toThrown(error), serviceMs, { ...fields, ...TO_REPEAT });
        return stepRun.restart();
      }
      case "heldError":
        // If the code has already ended, the call keeps an intent without an outcome.
        if (stepRun.phase.isOver) return never();
        stepRun.holdFailure({ n, error, serviceMs, delivery: this.assignOrder(n, pending) });
        return this.deliverFailure(n, failure, pending, toThrown(error));
    }
  }

  /** Records a failed try that the code never sees, because the call is retried. */
  recordTry(n: number, failure: CallFailure, retry: NonNullable<EffectDone["retry"]>): void {
    const { log, delivered } = this.stepRun;
    const fields = { ...describeFailure(failure), seq: delivered.newestSeq, retry, ...TO_REPEAT };
    log.record(n, toThrown(failure.error), failure.serviceMs, fields);
  }

  /** Warns once if a request without the idempotency key has prevented the default retries. */
  noteMissingRetries(n: number, failure: CallFailure, pending: PendingCall): void {
    const { attemptEnd, ports } = this.stepRun;
    const reason = explainMissingRetries(pending, failure);
    if (reason === undefined) return;
    if (attemptEnd.missingRetries.size === 0) ports.warn(reason);
    attemptEnd.missingRetries.set(n, reason);
  }

  private recordResult(
    n: number,
    { value, marks, serviceMs, keyReport, isKeyless, hasCaughtError }: CallSuccess,
    pending: PendingCall,
    keyNotes: KeyNotes,
  ): unknown {
    const { log, phase, ports, replay, lastRecordedNumber } = this.stepRun;
    const { call, policy } = pending;
    const facts = call.kind === "tool" ? call.facts : undefined;
    // Nobody reads the result of an undo, and a model's response is not the author's to change.
    const needsFields = call.kind === "tool" || (call.kind === "effect" && !call.undoes);
    const plain = createOutcome({ name: call.name, facts }, value, marks, needsFields);
    const readFacts = call.kind === "effect" ? this.listNewReads(marks) : [];
    const outcome =
      plain.kind === "returned"
        ? { ...plain, ...(keyNotes && { keyNotes }), ...(readFacts.length > 0 && { readFacts }) }
        : plain;
    const delivery = this.assignOrder(n, pending);
    // `reached` is the service that has responded.
    const { reached, failedModels, invalidCalls } = marks ?? {};
    const fields = {
      ...(policy.kind.work === "model" && readUsage(value)),
      ...delivery,
      ...(reached && ports.getOutages?.().waitMs ? { reached } : {}),
      ...(failedModels && { failedModels }),
      ...(invalidCalls && { invalidCalls }),
      // A tool that has only asked a person continues with its key, so it needs the key report too.
      ...((outcome.kind === "threw" || hasOnlyAsked(outcome.value)) && keyReport),
      // A result that can't be stored is recorded as a failure, but the call was made.
      ...((outcome.kind === "threw" || hasCaughtError) && MAY_HAVE_HAPPENED),
      ...(isKeyless && { isKeyless }),
    };
    log.record(n, outcome, serviceMs, fields, call);
    if (phase.isOver) {
      // Calls that still run must not overwrite the facts that the replay will get from this record.
      const isInOrder = outcome.kind === "returned" && outcome.overwritten !== undefined;
      if (isInOrder && phase.is !== "returned") facts?.keep(outcome);
      return never();
    }

    if (outcome.kind === "threw") return this.deliverError(recordToError(outcome.error), call);
    if (n <= lastRecordedNumber) replay?.matcher.isGiven(n);
    return this.deliverResult(n, delivery.seq, call, outcome, isKeyless);
  }

  /** A replay does not run an effect's code, so its record names the facts that only it has read. */
  private listNewReads(marks: CallMarks | undefined): readonly FactRead[] {
    const { readFacts: ofStep } = this.stepRun.ports;
    if (ofStep === undefined || marks?.readFacts === undefined) return [];
    const known = (callMarks.getStore() ?? { readFacts: ofStep }).readFacts;
    const names = [...marks.readFacts.keys()].filter((name) => !known?.has(name));
    return names.slice(0, limits.FACT_NAMES_MAX).map((name) => ({ name }));
  }

  private recordError(
    n: number,
    failure: CallFailure,
    pending: PendingCall,
    keyNotes: KeyNotes,
    extraFields: Pick<EffectDone, "asksOperator"> = {},
  ): Promise<never> {
    const { call } = pending;
    const { error, serviceMs } = failure;
    const fields = {
      ...this.assignOrder(n, pending),
      ...pickedModelErrors.get(error as object),
      ...describeFailure(failure),
      ...readFrames(error),
      ...toExhaustionFlags(failure),
      ...(call.kind === "tool" && isCausedByBug(error) && { isBug: true as const }),
      ...extraFields,
    };
    const outcome = { ...toThrown(error), ...(keyNotes && { keyNotes }) };
    const recorded = this.stepRun.log.record(n, outcome, serviceMs, fields, call);
    return this.deliverFailure(n, failure, pending, recorded);
  }

  private async waitForService(
    n: number,
    { state, error, serviceMs }: CallFailure,
    { call, policy }: PendingCall,
    outage: Outage,
  ): Promise<never> {
    const { log, delivered, activity } = this.stepRun;
    // A model's call always counts as unknown. Otherwise the replay would not find its record if the
    // prompt contains another time.
    const isUnknown = state === "unknown" || policy.kind.work === "model";
    const fields = {
      ...delivered.next(),
      ...pickedModelErrors.get(error as object),
      ...(isUnknown && MAY_HAVE_HAPPENED),
      ...TO_REPEAT,
    };
    log.record(n, toThrown(error), serviceMs, fields, call);
    await activity.untilIdle("outage");
    return this.stepRun.suspend(outage);
  }

  /** Gives a new outcome its position in the order of results, which each replay follows. */
  private assignOrder(n: number, { policy }: PendingCall): Required<Delivery> {
    const { delivered, phase } = this.stepRun;
    const delivery = delivered.next();
    if (!phase.isOver) delivered.deliver(delivery, policy.kind);
    this.stepRun.notePosition(n, delivery.seq, false);
    return delivery;
  }

  /** Applies what was recorded with a result, such as facts and files, and returns its value. */
  private deliverResult(
    n: number,
    seq: number,
    call: EffectCall,
    outcome: ReturnedOutcome,
    isKeyless: boolean | undefined,
  ): unknown {
    const { value, facts, readFacts = [], files, isPrivate, modelOutput, keyNotes } = outcome;
    const tool = call.kind === "tool" ? call : undefined;
    this.stepRun.attemptEnd.noteDeliveredResult(n, call);
    if (facts !== undefined) tool?.facts?.keep(outcome, isKeyless);
    const { readFacts: ofStep } = this.stepRun.ports;
    if (tool === undefined && ofStep !== undefined)
      for (const { name } of readFacts) markFactRead(name, ofStep);
    if (files !== undefined) this.files.add(files, call.kind === "note");
    if (files !== undefined && call.kind === "agent") call.onFiles?.(files);
    if (modelOutput !== undefined) tool?.modelOutput?.restore(modelOutput);
    deliverKeyNotes(call, keyNotes);
    if (isPrivate === true) markPrivate();
    // The cluster stores a subagent's result as plain JSON.
    const result =
      call.kind === "agent"
        ? { output: undefined, ...(JSON.parse(value) as object) }
        : textToValue(value);
    this.stepRun.undoing?.noteResult(n, seq, result);
    return result;
  }

  private deliverFailure(
    n: number,
    failure: CallFailure,
    pending: PendingCall,
    recorded: EffectOutcome,
  ): Promise<never> {
    const { phase, attemptEnd } = this.stepRun;
    const { error } = failure;
    if (phase.isOver) {
      attemptEnd.noteLateFailure(n);
      return never();
    }
    if (failure.state === "unknown" || failure.followsUnknownTry)
      noteUnknownOutcomeInTool(pending.call);
    if (allowsNoAttempt(failure)) attemptEnd.exhaustedCalls.add(n);
    else attemptEnd.noteUnretried(n, error, pending);
    const isRebuilt = pending.policy.rebuildsError && recorded.kind === "threw";
    const thrown = isRebuilt ? rebuildError(recorded.error, error) : error;
    const { isKeyless = false, state, followsUnknownTry } = failure;
    const isUnknown = state === "unknown" || followsUnknownTry || isKeyless;
    this.noteFailure({ n, isUnknown, isKeyless }, thrown, pending);
    return this.deliverError(thrown, pending.call, recorded.keyNotes);
  }

  private noteFailure(failed: FailedEffect, error: unknown, pending: PendingCall): void {
    this.repeats ??= new RepeatedEffects();
    this.repeats.noteFailure(failed, pending.call);
    this.stepRun.attemptEnd.noteFailure(failed.n, error, pending.call);
  }

  private deliverError(error: unknown, call: EffectCall, keyNotes?: KeyNotes): never {
    deliverKeyNotes(call, keyNotes);
    this.stepRun.attemptEnd.noteDeliveredError(error);
    this.stepRun.replay?.matcher.isGiven(undefined);
    throw error;
  }
}

const toThrown = (error: unknown): EffectOutcome => ({
  kind: "threw",
  error: errorToRecord(error),
});

function deliverKeyNotes(call: EffectCall, keyNotes: KeyNotes): void {
  if (keyNotes !== undefined && "rules" in call) call.rules?.onKeyNotes?.(keyNotes);
}

function describeFailure(failure: CallFailure): Partial<EffectDone> {
  const { keyReport, retryUntil } = failure;
  const errorKind = getErrorKind(failure);
  return {
    ...toUncertaintyFlags(failure),
    ...keyReport,
    ...(failure.isKeyless && { isKeyless: true }),
    ...(errorKind && { errorKind }),
    ...(retryUntil !== undefined && { retryUntil }),
  };
}
