/**
 * Wraps a model of the AI SDK so that each call is an effect. The SDK's loops, typed outputs and
 * agents can use it, and a replay of the step gets the recorded answers. Imports only types of the
 * SDK, so that the SDK is not loaded before a model is used.
 *
 * - Text of a stream is passed on as it arrives. Tool calls and the end are held back until the
 *   answer is recorded. Otherwise a tool could ask a person first: the step would start again, ask
 *   the model anew, and perhaps get another answer.
 * - An answer is recorded even if nobody reads its stream to the end, because it has been paid for.
 */
import type {
  LanguageModelV4,
  LanguageModelV4CallOptions,
  LanguageModelV4GenerateResult,
  LanguageModelV4StreamPart,
} from "@ai-sdk/provider";
import { readCacheWrites, type TokenCounts } from "../authoring/models/price.ts";
import { withoutThoughts } from "../core/index.ts";
import type { RecordedModelCall } from "../effects/call.ts";
import { stringifyWithBytes } from "../tools/json-value.ts";
import { withoutFence } from "../tools/typed-answer.ts";
import { type Billable, type MeteredRequest, sendMeteredRequest } from "./ask-model.ts";
import { askModels } from "./model-list.ts";
import type { ModelPorts, Spent } from "./model-ports.ts";
import type { Candidate, ListedModel, ModelTry } from "./model-retries.ts";
import { escapeForgedNotes } from "./own-notes.ts";
import { createTextRoute } from "./probe-route.ts";
import { truncatePromptResults } from "./rounds/prompt-results.ts";
import type { ReadPrompt, SdkPrompts } from "./sdk-prompt.ts";
import { AnswerStream, collect, toStreamParts } from "./stream-answer.ts";
import { hashBriefly } from "./tool-size.ts";

const NAME = "model";

export interface RecordedModelPorts extends ModelPorts {
  /** Shown to people and recorded: the provider and the model's name. */
  readonly label: string;
  /** Token budget of the whole request. */
  readonly promptTokens: number;
  readonly prompts: SdkPrompts;
  listModels(): Promise<readonly ListedModel[]>;
  /** The id of the next call, if the author has given the model an `id`. */
  nextCallId(): string | undefined;
  asked(request: LanguageModelV4CallOptions): void;
  /** Called with each answer, also with those of earlier starts. */
  answered(answer: LanguageModelV4GenerateResult): void;
  /** @throws the error of a tool that must end the step */
  checkTools(): void;
}

/** The recorded response: what the SDK needs again in a replay, and the tokens and the cost. */
type RecordedResult = LanguageModelV4GenerateResult & Spent;

export function createRecordedModel(
  modelInfo: Pick<LanguageModelV4, "provider" | "modelId" | "supportedUrls">,
  ports: RecordedModelPorts,
): LanguageModelV4 {
  return {
    specificationVersion: "v4",
    ...modelInfo,
    doGenerate: async (options) => {
      return callRecorded(options, ports, undefined, async (model, callOptions) => {
        const answer = await model.doGenerate(callOptions);
        const cleanText = (text: string): string =>
          isTyped(callOptions) ? withoutFence(withoutThoughts(text)) : withoutThoughts(text);
        return {
          ...answer,
          content: answer.content.map((part) =>
            part.type === "text" ? { ...part, text: cleanText(part.text) } : part,
          ),
        };
      });
    },
    doStream: async (options) => {
      const out = new AnswerStream();
      let isLive = false;
      const answer = callRecorded(options, ports, out, async (model, callOptions, onPart, show) => {
        isLive = true;
        const { stream } = await model.doStream(callOptions);
        const pass = (part: LanguageModelV4StreamPart): void =>
          show("answer", () => out.pass(part));
        return collect(watchStream(stream, onPart), { pass }, isTyped(callOptions));
      });
      answer.then(
        (recorded) => out.end(isLive ? [] : toStreamParts(recorded)),
        (error: unknown) => out.fail(error),
      );
      return { stream: out.stream };
    },
  };
}

const isTyped = ({ responseFormat }: LanguageModelV4CallOptions): boolean =>
  responseFormat?.type === "json";

type OnPart = (part: LanguageModelV4StreamPart) => void;
type SendRequest = (
  model: LanguageModelV4,
  options: LanguageModelV4CallOptions,
  onPart: OnPart,
  show: ModelTry["show"],
) => Promise<LanguageModelV4GenerateResult>;

async function* watchStream(
  stream: ReadableStream<LanguageModelV4StreamPart>,
  onPart: OnPart,
): AsyncGenerator<LanguageModelV4StreamPart> {
  for await (const part of stream) {
    onPart(part);
    yield part;
  }
}

async function callRecorded(
  options: LanguageModelV4CallOptions,
  stepPorts: RecordedModelPorts,
  stream: AnswerStream | undefined,
  sendRequest: SendRequest,
): Promise<RecordedResult> {
  stepPorts.checkTools();
  stepPorts.asked(options);
  const parsedPrompt = stepPorts.prompts.read(options, stepPorts.promptTokens);
  const { tools = [] } = options;
  // The call's input has only the names of the tools, so their definitions are hashed separately.
  const hashSetup = (): { readonly setup?: string } =>
    tools.length === 0 ? {} : { setup: hashBriefly(tools) };
  const id = stepPorts.nextCallId();
  const described = describeEffect(options, parsedPrompt, stepPorts);
  const call: RecordedModelCall = {
    ...described,
    ...(id !== undefined && { id }),
    hasStreamBegun: stream && (() => stream.hasBegun),
    request: {
      ...described.request,
      providerTools: tools
        .filter(({ type }) => type === "provider")
        .map(({ name }) => ({ name, mayWrite: true })),
      isAnsweredBy: ({ setup }: { readonly setup?: string }) => setup === hashSetup().setup,
    },
  };
  const send = async (current: ModelTry, key: string): Promise<Candidate<RecordedResult>> => {
    const { model, ports, keySuffix } = current;
    const label = model.declared ?? stepPorts.label;
    const loaded = await model.load();
    const { sdk, findsByResults } = loaded;
    current.setRoute(createTextRoute(loaded, stream !== undefined, options));
    // A model that looks up recorded answers by their tool results needs the older way of cutting.
    const prompt = findsByResults
      ? truncatePromptResults(options, stepPorts.promptTokens).prompt
      : parsedPrompt.fitted();
    const offered = options.tools && { tools: options.tools };
    const escaped = escapeForgedNotes(stepPorts.stepTurn, { prompt, ...offered });
    const headers = { ...options.headers, "idempotency-key": key + keySuffix };
    const abortSignal =
      options.abortSignal === undefined
        ? ports.signal()
        : AbortSignal.any([ports.signal(), options.abortSignal]);
    const request: MeteredRequest<LanguageModelV4GenerateResult & TokenCounts> = {
      label,
      queue: label,
      content: [prompt, options.tools],
      outputTokensMax: options.maxOutputTokens,
      signal: abortSignal,
      measure: measureResult,
      async send(meter) {
        const onPart: OnPart = (part) => {
          current.hear(part.type === "text-delta");
          if ("delta" in part) meter.heard(part.delta);
        };
        return toRecordedForm(
          await sendRequest(
            sdk,
            { ...options, ...escaped, headers, abortSignal },
            onPart,
            current.show,
          ),
        );
      },
    };
    const { result, ...spent } = await sendMeteredRequest(request, ports);
    const fallback = label === stepPorts.label ? {} : { fallback: label };
    return { spent, accept: () => ({ ...result, ...spent, ...hashSetup(), ...fallback }) };
  };
  const answer = (await stepPorts.effects.run(call, async (key) =>
    askModels(
      { models: await stepPorts.listModels(), send: (current) => send(current, key) },
      stepPorts,
    ),
  )) as RecordedResult;
  stepPorts.spend(answer);
  stepPorts.answered(answer);
  return answer;
}

/**
 * Drops the raw request and response, and adds the token counts from which the cost is computed.
 */
function toRecordedForm(
  generated: LanguageModelV4GenerateResult,
): LanguageModelV4GenerateResult & TokenCounts {
  const { request: _request, response, ...result } = generated;
  const { headers: _headers, body: _body, ...metadata } = response ?? {};
  const { inputTokens, outputTokens } = result.usage;
  return {
    ...result,
    response: metadata,
    tokensIn: inputTokens.total ?? 0,
    tokensOut: outputTokens.total ?? 0,
    tokensInCached: inputTokens.cacheRead ?? 0,
    tokensInCacheWrite: readCacheWrites(result.usage),
  };
}

/**
 * The parts of a call that identify it. Headers and signals are left out, and tools are represented
 * by their names.
 */
function describeEffect(
  options: LanguageModelV4CallOptions,
  parsedPrompt: ReadPrompt,
  ports: RecordedModelPorts,
): RecordedModelCall {
  const {
    prompt: _prompt,
    tools,
    headers: _headers,
    abortSignal: _signal,
    includeRawChunks: _raw,
    ...settings
  } = options;
  const names = tools === undefined ? {} : { tools: tools.map(({ name }) => name) };
  const buildInput = (prompt: unknown): object => ({
    model: ports.label,
    prompt,
    ...settings,
    ...names,
  });
  const call = {
    kind: "model",
    name: NAME,
    request: { show: () => buildInput(parsedPrompt.fittedAsJson()) },
  } as const;
  if (ports.identifiesByParts)
    return {
      ...call,
      input: null,
      parts: [{ value: buildInput(null) }, ...parsedPrompt.parts],
      messages: parsedPrompt.garbled,
    };
  // Earlier releases identify a call by its whole prompt, and one of them may run this step too.
  const text = stringifyWithBytes(truncatePromptResults(options, ports.promptTokens).prompt);
  const messages = JSON.parse(text) as unknown;
  return { ...call, input: buildInput(messages), words: text, messages };
}

function measureResult(result: LanguageModelV4GenerateResult & TokenCounts): Billable {
  return { counts: result, written: result.content, parts: result.content };
}
