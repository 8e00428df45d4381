/**
 * Asks any model through the AI SDK, which checks the request, reads the calls and makes the
 * message that a provider expects back.
 */
import type {
  LanguageModelV4,
  LanguageModelV4GenerateResult,
  LanguageModelV4Message,
} from "@ai-sdk/provider";
import type { Json } from "@triad/protocol";
import { AISDKError, type FinishReason, generateText, type ModelMessage } from "ai";
import type { Asked, CallOptions, CutShort, Model, ModelAnswer, ToolCall } from "../../model.ts";
import { OWN_PROVIDER } from "../../models/answering-model.ts";
import { asModelError } from "./sdk-error.ts";
import { optionsOf } from "./sdk-options.ts";
import { spokenText } from "./spoken-text.ts";

/** @throws TriadError TRIAD_MODEL_FAILED, and what the model throws */
export async function askModel(
  { label, sdk }: Model,
  asked: Asked,
  abortSignal: AbortSignal,
): Promise<ModelAnswer> {
  // The SDK would discard an answer that has a forbidden call. Its caller decides about that.
  const { messages, toolChoice, ...options } = optionsOf(asked.request);
  const ready = asked.isBuilt === true ? readyMessages(messages) : [];
  let result: LanguageModelV4GenerateResult | undefined;
  const model: LanguageModelV4 = {
    ...sdk,
    async doGenerate({ prompt, ...given }) {
      const system = options.instructions === undefined ? 0 : 1;
      const sent: CallOptions = {
        ...given,
        ...(toolChoice === undefined
          ? {}
          : { toolChoice: typeof toolChoice === "string" ? { type: toolChoice } : toolChoice }),
        prompt: [...prompt.slice(0, system), ...ready, ...prompt.slice(system)],
        asked: () => asked,
      };
      result = await sdk.doGenerate(sent);
      return result;
    },
  };
  try {
    const read = await generateText({
      model,
      ...options,
      messages: messages.slice(ready.length),
      abortSignal,
      maxRetries: 0,
    });
    return answerOf(result as LanguageModelV4GenerateResult, read.toolCalls, read.responseMessages);
  } catch (error) {
    const isOfSdk =
      AISDKError.isInstance(error) || (result !== undefined && sdk.provider !== OWN_PROVIDER);
    throw isOfSdk
      ? asModelError({ label, apiKey: undefined, keyVariable: undefined }, error, abortSignal)
      : error;
  }
}

/**
 * The SDK checks and copies each message of each request, which is most of the work of a round in a
 * long task. The loop's own messages need no check. So those at the beginning that hold no file go
 * to the model as they are.
 */
function readyMessages(messages: readonly ModelMessage[]): readonly LanguageModelV4Message[] {
  const firstOther = messages.findIndex((message) => !isReady(message));
  // The SDK needs a message, and a result's call.
  const end = messages.findLastIndex(
    ({ role }, i) => role !== "tool" && (firstOther === -1 || i <= firstOther),
  );
  return messages
    .slice(0, Math.max(0, end))
    .map((message) =>
      typeof message.content === "string"
        ? { ...message, content: [{ type: "text", text: message.content }] }
        : message,
    ) as LanguageModelV4Message[];
}

const isReady = ({ content }: ModelMessage): boolean =>
  typeof content === "string" ||
  content.every((part) =>
    part.type === "tool-result"
      ? part.output.type !== "content" || part.output.value.every(({ type }) => type === "text")
      : part.type === "reasoning" ||
        part.type === "tool-call" ||
        (part.type === "text" && part.text !== ""),
  );

interface ReadCall {
  readonly toolCallId: string;
  readonly toolName: string;
  readonly input: unknown;
  readonly providerExecuted?: boolean | undefined;
  readonly providerMetadata?:
    | Readonly<Record<string, Readonly<Record<string, unknown>>>>
    | undefined;
  readonly invalid?: boolean | undefined;
  readonly error?: unknown;
}

function callOf({
  toolCallId: id,
  toolName: name,
  input,
  providerMetadata,
  invalid,
  error,
}: ReadCall): ToolCall {
  const call = { id, name, input: (input ?? null) as ToolCall["input"] };
  const problem =
    providerMetadata?.[OWN_PROVIDER]?.["problem"] ?? (invalid === true ? error : undefined);
  return problem === undefined
    ? call
    : { ...call, problem: problem instanceof Error ? problem.message : String(problem) };
}

const CUT_SHORT: Readonly<Partial<Record<FinishReason, CutShort>>> = {
  length: "length",
  "content-filter": "filter",
};

function answerOf(
  result: LanguageModelV4GenerateResult,
  all: readonly ReadCall[],
  messages: readonly ModelMessage[],
): ModelAnswer {
  const { content, finishReason, usage, response } = result;
  const { reasoning: tokensReasoning = 0 } = usage.outputTokens;
  const calls = all.filter(({ providerExecuted }) => providerExecuted !== true);
  const cutShort = CUT_SHORT[finishReason.unified];
  const { total: tokensIn = 0, cacheRead = 0, cacheWrite = 0 } = usage.inputTokens;
  const sources = content.filter(({ type }) => type === "source");
  return {
    text: spokenText(content),
    tokensIn,
    tokensOut: usage.outputTokens.total ?? 0,
    ...(cacheRead === 0 ? {} : { tokensInCached: cacheRead }),
    ...(cacheWrite === 0 ? {} : { tokensInCacheWrite: cacheWrite }),
    ...(tokensReasoning === 0 ? {} : { tokensReasoning }),
    ...(response?.modelId ? { answeredBy: response.modelId } : {}),
    ...(calls.length === 0 ? {} : { calls: calls.map(callOf) }),
    ...(cutShort === undefined ? {} : { cutShort }),
    // The SDK reports this reason of Anthropic as `stop`.
    ...(finishReason.raw === "pause_turn" ? { isPaused: true } : {}),
    ...partsOf(messages),
    ...(sources.length === 0
      ? {}
      : {
          sources: plain(
            sources.map(({ providerMetadata: _, ...source }) => source),
          ) as readonly Json[],
        }),
  };
}

/**
 * The full answer, if the provider sent more than text and calls. It expects reasoning, signatures
 * and similar parts back with the next request.
 */
function partsOf(messages: readonly ModelMessage[]): { readonly parts?: Json } {
  const content = messages.find(({ role }) => role === "assistant")?.content;
  if (!Array.isArray(content)) return {};
  const isMore = content.some(
    (part) =>
      (part.type !== "text" && part.type !== "tool-call") ||
      (part.type === "tool-call" && part.providerExecuted === true) ||
      Object.keys(part.providerOptions ?? {}).some((provider) => provider !== OWN_PROVIDER),
  );
  return isMore ? { parts: plain(content) } : {};
}

const plain = (value: unknown): Json => JSON.parse(JSON.stringify(value)) as Json;
