/**
 * Makes one call of an agent's model, inside an effect. It sends the request to the agent's models
 * (model-list.ts), streams the text, validates the tool calls in the response, and returns the
 * response in the form that the journal records.
 */
import {
  encodeModelResponse,
  extractThoughts,
  type Json,
  type ModelResponse,
  type ToolCall,
} from "@triad/protocol";
import type { ModelSettings } from "../authoring/instructed-agent.ts";
import type { Tool } from "../authoring/turn.ts";
import { NoteFilter, ThoughtFilter, withoutThoughts } from "../core/index.ts";
import type { Asked, Model, ModelRequest } from "../model.ts";
import type { LiveChannel, SdkPorts } from "../ports.ts";
import { asJson } from "../tools/json-value.ts";
import { validateToolCall } from "../tools/tool-input.ts";
import { type Billable, type MeteredRequest, sendMeteredRequest } from "./ask-model.ts";
import type { CallMeter } from "./call-meter.ts";
import { assertHasText, hasFile } from "./early-end.ts";
import {
  addFileReader,
  findReadableFiles,
  isReader,
  READ_FILE,
  type ReadableFileList,
} from "./file-reader.ts";
import { toToolSpecs } from "./generate-options.ts";
import { askModels } from "./model-list.ts";
import type { ModelPorts, Spent } from "./model-ports.ts";
import type { Candidate, ListCall, ListedModel, ModelTry } from "./model-retries.ts";
import { createTextRoute } from "./probe-route.ts";
import type { ShownFiles } from "./shown-files.ts";

export interface GenerationPorts extends ModelPorts {
  /** @param picked what a hook has returned in place of the agent's models */
  listModels(picked?: object): Promise<readonly ListedModel[]>;
  /** The agent's first model. */
  readonly declared: string | undefined;
  readonly settings: ModelSettings | undefined;
  /** The token budget of the whole request. */
  readonly contextTokens: number;
  /** A guardrail checks the answer first, so nothing is streamed. */
  readonly holdsText: boolean;
  /** The chat UI also gets the model's reasoning when a hand-written step streams a response. */
  readonly showsThoughts: boolean;
  /** The attempt of the step, from 1. */
  readonly attempt: number;
  readonly ask: SdkPorts["ask"];
  emit(text: string, event?: LiveChannel): void;
}

/** A request to one model, with the options for streaming, checking and recording its response. */
export interface ModelInvocation extends Omit<Asked, "onText" | "onPiece"> {
  readonly stream: boolean;
  /** Extra fields that are recorded together with the response. */
  readonly recorded?: object;
  /** Streaming stops where the model imitates the `<triad>` tag of Triad's own notes. */
  readonly holdsNotes?: true;
  /**
   * Throws if the response can't be used. After an empty response, the next model is asked anyway.
   */
  readonly check?: ((response: ModelResponse, model: string | undefined) => void) | undefined;
  /** The request leaves something out, because the provider has rejected the whole one. */
  readonly isReduced?: boolean;
  /** No further round may follow, so the model can't use a tool. */
  readonly isLast?: boolean;
  /** Changes the accepted response before it is recorded. */
  readonly finish?: (response: ModelResponse) => Promise<ModelResponse>;
  /** What to record about the response as the model gave it. */
  readonly annotate?: (response: ModelResponse) => object;
}

/** `Cut` is the type of a request with less history, which is sent if the whole one is rejected. */
interface ModelCall<Cut> extends Omit<ListCall<Json, Cut>, "send"> {
  readonly tools: Readonly<Record<string, Tool>>;
  /** Builds the request for one model of the list. */
  buildOrder(request: ModelTry<Cut>, model: Model): ModelInvocation | Promise<ModelInvocation>;
}

/** Returns the record of the response, which `decodeModelResponse` reads. */
export function callModel<Cut = never>(
  call: ModelCall<Cut>,
  generation: GenerationPorts,
): Promise<Json> {
  const send = async (modelTry: ModelTry<Cut>): Promise<Candidate<Json>> => {
    const { declared, load } = modelTry.model;
    // The wait includes loading the model, which the first call in a thread does.
    const stopWaiting = generation.clock.waitFor(declared ?? "of its agent");
    try {
      const model = await load();
      const prepared = offerFileReader(
        await call.buildOrder(modelTry, model),
        call.tools,
        model,
        generation,
      );
      const { response, spent } = await requestResponse(model, prepared, modelTry, generation);
      const fallback = declared === generation.declared ? undefined : declared;
      return { spent, accept: () => recordResponse(response, prepared, fallback, generation) };
    } finally {
      stopWaiting();
    }
  };
  return askModels({ ...call, send }, generation);
}

async function requestResponse(
  model: Model,
  { order, reader }: PreparedRequest,
  modelTry: ModelTry<unknown>,
  generation: GenerationPorts,
): Promise<{ readonly response: ModelResponse; readonly spent: Spent }> {
  const {
    ports,
    model: { declared },
  } = modelTry;
  const { request, isReduced = false } = order;
  const isStreamed =
    (order.stream || modelTry.isTimed) && (request.stream ?? generation.settings?.stream) !== false;
  modelTry.setRoute(
    createTextRoute(model, isStreamed, { ...request, maxOutputTokens: request.outputTokensMax }),
  );
  const queue = declared ?? model.label;
  const metered: MeteredRequest<ModelResponse> = {
    label: model.label,
    queue,
    content: [request.system, request.messages ?? request.prompt, request.rounds, request.tools],
    outputTokensMax: request.outputTokensMax,
    signal: ports.signal(),
    measure: measureResponse,
    async send(meter) {
      const raw = await (order.stream || modelTry.isTimed
        ? streamResponse(model, order, modelTry, generation, meter)
        : generation.ask(model, order, ports.signal()));
      return { ...raw, text: withoutThoughts(raw.text) };
    },
  };
  const { result, ...spent } = await sendMeteredRequest(metered, {
    ...ports,
    modelCalled: (call) => ports.modelCalled(isReduced ? { ...call, isReduced } : call),
    files: { ...ports.files, reader },
  });
  const response: ModelResponse = { ...result, usage: { ...result.usage, ...spent } };
  try {
    order.check?.(response, declared);
    // An empty response is an error here only if there is a fallback model to ask.
    if (modelTry.hasSpare && isEmpty(response))
      assertHasText(response, declared, request.outputTokensMax);
  } catch (error) {
    ports.reportUnrecordedCost(queue, spent);
    throw error;
  }
  return { response, spent };
}

/** @param fallback the model that has answered, if it is not the agent's first */
async function recordResponse(
  received: ModelResponse,
  { order, tools, readable }: PreparedRequest,
  fallback: string | undefined,
  { reportInvalidCalls }: Pick<ModelPorts, "reportInvalidCalls">,
): Promise<Json> {
  const response = (await order.finish?.(received)) ?? received;
  const toolCalls = await validateToolCalls(response, order.request, tools);
  const invalid = toolCalls.filter(({ problem, isVoid }) => problem !== undefined && !isVoid);
  if (invalid.length > 0) reportInvalidCalls(invalid.map(({ name }) => name));
  return asJson({
    ...encodeModelResponse({ ...response, toolCalls }),
    ...order.annotate?.(received),
    ...order.recorded,
    ...(toolCalls.some(({ name }) => name === READ_FILE) && { readable }),
    // Tells later readers of the log that users have already seen the text.
    ...(order.stream && { streamed: true }),
    fallback,
  });
}

function measureResponse({ usage, text, toolCalls, message }: ModelResponse): Billable {
  return {
    counts: usage,
    written: [text, toolCalls.length === 0 ? undefined : toolCalls],
    parts: message.parts,
  };
}

function validateToolCalls(
  { toolCalls, finishReason }: ModelResponse,
  request: ModelRequest,
  tools: Readonly<Record<string, Tool>>,
): Promise<ToolCall[]> {
  const cutOff = finishReason === "length" ? toolCalls.at(-1) : undefined;
  return Promise.all(
    toolCalls.map((call) => {
      const tool = Object.hasOwn(tools, call.name) ? tools[call.name] : undefined;
      return validateToolCall(voidUnusableCall(call, request, call === cutOff), tool);
    }),
  );
}

interface PreparedRequest extends ReadableFileList, Pick<ShownFiles, "reader"> {
  readonly order: ModelInvocation;
  readonly tools: Readonly<Record<string, Tool>>;
}

/**
 * Adds `read_file` to a request whose files may be cut, unless the author has a tool of that name.
 */
function offerFileReader(
  order: ModelInvocation,
  tools: PreparedRequest["tools"],
  { seesFiles }: Model,
  { files }: GenerationPorts,
): PreparedRequest {
  const { request, isLast } = order;
  if (Object.hasOwn(tools, READ_FILE)) {
    const isActive =
      isReader(tools[READ_FILE]) && request.tools?.some(({ name }) => name === READ_FILE) === true;
    return { order, tools, reader: isActive ? "always" : undefined };
  }
  const readable = seesFiles === true ? findReadableFiles(request) : [];
  if (readable.length === 0 || (isLast === true && request.tools === undefined))
    return { order, tools };
  const added = addFileReader({}, { readable }, files);
  const toolFields = { tools: [...(request.tools ?? []), ...toToolSpecs(added)] };
  return {
    order: { ...order, request: { ...request, ...toolFields } },
    tools: { ...tools, ...added },
    reader: "ifCut",
    readable,
  };
}

/** A response that has only reasoning counts as empty. */
export const isEmpty = (response: ModelResponse): boolean =>
  response.text.trim() === "" &&
  response.toolCalls.length === 0 &&
  response.finishReason !== "paused" &&
  !hasFile(response);

const CUT_OFF =
  "Your answer reached its output limit within this call, so the call was not made. Use shorter arguments, or several calls.";

/**
 * Voids a call that was cut off, or that names an unknown tool. The AI SDK reads missing arguments
 * as `{}`, so a call that was cut off may look complete.
 */
function voidUnusableCall(call: ToolCall, { tools = [] }: ModelRequest, isCut: boolean): ToolCall {
  if (isCut) return { ...call, problem: CUT_OFF, isVoid: true };
  return tools.some(({ name }) => name === call.name)
    ? call
    : { problem: `there is no tool "${call.name}"`, ...call, isVoid: true };
}

async function streamResponse(
  model: Model,
  order: ModelInvocation,
  { ports, hear: reportActivity, show }: ModelTry<unknown>,
  { ask, emit, settings }: GenerationPorts,
  meter: CallMeter,
): Promise<ModelResponse> {
  const thoughts = new ThoughtFilter();
  const notes = order.holdsNotes === true ? new NoteFilter() : undefined;
  const emitText = (piece: string, isLast: boolean): void => {
    const text = notes?.pass(piece, isLast) ?? piece;
    if (order.stream && text !== "") show("answer", () => emit(text));
  };
  const onThought =
    order.onThought && ((piece: string) => show("thought", () => order.onThought?.(piece)));
  if ((order.request.stream ?? settings?.stream) === false) {
    const response = await ask(model, order, ports.signal());
    onThought?.(extractThoughts(response.message.parts).first);
    emitText(withoutThoughts(response.text), true);
    return response;
  }
  const onText = (piece: string): void => {
    if (piece !== "") reportActivity(true);
    meter.heard(piece);
    emitText(thoughts.pass(piece), false);
  };
  const onPiece = (): void => reportActivity(false);
  const answer = await ask(model, { ...order, onText, onThought, onPiece }, ports.signal());
  emitText(thoughts.end(), true);
  return answer;
}
