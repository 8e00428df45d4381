/**
 * The `turn` object of a step. Expensive parts (facts as a plain object, context vector, abort
 * signal, logger, view) are created on first use. Most steps need few of them, and a step must cost
 * the same after 2 hand-offs as after 1,000.
 */

import type { LanguageModelV4 } from "@ai-sdk/provider";
import {
  type ActorMessage,
  type ActorType,
  createActorHandle,
  type Dispatch,
  decodeActorResult,
  type FactsDelta,
  type FileView,
  type Json,
  type RuntimeContext,
  type StoredBody,
  type TaskStatus,
  type TranscriptEvent,
  TriadError,
  type ViewReport,
} from "@triad/protocol";
import { SHOW_CALLS_NOTE } from "@triad/protocol/internal";
import type { ModelMessage } from "ai";
import { isSchema } from "../../authoring/answer-schema.ts";
import type { ChatAgentOptions } from "../../authoring/chat-agent.ts";
import type { FileContent, FileOptions, RecallOptions } from "../../authoring/file-types.ts";
import { checkTypedText } from "../../authoring/guardrails.ts";
import type {
  ActorTurn,
  LoopTurn,
  MemoryTurn,
  Message,
  MessageApproval,
} from "../../authoring/loop-turn.ts";
import { createFinishResult, createHandoffResult } from "../../authoring/results/step-result.ts";
import type { RoutingTurn } from "../../authoring/routing/routing-step.ts";
import type { ScoringTurn } from "../../authoring/scores/scoring-step.ts";
import type { ShowOptions } from "../../authoring/show-options.ts";
import type {
  Answer,
  AnyModel,
  BackgroundOptions,
  Callee,
  CallOptions,
  FanOutCall,
  FanOutOptions,
  FinishResult,
  GenerateOptions,
  HandoffOptions,
  HandoffResult,
  McpServer,
  PromptOptions,
  Recalled,
  ResultOptions,
  ServerTools,
  StepModelOptions,
  StepResult,
  TimerOptions,
  ToolGroup,
  Turn,
  Typed,
} from "../../authoring/turn.ts";
import type { RunningAnswer } from "../../chat/chat-ports.ts";
import { runChat } from "../../chat/run-chat.ts";
import { canBeKept, resumeRun } from "../../effects/journal/run-control.ts";
import type { ReadableFiles } from "../../models/shown-files.ts";
import { isPinned } from "../../stored/unpinned-steps.ts";
import { callActor, callAgent, fanOut } from "../../tools/agent-calls.ts";
import { invalid } from "../../tools/arguments.ts";
import type { RateLimitPorts } from "../../tools/call-limits.ts";
import type { CallPorts } from "../../tools/remote-call.ts";
import { runOfTool } from "../../tools/waits/wait-checks.ts";
import type { StepWorkspace } from "../../workspace/step-workspace.ts";
import { factsOfHead, recordedHead } from "../../workspace/workspace-head.ts";
import { withWorkspaceTools } from "../../workspace/workspace-tools.ts";
import { EmittedParts, UnsentText } from "../emitted-text.ts";
import { orderFileFields } from "../event-order.ts";
import { fetchFeedback } from "../fetch-feedback.ts";
import { loadMemberAnswers } from "../joined-answers.ts";
import { createChoiceSchema } from "../judge-choice.ts";
import { holdsText, LiveOutput } from "../live-output.ts";
import { loadRequest } from "../load-request.ts";
import { StepFiles } from "../step-files.ts";
import { waitForStore } from "../store-wait.ts";
import { needsToRemember } from "../user-recall.ts";
import { createPageWriter } from "./page-writer.ts";
import {
  approveMessage,
  checkMessage,
  StateGuard,
  writeMessage,
  writeTimerInput,
} from "./turn-actors.ts";
import { type BackgroundPorts, cancelTask, startTask } from "./turn-background.ts";
import { TurnBase } from "./turn-base.ts";
import { makeFile } from "./turn-file.ts";
import { TurnLoop } from "./turn-loop.ts";
import { TurnModels } from "./turn-models.ts";
import { checkStepKind, TurnOutbox } from "./turn-outbox.ts";
import { recall } from "./turn-recall.ts";
import { TurnServers } from "./turn-servers.ts";
import { getContextTokens, TurnView } from "./turn-view.ts";
import { createStepWorkspace } from "./turn-workspace.ts";

/**
 * The step's code may have read these fields. If one has changed, a step that was kept in memory
 * can't resume, and is replayed.
 */
const UNCHANGED_IN_KEPT_STEP = [
  "attempt",
  "undoes",
  "variant",
  "root",
  "runtimeContext",
  "hasOthersAnswer",
] as const;

export class StepTurn extends TurnBase implements ActorTurn, MemoryTurn, RoutingTurn, ScoringTurn {
  /** For a chat agent, once its `chat` runs. */
  answer: RunningAnswer | undefined;
  private callCount: CallPorts["callCount"] | undefined;
  /** The calls of `start` and `cancel` that have not ended. The step ends only after them. */
  readonly pendingStarts: Set<Promise<unknown>> = new Set();
  /** Undefined before the step's first send or timer. */
  outboxSoFar: TurnOutbox | undefined;
  private lazyModels: TurnModels | undefined;
  private lazyView: TurnView | undefined;
  private lazyWorkspace: StepWorkspace | undefined;
  private lazyServers: TurnServers | undefined;
  private lazyWriter: Turn["writer"] | undefined;
  private lazyLiveOutput: LiveOutput | undefined;
  private readonly loop: TurnLoop | undefined;

  constructor(...args: ConstructorParameters<typeof TurnBase>) {
    super(...args);
    const { dispatch, definition, dependencies } = this;
    if (definition.instructed === undefined) return;
    const generation = () => this.models.generationPorts;
    this.loop = new TurnLoop({
      turn: this,
      dispatch,
      definition,
      dependencies,
      generation,
      servers: () => this.servers.used,
      member: () => ({ journal: this.effects, applyFacts: (changes) => this.applyFacts(changes) }),
      answered: () => this.answered,
    });
  }

  get instructions(): string {
    return this.loop?.instructions ?? "";
  }

  get admission(): LoopTurn["admission"] {
    return this.dispatch;
  }

  /**
   * The turn as guardrails see it. Its `generate` uses neither the agent's prompt nor its tools.
   */
  forGuardrails(message?: Message): Turn {
    const generate = (options: GenerateOptions = {}): Promise<never> =>
      this.generateWith(options, () => (message ?? this.dispatch).input);
    const overrides: Partial<StepTurn> = { ...message, generate, step: Math.max(1, this.step) };
    const getMember = (name: keyof StepTurn): unknown =>
      typeof this[name] === "function" ? this[name].bind(this) : this[name];
    return new Proxy(this, {
      get: (_turn, name: keyof StepTurn) =>
        Object.hasOwn(overrides, name) ? overrides[name] : getMember(name),
    });
  }

  /** Runs the input guardrails on a text that a person has typed during the step. */
  checkTyped(text: string): Promise<string> {
    const { teamGuardrails = [], guardrails = [] } = this.definition;
    return checkTypedText(this, [...teamGuardrails, ...guardrails], text);
  }

  /** Decrypted at each use, so that a turn that is logged does not contain the plain values. */
  get runtimeContext(): RuntimeContext {
    const { runtimeContext: sealed } = this.dispatch;
    return sealed === undefined ? {} : (this.dependencies.openContext ?? JSON.parse)(sealed);
  }

  round(): Promise<StepResult> {
    return (this.loop as TurnLoop).round();
  }

  runChat(chat: ChatAgentOptions["chat"]): Promise<StepResult> {
    const { dispatch, definition, dependencies } = this;
    const calls = this.models.generationPorts;
    const transient = new EmittedParts();
    return runChat(chat, {
      turn: this,
      dispatch,
      journal: this.effects,
      recorder: dependencies.effects,
      calls,
      listModels: calls.listModels,
      findMock: async (model) =>
        dependencies.hasModelScript ? (await dependencies.model(definition, model)).sdk : undefined,
      runInBranch: (name, code) => this.randomness.runInBranch(name, code),
      async readOpenCalls(openCalls) {
        const request = { kind: "readMemory", task: dispatch.task, before: 0, most: 0 } as const;
        const reply = await dependencies.memory.reader.ask({ ...request, openCalls });
        return (reply.kind === "memory" && reply.openCalls) || [];
      },
      readBody: (body) => this.readBody(body),
      sendLine: (line, mayJoin) => dependencies.emit(dispatch.fence, line, "chunks", mayJoin),
      onAnswer: (answer) => {
        this.answer = answer;
      },
      paceParts: dependencies.paceParts,
      hasRoomFor: (line) => transient.take(line, () => this.workerLog) !== "",
    });
  }

  get viewReport(): ViewReport | undefined {
    return this.lazyView?.report;
  }

  /**
   * Loads the parts of the conversation that a step with a model needs. Returns undefined if
   * nothing has to be loaded.
   */
  gather(): Promise<void> | undefined {
    const { agent, inputFromStep, step } = this.dispatch;
    if (this.definition.isChat) return undefined;
    if (this.definition.instructed === "rounds" && inputFromStep === step - 1) {
      throw new TriadError(
        "TRIAD_STEP_INVALID",
        `agent "${agent}" has no \`step\`, so it reads the conversation, and not the \`input\` of a hand-off; pass that as \`output\``,
      );
    }
    const loading = loadRequest(this.dispatch, this.dependencies.memory);
    return loading === undefined ? this.gatherHistory() : loading.then(() => this.gatherHistory());
  }

  private gatherHistory(): Promise<void> | undefined {
    if (this.loop !== undefined) return this.loop.gather();
    return this.definition.model === undefined ? undefined : this.view.gather();
  }

  private get view(): TurnView {
    const { dispatch, definition, dependencies } = this;
    this.lazyView ??= new TurnView({
      dispatch,
      definition,
      template: this.triple.prompt,
      memory: dependencies.memory,
      answered: () => this.answered,
      isAgent: (name) => dependencies.team.has(name),
      warn: (message) => this.workerLog.warn(message),
    });
    return this.lazyView;
  }

  /** How long the step's clock was paused. 0 if the step has not used a model yet. */
  get pausedMs(): number {
    return this.lazyModels?.clock.pausedMs ?? 0;
  }

  get modelsSoFar(): TurnModels | undefined {
    return this.lazyModels;
  }

  /** What a call needs to wait in the queue of a rate limit. */
  protected get linePorts(): RateLimitPorts {
    return this.models.modelPorts;
  }

  /** The files as the author's code reads and writes them. */
  private get storedFiles(): StepFiles {
    const { memory } = this.dependencies;
    const { waitMs } = this.outages;
    if (waitMs === 0) return memory.files;
    return new StepFiles(memory.reader, (access) =>
      waitForStore(access, waitMs, this.models.modelPorts),
    );
  }

  private get readableFiles(): ReadableFiles {
    const { dispatch, definition, dependencies } = this;
    const ports = {
      convert: dependencies.sdk.convert,
      warn: (message: string) => this.workerLog.warn(message),
    };
    return dependencies.memory.files.readable(dispatch, getContextTokens(definition), ports);
  }

  private get models(): TurnModels {
    const { dispatch, definition, dependencies } = this;
    this.lazyModels ??= new TurnModels({
      ...dependencies,
      dispatch,
      definition,
      stepTurn: this,
      factReads: this.factReads,
      outages: this.outages,
      reader: dependencies.memory.reader,
      callTimeouts: this.callTimeouts,
      recorder: dependencies.effects,
      wholeFile: (id, bytesMax) => dependencies.memory.files.whole(dispatch, id, bytesMax),
      files: this.readableFiles,
      storeResultFile: (content, name) => this.storeResultFile(content, name),
      effects: () => this.effects,
      failsHere: () => this.waitChecks.failsHere(),
      signal: () => this.stepSignal,
      log: () => this.workerLog,
      live: this.live,
      handOver: () => this.halt("handOver"),
    });
    return this.lazyModels;
  }

  private async storeResultFile(content: Uint8Array, name: string): Promise<FileView> {
    const file = await this.file(content, name, { attach: false });
    return this.definition.workspace === undefined ? file : this.workspace.add(file);
  }

  private get servers(): TurnServers {
    const { dispatch, definition, dependencies } = this;
    this.lazyServers ??= new TurnServers({
      dispatch,
      definition,
      dependencies,
      effects: () => this.effects,
      lines: () => this.linePorts,
      // An idle session keeps this function, which therefore must not refer to the turn.
      warn: this.workerLog.warn.bind(this.workerLog),
    });
    return this.lazyServers;
  }

  /**
   * Whether the step may wait in memory (steps/kept-steps.ts). A waiting step must not hold a
   * connection to an MCP server, or a thread of its own.
   */
  get canBeKept(): boolean {
    // The readers of a chat agent's answer need all chunks from each start.
    if (this.definition.isChat) return false;
    const { alone } = this.dispatch;
    const holdsNothing = !alone && (this.lazyServers?.used.length ?? 0) === 0;
    const journal = this.effectsSoFar;
    return (
      holdsNothing && journal !== undefined && canBeKept(journal.stepRun, journal.otherEffects)
    );
  }

  /** The kept step goes on as the next start. Returns false if it must be replayed instead. */
  resume(next: Dispatch): boolean {
    const { dispatch } = this;
    const isNext =
      next.start === dispatch.start + 1 &&
      UNCHANGED_IN_KEPT_STEP.every((field) => next[field] === dispatch[field]);
    if (!isNext || !resumeRun(this.effects.stepRun, next)) return false;
    // All parts of the turn share this object. Its facts and events are pinned by the first effect.
    const { fence, start, pastWaits, newer, sessions } = next;
    const { budgetLeftUsd, hasLastCall, hasTenantBudget } = next;
    Object.assign(dispatch, {
      fence,
      start,
      budgetLeftUsd,
      hasLastCall,
      hasTenantBudget,
      pastWaits,
      newer,
      newerFacts: next.newerFacts,
      sessions,
    });
    return true;
  }

  repeatText(): void {
    this.lazyLiveOutput?.repeatText();
  }

  /** Called when the step is over. */
  endServers(): void {
    this.lazyServers?.end();
  }

  private get live(): LiveOutput {
    const { dispatch, definition, dependencies } = this;
    if (this.lazyLiveOutput !== undefined) return this.lazyLiveOutput;
    const unsent = new UnsentText(dispatch);
    this.lazyLiveOutput = new LiveOutput({
      dispatch,
      definition,
      isOver: () => this.abortReason !== undefined,
      effects: () => this.effects,
      log: () => this.workerLog,
      send: (piece, channel, mayJoin) => {
        const emit = (): void => {
          const text = unsent.take(piece, channel);
          if (text !== "") dependencies.emit(dispatch.fence, text, channel, mayJoin);
        };
        const journal = this.effectsOfPast;
        if (journal === undefined) emit();
        else journal.whenConfirmed(emit);
      },
    });
    return this.lazyLiveOutput;
  }

  prompt(
    values: Readonly<Record<string, Json | undefined>> = {},
    options: PromptOptions = {},
  ): string {
    this.traps.rendered(this.triple.prompt);
    const prompt = this.view.prompt(values, options);
    if (prompt !== "") this.prompts.set(prompt, JSON.stringify(values));
    return prompt;
  }

  messages(
    values: Readonly<Record<string, Json | undefined>> = {},
    options: PromptOptions = {},
  ): ModelMessage[] {
    const history = this.loop?.messages();
    if (history !== undefined) return history;
    this.traps.rendered(this.triple.prompt);
    this.traps.read("history");
    // Unless the step's events are pinned, each start sees the newest ones. So each call records
    // how many there were.
    const upTo = isPinned(this.dispatch)
      ? Number.POSITIVE_INFINITY
      : this.effects.note("turn.messages", () => this.dispatch.eventsTotal);
    return this.view.messages(values, options, upTo);
  }

  async recall(query: string, options: number | RecallOptions = {}): Promise<readonly Recalled[]> {
    const { dispatch, dependencies } = this;
    this.traps.read("history");
    const byVectors: RoutingTurn["byVectors"] = (...args) => this.byVectors(...args);
    return recall(query, options, {
      dispatch,
      memory: dependencies.memory,
      byVectors,
      effects: () => this.callEffects("recall"),
    });
  }

  needsToRemember(): void {
    needsToRemember(this.dispatch);
  }

  get files(): readonly FileView[] {
    return (this.dispatch.files ?? []).map(orderFileFields);
  }

  file(content: FileContent, name: string, options: FileOptions = {}): Promise<FileView> {
    return this.track("`turn.file`", async () =>
      makeFile(content, name, options.attach ?? true, {
        dispatch: this.dispatch,
        files: this.storedFiles,
        effects: this.callEffects("file"),
      }),
    );
  }

  get workspace(): StepWorkspace {
    const turnPorts = {
      turn: this,
      effects: () => this.callEffects("workspace"),
      answered: () => this.answered,
    };
    this.lazyWorkspace ??= createStepWorkspace(this.dispatch, this.definition, this.dependencies, {
      ...turnPorts,
      readable: this.readableFiles,
      files: this.storedFiles,
    });
    return this.lazyWorkspace;
  }

  /**
   * The facts that name the workspace, if this start of the step or an earlier one has changed it.
   */
  get workspaceFacts(): FactsDelta | undefined {
    return this.lazyWorkspace?.facts ?? factsOfHead(this.dispatch, recordedHead(this.dispatch));
  }

  get choice(): RoutingTurn["choice"] {
    return this.dispatch.choice;
  }

  get byVectors(): RoutingTurn["byVectors"] {
    const { embedding } = this.definition;
    return embedding?.compares === true ? this.models.byVectors(embedding) : async () => undefined;
  }

  get findLessons(): RoutingTurn["findLessons"] {
    const { dispatch, dependencies } = this;
    return (query) => fetchFeedback(dependencies.memory.reader, dispatch, query);
  }

  get scoring(): ScoringTurn["scoring"] {
    return this.dispatch;
  }

  latestEvents(count: number): Promise<readonly TranscriptEvent[]> {
    return this.dependencies.memory.load(this.dispatch, count);
  }

  readBody(body: StoredBody): Promise<string> {
    return this.dependencies.memory.readBody(body);
  }

  async answers(): Promise<readonly Answer[]> {
    return loadMemberAnswers(this.dispatch, this.dependencies.memory);
  }

  async read(source: TranscriptEvent | FileView | string): Promise<never> {
    const { memory } = this.dependencies;
    // The type follows from the argument.
    if (typeof source !== "string" && "text" in source)
      return (await memory.textOf(source)) as never;
    return (await this.storedFiles.stream(
      this.dispatch,
      typeof source === "string" ? source : source.id,
    )) as never;
  }

  generate(options: GenerateOptions = {}): Promise<never> {
    return this.track("`turn.generate`", () => this.generateAsAgent(options));
  }

  private async generateAsAgent(callOptions: GenerateOptions): Promise<never> {
    const { tools: agentTools, workspace } = this.definition;
    const tools =
      workspace === undefined ? agentTools : withWorkspaceTools(agentTools ?? {}, this.definition);
    // With the agent's tools, the model inside a tool could call that same tool again.
    const isInTool = runOfTool.getStore() !== undefined;
    const options = tools === undefined || isInTool ? callOptions : { tools, ...callOptions };
    return this.generateWith(
      this.withJudgeSchema(this.loop?.withDefaults(options) ?? options),
      () => this.prompt(options.values, options),
    );
  }

  private async generateWith(options: GenerateOptions, prompt: () => string): Promise<never> {
    this.randomness.beginBranch("generate");
    // The type follows from the schema, which has been checked.
    return (await this.models.generate(options, prompt)) as never;
  }

  async embed(text: string): Promise<Float32Array> {
    this.callEffects("embed");
    return this.models.embed(text);
  }

  private withJudgeSchema(options: GenerateOptions): GenerateOptions {
    const { joins } = this.dispatch;
    const { schema } = options;
    if (joins?.aggregate !== "judge" || schema === undefined || !isSchema(schema)) return options;
    return { ...options, schema: createChoiceSchema(schema, joins.agents, () => this.answers()) };
  }

  model(model?: AnyModel, options?: StepModelOptions): LanguageModelV4 {
    return this.models.recorded(model, options);
  }

  tools<T extends ToolGroup>(tools: T): T {
    return this.models.tools(tools);
  }

  async mcp(server: McpServer): Promise<ServerTools> {
    this.randomness.beginBranch("mcp");
    return (await this.servers.tools(server)) as ServerTools;
  }

  emit(delta: string): void {
    this.live.emit(delta);
  }

  show(name: string, data: unknown, options: ShowOptions = {}): void {
    this.live.show(name, data, options);
  }

  get writer(): Turn["writer"] {
    this.lazyWriter ??= createPageWriter(this);
    return this.lazyWriter;
  }

  /**
   * Warns of likely mistakes in the step's code, once per agent.
   * @param handsOff whether the step has returned a hand-off
   */
  warnOfTraps(handsOff: boolean): void {
    const { warned } = this.dependencies;
    const askedModel =
      this.lazyModels?.hasAsked === true &&
      this.loop === undefined &&
      this.dispatch.scored === undefined;
    for (const warning of this.traps.warnings(this.dispatch, { askedModel, handsOff })) {
      const key = `${this.agent} ${warning}`;
      if (!warned.has(key)) this.workerLog.warn(warning);
      warned.add(key);
    }
  }

  handoff(options: HandoffOptions): HandoffResult {
    this.traps.madeHandoff();
    this.checkNames("handoff", options);
    this.unawaitedCallsSoFar?.noteResult();
    return createHandoffResult(options);
  }

  finish(options: ResultOptions = {}): FinishResult {
    this.checkNames("finish", options);
    this.unawaitedCallsSoFar?.noteResult();
    return createFinishResult(options);
  }

  call(callee: Callee, options: CallOptions & Typed<unknown>): Promise<never> {
    // The type follows from the schema, which has been checked.
    return this.track(
      "`turn.call`",
      async () => (await callAgent(callee, options, this.callPorts("call"))) as never,
    );
  }

  fanOut(
    calls: readonly FanOutCall[],
    options: FanOutOptions & Typed<unknown> = {},
  ): Promise<never> {
    // The type follows from the options.
    return this.track(
      "`turn.fanOut`",
      async () => (await fanOut(calls, options, this.callPorts("fanOut"))) as never,
    );
  }

  start(callee: Callee, options: BackgroundOptions): Promise<string> {
    this.checkNames("start", options);
    return this.trackStart(startTask(callee, options, this.backgroundPorts("start")));
  }

  cancel(task: string): Promise<TaskStatus> {
    return this.trackStart(cancelTask(task, this.backgroundPorts("cancel")));
  }

  actor({ name }: Pick<ActorType, "name">, key: string): never {
    const { team } = this.dependencies;
    return createActorHandle(
      (handler, input) => this.callActor(name, key, handler, input),
      (handler, input) => {
        const message = writeMessage(team, { name, key }, handler, input);
        checkMessage(team.get(name), message.input);
        this.outbox.send(message);
      },
    ) as never;
  }

  private callActor(name: string, key: unknown, handler: string, input: unknown): Promise<unknown> {
    return this.track(`the call of "${name}"`, async () => {
      checkStepKind("turn.actor", this.dispatch);
      const message = writeMessage(this.dependencies.team, { name, key }, handler, input);
      return decodeActorResult(handler, await callActor(message, this.callPorts("actor")));
    });
  }

  setTimer(name: string, options: TimerOptions = {}): void {
    this.checkNames("setTimer", options);
    const input = writeTimerInput(this.definition, options);
    this.outbox.setTimer(name, input, options, () => this.lastResultAt());
  }

  clearTimer(name: string): void {
    this.outbox.changeTimer("turn.clearTimer", { name });
  }

  get outbox(): TurnOutbox {
    const readToolFacts = (): FactsDelta => this.lazyModels?.toolFacts.changed ?? {};
    this.outboxSoFar ??= new TurnOutbox({ dispatch: this.dispatch, readToolFacts });
    return this.outboxSoFar;
  }

  openActor(): ReturnType<ActorTurn["openActor"]> {
    const { actor, facts, userFacts = {} } = this.dispatch;
    if (actor === undefined) throw invalid(`actor "${this.agent}"`, "a message to it needs a key");
    const own = Object.entries(facts).filter(([name]) => !Object.hasOwn(userFacts, name));
    return { ...actor, facts: Object.fromEntries(own) };
  }

  guardState(state: unknown): void {
    this.stateGuard = new StateGuard(state, () => this.effects.stepRun.deliveredResults);
  }

  approveMessage(message: ActorMessage, approval: MessageApproval): Promise<void> {
    return approveMessage(this, this.effects, this.dispatch.actor?.key ?? "", message, approval);
  }

  private trackStart<T>(start: Promise<T>): Promise<T> {
    this.pendingStarts.add(start);
    return start.finally(() => this.pendingStarts.delete(start));
  }

  private backgroundPorts(method: string): BackgroundPorts {
    const { dispatch, dependencies } = this;
    return {
      dispatch,
      journal: this.callEffects(method),
      recorder: dependencies.effects,
      facts: () => ({ ...this.memberFacts, ...this.workspaceFacts }),
      findSchema: (agent) => dependencies.team.get(agent)?.input,
      nowMs: () => this.lastResultAt(),
    };
  }

  private callPorts(method: string): CallPorts {
    const { definition, dispatch } = this;
    // An agent with instructions records this setting with its model's response instead.
    const showsCalls = definition.show?.calls && definition.instructed !== "rounds";
    if (showsCalls && this.callCount === undefined && !holdsText(definition, dispatch))
      this.effects.note(SHOW_CALLS_NOTE, () => true);
    this.callCount ??= { planned: 0 };
    return {
      callCount: this.callCount,
      countOtherEffects: () => this.effects.otherEffects,
      journal: this.callEffects(method),
      facts: () => ({ ...this.memberFacts, ...this.workspaceFacts }),
      receiveFiles: (task, files) => this.workspace.receive(task, files),
      remote: (address, headers) => this.dependencies.sdk.a2a(address, headers, this.stepSignal),
      signal: () => this.stepSignal,
      pauseClock: () => this.models.clock.pause(),
    };
  }
}
