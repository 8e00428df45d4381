/**
 * The base class of a step's `turn` object (turn.ts). It has the parts that need no model: the
 * step's identity, input and facts, its abort signal, the journal of its effects, and methods such
 * as `effect`, `ask`, `sleep`, `now` and `uuid`.
 */

import {
  type Dispatch,
  encodeCanonical,
  type FactsDelta,
  type Json,
  limits,
  type Outage,
  type Requirements,
  spoken,
  type TranscriptEvent,
  TriadError,
} from "@triad/protocol";
import { omitHiddenEvents } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { AgentDefinition } from "../../authoring/define.ts";
import { findRetryProblem } from "../../authoring/retry-options.ts";
import { BAD_TIME_LIMIT, isTimeLimit } from "../../authoring/tool-fields.ts";
import type {
  AnswerSchema,
  AskOptions,
  EffectOptions,
  WaitForOptions,
} from "../../authoring/turn.ts";
import { CLOCK } from "../../clock.ts";
import type { AgentTriple } from "../../core/index.ts";
import type { OwnCall } from "../../effects/call.ts";
import { callMarks, markKeyRead } from "../../effects/call-marks.ts";
import { enclosingTool } from "../../effects/enclosing-tool.ts";
import { hashJson, serializeInput } from "../../effects/input/call-input.ts";
import { drawnSoFar } from "../../effects/input/random-values.ts";
import type { StepBegin } from "../../effects/input/volatile-values.ts";
import { EffectJournal } from "../../effects/journal/effect-journal.ts";
import type { JournalPorts } from "../../effects/journal/ports.ts";
import { getKeylessNames } from "../../effects/observe/keyless-writes.ts";
import { RequestWatch } from "../../effects/observe/request-watch.ts";
import { markIfReadOnly } from "../../effects/read-only-call.ts";
import { markOutage, OutageWaits } from "../../effects/retry/outages.ts";
import { CallTimeouts } from "../../effects/timeouts/call-timeouts.ts";
import { sha256 } from "../../sha256.ts";
import { invalid } from "../../tools/arguments.ts";
import { askPerson } from "../../tools/ask-person.ts";
import { createCallLimiter, type RateLimitPorts } from "../../tools/call-limits.ts";
import { awaitOtherSteps } from "../../tools/equal-calls.ts";
import { FactReads } from "../../tools/facts/fact-reads.ts";
import { OperatorTrialJournal } from "../../tools/operator-trial-journal.ts";
import { sleep } from "../../tools/sleep.ts";
import { isInRecordedTool } from "../../tools/tool-question.ts";
import { waitForSignal } from "../../tools/wait-for-signal.ts";
import { guardrailJournal } from "../../tools/waits/guarded-question.ts";
import { UnawaitedCalls } from "../../tools/waits/unawaited-calls.ts";
import { WaitChecks } from "../../tools/waits/wait-checks.ts";
import { orderEventFields } from "../event-order.ts";
import { hasAcceptedInput, StepInput } from "../step-input.ts";
import { StepTraps } from "../step-traps.ts";
import { DerivedRandomness } from "./derived-randomness.ts";
import { findMisspeltOptions } from "./misspelt-options.ts";
import { freezeFacts } from "./plain-facts.ts";
import { ReplayLog } from "./replay-log.ts";
import type { StateGuard } from "./turn-actors.ts";
import { getContextVector } from "./turn-context.ts";
import type { TurnInTeam } from "./turn-dependencies.ts";

export const OUTAGE_WAIT_MS_DEFAULT = 3_600_000;

export abstract class TurnBase {
  /** Set in the step of an actor with handlers. */
  protected stateGuard: StateGuard | undefined;
  readonly task: string;
  readonly step: number;
  readonly agent: string;
  readonly conversation: string;
  readonly user: string | undefined;
  readonly factReads: FactReads;
  /** Undefined before the step's first call. */
  callTimeoutsSoFar: CallTimeouts | undefined;
  /** Undefined before the step's first question or wait for a signal. */
  waitChecksSoFar: WaitChecks | undefined;
  /** Undefined before the step's first call. */
  unawaitedCallsSoFar: UnawaitedCalls | undefined;
  /** Undefined unless the code has read `log` in a replay. */
  replayLogSoFar: ReplayLog | undefined;
  protected readonly dispatch: Dispatch;
  protected readonly definition: AgentDefinition;
  protected readonly triple: AgentTriple;
  protected readonly dependencies: TurnInTeam;
  private controller: AbortController | undefined;
  protected abortReason: unknown;
  private frozenFacts: Readonly<Record<string, Json>> | undefined;
  /**
   * The facts that an ensemble's member has changed in its earlier rounds. The agents that it calls
   * get these too.
   */
  protected memberFacts: FactsDelta = {};
  private sortedRequirements: Requirements | undefined;
  private events: readonly TranscriptEvent[] | undefined;
  private contextVector: Float32Array | undefined;
  private hasReadAttempt = false;
  private key: string | undefined;
  private logger: Logger | undefined;
  private journal: EffectJournal | undefined;
  private derivedRandomness: DerivedRandomness | undefined;
  private firstStartMs: number | undefined;
  /**
   * The prompts that the step has rendered, each with its values. A replay compares only the
   * values, because the conversation in a prompt may have grown.
   */
  protected readonly prompts: Map<string, string> = new Map();
  /**
   * When this run began, and on which version. The journal uses it to ignore times and random
   * values when it matches a call with its record.
   */
  private readonly runContext: StepBegin;
  private hasReadStepKey = false;
  protected readonly halt: JournalPorts["halt"];
  /** Tracks what the step reads, to warn of likely mistakes. */
  protected readonly traps: StepTraps = new StepTraps();

  constructor(
    dispatch: Dispatch,
    definition: AgentDefinition,
    triple: AgentTriple,
    dependencies: TurnInTeam,
    halt: JournalPorts["halt"],
  ) {
    this.halt = halt;
    this.task = dispatch.task;
    this.step = dispatch.step;
    this.agent = dispatch.agent;
    this.conversation = dispatch.conversation;
    this.user = dispatch.user;
    this.dispatch = dispatch;
    this.definition = definition;
    this.triple = triple;
    this.dependencies = dependencies;
    this.factReads = new FactReads(
      dispatch,
      definition.instructed === "rounds" && !dispatch.ensemble,
    );
    this.runContext = {
      atMs: CLOCK.wallMs(),
      drawn: drawnSoFar(),
      prompts: this.prompts,
      version: dependencies.version,
    };
  }

  get attempt(): number {
    this.hasReadAttempt = true;
    return this.dispatch.attempt;
  }

  get input(): string {
    this.traps.read("message");
    return this.dispatch.input;
  }

  openInput(schema: AnswerSchema<unknown>): StepInput {
    const { dispatch, dependencies } = this;
    const warn = (message: string): void => this.workerLog.warn(message);
    this.traps.read("message");
    const notes = this.effects.stepRun.inputNotes;
    return new StepInput({ dispatch, schema, dependencies, warn, notes });
  }

  /** Whether this task belongs to a subagent. */
  get isCalled(): boolean {
    return this.dispatch.called === true;
  }

  get isJudge(): boolean {
    return this.dispatch.joins?.aggregate === "judge";
  }

  get facts(): Readonly<Record<string, Json>> {
    this.frozenFacts ??= freezeFacts(this.dispatch.facts, this.factReads.ofStep);
    return this.frozenFacts;
  }

  protected applyFacts(changes: FactsDelta): void {
    const conversationFacts = Object.entries(changes).filter(
      ([name]) => !name.startsWith(limits.USER_FACT_PREFIX),
    );
    this.memberFacts = Object.fromEntries(conversationFacts);
    this.frozenFacts = freezeFacts({ ...this.dispatch.facts, ...changes }, this.factReads.ofStep);
  }

  async latestFacts(): Promise<Readonly<Record<string, Json>>> {
    const call = {
      kind: "note",
      name: "turn.latestFacts",
      input: null,
    } as const;
    const latest = (await this.callEffects("latestFacts").run(call, () =>
      this.dependencies.memory.latestFacts(this.dispatch),
    )) as FactsDelta;
    // This is a new read of the code that asks: a tool, or the step itself.
    const marks = callMarks.getStore();
    if (marks === undefined) this.factReads.latest = latest;
    return freezeFacts(marks?.onLatestFacts?.(latest) ?? latest, this.factReads.ofStep);
  }

  /** Sorted by name, like the facts. */
  get requires(): Requirements {
    this.sortedRequirements ??= Object.fromEntries(
      Object.entries(this.dispatch.requires).sort(([a], [b]) => (a < b ? -1 : 1)),
    );
    return this.sortedRequirements;
  }

  get transcript(): readonly TranscriptEvent[] {
    this.traps.read("both");
    // `spoken` keeps the visible conversation, without model rounds and rejected messages.
    this.events ??= spoken(omitHiddenEvents(this.dispatch.events, this.dispatch)).map(
      orderEventFields,
    );
    const { answered } = this;
    return answered.length === 0
      ? this.events
      : [...this.events, ...answered.map(orderEventFields)];
  }

  /**
   * The step's questions in the chat, and their answers, as far as its code has waited for them.
   */
  protected get answered(): readonly TranscriptEvent[] {
    const waitedAt = this.journal?.stepRun.delivered.waitedAt ?? 0;
    return this.dispatch.newer?.answered.filter(({ at }) => at <= waitedAt) ?? [];
  }

  get context(): Float32Array {
    this.contextVector ??= getContextVector(this.dispatch, this.triple.context);
    return this.contextVector;
  }

  /** Inside a call, the signal also fires at that call's timeout. */
  get signal(): AbortSignal {
    return this.callTimeoutsSoFar?.findSignal() ?? this.stepSignal;
  }

  protected get stepSignal(): AbortSignal {
    if (this.controller === undefined) {
      this.controller = new AbortController();
      if (this.abortReason !== undefined) this.controller.abort(this.abortReason);
    }
    return this.controller.signal;
  }

  get idempotencyKey(): string {
    this.hasReadStepKey = true;
    markKeyRead();
    return this.stepKey;
  }

  private get stepKey(): string {
    this.key ??= sha256(
      encodeCanonical({ task: this.task, step: this.step, member: this.dispatch.member }),
    );
    return this.key;
  }

  /** Unlike `attempt`, reading these does not tell the journal that the code depends on them. */
  get logLabels(): Pick<Dispatch, "agent" | "task" | "step" | "attempt"> {
    const { agent, task, step, attempt } = this.dispatch;
    return { agent, task, step, attempt };
  }

  get log(): Logger {
    if (!this.dispatch.effects?.length && !this.dispatch.openEffects?.length) return this.workerLog;
    this.replayLogSoFar ??= new ReplayLog(this.workerLog, this.dispatch, {
      findJournal: () => this.journal,
      hasReadAttempt: () => this.hasReadAttempt,
    });
    return this.replayLogSoFar.logger;
  }

  /** For Triad's own lines. It also writes during a replay, which some of them are about. */
  get workerLog(): Logger {
    this.logger ??= this.dependencies.log.child(this.logLabels);
    return this.logger;
  }

  /** Fires the signal now, or as soon as the step asks for it. */
  abort(reason: unknown): void {
    this.abortReason ??= reason;
    this.controller?.abort(reason);
    this.journal?.stepRun.phase.abort(reason);
  }

  /** How long the step's clock has stood still, as for a rate limit. */
  abstract get pausedMs(): number;

  protected get callTimeouts(): CallTimeouts {
    const { definition, dependencies } = this;
    this.callTimeoutsSoFar ??= new CallTimeouts({
      agentTimeoutMs: definition.timeoutMs,
      overdue: dependencies.overdueCalls,
      deadlines: dependencies.deadlines,
      ownMs: () => dependencies.nowMs() - this.pausedMs,
    });
    return this.callTimeoutsSoFar;
  }

  /** The journal of effects. Undefined if the step has not called any. */
  get effectsSoFar(): EffectJournal | undefined {
    return this.journal;
  }

  /**
   * Like `effectsSoFar`, but also creates the journal before the first call if the step has run
   * before and its code may have changed since.
   */
  get effectsOfPast(): EffectJournal | undefined {
    if (this.journal !== undefined || this.stopRule === undefined) return this.journal;
    return hasAcceptedInput(this.dispatch) ? this.effects : undefined;
  }

  get effects(): EffectJournal {
    if (this.journal === undefined) {
      this.journal = this.newJournal();
      if (this.abortReason !== undefined) this.journal.stepRun.phase.abort(this.abortReason);
    }
    return guardrailJournal.getStore() ?? this.journal;
  }

  protected get outages(): OutageWaits {
    const { dispatch, definition, dependencies } = this;
    const { outageWaitMs = OUTAGE_WAIT_MS_DEFAULT } = definition;
    // The routing agent never waits, because it can still choose an agent without its model.
    const mayWait = definition.routing === undefined && dependencies.waitsForServices !== false;
    return new OutageWaits(dispatch, mayWait ? outageWaitMs : 0);
  }

  /**
   * Returns an outage if this worker lacks the key that decrypts the task's `runtimeContext`.
   * Another worker may have it.
   */
  findKeyOutage(): Outage | undefined {
    const { runtimeContext: sealed } = this.dispatch;
    if (sealed === undefined) return undefined;
    try {
      this.dependencies.openContext?.(sealed);
      return undefined;
    } catch (error) {
      // Released clients know only three kinds of services. "files" fits best, because the key is
      // usually a file.
      const services = ["context key"];
      return this.outages.findOutage(
        markOutage(error as Error, { kind: "files", services, reached: services }),
      );
    }
  }

  /**
   * How strictly changed code is checked against its records, before the step stops for an
   * operator. Triad's own steps for routing, scores and guardrails make no writes.
   */
  private get stopRule(): JournalPorts["stops"] {
    const { instructed, routing, scores, isChat } = this.definition;
    if (routing || scores || this.dispatch.check) return undefined;
    if (isChat) return "fails";
    return instructed ? "ownWrites" : "strict";
  }

  private newJournal(): EffectJournal {
    const { dispatch, dependencies, halt, runContext: begin } = this;
    const Journal = dispatch.staffTry === undefined ? EffectJournal : OperatorTrialJournal;
    const { journalOf = (ports: JournalPorts) => new Journal(dispatch, ports) } = dependencies;
    return journalOf({
      recorder: dependencies.effects,
      begin,
      halt,
      readFacts: this.factReads.isChecked ? this.factReads.ofStep : undefined,
      getOutages: () => this.outages,
      keylessNames: getKeylessNames(this.definition),
      awaitEqualCall: (n) =>
        awaitOtherSteps(dispatch, dependencies.memory.reader, { digest: "", n }, this.stepSignal),
      stops: this.stopRule,
      hasReadAttempt: () => this.hasReadAttempt,
      modelCallsMax: this.definition.modelCallsMax,
      onResult: () => this.callTimeouts.noteProgress(),
      onProgress: (kind) =>
        kind === "new"
          ? this.replayLogSoFar?.writeHeldLines()
          : this.replayLogSoFar?.dropHeldLines(),
      agentRetry: this.definition.retryAsked,
      isChat: this.definition.isChat,
      isUserWaiting: dispatch.chat !== undefined,
      failedReads: { task: this.task, cache: dependencies.taskCaches.failedReads },
      pauses: {
        signal: () => this.stepSignal,
        pause: () => this.linePorts.pause(),
        sleep: dependencies.sleep,
      },
      nowMs: () => dependencies.nowMs(),
      readBody: (body) => dependencies.memory.readBody(body),
      warn: (message) => this.workerLog.warn(message),
    });
  }

  protected get randomness(): DerivedRandomness {
    this.derivedRandomness ??= new DerivedRandomness(this.stepKey, (source) =>
      this.effects.recallDraw(source),
    );
    return this.derivedRandomness;
  }

  protected checkNames(method: Parameters<typeof findMisspeltOptions>[0], options: unknown): void {
    for (const problem of findMisspeltOptions(method, options)) this.workerLog.warn(problem);
  }

  /** Makes a call that the step must await. */
  protected track<T>(label: string, call: () => Promise<T>): Promise<T> {
    this.unawaitedCallsSoFar ??= new UnawaitedCalls();
    return this.unawaitedCallsSoFar.track(label, call());
  }

  sleep(time: number | string | Date): Promise<void> {
    return this.track("`turn.sleep`", async () => {
      await sleep(time, this.callEffects("sleep"), undefined, () => this.lastResultAt());
    });
  }

  get waitChecks(): WaitChecks {
    this.waitChecksSoFar ??= new WaitChecks({
      dispatch: this.dispatch,
      journal: this.effects,
      signalSteps: this.dependencies.taskCaches.signalSteps,
      warn: (message) => this.workerLog.warn(message),
    });
    return this.waitChecksSoFar;
  }

  waitFor(name: string, options: WaitForOptions = {}): Promise<never> {
    return this.track("`turn.waitFor`", async () => {
      this.checkNames("waitFor", options);
      const onReceive = this.waitChecks.beginSignalWait(name);
      // The type follows from the schema, which has been checked.
      return (await waitForSignal(name, options, this.callEffects("waitFor"), onReceive)) as never;
    });
  }

  /**
   * Returns the journal for a call that the step is about to make. It also branches the
   * deterministic random generator, so that the values drawn after this call don't depend on
   * parallel code.
   */
  protected callEffects(what: string): EffectJournal {
    this.randomness.beginBranch(what);
    return this.effects;
  }

  ask(question: string, options: AskOptions = {}): Promise<never> {
    this.checkNames("ask", options);
    this.randomness.beginBranch("ask");
    const ask = (): Promise<unknown> => askPerson(question, options, this.effects);
    // The type follows from the schema, which has been checked.
    return this.waitChecks.watchQuestion(ask, isInRecordedTool()) as Promise<never>;
  }

  /** What a call needs to wait in the queue of a rate limit. */
  protected abstract get linePorts(): RateLimitPorts;

  effect<T>(
    name: string,
    input: unknown,
    run: (key: string) => T | Promise<T>,
    options: EffectOptions = {},
  ): Promise<T> {
    return this.track(`the effect "${String(name)}"`, () => {
      const result = this.runEffect(name, input, run, options);
      return this.stateGuard ? result.finally(() => this.stateGuard?.check()) : result;
    });
  }

  private async runEffect<T>(
    name: string,
    input: unknown,
    run: (key: string) => T | Promise<T>,
    options: EffectOptions,
  ): Promise<T> {
    this.checkNames("effect", options);
    this.randomness.beginBranch(name);
    const { onDoubt, id, certain, undo, limits, readOnly, timeoutMs, retry, retryForMs } = options;
    const problem = isTimeLimit(timeoutMs) ? findRetryProblem(options) : BAD_TIME_LIMIT;
    if (problem !== undefined)
      throw new TriadError("TRIAD_STEP_INVALID", `effect "${name}" has ${problem}`);
    const acquireSlot =
      limits === undefined ? undefined : createCallLimiter(name, limits, this.linePorts);
    const call: OwnCall = {
      kind: "effect",
      name,
      input,
      options: { onDoubt, readOnly, certain, retry, retryForMs, timeoutMs, undo, acquireSlot },
      takesKey: run.length > 0,
      ...(id === undefined ? {} : { id }),
    };
    const nestedCall = enclosingTool.getStore()?.applyRules(call);
    const runTimed = (key: string): Promise<unknown> => {
      const listIdentities = (): string[] => [
        key,
        `${this.task} ${name} ${id ?? hashJson(serializeInput(name, input).value)}`,
      ];
      if (call.takesKey) markKeyRead();
      else if (this.hasReadStepKey) RequestWatch.addKey(this.stepKey);
      const timed = { name, timeoutMs, listIdentities, signal: this.stepSignal };
      return this.callTimeouts.run({ kind: "effect", ...timed }, () =>
        markIfReadOnly(readOnly, () => this.stateGuard?.watch(name, () => run(key)) ?? run(key)),
      );
    };
    return (await this.effects.run(nestedCall ?? call, runTimed)) as T;
  }

  now(): number {
    this.effects.stepRun.delivered.timeReads++;
    return this.stepTime();
  }

  /**
   * The deterministic time: the recorded time of the step's first run, until a delivered result
   * moves it forward.
   */
  private stepTime(): number {
    const { movedTo } = this.effects.stepRun.delivered;
    if (movedTo !== undefined) return Math.max(movedTo, this.firstStartMs ?? 0);
    this.firstStartMs ??= this.effects.note("turn.now", () => this.runContext.atMs);
    return this.firstStartMs;
  }

  lastResultAt(): number {
    return this.effects.stepRun.delivered.latestAt ?? this.stepTime();
  }

  patched(name: string): boolean {
    if (typeof name !== "string" || name === "" || name.length > limits.NAME_LENGTH_MAX)
      throw invalid("turn.patched", `the name must have 1 to ${limits.NAME_LENGTH_MAX} characters`);
    return this.effects.patched(name);
  }

  random(): number {
    return this.randomness.random();
  }

  uuid(): string {
    return this.randomness.uuid();
  }
}
