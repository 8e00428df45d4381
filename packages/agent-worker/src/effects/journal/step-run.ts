/**
 * The state of one run of a step: its first execution, or a replay. All parts of the journal share
 * it. Parts that most runs never need are created on first use.
 *
 * This class also ends the run when the step must wait, run again or stop for an operator. Those
 * methods tell the step runner why (`ports.halt`), and never resolve, so that none of the step's
 * code continues.
 *
 * The calls inside a chat agent's tool have a StepRunState of their own, with only their records. It
 * shares the log, the numbering of calls and results, and the abort with the step's own (`root`).
 */

import {
  type CommandResult,
  type Dispatch,
  limits,
  type Outage,
  TriadError,
} from "@triad/protocol";
import { isInputNote } from "@triad/protocol/internal";
import type { RecordedEffect, SoughtEffect } from "../../core/index.ts";
import { ASK_AGAIN, type EffectCall } from "../call.ts";
import { readInput } from "../input/call-input.ts";
import { DECISIONS_NOTE } from "../match/operator-answers.ts";
import { Replay } from "../match/replay.ts";
import { describeUnreachedCalls } from "../match/replay-messages.ts";
import { isStop, type Stop, toStopQuestion } from "../match/stop-question.ts";
import { OpenWaits } from "../order/open-waits.ts";
import { never, OpenCalls, Phase } from "../order/phase.ts";
import { DeliveredResults, ResultQueue } from "../order/result-queue.ts";
import { StepActivity } from "../order/step-activity.ts";
import { AttemptEnd } from "../retry/attempt-end.ts";
import { CallRetries } from "../retry/call-retries.ts";
import { listRecords } from "../stored.ts";
import { callTimer } from "../timeouts/call-timeouts.ts";
import { UndoWork } from "../undo/undo-work.ts";
import { checkCount } from "./effect-count.ts";
import { EffectLog, type Intent, type PendingCall, type RecordRef } from "./effect-log.ts";
import { createOutcome, toRefusalError } from "./effect-outcome.ts";
import { HandOver, type OpenTry } from "./hand-over.ts";
import { type HeldFailure, HeldFailures } from "./held-failures.ts";
import { InputNotes } from "./input-notes.ts";
import type { JournalPorts } from "./ports.ts";

/** A recorded tool whose code runs. */
export interface ParentCall {
  /** The state of the step itself, even for a tool inside another tool. */
  readonly root: StepRunState;
  readonly n: number;
  /** The tool has failed before, and this is a retry. */
  readonly isRetry: boolean;
}

export class StepRunState {
  /** How many results the step's code has got. */
  deliveredResults = 0;
  readonly dispatch: Dispatch;
  readonly ports: JournalPorts;
  /** Marks the async context in which the code of a call runs (running-call.ts). */
  readonly journal: object;
  readonly parent: ParentCall | undefined;
  readonly root: StepRunState;
  readonly phase: Phase;
  readonly log: EffectLog;
  readonly queue: ResultQueue;
  readonly delivered: DeliveredResults;
  readonly activity: StepActivity;
  readonly attemptEnd: AttemptEnd = new AttemptEnd();
  readonly openCalls: OpenCalls = new OpenCalls();
  readonly innerRuns: StepRunState[] = [];
  /** The calls whose code runs, the oldest first. */
  readonly runningCalls: Set<EffectCall> = new Set();
  /** The record numbers of the calls of subagents, from this run and earlier ones. */
  readonly agentCalls: Set<number>;
  /** The highest record number of earlier runs. */
  readonly lastRecordedNumber: number;
  /** Set if the step runs only to undo what it did. */
  readonly undoing: UndoWork | undefined;
  /** Undefined in a run that has no records to match. */
  replay: Replay | undefined;
  /** The highest `seq` among the outcomes of this scope's calls. */
  seqMax = 0;
  /** Set while the step is suspended, and its code stands exactly where a replay would halt. */
  isIdleSinceSuspension = false;
  /** From the latest dispatch, because subagents may call patches while the step is suspended. */
  patches: Dispatch["patches"];
  /** See `freezeRun`. */
  isFrozen = false;
  /** Runs just before `release` rejects the open calls. */
  onRelease: (() => void) | undefined;
  heldFailures: HeldFailures | undefined;
  waitsSoFar: OpenWaits | undefined;
  inputNotesSoFar: InputNotes | undefined;
  handOverSoFar: HandOver | undefined;
  private retriesSoFar: CallRetries | undefined;
  private readonly recordsByParent: ReadonlyMap<number | undefined, readonly RecordedEffect[]>;
  private readonly openTries: Map<number, OpenTry>;
  private lastNumber: number;

  constructor(dispatch: Dispatch, ports: JournalPorts, journal: object, parent?: ParentCall) {
    const { root } = parent ?? {};
    const hasRecords = (dispatch.effects?.length ?? 0) + (dispatch.openEffects?.length ?? 0) > 0;
    const stepRecords = root === undefined && hasRecords ? listRecords(dispatch) : [];
    this.dispatch = dispatch;
    this.patches = dispatch.patches;
    this.ports = ports;
    this.journal = journal;
    this.parent = parent;
    this.root = root ?? this;
    this.phase = new Phase(root?.phase);
    this.log = root?.log ?? new EffectLog(dispatch, ports);
    this.delivered = root?.delivered ?? new DeliveredResults(dispatch);
    this.openTries = root?.openTries ?? new Map();
    this.recordsByParent = root?.recordsByParent ?? Map.groupBy(stepRecords, (one) => one.parent);
    this.lastRecordedNumber =
      root?.lastRecordedNumber ??
      Math.max(dispatch.undos?.last ?? 0, ...stepRecords.map(({ n }) => n));
    this.lastNumber = this.lastRecordedNumber;
    this.undoing =
      dispatch.undoes === true ? new UndoWork(dispatch, ports.keylessNames) : undefined;
    if (this.recordsByParent.has(parent?.n) || this.undoing !== undefined) this.requireReplay();

    const records = this.replay?.records ?? [];
    this.agentCalls = new Set(records.flatMap(({ n, call }) => (call === undefined ? [] : [n])));
    this.activity = new StepActivity(() => this.queue.isDelivering);
    this.queue = new ResultQueue(records, (isNew) => {
      this.deliveredResults++;
      this.activity.noteActivity();
      ports.onResult?.();
      ports.onProgress?.(isNew ? "new" : "recorded");
    });
    // No result may wait for the question about a second approval, because a replay does not reach
    // it once the approved try has a result.
    for (const { n, name } of records) if (name === ASK_AGAIN) this.queue.noteReached(n);
  }

  /** A change of the agent's `input` schema can also stop a run that has no records. */
  requireReplay(): Replay {
    if (this.replay !== undefined) return this.replay;
    const { parent } = this;
    const records = this.recordsByParent.get(parent?.n)?.filter((one) => !isInputNote(one)) ?? [];
    const scope = parent === undefined ? "answer" : parent.isRetry ? "retriedTool" : "tool";
    this.replay = new Replay(this.dispatch, records, this.ports, scope, (body) =>
      this.log.loadBody(body),
    );
    return this.replay;
  }

  get waits(): OpenWaits {
    this.waitsSoFar ??= new OpenWaits(
      this.activity,
      () => void this.suspend(),
      () => !this.phase.isOver && this.replay?.expectsOpenWait() === true,
    );
    return this.waitsSoFar;
  }

  get inputNotes(): InputNotes {
    const { root } = this;
    root.inputNotesSoFar ??= new InputNotes(root, root.recordsByParent.get(undefined) ?? []);
    return root.inputNotesSoFar;
  }

  get handOver(): HandOver {
    const { root } = this;
    root.handOverSoFar ??= new HandOver(root.phase, root.ports.pauses, root.openTries);
    return root.handOverSoFar;
  }

  get retries(): CallRetries {
    this.retriesSoFar ??= new CallRetries(this.ports.failedReads);
    return this.retriesSoFar;
  }

  /** Whether a hand-over keeps this call from starting. A note calls nothing, so it is never held. */
  isHeld({ parent, policy }: PendingCall): boolean {
    return policy.kind.work !== "note" && this.root.handOverSoFar?.holds(parent) === true;
  }

  /** Gives a new call the next number. */
  allocateRecord({ name, inputDigest }: SoughtEffect): RecordRef {
    return { n: ++this.root.lastNumber, name, inputDigest };
  }

  /** The step is not idle, and does not move to another worker, until `closeTry`. */
  openTry(n: number, { parent, policy }: PendingCall, releaseSlot?: () => void): void {
    const { onDoubt, approval } = policy.onUnknown;
    const mustFinish = onDoubt === "ask" || (approval !== "none" && approval !== "allTries");
    const parentTimer = parent === undefined ? undefined : callTimer.getStore();
    this.activity.beginCall();
    this.openTries.set(n, { parent, parentTimer, releaseSlot, mustFinish });
  }

  closeTry(n: number): void {
    this.openTries.get(n)?.releaseSlot?.();
    this.openTries.delete(n);
    this.activity.endCall();
  }

  noteSuccess(pending: PendingCall): void {
    // The failures of reads are remembered beyond this run.
    const isRead = pending.policy.retry?.defaultsOf === "read";
    (isRead ? this.retries : this.retriesSoFar)?.noteSuccess(pending);
  }

  notePosition(n: number, seq: number, isReplayed: boolean): void {
    this.seqMax = Math.max(this.seqMax, seq);
    this.replay?.positions.add(n, seq, isReplayed);
  }

  holdFailure(failure: HeldFailure): void {
    this.heldFailures ??= new HeldFailures(this.log);
    this.heldFailures.hold(failure);
  }

  /** Resolves when nothing else of the step runs. All calls that wait here are asked about together. */
  async untilIdleToAsk(): Promise<void> {
    if (this.undoing !== undefined) return this.activity.untilIdle("unknownOutcome");
    this.activity.ignoreBackoffs();
    await this.activity.untilIdleTogether("unknownOutcome");
    // A dry run may have begun meanwhile. If it wrote to the log, the next run would get a new
    // dispatch, and begin the same dry run again.
    if (this.hasMismatch) return this.exitOnMismatch();
  }

  /**
   * Resolves when the intent to make a call, and all earlier outcomes, are in the log. Returns the
   * cluster's reply, or undefined if the step now waits for a person.
   */
  async recordIntent(intent: Intent): Promise<CommandResult | undefined> {
    const { phase, log } = this;
    const { ref, pending, after = this.delivered.lastSeq, keepsRunning } = intent;
    const isSubagent = pending.call.kind === "agent";
    phase.throwIfAborted();
    if (log.broken !== undefined) throw log.broken;
    if (isSubagent) this.agentCalls.add(ref.n);
    if (ref.n > limits.EFFECTS_MAX)
      checkCount(ref.n - this.inputNotes.count, this.dispatch, this.delivered);

    // The cluster needs the open questions only if this intent can suspend the step.
    const asks = keepsRunning || isSubagent ? [] : (this.waitsSoFar?.asks ?? []);
    const proposal = log.proposeCall({ ...intent, after }, asks);
    const [reply] = await phase.unlessAborted(Promise.all([proposal, log.allRecorded]));
    if (log.broken !== undefined) throw log.broken;
    log.isBudgetSpent ||= reply.isBudgetSpent === true;
    if (reply.outcome === "refused") throw log.break(toRefusalError(reply));
    if (reply.effect?.parked === true) this.ports.halt("parked");
    else if (reply.outcome === "ok" || reply.outcome === "duplicate") return reply;
    // The step belongs to another worker now, or its task has ended. But while a person is asked,
    // the cluster may only have suspended the step, and that reply may have been lost.
    else if (phase.gate === undefined && phase.is !== "suspended")
      throw new TriadError(
        "TRIAD_CANCELLED",
        "the cluster ended the step before an effect was called",
      );
    phase.end("suspended");
    return undefined;
  }

  /** Like `recordIntent`, but the step's other calls wait meanwhile, and for ever if it is suspended. */
  recordIntentAlone(intent: Intent): Promise<CommandResult | undefined> {
    return this.phase.holdCodeDuring(async () => {
      await this.phase.unlessAborted(this.log.allRecorded);
      return this.recordIntent(intent);
    });
  }

  /** Records the parsed input and the decisions of operators, so that both survive a deployment. */
  recordDecisions(): void {
    this.root.inputNotesSoFar?.flush();
    if (this.replay === undefined) return;
    this.replay.guard?.dismissAnsweredWrites();

    // At the limit of effects, the decisions stay unrecorded. It is better to stop again than to fail.
    while (this.lastNumber + 1 < limits.EFFECTS_MAX) {
      const decisions = this.replay.answers.takeUnrecorded();
      if (decisions.length === 0) return;
      const call: EffectCall = { kind: "note", name: DECISIONS_NOTE, input: null };
      const input = readInput(call, this.ports.begin);
      this.log.recordNote(
        this.allocateRecord(input.sought),
        { call, input },
        createOutcome(call, decisions),
      );
    }
  }

  /** Notes that the code has run. If the step is suspended, something outside the log has woken it. */
  noteActivity(): void {
    this.isIdleSinceSuspension = false;
  }

  /** The step's code has returned. Stays pending while a person is asked, because its result does not count then. */
  async closeAfterReturn(isHandoff: boolean): Promise<void> {
    const { phase, replay } = this;
    if (phase.gate !== undefined) await phase.gate;
    // If the step finished here, a held call that its code has not awaited would never be made.
    if (this.handOverSoFar?.hasHeldCalls) await this.handOver.hold(undefined);
    if (replay?.loading !== undefined) await replay.loading;
    replay?.checkReturn(isHandoff);
    if (this.hasMismatch) return this.exitOnMismatch();

    this.recordDecisions();
    this.heldFailures?.record();
    phase.end("returned");
    await this.queue.end();
    const warning = replay && describeUnreachedCalls(replay.matcher.left);
    if (warning !== undefined && this.undoing === undefined) this.ports.warn(warning);
  }

  /** Call this if the run will never continue. Once no call is running, it rejects the open calls. */
  async release(): Promise<void> {
    if (this.isFrozen) return;
    // The calls that a hand-over has held never end.
    if (!this.handOverSoFar?.hasLeft) await this.activity.untilNoCalls();
    this.onRelease?.();
    this.openCalls.release();
  }

  /** Frees the worker. The cluster runs the step again when a wait has ended. */
  async suspend(outage?: Outage): Promise<never> {
    if (this.phase.isOver) return never();
    if (outage === undefined) this.replay?.check();
    if (this.hasMismatch) return this.exitOnMismatch();

    const wakeInMs = this.activity.getBackoffLeftMs();
    this.recordDecisions();
    this.haltCode();
    this.isIdleSinceSuspension = outage === undefined && wakeInMs === undefined;
    await this.log.allRecorded;
    this.ports.halt("waits", this.waits.asks, outage, wakeInMs);
    return never();
  }

  /** Replays the step once its running calls have ended, so that the replay can ask a person. */
  async restart(): Promise<never> {
    this.haltCode();
    await this.endCalls();
    await this.log.allRecorded;
    this.ports.halt("replay");
    return never();
  }

  /** Whether the code was found not to match its records, so that it must not continue. */
  get hasMismatch(): boolean {
    return this.replay?.changedCalls.mismatch !== undefined && !this.phase.isAborted;
  }

  /** Waits for the running calls. Then the code runs again, or the step stops and asks an operator. */
  async exitOnMismatch(): Promise<never> {
    const mismatch = this.replay?.changedCalls.mismatch;
    if (this.phase.isOver || mismatch === undefined) return never();

    if (mismatch !== "rerun") this.recordDecisions();
    this.haltCode();
    await this.endCalls();
    await this.log.allRecorded;

    if (mismatch === "rerun") {
      // After a write to the log, the code needs a new dispatch with those records. "replay" does not
      // count this run as lost, so it requires a new record, which prevents an endless loop.
      if (this.lastNumber > this.lastRecordedNumber) this.ports.halt("replay");
      else this.ports.halt(this.log.hasWritten ? "again" : "rerun");
      return never();
    }

    // The step's open questions stay, also those that this code does not reach.
    const { openEffects = [] } = this.dispatch;
    const open = openEffects.filter((one) => one.isOpen && !one.call && !isStop(one));
    const asks = [...open.map(({ n }) => n), ...this.waits.asks, await this.askOperator(mismatch)];
    this.ports.halt("waits", [...new Set(asks)]);
    return never();
  }

  /** Returns the number of the question. If it is open already, nobody is asked again. */
  private async askOperator(stop: Stop): Promise<number> {
    const call = toStopQuestion(stop);
    const input = readInput(call, this.ports.begin);
    const { stops } = this.requireReplay().answers;
    const open = stops.find(({ isOpen, like }) => isOpen && like === input.sought.like);
    if (open !== undefined) return open.n;

    const ref = this.allocateRecord(input.sought);
    await this.log.propose(ref, { call, input }, { more: true, after: 0 });
    return ref.n;
  }

  /** From now on, the step's code gets no results. */
  haltCode(): void {
    this.phase.end("suspended");
    this.heldFailures?.record();
  }

  /**
   * Resolves when all running calls have ended, and have given their results to the log. A result
   * that still waited for its delivery would be lost, and the replay would repeat its call.
   */
  async endCalls(): Promise<void> {
    await this.queue.end();
    await this.activity.untilNoCalls();
    await this.queue.end();
  }
}
