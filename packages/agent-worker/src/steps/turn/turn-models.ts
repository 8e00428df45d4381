/**
 * Implements `turn.generate`, `turn.embed`, `turn.model` and `turn.tools`. The last two wrap models
 * and tools for the AI SDK or another framework, so that the calls of its loop are recorded. This
 * class also tracks the cost of the step's model calls, and the time spent waiting for them.
 */

import { hash } from "node:crypto";
import { crc32 } from "node:zlib";
import type { LanguageModelV4, LanguageModelV4GenerateResult } from "@ai-sdk/provider";
import { type Dispatch, spaceOf, TriadError } from "@triad/protocol";
import { IDS } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { AgentDefinition } from "../../authoring/define.ts";
import { getModelLabel } from "../../authoring/models/model-label.ts";
import type { ByVectors } from "../../authoring/routing/vector-types.ts";
import type {
  AnyEmbeddingModel,
  AnyModel,
  Generated,
  GenerateOptions,
  StepModelOptions,
  Tool,
  ToolCallOptions,
  ToolGroup,
  Turn,
} from "../../authoring/turn.ts";
import { enclosingTool } from "../../effects/enclosing-tool.ts";
import { prefixError } from "../../effects/errors/thrown-error.ts";
import { hashJson } from "../../effects/input/call-input.ts";
import { recordPaid } from "../../effects/journal/paid-call.ts";
import type { StepJournal } from "../../effects/journal/ports.ts";
import type { OutageWaits } from "../../effects/retry/outages.ts";
import type { CallTimeouts } from "../../effects/timeouts/call-timeouts.ts";
import { shortenToolName } from "../../effects/tool-names.ts";
import { findIncompleteError, generate } from "../../loop/generate.ts";
import { findLastUserText } from "../../loop/last-user-text.ts";
import type { Model, ModelRequest } from "../../model.ts";
import { computeBudgetLeft, createReserver, hasBudget } from "../../models/budget.ts";
import { createVectorComparer } from "../../models/by-vectors.ts";
import type { GenerationPorts } from "../../models/call-model.ts";
import { explainEarlyEnd } from "../../models/early-end.ts";
import { embed } from "../../models/embed.ts";
import { serializeMessages } from "../../models/given-messages.ts";
import { ModelClock } from "../../models/model-clock.ts";
import type { ModelPorts, Spent } from "../../models/model-ports.ts";
import { createRecordedModel } from "../../models/recorded-model.ts";
import { SdkPrompts } from "../../models/sdk-prompt.ts";
import type { ReadableFiles, ShownFiles } from "../../models/shown-files.ts";
import type {
  CallQueueKey,
  EffectRecorder,
  ModelCall,
  SdkPorts,
  Sleep,
  ToolMeasurement,
  TranscriptReader,
  TurnAtModel,
} from "../../ports.ts";
import { isCancelled } from "../../step-aborted.ts";
import { isPinned } from "../../stored/unpinned-steps.ts";
import { invalid } from "../../tools/arguments.ts";
import { EqualCalls } from "../../tools/equal-calls.ts";
import { isExecuted } from "../../tools/executed-tool.ts";
import type { FactReads } from "../../tools/facts/fact-reads.ts";
import { ToolFacts } from "../../tools/facts/tool-facts.ts";
import { readToolName, wrapForeignTool } from "../../tools/foreign-tools.ts";
import { asJson } from "../../tools/json-value.ts";
import { ModelOutput } from "../../tools/model-output.ts";
import {
  createCallObserver,
  reportInvalidCalls,
  UnrecordedCounts,
} from "../../tools/observe-call.ts";
import type { ResultFilePorts } from "../../tools/result-files.ts";
import {
  addNote,
  type CallChanges,
  collectChanges,
  describeChanges,
} from "../../tools/result-notes.ts";
import { callTool } from "../../tools/tool-call.ts";
import { parseToolInput } from "../../tools/tool-input.ts";
import { isForModel, type ToolUse } from "../../tools/tool-use.ts";
import { UnrecordedTools } from "../../tools/unrecorded-tools.ts";
import { type AcceptedCall, DroppedToolCalls } from "../../tools/waits/dropped-tool-calls.ts";
import { holdsText, type LiveOutput } from "../live-output.ts";
import { ModelPicker } from "./model-picker.ts";
import { getContextTokens } from "./turn-view.ts";

/** What TurnModels needs from the turn and its thread. */
export interface TurnModelsPorts {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly team: ReadonlyMap<string, AgentDefinition>;
  readonly stepTurn: Turn;
  readonly factReads: FactReads;
  readonly outages: OutageWaits;
  readonly callTimeouts: CallTimeouts;
  readonly recorder: EffectRecorder;
  readonly reader: TranscriptReader;
  readonly wholeFile: ShownFiles["whole"];
  readonly files: ReadableFiles;
  readonly storeResultFile: ResultFilePorts["storeResultFile"];
  effects(): StepJournal;
  /** False if the step has already continued from this position, so that its replay must too. */
  failsHere(): boolean;
  signal(): AbortSignal;
  log(): Logger;
  readonly live: LiveOutput;
  readonly handOver: ModelPorts["handOver"];
  nowMs(): number;
  /** @param other a model to use instead of the agent's own */
  model(agent: AgentDefinition, other?: AnyModel | AnyEmbeddingModel): Promise<Model>;
  readonly sdk: SdkPorts;
  modelCalled(call: ModelCall): void;
  readonly toolCalled?: ((run: ToolMeasurement) => void) | undefined;
  /** Acquires a slot in a model's rate limiter. */
  readonly turnAtModel?: TurnAtModel | undefined;
  readonly sleep?: Sleep | undefined;
}

export class TurnModels {
  readonly clock: ModelClock;
  readonly toolFacts: ToolFacts;
  readonly unrecordedCounts: UnrecordedCounts = new UnrecordedCounts();
  readonly droppedCalls: DroppedToolCalls = new DroppedToolCalls();
  private readonly equalCalls: EqualCalls;
  /** Whether the step has asked a model for an answer. */
  hasAsked = false;
  private readonly ports: TurnModelsPorts;
  private readonly picker: ModelPicker;
  private spent: Spent = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
  /** Warns if the model calls a tool that was not passed through `turn.tools`. */
  private readonly unrecordedTools = new UnrecordedTools();
  private readonly prompts = new SdkPrompts();
  /** How many calls the models with an `id` have made. */
  private readonly callCounts = new Map<string, number>();
  /** An error of a tool that must end the step, even though the AI SDK reports it to the model. */
  private fatalToolError: { readonly error: unknown } | undefined;
  /** The last answer that the AI SDK got. */
  private lastResponse:
    | { readonly model: string; readonly answer: LanguageModelV4GenerateResult }
    | undefined;

  constructor(ports: TurnModelsPorts) {
    this.ports = ports;
    this.picker = new ModelPicker(ports);
    this.clock = new ModelClock(() => ports.nowMs());
    this.equalCalls = new EqualCalls(ports.dispatch, ports.reader);
    this.toolFacts = new ToolFacts({
      reads: ports.factReads,
      readLastSeq: () => ports.effects().lastSeq ?? 0,
      warn: (message) => ports.log().warn(message),
    });
  }

  get usesCustomersKey(): boolean {
    return this.picker.usesCustomersKey;
  }

  get usage(): Spent {
    return this.spent;
  }

  /** @param prompt renders the agent's prompt, used if the options have none */
  async generate(options: GenerateOptions, prompt: () => string): Promise<Generated> {
    const { ports } = this;
    this.hasAsked = true;
    const { generationPorts } = this;
    const generated = await generate(buildRequest(options, prompt), options, generationPorts);
    const error = findIncompleteError(generated, options, generationPorts.declared);
    if (error !== undefined && ports.failsHere()) throw error;
    return generated;
  }

  get generationPorts(): GenerationPorts {
    const { definition, dispatch, live } = this.ports;
    return {
      ...this.modelPorts,
      listModels: (picked) => this.picker.listModels(picked),
      declared: definition.model && getModelLabel(definition.model),
      settings: definition.settings,
      contextTokens: getContextTokens(definition),
      holdsText: holdsText(definition, dispatch),
      showsThoughts: definition.show?.reasoning === true && definition.instructed !== "rounds",
      attempt: dispatch.attempt,
      ask: this.ports.sdk.ask,
      emit: (text, event) => live.emit(text, event),
    };
  }

  embed(text: string): Promise<Float32Array> {
    const { definition, model } = this.ports;
    return embed(text, definition.embedding, (of) => model(definition, of), this.modelPorts);
  }

  /** Returns a function that compares texts by their embeddings. */
  byVectors(embedding: NonNullable<AgentDefinition["embedding"]>): ByVectors {
    const { definition, model, log } = this.ports;
    return createVectorComparer(
      embedding,
      () => model(definition, embedding.model),
      this.modelPorts,
      (message) => log().warn(message),
    );
  }

  /** @throws the error of a tool that must end the step, even if the AI SDK caught it */
  checkTools(): void {
    if (this.fatalToolError !== undefined) throw this.fatalToolError.error;
  }

  /** What really ended the step, if the AI SDK's error does not say it. */
  reasonFor(thrown: unknown): unknown {
    return (
      (this.lastResponse === undefined
        ? undefined
        : explainEarlyEnd(thrown, this.lastResponse.model, this.lastResponse.answer)) ?? thrown
    );
  }

  /** A model for the AI SDK whose calls are recorded as effects. */
  recorded(other?: AnyModel, { id, ...options }: StepModelOptions = {}): LanguageModelV4 {
    const { ports } = this;
    const selectedModel = other ?? ports.definition.modelObject ?? ports.definition.model;
    if (selectedModel === undefined)
      throw new TriadError(
        "TRIAD_MODEL_UNKNOWN",
        `agent "${ports.definition.name}" declares no model; pass one to turn.model(…)`,
      );
    const isNamed = typeof selectedModel === "string";
    if (other === undefined && Object.keys(options).length > 0)
      throw invalid("turn.model", "without a model, it takes only the option `id`");
    if (id !== undefined && (typeof id !== "string" || id === ""))
      throw invalid("turn.model", "`id` must be a non-empty string");
    const picked = other === undefined ? undefined : { model: other, ...options };
    const modelInfo = isNamed
      ? { provider: "triad", modelId: selectedModel, supportedUrls: {} }
      : selectedModel;
    return createRecordedModel(
      {
        provider: modelInfo.provider,
        modelId: modelInfo.modelId,
        supportedUrls: modelInfo.supportedUrls,
      },
      {
        ...this.modelPorts,
        label: getModelLabel(selectedModel),
        promptTokens: getContextTokens(ports.definition),
        prompts: this.prompts,
        nextCallId: () => (id === undefined ? undefined : this.numberCall(id)),
        listModels: () => this.picker.listModels(picked),
        asked: (request) => this.droppedCalls.noteRequest(request),
        answered: (answer) => {
          this.droppedCalls.noteAnswer(answer);
          this.hasAsked = true;
          for (const warning of this.unrecordedTools.warnings(this.lastResponse?.answer))
            ports.log().warn(warning);
          this.lastResponse = { model: getModelLabel(selectedModel), answer };
        },
        checkTools: () => this.checkTools(),
      },
    );
  }

  /** Each call of a tool counts by itself, so that parallel tools can run the same code. */
  private numberCall(modelId: string): string {
    const scope = hashJson([modelId, enclosingTool.getStore()?.toolCallId ?? null]);
    const count = (this.callCounts.get(scope) ?? 0) + 1;
    this.callCounts.set(scope, count);
    return `${scope} ${count}`;
  }

  /**
   * The same tools, with their calls recorded as effects. Tools that the provider runs itself are
   * left as they are.
   */
  tools<T extends ToolGroup>(tools: T): T {
    if (Array.isArray(tools))
      return tools.map((tool) => this.wrapTool(readToolName(tool), tool)) as unknown as T;
    return Object.fromEntries(
      Object.entries(tools).map(([name, tool]) => [name, this.wrapTool(name, tool as Tool)]),
    ) as T;
  }

  /**
   * Wraps `execute` so that its calls are recorded. `needsApproval` is hidden from the AI SDK,
   * because Triad asks for the approval itself. `toModelOutput` is wrapped to tell the model what
   * has changed about a call, such as arguments that a person has edited.
   */
  private wrapTool(name: string, tool: Tool): object {
    this.unrecordedTools.exempt(name);
    if (tool?.readOnly === true) this.prompts.readOnlyTools.add(name);
    const otherFrameworkTool = wrapForeignTool(name, tool, (use) => this.runTool(use));
    if (otherFrameworkTool === undefined && !isExecuted(name, tool)) return tool;
    if (otherFrameworkTool !== undefined) return otherFrameworkTool;
    const { needsApproval: _, toModelOutput: convert = toDefaultModelOutput, ...rest } = tool;
    /** Passes what `execute` has learned on to `toModelOutput`, by the id of the call. */
    const calls = new Map<string, CallChanges & { modelOutput?: ModelOutput }>();
    const execute = async (input: never, options: ToolCallOptions): Promise<unknown> => {
      const { toolCallId } = options;
      this.droppedCalls.noteRun(toolCallId);
      const call: CallChanges & { modelOutput?: ModelOutput } =
        tool.toModelOutput === undefined ? {} : { modelOutput: new ModelOutput(tool, toolCallId) };
      calls.set(toolCallId, call); // Some models use an id again.
      const use = { name, tool, input, toolCallId, options, ...collectChanges(call), ...call };
      return this.runTool(use).catch((error: unknown) => {
        const note = describeChanges(call, "threw");
        throw note === undefined ? error : prefixError(`${note} `, error);
      });
    };
    const toModelOutput = (toolResult: unknown): unknown => {
      // Mastra passes the result itself.
      if (!isSdkToolResult(toolResult))
        return (tool.toModelOutput ?? ((output) => toDefaultModelOutput({ output } as never)))(
          toolResult as never,
        );
      const call = calls.get(toolResult.toolCallId) ?? {};
      const { changedInput: changed, modelOutput } = call;
      const note = describeChanges(call);
      const readOutput = (input: unknown): unknown =>
        modelOutput?.read(input, toolResult.output) ?? convert({ ...toolResult, input } as never);
      if (note === undefined) return readOutput(toolResult.input);
      const usedInput =
        changed === undefined
          ? Promise.resolve(toolResult.input)
          : parseToolInput(
              { id: toolResult.toolCallId, name, input: changed, sent: changed },
              tool,
            );
      return usedInput.then(async (input) => addNote(await readOutput(input), note));
    };
    const onInputAvailable = (call: AcceptedCall): unknown => {
      this.droppedCalls.noteAccepted(name, call);
      return Object(tool).onInputAvailable?.(call);
    };
    return {
      ...rest,
      execute,
      onInputAvailable,
      toModelOutput: toModelOutput as typeof toDefaultModelOutput,
    };
  }

  private async runTool(use: ToolUse): Promise<unknown> {
    const ports = this.modelPorts;
    try {
      return await callTool({ ...use, name: shortenToolName(use.name) }, ports);
    } catch (error) {
      if (!isForModel(error, use.tool, ports)) this.fatalToolError ??= { error };
      throw error;
    }
  }

  get modelPorts(): ModelPorts {
    const { ports, clock } = this;
    const { dispatch, definition, turnAtModel } = ports;
    return {
      effects: ports.effects(),
      callTimeouts: ports.callTimeouts,
      toolFacts: this.toolFacts,
      equalCalls: this.equalCalls,
      unrecordedCounts: this.unrecordedCounts,
      observeCall: createCallObserver(ports),
      reportInvalidCalls: (tools) => reportInvalidCalls(tools, ports),
      storeResultFile: this.ports.storeResultFile,
      isStaffTry: dispatch.staffTry !== undefined,
      stepTurn: ports.stepTurn,
      wholeFile: ports.wholeFile,
      files: ports.files,
      progress: (toolCall, output) =>
        ports.live.part({ type: "progress", toolCall, output: asJson(output) }),
      warn: (message) => ports.log().warn(message),
      price: definition.price,
      identifiesByParts: isPinned(dispatch),
      hasBudget: hasBudget(dispatch),
      reserve: createReserver(dispatch, ports.recorder),
      handOver: ports.handOver,
      budgetLeftUsd: () => computeBudgetLeft(dispatch, this.spent.costUsd),
      signal: () => ports.signal(),
      nowMs: () => ports.nowMs(),
      random: IDS.random,
      log: (message) => ports.log().info(message),
      modelCalled: (call) =>
        ports.modelCalled(
          !call.ok && isCancelled(ports.signal()) ? { ...call, isCancelled: true } : call,
        ),
      spend: (spent) => this.spend(spent),
      clock,
      outages: ports.outages,
      pause: () => clock.pause(),
      turn:
        turnAtModel &&
        ((line, signal, slotRequest) =>
          turnAtModel(line, signal, {
            ...slotRequest,
            queueKey: hashQueueKey(dispatch, ports.stepTurn),
          })),
      reportUnrecordedCost: (model, usage, kind) =>
        recordPaid(dispatch, ports.recorder, { model, usage, ...(kind && { kind }) }),
      sleep: ports.sleep,
    };
  }

  private spend({ tokensIn, tokensOut, costUsd }: Spent): void {
    const { spent } = this;
    this.spent = {
      tokensIn: spent.tokensIn + tokensIn,
      tokensOut: spent.tokensOut + tokensOut,
      costUsd: spent.costUsd + costUsd,
    };
  }
}

const hashQueueKey = ({ task }: Dispatch, { user = "" }: Turn): CallQueueKey => [
  crc32(spaceOf(task)),
  crc32(user),
];

function isSdkToolResult(
  value: unknown,
): value is { readonly toolCallId: string; readonly input: unknown; readonly output: unknown } {
  return (
    typeof value === "object" &&
    value !== null &&
    "toolCallId" in value &&
    "input" in value &&
    "output" in value
  );
}

/** The SDK's own output for the model, but also for maps, sets and big integers. */
const toDefaultModelOutput = (({ output }: { readonly output: unknown }) =>
  typeof output === "string"
    ? { type: "text", value: output }
    : { type: "json", value: asJson(output) }) as NonNullable<Tool["toModelOutput"]>;

function buildRequest(options: GenerateOptions, renderPrompt: () => string): ModelRequest {
  const { messages } = options;
  const serialized = messages === undefined ? undefined : serializeMessages(messages);
  const prompt =
    options.prompt ?? (messages === undefined ? renderPrompt() : findLastUserText(messages));
  const requestText = serialized === undefined ? prompt : JSON.stringify(serialized);
  return {
    prompt,
    key: options.key ?? hash("sha256", requestText, "hex"),
    ...(serialized === undefined ? {} : { messages: serialized }),
    ...(options.system === undefined ? {} : { system: options.system }),
    ...(options.temperature === undefined ? {} : { temperature: options.temperature }),
    ...(options.outputTokensMax === undefined ? {} : { outputTokensMax: options.outputTokensMax }),
  };
}
