/**
 * Sends a request to any model through the AI SDK. The SDK validates the request, parses the tool
 * calls, and builds the assistant message that the provider expects in later requests.
 */

import type {
  LanguageModelV4,
  LanguageModelV4GenerateResult,
  LanguageModelV4Message,
} from "@ai-sdk/provider";
import type {
  FinishReason,
  MessagePart,
  ModelResponse,
  ModelUsage,
  ToolCall,
} from "@triad/protocol";
import { AISDKError, generateText, type ModelMessage } from "ai";
import { readCacheWrites } from "../../authoring/models/price.ts";
import type { Asked, CallOptions, Model } from "../../model.ts";
import { OWN_PROVIDER } from "../../models/answering-model.ts";
import { findRoundingProblem } from "../../tools/rounded-numbers.ts";
import { extractAnswerText } from "./answer-text.ts";
import { asModelError } from "./sdk-error.ts";
import { toSdkOptions } from "./sdk-options.ts";

/** @throws TriadError TRIAD_MODEL_FAILED, and what the model throws */
export async function askModel(
  { label, sdk: sdkModel }: Model,
  asked: Asked,
  abortSignal: AbortSignal,
): Promise<ModelResponse> {
  // `toolChoice` is hidden from the SDK, which would discard a response with a forbidden call. The
  // caller of this function decides about such a response.
  const { messages, toolChoice, ...options } = toSdkOptions(asked.request);
  // `isBuilt` means that Triad has built all messages itself, so they need no validation.
  const bypassedMessages = asked.isBuilt === true ? takeBypassableMessages(messages) : [];
  let result: LanguageModelV4GenerateResult | undefined;
  // This wrapper puts back what was hidden from the SDK, and captures the provider's raw result.
  const model: LanguageModelV4 = {
    ...sdkModel,
    async doGenerate({ prompt, ...callOptions }) {
      const systemMessageCount = options.instructions === undefined ? 0 : 1;
      const params: CallOptions = {
        ...callOptions,
        ...(toolChoice === undefined
          ? {}
          : { toolChoice: typeof toolChoice === "string" ? { type: toolChoice } : toolChoice }),
        prompt: [
          ...prompt.slice(0, systemMessageCount),
          ...bypassedMessages,
          ...prompt.slice(systemMessageCount),
        ],
        asked: () => asked,
      };
      result = await sdkModel.doGenerate(params);
      return result;
    },
  };
  try {
    const parsedResult = await generateText({
      model,
      ...options,
      messages: messages.slice(bypassedMessages.length),
      abortSignal,
      maxRetries: 0,
    });
    return toModelResponse(
      result as LanguageModelV4GenerateResult,
      parsedResult.toolCalls,
      parsedResult.responseMessages,
    );
  } catch (error) {
    const isSdkError =
      AISDKError.isInstance(error) || (result !== undefined && sdkModel.provider !== OWN_PROVIDER);
    throw isSdkError
      ? asModelError({ label, apiKey: undefined, keyVariable: undefined }, error, abortSignal)
      : error;
  }
}

/**
 * Returns the leading messages that can bypass the SDK. The SDK validates and copies each message
 * of each request, which is most of the work of a round in a long task. The loop's own messages
 * need no validation, so those that hold no file go to the model as they are.
 */
function takeBypassableMessages(
  messages: readonly ModelMessage[],
): readonly LanguageModelV4Message[] {
  const firstOther = messages.findIndex((message) => !canBypassSdk(message));
  // The SDK must still get at least one message, and the call of each tool result that it gets.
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

const canBypassSdk = ({ content }: ModelMessage): boolean =>
  typeof content === "string" ||
  content.every((part) =>
    part.type === "tool-result"
      ? part.output.type !== "content" || part.output.value.every(({ type }) => type === "text")
      : part.type === "reasoning" ||
        part.type === "tool-call" ||
        (part.type === "text" && part.text !== ""),
  );

interface ParsedToolCall {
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

function toToolCall({
  toolCallId: id,
  toolName: name,
  input,
  providerMetadata,
  invalid,
  error,
}: ParsedToolCall): ToolCall {
  const call = { id, name, input: (input ?? null) as ToolCall["input"] };
  const problem =
    providerMetadata?.[OWN_PROVIDER]?.["problem"] ?? (invalid === true ? error : undefined);
  return problem === undefined
    ? call
    : { ...call, problem: problem instanceof Error ? problem.message : String(problem) };
}

/** Marks a call as invalid if parsing its JSON has rounded a number, such as a long id. */
function flagRoundedNumbers(
  call: ToolCall,
  content: LanguageModelV4GenerateResult["content"],
): ToolCall {
  const rawCall = content
    .filter((part) => part.type === "tool-call")
    .find(({ toolCallId }) => toolCallId === call.id);
  const problem = call.problem ?? findRoundingProblem(rawCall?.input ?? "");
  return problem === undefined ? call : { ...call, problem };
}

function toFinishReason(
  { unified, raw }: LanguageModelV4GenerateResult["finishReason"],
  hasToolCalls: boolean,
): FinishReason {
  if (unified === "length" || unified === "content-filter") return unified;
  // The SDK reports this reason of Anthropic as `stop`.
  if (raw === "pause_turn") return "paused";
  return hasToolCalls ? "tool-calls" : "stop";
}

/** The cost is added by the caller, who knows the price. */
function toUsage(usage: LanguageModelV4GenerateResult["usage"]): ModelUsage {
  const { inputTokens, outputTokens } = usage;
  const { total: tokensIn = 0, cacheRead = 0 } = inputTokens;
  const cacheWrite = readCacheWrites(usage);
  const { total: tokensOut = 0, reasoning = 0 } = outputTokens;
  return {
    tokensIn,
    tokensOut,
    ...(cacheRead > 0 && { tokensInCached: cacheRead }),
    ...(cacheWrite > 0 && { tokensInCacheWrite: cacheWrite }),
    ...(reasoning > 0 && { tokensReasoning: reasoning }),
    costUsd: 0,
  };
}

function toModelResponse(
  { content, finishReason, usage, response }: LanguageModelV4GenerateResult,
  calls: readonly ParsedToolCall[],
  responseMessages: readonly ModelMessage[],
): ModelResponse {
  const toolCalls = calls
    .filter(({ providerExecuted }) => providerExecuted !== true)
    .map(toToolCall)
    .map((call) => flagRoundedNumbers(call, content));
  const assistantContent = responseMessages.find(({ role }) => role === "assistant")?.content;
  const sources = content
    .filter(({ type }) => type === "source")
    .map(({ providerMetadata: _, ...source }) => source);
  const parts = [...(Array.isArray(assistantContent) ? assistantContent : []), ...sources];
  return {
    message: { role: "assistant", parts: JSON.parse(JSON.stringify(parts)) as MessagePart[] },
    text: extractAnswerText(content),
    toolCalls,
    finishReason: toFinishReason(finishReason, toolCalls.length > 0),
    usage: toUsage(usage),
    modelId: response?.modelId,
  };
}
