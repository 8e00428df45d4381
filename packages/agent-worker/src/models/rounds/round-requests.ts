/**
 * Builds the requests of one `turn.generate`, round by round. Each round has two forms: the request
 * that the model gets, which is cut to fit the token budget, and the input by which the journal
 * identifies the call in a replay.
 */
import { encodeModelResponse, type Json, type ModelResponse } from "@triad/protocol";
import type { ModelMessage } from "ai";
import type { GenerateOptions } from "../../authoring/turn.ts";
import { countTokens } from "../../core/index.ts";
import type { InputPart, RecordedModelCall } from "../../effects/call.ts";
import type { Model, ModelRequest, ToolSpec } from "../../model.ts";
import type { ToolRound } from "../../tool-round.ts";
import { isDeferred, isToolSearch, readFoundTools } from "../../tools/tool-search.ts";
import type { GenerationPorts } from "../call-model.ts";
import { toToolSpecs } from "../generate-options.ts";
import { countMessageTokens } from "../output-size.ts";
import { escapeForgedNotes } from "../own-notes.ts";
import {
  countPartTokens,
  type FittedRound,
  fitRounds,
  type PlacedRound,
  type ResponsePart,
  truncateParts,
} from "../round-budget.ts";
import type { ToolResult } from "../run-tools.ts";
import { describeTool } from "../tool-size.ts";
import { toSdkMessages } from "./round-messages.ts";
import {
  readResults,
  truncateRounds,
  truncateRoundsForIdentity,
  withResults,
} from "./tool-results.ts";

export interface RoundRequest {
  readonly call: RecordedModelCall;
  requestFor(model: Model): ModelRequest;
}

type Budget = Omit<PlacedRound, "round">;

export class RoundRequests {
  /** The rounds so far, with their tool results in full. */
  readonly rounds: ToolRound[] = [];
  /** Identifies the call, so its description of a schema must stay as it was recorded. */
  private readonly baseRequest: ModelRequest;
  /** The same request as the model gets it. */
  private readonly sentRequest: ModelRequest;
  private readonly options: GenerateOptions;
  private readonly ports: GenerationPorts;
  private readonly allSpecs: readonly ToolSpec[];
  /** The deferred tools that searches have found. */
  private readonly foundTools = new Set<string>();
  private readonly tokensMax: number;
  /** The request without its rounds, and then each round. */
  private readonly parts: [InputPart, ...InputPart[]];
  private readonly identifyingPart: InputPart | undefined;
  private readonly placed: PlacedRound[] = [];
  private readonly truncated = new WeakMap<FittedRound, ToolRound>();
  /** Computed after the first round, and again after a tool search. Most calls never need it. */
  private budget: Budget | undefined;
  private identifyingTokens: number | undefined;

  constructor(
    baseRequest: ModelRequest,
    sentRequest: ModelRequest,
    options: GenerateOptions,
    ports: GenerationPorts,
  ) {
    this.baseRequest = baseRequest;
    this.sentRequest = sentRequest;
    this.options = options;
    this.ports = ports;
    this.allSpecs = toToolSpecs(options.tools ?? {});
    this.tokensMax = options.promptTokens ?? ports.contextTokens;
    const value = this.buildInput([], false);
    this.parts = [{ value, stableInput: this.omitDefaultKey(value) }];
    this.identifyingPart = this.omitAgentSetup(value);
  }

  /**
   * An agent's instructions, model and tools may be edited while its step waits. They don't identify
   * a call, because a new response would repeat the writes that followed the recorded one.
   */
  private omitAgentSetup(input: { readonly key: string }): InputPart | undefined {
    const { instructions } = this.ports.stepTurn;
    const { system } = this.baseRequest;
    if (!instructions || !system?.includes(instructions)) return undefined;
    const ownSystem = system.replace(instructions, "");
    const setup = { system: ownSystem, model: undefined, tools: undefined, rounds: undefined };
    return { value: { ...this.omitDefaultKey(input), ...setup } };
  }

  private get specs(): readonly ToolSpec[] {
    return this.allSpecs.filter(
      ({ name }) => !isDeferred(this.options.tools?.[name]) || this.foundTools.has(name),
    );
  }

  addToolResults(response: ModelResponse, toolResults: readonly ToolResult[]): Promise<void> {
    const { text, calls = [], parts } = encodeModelResponse(response);
    for (const { call, value } of toolResults) {
      if (!isToolSearch(this.options.tools?.[call.name])) continue;
      for (const name of readFoundTools(value)) this.foundTools.add(name);
      this.budget = undefined;
    }
    const failed = toolResults.flatMap(({ call }, i) => (call.error === undefined ? [] : [i]));
    const outputs = toolResults.map(({ modelOutput }) => modelOutput);
    return this.add({
      text,
      calls,
      results: toolResults.map(({ value }) => value),
      ...(failed.length > 0 && { failed }),
      ...(outputs.some((output) => output !== null) && { outputs }),
      ...(parts !== undefined && { parts }),
    });
  }

  /** Tells the model why its answer can't be used. */
  addReply({ text }: ModelResponse, reply: string): Promise<void> {
    return this.add({ text, calls: [], results: [], reply });
  }

  /** A copy of the conversation so far, with whole results. */
  getMessages(): ModelMessage[] {
    const { prompt, messages = [{ role: "user", content: prompt }] } = this.baseRequest;
    return structuredClone([
      ...(messages as ModelMessage[]),
      ...this.rounds.flatMap(toSdkMessages),
    ]);
  }

  private async add(round: ToolRound): Promise<void> {
    const { tools = {} } = this.options;
    const isRecorded =
      round.reply === undefined && round.calls.every(({ name }) => tools[name]?.effect !== false);
    this.rounds.push(round);
    this.parts.push({ value: toIdentifyingFields(round), isExact: isRecorded });
    this.budget ??= await this.countBudget();
  }

  /**
   * Builds the next round's request. With `toolsOver`, the model must answer without calling a
   * tool.
   */
  next(toolsOver: boolean): RoundRequest {
    const { sentRequest: asked, options, rounds } = this;
    const call = {
      kind: "model" as const,
      name: "generate",
      ...(this.ports.identifiesByParts
        ? this.identifyByParts(toolsOver)
        : this.identifyByWholeInput(toolsOver)),
      request: { show: () => this.buildInput(this.fitRounds(), toolsOver, asked) },
      identifyingPart: this.identifyingPart,
      isRepair: rounds.at(-1)?.reply !== undefined,
      // Each round is an effect of its own.
      ...(options.id === undefined ? {} : { id: `${options.id} ${rounds.length}` }),
      onDoubt: options.onDoubt ?? "sameKey",
    };
    const requestFor = ({ findsByResults }: Model): ModelRequest => {
      // A model that looks up recorded answers by their tool results needs the older way of
      // cutting.
      const truncated = findsByResults
        ? truncateRounds(rounds, this.budget?.resultTokens ?? 0)
        : this.fitRounds();
      // A schema is code. The descriptions in `specs` are escaped already.
      const { schema, ...texts } = asked;
      const [sent, sentRounds] = escapeForgedNotes(this.ports.stepTurn, [
        texts,
        truncated,
      ] as const);
      const toolFields = this.buildToolFields(this.specs, sentRounds, toolsOver);
      return { ...sent, ...(schema !== undefined && { schema }), ...toolFields };
    };
    return { call, requestFor };
  }

  private identifyByParts(
    toolsOver: boolean,
  ): Pick<RecordedModelCall, "input" | "parts" | "messages"> {
    const { system, prompt, messages = prompt } = this.baseRequest;
    const parts = toolsOver ? [...this.parts, { value: { toolsOver } }] : [...this.parts];
    // The first round has already checked these texts for a wrong encoding.
    return { input: null, parts, messages: this.rounds.length === 0 ? [system, messages] : [] };
  }

  /**
   * Identifies the call by its whole input, as feature levels 0 to 2 do. This must never change.
   */
  private identifyByWholeInput(
    toolsOver: boolean,
  ): Pick<RecordedModelCall, "input" | "stableInput" | "words" | "messages"> {
    const { system, prompt, messages } = this.baseRequest;
    this.identifyingTokens ??= Math.max(
      0,
      this.tokensMax - countTokens(messages === undefined ? prompt : JSON.stringify(messages)),
    );
    const input = this.buildInput(
      truncateRoundsForIdentity(this.rounds, this.identifyingTokens),
      toolsOver,
    );
    return {
      input,
      stableInput: this.omitDefaultKey(input),
      words: [system, prompt].join("\n"),
      ...(messages === undefined ? {} : { messages: [system, messages] }),
    };
  }

  /** The input leaves out schemas, because they are code. A tool is identified by its name. */
  private buildInput(
    rounds: readonly ToolRound[],
    toolsOver: boolean,
    request: ModelRequest = this.baseRequest,
  ): { readonly key: string } {
    const { schema: _, ...asked } = request;
    const names = this.specs.map(({ name }) => name);
    const input = {
      model: this.ports.declared,
      ...asked,
      ...this.buildToolFields(names, rounds.map(toIdentifyingFields), toolsOver),
    };
    return input;
  }

  /** The default key is a hash of the prompt, and changes with every time or date in it. */
  private omitDefaultKey({ key, ...stableInput }: { readonly key: string }): object {
    return this.options.key === undefined ? stableInput : { ...stableInput, key };
  }

  private buildToolFields<T>(
    tools: readonly T[],
    rounds: readonly ToolRound[],
    toolsOver: boolean,
  ): { readonly tools?: readonly T[] } & Pick<ModelRequest, "rounds" | "toolsOver"> {
    if (tools.length === 0) return rounds.length === 0 ? {} : { rounds };
    return { tools, rounds, ...(toolsOver ? { toolsOver } : {}) };
  }

  /** Cuts the rounds to the budget. A replay does not get here until it makes a new call. */
  private fitRounds(): readonly ToolRound[] {
    const { rounds, placed, budget } = this;
    if (budget === undefined) return [];
    for (const round of rounds.slice(placed.length)) {
      const responseTokens = getResponseParts(round).reduce(
        (sum, part) => sum + countPartTokens(part),
        countTokens(round.reply ?? ""),
      );
      const results = readResults(round);
      const calls = round.calls
        .map(({ name }, i) => ({
          name,
          error: round.failed?.includes(i) ? results[i]?.text : undefined,
        }))
        .filter(({ name }) => this.options.tools?.[name]?.readOnly !== true);
      placed.push({ ...budget, round: { said: responseTokens, results, calls } });
    }
    return fitRounds(placed, this.tokensMax).flatMap((fitted, i) => {
      if (fitted === undefined) return [];
      const truncated = this.truncated.get(fitted) ?? truncateRound(rounds[i] as ToolRound, fitted);
      this.truncated.set(fitted, truncated);
      return [truncated];
    });
  }

  private async countBudget(): Promise<Budget> {
    const { system = "", prompt, messages } = this.sentRequest;
    const promptTokens =
      messages === undefined ? countTokens(prompt) : countMessageTokens(messages);
    const tools = await Promise.all(this.specs.map(describeTool));
    const fixed = tools.reduce(
      (sum, { tokens }) => sum + tokens,
      promptTokens + countTokens(system),
    );
    return { fixed, resultTokens: Math.max(0, this.tokensMax - promptTokens) };
  }
}

/** The fields of a round that identify a call. The others follow from the recorded responses. */
const toIdentifyingFields = ({
  parts: _parts,
  outputs: _outputs,
  failed: _failed,
  ...round
}: ToolRound): ToolRound => round;

function buildPlainParts({ text, calls }: ToolRound): readonly ResponsePart[] {
  const callParts = calls.map(({ id, name, input, sent = input }) => ({
    type: "tool-call",
    toolCallId: id,
    toolName: name,
    input: sent,
  }));
  return [{ type: "text", text }, ...callParts];
}

const getResponseParts = (round: ToolRound): readonly ResponsePart[] =>
  (round.parts as readonly ResponsePart[] | undefined) ?? buildPlainParts(round);

function truncateRound(round: ToolRound, { results, responseTokensMax }: FittedRound): ToolRound {
  const truncated = withResults(round, results);
  if (responseTokensMax === undefined) return truncated;
  const [textPart, ...callParts] = truncateParts(buildPlainParts(round), responseTokensMax);
  return {
    ...truncated,
    text: textPart?.text ?? "",
    calls: round.calls.map(({ sent: _, ...call }, i) => ({
      ...call,
      input: callParts[i]?.input as Json,
    })),
    ...(round.parts === undefined
      ? {}
      : { parts: truncateParts(getResponseParts(round), responseTokensMax) as unknown as Json }),
  };
}
