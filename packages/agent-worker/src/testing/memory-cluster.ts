/**
 * Runs a cluster in this thread: a leader with its state in memory, and the worker's real code for
 * steps. `runStep`, `testConversation` and Triad's own tests run on it. The code that creates the
 * cluster, its *owner*, can hook into it, and decides when time is skipped.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { MemoryLeader } from "@triad/coordinator/memory";
import {
  type Assignment,
  type Body,
  type BodyRef,
  type Command,
  type CommandResult,
  type Dispatch,
  isSleep,
  type OpenEffect,
  parsedJson,
  type StepReply,
  type StepRequest,
  type StoredBody,
  type TeamManifest,
  type TranscriptEvent,
} from "@triad/protocol";
import type { Fence } from "@triad/protocol/internal";
import pino from "pino";
import type { TeamDefinition } from "../authoring/define.ts";
import { manifestOf } from "../authoring/manifest.ts";
import { CLOCK } from "../clock.ts";
import type { EffectRecorder, StepOutcome, StepSink } from "../ports.ts";
import { createStepSettler } from "../process/pool/step-settler.ts";
import { sha256 } from "../sha256.ts";
import { ConversationMemory } from "../steps/conversation-memory.ts";
import { KeptSteps } from "../steps/kept-steps.ts";
import { createOutcomeCommand } from "../steps/step-command.ts";
import { TaskCaches } from "../steps/task-caches.ts";
import { type StartDependencies, type StartedStep, startStep } from "./step-start.ts";

/** The dependencies that the cluster's owner provides for each run of a step. */
export type OwnDependencies = Omit<StartDependencies, "memory" | "effects" | "log">;

export interface ClusterOwner {
  /** Called for each run of a step, including replays. */
  dependencies(dispatch: Dispatch): OwnDependencies & { readonly team?: TeamDefinition };
  /** Gets each warning that a step logs. */
  warn(message: string): void;
  /** Changes a dispatch, or holds its step back with undefined. */
  dispatched?(dispatch: Dispatch): Dispatch | undefined;
  /** Called when a run of a step has ended. If it returns `false`, the leader is not told. */
  ended?(dispatch: Dispatch, outcome: StepOutcome): boolean;
  /**
   * Gets each command of the worker before the leader does. It may change or answer it, or lose the
   * worker.
   */
  intercept?(command: Command): Command | CommandResult | Promise<Command>;
  /** Changes a choice of the router. */
  picked?(pick: Assignment): Assignment;
  /** Answers a step in the leader's place, unless it returns undefined. */
  ask?(request: StepRequest): Promise<StepReply> | undefined;
  wallMs?(): number;
  /**
   * Turns on the cache of waiting steps, and says whether a step is still in it. The tests of
   * authors don't use the cache, so that they find code that can't be replayed.
   */
  isStillKept?(): boolean;
  /** Guardrails run in the first step, and no check comes before it. */
  readonly skipsChecks?: boolean;
}

interface RunningStep {
  readonly dispatch: Dispatch;
  /** The short dispatch with which a step that was kept in memory resumes. */
  readonly changes: Dispatch | undefined;
  start?: StartedStep;
}

const manifests = new WeakMap<TeamDefinition, TeamManifest>();

export class MemoryCluster {
  readonly leader: MemoryLeader;
  private readonly overdueCalls = new Map<string, Promise<unknown>>();
  private readonly taskCaches = new TaskCaches();
  private readonly team: TeamDefinition;
  private readonly owner: ClusterOwner;
  private readonly memory: ConversationMemory;
  private readonly sink: StepSink;

  private readonly running = new Map<Fence, RunningStep>();
  /** By task and member. */
  private readonly suspendedSteps = new Map<string, StartedStep>();
  private readonly lostFences = new Set<number>();
  /** The stopped runs of chat agents that are still saving their answers. */
  private readonly savingFences = new Set<Fence>();
  /**
   * Steps start in this async context. A mock may send a message, and the step for that message
   * must not count as a part of the mock's call.
   */
  private readonly runInRootContext = AsyncLocalStorage.snapshot();
  private nextChange: PromiseWithResolvers<void> = Promise.withResolvers();
  private failure: { readonly error: unknown } | undefined;

  /** @throws TriadError if a cluster would reject the team */
  constructor(
    team: TeamDefinition,
    owner: ClusterOwner,
    manifestOverrides: Partial<TeamManifest> = {},
  ) {
    const manifest = manifests.get(team) ?? manifestOf(team);
    manifests.set(team, manifest);
    this.team = team;
    this.owner = owner;
    this.leader = new MemoryLeader(
      { ...manifest, ...manifestOverrides },
      {
        wallMs: () => owner.wallMs?.() ?? CLOCK.wallMs(),
        checksMessages: team.checksMessages === true && owner.skipsChecks !== true,
        run: (dispatch) => this.run(dispatch),
        abort: (fence) => this.abort(fence),
        picked: (pick) => owner.picked?.(pick) ?? pick,
      },
    );
    const reader = {
      read: async (conversation: string, from: number, to: number) =>
        this.events(conversation, from, to),
      readBody: async (body: StoredBody) => this.textOf(body),
      ask: (request: StepRequest) => owner.ask?.(request) ?? this.leader.steps.answer(request),
    };
    this.memory = new ConversationMemory(reader, sha256);
    this.sink = createStepSettler({
      link: { propose: (command) => this.propose(command) },
      uploader: { upload: async (text) => this.store(text.toWellFormed()) },
      bus: { publish: () => undefined },
      cluster: "test",
      metrics: { fencedWrites: () => undefined },
      soon: () => undefined,
      log: this.createLogger((message) => owner.warn(message)),
      settled: (fence) => this.release(fence),
    });
  }

  /** Resolves when no step runs, or when `isEnough` says so. @throws what `fail` got */
  async quiet(isEnough: () => boolean = () => false): Promise<void> {
    while (this.failure === undefined && this.isBusy && !isEnough()) await this.nextChange.promise;
    if (this.failure !== undefined) throw this.failure.error;
  }

  get isBusy(): boolean {
    return this.running.size + this.savingFences.size > 0;
  }

  /** Stops the cluster, because the test itself is wrong. No step learns of it. */
  fail(error: unknown): void {
    this.failure ??= { error };
    for (const fence of [...this.running.keys()]) this.abandonStep(fence);
  }

  /** Simulates the loss of the worker with all its steps. Whatever they still send is ignored. */
  lose(): void {
    for (const fence of this.savingFences) if (!this.running.has(fence)) this.abandonStep(fence);
    for (const [fence, { dispatch }] of [...this.running]) {
      const { task, step, member } = dispatch;
      this.abandonStep(fence);
      this.leader.propose({
        type: "StepLost",
        task,
        step,
        member,
        fence,
        alone: false,
        assign: [],
      });
    }
  }

  /** Starts a step that the leader knows nothing of. */
  startUntracked(
    dispatch: Dispatch,
    effects: EffectRecorder,
    warn: ClusterOwner["warn"] = () => undefined,
    kept?: KeptSteps,
  ): StartedStep {
    const { team = this.team, ...ownerDependencies } = this.owner.dependencies(dispatch);
    const dependencies = {
      ...ownerDependencies,
      memory: this.memory,
      effects,
      log: this.createLogger(warn),
      overdueCalls: this.overdueCalls,
      taskCaches: this.taskCaches,
    };
    return startStep(team, dispatch, dependencies, kept);
  }

  events(
    conversation: string,
    from: number = 1,
    to: number = this.leader.state.conversation(conversation)?.events ?? 0,
  ): TranscriptEvent[] {
    return Array.from(
      { length: to - from + 1 },
      (_, i) => this.leader.state.event(conversation, from + i) ?? [],
    ).flat();
  }

  textOf(body: Body | StoredBody): string {
    return typeof body === "string" ? body : this.leader.textOf(body);
  }

  private run(sent: Dispatch): void {
    const { owner } = this;
    const dispatch = owner.dispatched === undefined ? sent : owner.dispatched(sent);
    if (dispatch === undefined || this.failure !== undefined) return;
    const changes = owner.isStillKept && this.leader.buildDispatch(sent.task, sent.member, true);
    const running: RunningStep = {
      dispatch: this.toWorkerDispatch(dispatch),
      changes: changes?.resumes && this.toWorkerDispatch(changes),
    };
    this.running.set(dispatch.fence, running);
    this.runInRootContext(
      queueMicrotask,
      () => void this.executeStep(running).catch((error: unknown) => this.fail(error)),
    );
  }

  private toWorkerDispatch(dispatch: Dispatch): Dispatch {
    // The log's time is ahead by what the test has skipped. The worker ends sleeps by its own
    // clock, so the times are converted.
    const { aheadMs } = this;
    const toWorkerTime = <Entry extends OpenEffect>(entry: Entry): Entry => ({
      ...entry,
      ...(entry.retryAt !== undefined && { retryAt: entry.retryAt - aheadMs }),
      ...(entry.retryUntil !== undefined && { retryUntil: entry.retryUntil - aheadMs }),
    });
    const openEffects = (dispatch.openEffects ?? [])
      .map(toWorkerTime)
      .map((open) => (open.until === undefined ? open : { ...open, until: open.until - aheadMs }));
    const effects = dispatch.effects?.map(toWorkerTime);
    return {
      ...dispatch,
      ...(effects && { effects }),
      openEffects,
      facts: { ...dispatch.facts, ...dispatch.userFacts },
    };
  }

  private resumeOrStart({ dispatch, changes }: RunningStep): StartedStep {
    const { owner } = this;
    const key = `${dispatch.task} ${dispatch.member}`;
    const cache = owner.isStillKept && new KeptSteps(1, () => 0);
    const resumed =
      changes && owner.isStillKept?.()
        ? this.suspendedSteps.get(key)?.resume?.(changes)
        : undefined;
    const start =
      resumed ?? this.startUntracked(dispatch, this.sink, (text) => owner.warn(text), cache);
    if (cache !== undefined) this.suspendedSteps.set(key, start);
    return start;
  }

  private async executeStep(running: RunningStep): Promise<void> {
    const { dispatch } = running;
    const { fence } = dispatch;
    if (!this.running.has(fence)) return;
    running.start = this.resumeOrStart(running);
    const outcome = await running.start.outcome;
    if (this.lostFences.has(fence)) return;
    const end =
      this.owner.ended?.(dispatch, outcome) === false
        ? undefined
        : createOutcomeCommand(dispatch, outcome);
    if (end === undefined) this.release(fence);
    else this.sink.settle(end.command, end.bytes);
  }

  private abort(fence: Fence): void {
    const start = this.running.get(fence)?.start;
    if (start === undefined) this.release(fence);
    else queueMicrotask(() => start.abort());
  }

  /**
   * Passes a worker's command to the leader. `intercept` may return another command (which has a
   * `type`) or a result. If the step was lost, this never resolves, as if its worker had crashed.
   */
  private async propose(command: Command): Promise<CommandResult> {
    const isWorkerAlive = (): boolean =>
      !("fence" in command && this.lostFences.has(command.fence));
    try {
      const commandOrResult =
        (isWorkerAlive() ? await this.owner.intercept?.(command) : undefined) ?? command;
      if (isWorkerAlive())
        return "type" in commandOrResult ? this.apply(commandOrResult) : commandOrResult;
    } catch (error) {
      this.fail(error);
    } finally {
      this.notifyChange();
    }
    return new Promise<never>(() => undefined);
  }

  private apply(command: Command): CommandResult {
    const result = this.leader.propose(this.toLogTime(command));
    if (command.type !== "ChatStopped") return result;
    if (result.outcome === "ok" && command.isDone !== true) this.savingFences.add(command.fence);
    else this.savingFences.delete(command.fence);
    return result;
  }

  /**
   * Converts the times in a command from the worker's real clock to the log's clock, which a test
   * may have advanced. That concerns `retryUntil`, and the length of a sleep until a date.
   */
  private toLogTime(command: Command): Command {
    if (command.type === "EffectDone" && command.retryUntil !== undefined)
      return { ...command, retryUntil: command.retryUntil + this.aheadMs };
    if (
      command.type !== "EffectIntended" ||
      !isSleep(command) ||
      command.answer?.withinMs === undefined
    )
      return command;
    if (!Object.hasOwn(Object(parsedJson(command.input ?? "")), "until")) return command;
    return {
      ...command,
      answer: { ...command.answer, withinMs: Math.max(1, command.answer.withinMs - this.aheadMs) },
    };
  }

  private get aheadMs(): number {
    return this.leader.nowMs - CLOCK.wallMs();
  }

  /** Keeps a text that is too large for the log. */
  store(text: string): BodyRef {
    return this.leader.store(text);
  }

  private abandonStep(fence: Fence): void {
    this.lostFences.add(fence);
    this.savingFences.delete(fence);
    this.running.get(fence)?.start?.leave();
    this.release(fence);
  }

  private release(fence: Fence): void {
    this.running.delete(fence);
    this.notifyChange();
  }

  private notifyChange(): void {
    this.nextChange.resolve();
    this.nextChange = Promise.withResolvers();
  }

  private createLogger(warn: ClusterOwner["warn"]): pino.Logger {
    return pino(
      { level: "warn", base: null },
      { write: (line) => warn((JSON.parse(line) as { readonly msg?: string }).msg ?? line) },
    );
  }
}
