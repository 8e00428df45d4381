/**
 * The effects of one start of a step. Each call is logged before it is made, and its outcome
 * afterwards. A replay gets the recorded outcome, and nothing is called (docs/effects.md).
 * core/effects finds the record of a call.
 *
 * - J1: `invoke` runs only after the intent and all earlier outcomes are in the log. An outcome and
 *   the next intent are sent together.
 * - J2: A call that was cut off by the end of the step may have happened. It stays in doubt.
 * - J3: A person is asked whether a call was made only when nothing else of the step is running.
 *   From then on, none of the agent's code runs.
 * - J4: Questions, sleeps and calls of agents need no worker, and the cluster records their
 *   outcomes. When the step has nothing else to do, it is suspended. The replay gets the outcomes,
 *   or the same code does if its thread has kept it (steps/kept-steps.ts).
 * - J5: All results are delivered one at a time, recorded or new (result-queue.ts). The log has the
 *   order.
 * - J6: If a call's service is away, the code does not get that failure. The step is suspended as
 *   in J4, and the replay makes the call again.
 * - J7: One approval allows one try. An approved call that was cut off fails with an unknown outcome.
 *   Before it is made again, a person must approve again.
 */

import {
  type CommandResult,
  type Dispatch,
  type EffectOutcome,
  type Outage,
  type StoredBody,
  TriadError,
} from "@triad/protocol";
import { textToValue } from "../authoring/results/stored-value.ts";
import { EffectMatcher, type RecordedEffect, type SoughtEffect } from "../core/index.ts";
import { AttachedFiles } from "./attached-files.ts";
import { AttemptEnd, isCalledAgain } from "./attempt-end.ts";
import { markPrivate } from "./call-marks.ts";
import { DeliveredResults, type Delivery } from "./delivered-results.ts";
import { doubtQuestion, finalNote, leftOutNote } from "./doubt-question.ts";
import {
  ALREADY_BEGUN,
  ASK_AGAIN,
  checkCall,
  createEffectKey,
  type EffectCall,
  getCallKind,
  type JournalPorts,
  never,
  type StepJournal,
} from "./effect-call.ts";
import { checkCount } from "./effect-count.ts";
import { markSettled, type ReadInput, readInput } from "./effect-input.ts";
import { EffectLog, type Place } from "./effect-log.ts";
import {
  createOutcome,
  JournalRoom,
  readUsage,
  toRefusalError,
  wasMade,
} from "./effect-outcome.ts";
import { enclosingTool, noteDoubtInTool } from "./enclosing-tool.ts";
import { checkWords } from "./garbled-words.ts";
import { HeldFailures } from "./held-failures.ts";
import { type Ended, invokeCall, type Returned, type Threw } from "./invocation.ts";
import { OpenWaits } from "./open-waits.ts";
import { Phase } from "./phase.ts";
import { ResultQueue } from "./result-queue.ts";
import { endOfSleep } from "./sleep-end.ts";
import { StepActivity } from "./step-activity.ts";
import { errorToRecord, rebuildError, recordToError } from "./thrown-error.ts";
import { classifyRecord, OutcomeUnknown } from "./uncertain-outcome.ts";
import { UndoWork } from "./undo-work.ts";

type Invoke = (key: string) => unknown;
type Returns = Extract<EffectOutcome, { kind: "returned" }>;

export class EffectJournal implements StepJournal {
  readonly delivered: DeliveredResults;
  readonly files: AttachedFiles = new AttachedFiles();
  private readonly phase = new Phase();
  private readonly dispatch: Dispatch;
  private readonly ports: JournalPorts;
  private readonly matcher: EffectMatcher;
  readonly log: EffectLog;
  private readonly end = new AttemptEnd();
  private readonly queue: ResultQueue;
  private readonly activity: StepActivity;
  private readonly held: HeldFailures;
  private readonly waits: OpenWaits;
  /** Set while the step is suspended, and its code stands where a replay would come to stand. */
  private isAtRest = false;
  /** A tool with a time limit has called an agent. Its clock would run on in a kept step. */
  private hasTimedWait = false;
  /** The highest effect number of earlier starts. */
  private readonly recorded: number;
  private last: number;
  /** Numbers of the calls of agents, in all starts. */
  private readonly agentCalls: Set<number>;
  private readonly calls = new Set<EffectCall>();
  /** Numbers of calls of agents whose tasks failed. */
  private readonly failedTasks = new Set<number>();
  /** Recorded failures that the code has not got yet. */
  private readonly undelivered = new Set<number>();
  /** Numbers of the questions and sleeps that this start has reached. */
  private readonly asks: number[] = [];
  /** Set if the step starts only to undo what it did. */
  private readonly undoing: UndoWork | undefined;

  constructor(dispatch: Dispatch, ports: JournalPorts) {
    const { effects = [], openEffects = [] } = dispatch;
    this.dispatch = dispatch;
    this.delivered = new DeliveredResults(dispatch);
    this.ports = ports;
    if (dispatch.undoes === true) this.undoing = new UndoWork(dispatch);
    const records = [
      ...effects.map(
        this.undoing === undefined ? classifyRecord : ({ again: _, ...entry }) => entry,
      ),
      ...openEffects,
    ];
    this.matcher = new EffectMatcher(records);
    this.queue = new ResultQueue(records, () => this.activity.moved());
    // Once the approved try has a result, no start reaches such a question again.
    for (const { n, name } of records) if (name === ASK_AGAIN) this.queue.made(n);
    this.activity = new StepActivity(() => this.queue.isDelivering);
    this.recorded = Math.max(dispatch.undos?.last ?? 0, ...records.map(({ n }) => n));
    this.last = this.recorded;
    this.agentCalls = new Set(records.flatMap(({ n, call }) => (call === undefined ? [] : [n])));
    this.log = new EffectLog(dispatch, ports.recorder, new JournalRoom(effects));
    this.held = new HeldFailures(this.log);
    this.waits = new OpenWaits(this.activity, () => void this.giveWorkerBack());
  }

  /** Whether the suspended step is worth keeping. After a single call, one replay is cheaper. */
  get canBeKept(): boolean {
    const hasReplayedAll = this.undoing !== undefined || this.matcher.left.length === 0;
    const isWide = this.waits.hasCalls && this.agentCalls.size > 1;
    return this.isAtRest && isWide && hasReplayedAll && !this.hasTimedWait && !this.broken;
  }

  /** Gives a kept step the new answers. Returns false if it must be replayed instead. */
  resume(next: Dispatch): boolean {
    if (!this.isAtRest || this.phase.is !== "suspended" || !this.waits.canDeliver(next))
      return false;
    this.isAtRest = false;
    this.phase.resume();
    this.delivered.resume(next.start);
    this.waits.deliver(next.effects ?? []);
    return true;
  }

  /** The code has moved. If the step is suspended, it was woken by something that no log has. */
  noteMove(): void {
    this.isAtRest = false;
  }

  get broken(): TriadError | undefined {
    return this.log.broken;
  }

  /** Explains why another attempt could only repeat this one, if that is so. */
  standstill(thrown: unknown): string | undefined {
    return this.end.standstill(thrown);
  }

  /** The recorded calls of the step that this start has not reached yet. */
  get unreached(): readonly Pick<RecordedEffect, "name" | "like">[] {
    return this.matcher.left;
  }

  /** Name of the oldest call that is still running. */
  get underWay(): string | undefined {
    const [first] = this.calls;
    return first?.name;
  }

  /**
   * The cluster is being told that the step waits for a person. From now on, the step's code must
   * not notice how this start ends.
   */
  get isAsking(): boolean {
    return this.phase.gate !== undefined;
  }

  /** The step was ended from outside. Calls that wait here are rejected. */
  abort(reason: unknown): void {
    this.phase.abort(reason);
  }

  /** @param undoing null for the effects of the undo itself */
  async run(
    call: EffectCall,
    invoke: Invoke,
    undoing: UndoWork | null = this.undoing ?? null,
  ): Promise<unknown> {
    this.noteMove();
    checkCall(this, call);
    const input = readInput(call, this.ports.begin);
    if (this.phase.isOver) return never();
    this.end.wentOn(call);
    this.held.record();
    if (this.isAsking) await this.phase.gate;
    if (this.phase.isOver) return never();
    const { sought } = input;
    let found = this.matcher.find(sought);
    if (found === "unsure") {
      await this.activity.wait("decide");
      if (this.phase.isOver) return never();
      found = this.matcher.decide(sought);
    }
    this.activity.moved();
    if (undoing?.isLeftOut(call, invoke, found) === true) return never();
    if (found === "unsure") {
      // It does no harm to read or to wait twice, so nobody is asked.
      if (call.readOnly === true || call.signal !== undefined)
        return this.begin(call, input, invoke);
      if (!sought.isWorded) return this.askWhetherDone(call, input, this.matcher.left);
      return this.begin(call, markSettled(input), invoke);
    }
    if (found !== "new") this.queue.made(found.n);
    if (found === "new") {
      const warning = checkWords(call, this.dispatch, this.end.hasCalled || this.recorded > 0);
      if (warning !== undefined) this.ports.warn(warning);
      return this.begin(call, input, invoke);
    }
    const { outcome } = found;
    if (outcome !== undefined && this.undoing !== undefined)
      return this.replay(found, outcome, call);
    if (outcome === undefined || isCalledAgain(found, this.dispatch.attempt))
      return this.beginAgain(call, input, invoke, found);
    if (wasMade(outcome) && found.attempt < this.dispatch.attempt) {
      const later = this.matcher.find(sought);
      if (typeof later === "string") return this.askWhetherDone(call, input, [found]);
      this.queue.made(later.n);
      return later.outcome === undefined
        ? this.begin(call, input, invoke, later)
        : this.replay(later, later.outcome, call);
    }
    return this.replay(found, outcome, call);
  }

  endTool(toolCall: string, readOutcome: () => EffectOutcome): void {
    this.noteMove();
    if (this.undoing === undefined && !this.phase.isOver)
      this.log.recordToolEnd(toolCall, readOutcome);
  }

  /**
   * Undoes what the step did, for a start that does nothing else.
   * @param code the end of its replay
   */
  async undo(code: unknown, timeoutMs: number): Promise<void> {
    await this.undoing?.replayed(code, timeoutMs);
    await this.activity.wait("ask");
    await this.undoing?.undoAll((call, invoke) => this.run(call, invoke, null), timeoutMs);
  }

  /**
   * Records a value that the step itself made, before any call that may depend on it. `make` gets
   * the `seq` of the last result that the code got.
   */
  note<T>(
    name: string,
    make: (after: number) => T,
    about: Pick<EffectCall, "kind" | "id"> = { kind: "note" },
  ): T {
    this.noteMove();
    const call = { ...about, name, input: null, onDoubt: "sameKey" } as const;
    const input = readInput(call, this.ports.begin);
    const found = this.matcher.find(input.sought);
    if (typeof found !== "string") this.queue.made(found.n);
    if (typeof found !== "string" && found.outcome?.kind === "returned")
      return textToValue(found.outcome.value) as T;
    const place = typeof found === "string" ? this.newPlace(input.sought) : found;
    const value = make(this.delivered.lastSeq);
    // The next call waits for both records (J1).
    void this.log.propose(place, call, input);
    this.log.record(place.n, createOutcome({ name }, value), 0);
    return value;
  }

  /**
   * The step's code has returned. Stays pending while a person is being asked, because the returned
   * result does not count then.
   */
  async returned(): Promise<void> {
    if (this.isAsking) await this.phase.gate;
    this.held.record();
    this.phase.end("returned");
    await this.queue.end();
    const note = leftOutNote(this.matcher.left);
    if (note !== undefined && this.undoing === undefined) this.ports.warn(note);
  }

  /** The step's code has thrown. Waits for pending calls and starts no new ones. */
  async threw(): Promise<void> {
    if (this.isAsking) await this.phase.gate;
    // The next attempt calls again what had failed, even if this one never got the failure.
    for (const n of this.undelivered) this.end.failedLate(n);
    this.phase.end("threw");
    await this.queue.end();
    await this.activity.untilNoCalls();
    await this.queue.end();
  }

  /** Numbers of the effects that ended the attempt. */
  endedBy(thrown: unknown): readonly number[] {
    for (const [n, undo] of this.end.finalOnes(thrown)) this.ports.warn(finalNote(n, undo));
    const places = this.end.endedBy(thrown);
    this.held.record(places);
    return places.filter((n) => !this.held.has(n));
  }

  /**
   * The called agent had its own attempts. Another attempt of this step would open a new task,
   * which repeats what the failed one had done.
   */
  isFinal(again: readonly number[]): boolean {
    return again.some((n) => this.failedTasks.has(n));
  }

  private newPlace({ name, inputDigest }: SoughtEffect): Place {
    return { n: ++this.last, name, inputDigest };
  }

  private async replay(
    record: RecordedEffect,
    outcome: EffectOutcome,
    call: EffectCall,
  ): Promise<unknown> {
    const { n } = record;
    this.log.noteRecord(record, call);
    const isFailure = outcome.kind === "threw" && !wasMade(outcome);
    if (isFailure) this.undelivered.add(n);
    const loading =
      outcome.kind === "returned" && outcome.body !== undefined
        ? this.readStored(outcome.body)
        : undefined;
    await this.queue.wait(n, false, loading);
    if (this.phase.isOver) return never();
    this.undelivered.delete(n);
    this.delivered.deliver(record, call);
    if (outcome.kind === "threw") {
      const error = recordToError(outcome.error);
      if (record.doubt) noteDoubtInTool(call);
      if (isFailure) this.end.failed(n, error, call);
      if (call.order !== undefined && outcome.error.code === "TRIAD_CALL_FAILED")
        this.failedTasks.add(n);
      return this.deliverError(error);
    }
    const stored = await loading;
    this.matcher.isGiven(undefined);
    return this.deliverResult(n, record.seq ?? 0, call, outcome, stored);
  }

  /**
   * A new result is read from its record too, so that the code gets the same value as in a replay.
   */
  private deliverResult(
    n: number,
    seq: number,
    call: EffectCall,
    { value, facts, files, isPrivate, modelOutput }: Returns,
    stored?: string,
  ): unknown {
    this.end.deliversResult(n, call);
    if (facts !== undefined) call.facts?.keep(facts);
    if (files !== undefined) this.files.add(files, call.kind === "note");
    if (modelOutput !== undefined) call.modelOutput?.restore(modelOutput);
    if (isPrivate === true) markPrivate();
    const result =
      call.order === undefined
        ? textToValue(stored ?? value)
        : { output: stored, ...(JSON.parse(value) as object) };
    this.undoing?.deliver(n, seq, result);
    return result;
  }

  private deliverError(error: unknown): never {
    this.end.deliversError(error);
    this.matcher.isGiven(undefined);
    throw error;
  }

  /**
   * If a stored result can't be loaded, the journal breaks. The agent's code must not see this as a
   * failure of the call.
   */
  private async readStored(body: StoredBody): Promise<string> {
    try {
      return await this.ports.readBody(body);
    } catch (error) {
      throw this.log.break(
        error instanceof TriadError
          ? error
          : new TriadError("TRIAD_BODY_UNAVAILABLE", String(error)),
      );
    }
  }

  /** Follows J7. */
  private async beginAgain(
    call: EffectCall,
    input: ReadInput,
    invoke: Invoke,
    found: RecordedEffect,
  ): Promise<unknown> {
    const { n, seq, outcome, doubt, question, isUndoneElsewhere } = found;
    // If there was a question, a person has said that the call must be made.
    if (call.approveAgain === undefined || question !== undefined)
      return this.begin(call, input, invoke, found);
    // A call that `once` had prevented has not begun.
    const wasPrevented = isUndoneElsewhere === true && doubt !== true;
    if (outcome === undefined && !wasPrevented) return this.begin(call, input, throwCutOff, found);
    this.log.noteRecord({ n }, call);
    if (doubt) await call.approveAgain(`${n} ${seq}`);
    return this.begin(call, input, invoke, found);
  }

  /** @param found what an earlier start recorded about the call */
  private async begin(
    call: EffectCall,
    input: ReadInput,
    invoke: Invoke,
    found?: RecordedEffect,
  ): Promise<unknown> {
    if (getCallKind(call).endedBy !== "worker")
      return this.leave(found ?? this.newPlace(input.sought), call, input, found);
    const asks = found !== undefined && found.outcome === undefined && call.onDoubt === "ask";
    if (asks) await this.activity.wait("doubt");
    if (this.phase.isOver) return never();
    // Before the intent, so that a crash leaves no doubt about a call that only waited.
    const free =
      call.place === undefined
        ? () => undefined
        : await this.activity.during(this.phase.placeOf(call.place));
    if (free === undefined) return never();
    const place = found ?? this.newPlace(input.sought);
    this.log.noteRecord({ n: place.n }, call);
    let ended: Ended | undefined;
    this.activity.enter();
    try {
      const intent = asks
        ? await this.intendAlone(place, call, input)
        : await this.intend(place, call, input);
      if (found !== undefined) call.onRepeat?.();
      if (intent !== undefined)
        ended = await this.invoke(call, () => invoke(this.chooseKey(place.n, intent)));
    } finally {
      free();
      this.activity.leave();
    }
    if (ended === undefined) return never();
    if (this.phase.is === "returned")
      this.ports.warn(
        `"${call.name}" ended after the step had returned, so the code after it did not run; await every call`,
      );
    await this.queue.wait(place.n, true);
    if (!("error" in ended)) return this.succeeded(place.n, ended, call);
    const outage = canWaitForService(call, ended)
      ? this.ports.outages?.findOutage(ended.lastError ?? ended.error)
      : undefined;
    return outage === undefined
      ? this.failed(place.n, ended, call)
      : this.waitForService(place.n, ended, call, outage);
  }

  /** Follows J6. */
  private async waitForService(
    n: number,
    { error, serviceMs, isInDoubt }: Threw,
    call: EffectCall,
    outage: Outage,
  ): Promise<never> {
    // Only a record in doubt is found again if the next start's prompt has another time in it.
    const doubt = isInDoubt || getCallKind(call).work === "model" ? { doubt: true as const } : {};
    const fields = { ...this.delivered.next(), ...doubt, again: true as const };
    this.log.record(n, { kind: "threw", error: errorToRecord(error) }, serviceMs, fields, call);
    await this.activity.wait("outage");
    return this.giveWorkerBack(outage);
  }

  /** @throws Error, as the call's failure, if `once` forbids it */
  private chooseKey(n: number, { effect, equalCall }: CommandResult): string {
    if (equalCall?.isDuplicate === true)
      throw Object.assign(new Error(ALREADY_BEGUN), { mayRetry: true });
    return equalCall?.key ?? createEffectKey(this.dispatch, n, effect?.round ?? 0);
  }

  private succeeded(n: number, { value, marks, serviceMs }: Returned, call: EffectCall): unknown {
    const outcome = createOutcome(call, value, marks);
    const delivery = this.nextDelivery(call);
    const usage = getCallKind(call).work === "model" ? readUsage(value) : {};
    const reached = this.ports.outages?.waitMs && marks?.reached ? { reached: marks.reached } : {};
    const { failedModels, invalidCalls } = marks ?? {};
    // A result that can't be stored is recorded as a failure, but the call was made.
    this.log.record(
      n,
      outcome,
      serviceMs,
      {
        ...usage,
        ...delivery,
        ...reached,
        ...(failedModels && { failedModels }),
        ...(invalidCalls && { invalidCalls }),
        ...(outcome.kind === "threw" ? { doubt: true } : {}),
      },
      call,
    );
    if (this.phase.isOver) return never();
    if (outcome.kind === "threw") return this.deliverError(recordToError(outcome.error));
    if (n <= this.recorded) this.matcher.isGiven(n);
    return this.deliverResult(n, delivery.seq, call, outcome);
  }

  private nextDelivery(call: EffectCall): Required<Delivery> {
    const delivery = this.delivered.next();
    if (!this.phase.isOver) this.delivered.deliver(delivery, call);
    return delivery;
  }

  /** Waits without a worker (J4). */
  private async leave(
    place: Place,
    call: EffectCall,
    input: ReadInput,
    found: RecordedEffect | undefined,
  ): Promise<unknown> {
    const isTask = getCallKind(call).endedBy === "task";
    this.log.noteRecord(place, call);
    if (found?.isOpen !== true) {
      this.activity.enter();
      try {
        await this.intend(place, call, input, !isTask);
      } finally {
        this.activity.leave();
      }
    }
    if (isTask) {
      this.hasTimedWait ||= enclosingTool.getStore()?.hasTimeLimit === true;
      const answer = await this.waits.awaitAnswer(place.n);
      return this.replay(answer, answer.outcome, call);
    }
    this.asks.push(place.n);
    await this.waits.awaitQuestion(place.n, endOfSleep(call, found?.until));
    this.noteMove();
    if (this.phase.isOver) return never();
    await this.queue.wait(place.n, true);
    return this.succeeded(place.n, { value: undefined, serviceMs: 0 }, call);
  }

  private async giveWorkerBack(outage?: Outage): Promise<never> {
    if (this.phase.isOver) return never();
    this.phase.end("suspended");
    this.isAtRest = outage === undefined;
    this.held.record();
    await Promise.all(this.log.unrecorded);
    this.ports.halt("waits", this.asks, outage);
    return never();
  }

  private async invoke(call: EffectCall, invoke: () => unknown): Promise<Ended> {
    this.calls.add(call);
    this.end.hasCalled = true;
    try {
      return await invokeCall(call, invoke, {
        journal: this,
        nowMs: () => this.ports.nowMs(),
        isAborted: () => this.phase.isAborted,
      });
    } finally {
      this.calls.delete(call);
    }
  }

  private failed(
    n: number,
    { error, serviceMs, isInDoubt }: Threw,
    call: EffectCall,
  ): Promise<never> {
    if (isInDoubt && call.onDoubt === "ask") {
      void this.startAgain();
      return never();
    }
    let outcome: EffectOutcome = { kind: "threw", error: errorToRecord(error) };
    if (
      isInDoubt &&
      call.approveAgain !== undefined &&
      call.kind === "effect" &&
      !this.phase.isOver
    ) {
      // J7 inside a tool. If the model repeated the tool, its earlier effects would run twice.
      this.log.record(n, outcome, serviceMs, {
        ...this.delivered.next(),
        doubt: true,
        again: true,
      });
      void this.startAgain();
      return never();
    }
    if (isInDoubt && call.onDoubt === "repeat") {
      // Once the step's code has ended, it can't go on after this failure. The call stays in doubt.
      if (this.phase.isOver) return never();
      this.held.hold({ n, error, serviceMs, delivery: this.nextDelivery(call) });
    } else {
      const more = { ...this.nextDelivery(call), ...(isInDoubt ? { doubt: true as const } : {}) };
      outcome = this.log.record(n, outcome, serviceMs, more, call);
    }
    if (this.phase.isOver) {
      this.end.failedLate(n);
      return never();
    }
    if (isInDoubt) noteDoubtInTool(call);
    const isRebuilt =
      this.ports.throwsRecordedErrors === true && getCallKind(call).work !== "model";
    const thrown =
      isRebuilt && outcome.kind === "threw" ? rebuildError(outcome.error, error) : error;
    this.end.failed(n, thrown, call);
    return this.deliverError(thrown);
  }

  /**
   * The next start finds the effect without an outcome. Its intent then makes the cluster ask a
   * person.
   */
  private async startAgain(): Promise<void> {
    this.phase.end("suspended");
    this.held.record();
    await this.activity.untilNoCalls();
    await Promise.all(this.log.unrecorded);
    this.ports.halt("again");
  }

  /**
   * This call may be one that an earlier start made with another input, and nobody can know. A
   * person is asked, as an effect with its own number.
   */
  private askWhetherDone(
    call: EffectCall,
    input: ReadInput,
    others: readonly RecordedEffect[],
  ): Promise<unknown> {
    const question = doubtQuestion(call.name, input.shown(), others);
    this.ports.warn(
      `a person is asked whether "${call.name}" was already called, because its input has changed; to avoid this, give the call an \`id\``,
    );
    return this.begin({ ...call, onDoubt: "ask", question }, markSettled(input), () => {
      throw new Error("a question was run as a call");
    });
  }

  /**
   * Records the intent of a question while all other calls wait (J3). If the step is parked, they
   * wait for ever.
   */
  private intendAlone(
    place: Place,
    call: EffectCall,
    input: ReadInput,
  ): Promise<CommandResult | undefined> {
    return this.phase.asking(async () => {
      await this.phase.unlessAborted(Promise.all(this.log.unrecorded));
      return this.intend(place, call, input);
    });
  }

  /**
   * Records the intent (J1). Returns the cluster's reply, or
   * undefined if the step waits for a person.
   */
  private async intend(
    place: Place,
    call: EffectCall,
    input: ReadInput,
    more: boolean = false,
  ): Promise<CommandResult | undefined> {
    this.phase.throwIfAborted();
    if (this.log.broken !== undefined) throw this.log.broken;
    if (call.order !== undefined) this.agentCalls.add(place.n);
    checkCount(place.n, this.agentCalls.size, this.dispatch, this.delivered);
    const order = {
      after: this.delivered.lastSeq,
      asks: this.asks,
      // The lookup of `once` has an undo only if the cluster passes one on to it.
      ...(call.undo !== undefined && call.kind !== "note" && { undo: true as const }),
    };
    const intent = this.log.propose(place, call, input, { ...order, ...(more ? { more } : {}) });
    const [result] = await this.phase.unlessAborted(Promise.all([intent, ...this.log.unrecorded]));
    if (this.log.broken !== undefined) throw this.log.broken;
    this.log.isBudgetSpent ||= result.isBudgetSpent === true;
    if (result.outcome === "refused") throw this.log.break(toRefusalError(result));
    if (result.effect?.parked === true) {
      this.ports.halt("parked");
      return this.suspend();
    }
    // The step belongs to another worker now, or its task has ended. This start is over.
    if (result.outcome !== "ok" && result.outcome !== "duplicate") {
      // J3: the answer that it waits for a person may have been lost.
      if (this.isAsking) return this.suspend();
      throw new TriadError(
        "TRIAD_CANCELLED",
        "the cluster ended the step before an effect was called",
      );
    }
    return result;
  }

  private suspend(): undefined {
    this.phase.end("suspended");
  }
}

/** Whether the failed call can be made again without doing anything twice. */
function canWaitForService(call: EffectCall, { isInDoubt }: Threw): boolean {
  if (isInDoubt && call.onDoubt !== "sameKey") return false;
  return getCallKind(call).work === "model" || call.readOnly === true || call.isServerCall === true;
}

function throwCutOff(): never {
  throw new OutcomeUnknown("its step was stopped during the call");
}
