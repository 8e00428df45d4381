/**
 * Converts between a `ModelResponse` and the two forms in which the log stores it. Rounds and
 * `turn.generate` store a `ModelAnswer`, and `turn.model` stores the AI SDK's result. Neither form
 * can be changed, because earlier releases read both.
 */

import type { FileView } from "../api/api-types.ts";
import { restoreParts } from "../stored/released-round.ts";
import type { Json } from "../text/json.ts";
import { parsedJson } from "../text/json-beginning.ts";
import {
  createToolOutput,
  findParts,
  isPlainPart,
  joinTextParts,
  type MessagePart,
} from "./message.ts";
import {
  type FinishReason,
  getCutShort,
  type ModelResponse,
  type ModelUsage,
  type ToolCall,
} from "./model-response.ts";

/** A model's response as the log stores it. The scripted models of tests return this form too. */
export interface ModelAnswer extends Omit<ModelUsage, "costUsd"> {
  /** What the model has written, without its reasoning. Empty if it only calls tools. */
  readonly text: string;
  /** Tools that the model wants called before it continues. */
  readonly calls?: readonly ToolCall[];
  /**
   * The full answer in the AI SDK's format. Set if the provider sent more than text and calls, such
   * as reasoning or signatures, which it expects back.
   */
  readonly parts?: Json;
  /** The model's exact name, if the provider has said it. */
  readonly answeredBy?: string;
  /** The pages and documents that the model has used. */
  readonly sources?: readonly Json[];
  /** The provider is still running its own tools. It continues when it gets this answer back. */
  readonly isPaused?: true;
  /** Absent if the model finished its answer. */
  readonly cutShort?: "length" | "filter";
  /** Set if the model calls Triad's own tool `read_file`: the files of the model's request. */
  readonly readable?: readonly FileView[];
}

type SdkPart = MessagePart & { readonly result?: Json; readonly isError?: boolean };

/** A view may have only the beginning of a record, so any field may be missing. */
interface RecordedResponse extends Partial<ModelAnswer> {
  readonly costUsd?: number;
  /** Only records of `turn.model` have this field and the next three. */
  readonly content?: readonly SdkPart[];
  readonly finishReason?: { readonly unified?: string };
  readonly usage?: { readonly outputTokens?: { readonly reasoning?: number } };
  readonly response?: { readonly modelId?: string };
}

/** The one function that reads a stored response, of any form and any release. */
export function decodeModelResponse(stored: unknown): ModelResponse {
  const record: RecordedResponse = stored ?? {};
  const sdkParts = Array.isArray(record.content) ? record.content.map(decodeSdkPart) : undefined;
  const parts = sdkParts ?? decodeParts(record);
  const toolCalls =
    sdkParts === undefined ? toList<ToolCall>(record.calls) : findToolCalls(sdkParts);
  const { tokensIn = 0, tokensOut = 0, costUsd = 0 } = record;
  const {
    tokensInCached,
    tokensInCacheWrite,
    tokensReasoning = record.usage?.outputTokens?.reasoning,
  } = record;
  return {
    message: { role: "assistant", parts },
    text: typeof record.text === "string" ? record.text : joinTextParts([{ parts }]),
    toolCalls,
    finishReason: decodeFinishReason(record, toolCalls),
    usage: {
      tokensIn,
      tokensOut,
      costUsd,
      ...(tokensInCached ? { tokensInCached } : {}),
      ...(tokensInCacheWrite ? { tokensInCacheWrite } : {}),
      ...(tokensReasoning ? { tokensReasoning } : {}),
    },
    modelId: record.answeredBy ?? record.response?.modelId,
  };
}

/** Parts that follow from the text and the calls are not stored. */
export function encodeModelResponse(response: ModelResponse): ModelAnswer & ModelUsage {
  const { message, text, toolCalls, finishReason, usage, modelId } = response;
  const sources = findParts([message], "source");
  const parts = message.parts.filter(({ type }) => type !== "source").map(omitParsedInput);
  const cutShort = getCutShort(response);
  return {
    text,
    ...usage,
    ...(modelId ? { answeredBy: modelId } : {}),
    ...(toolCalls.length > 0 && { calls: toolCalls }),
    ...(cutShort && { cutShort }),
    ...(finishReason === "paused" && { isPaused: true }),
    ...(!parts.every(isPlainPart) && { parts: parts as unknown as Json }),
    ...(sources.length > 0 && { sources: sources as unknown as readonly Json[] }),
  };
}

/** Removes the parsed input (`used`), because the record already has it in `calls`. */
function omitParsedInput(part: MessagePart): MessagePart {
  if (part.type !== "tool-call") return part;
  const { used: _, ...call } = part;
  return call;
}

const toList = <Item>(value: unknown): readonly Item[] => (Array.isArray(value) ? value : []);

function decodeParts({ text = "", calls, parts, sources }: RecordedResponse): MessagePart[] {
  const written = restoreParts({
    text,
    calls: toList(calls),
    ...(Array.isArray(parts) && { parts }),
  });
  return [...written, ...toList<MessagePart>(sources)];
}

/** A provider gives a call's input as a text, and a result without a type. */
function decodeSdkPart(part: SdkPart): MessagePart {
  if (part.type === "tool-call" && typeof part.input === "string")
    return { ...part, input: parsedJson(part.input) ?? part.input };
  if (part.type !== "tool-result") return part;
  const { result = null, isError = false, ...rest } = part;
  return { ...rest, output: createToolOutput(result, isError) };
}

function findToolCalls(parts: readonly MessagePart[]): readonly ToolCall[] {
  return findParts([{ parts }], "tool-call")
    .filter(({ providerExecuted }) => providerExecuted !== true)
    .map(({ toolCallId, toolName, input }) => ({ id: toolCallId, name: toolName, input }));
}

function decodeFinishReason(
  record: RecordedResponse,
  toolCalls: readonly ToolCall[],
): FinishReason {
  const reason = record.cutShort ?? record.finishReason?.unified;
  if (reason === "length" || reason === "error" || reason === "other") return reason;
  if (reason === "filter" || reason === "content-filter") return "content-filter";
  if (record.isPaused === true) return "paused";
  return toolCalls.length > 0 ? "tool-calls" : "stop";
}
