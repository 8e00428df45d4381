/**
 * Converts the metadata of a model's response to span attributes, by OpenTelemetry's conventions.
 */
import { decodeModelResponse, type FinishReason, type Json } from "@triad/protocol";

export type Attributes = Readonly<Record<string, string | number | string[]>>;

export const FINISH_REASONS: Readonly<Record<FinishReason, string>> = {
  stop: "stop",
  paused: "stop",
  length: "length",
  "content-filter": "content_filter",
  "tool-calls": "tool_call",
  error: "error",
  other: "other",
};

/** Empty if there is no record, or only its beginning. */
export function answerAttributes(record: Json | undefined): Attributes {
  if (typeof record !== "object" || record === null) return {};
  const { finishReason, modelId, usage } = decodeModelResponse(record);
  const attributes = Object.entries({
    "gen_ai.response.finish_reasons": [FINISH_REASONS[finishReason]],
    "gen_ai.response.model": modelId,
    "gen_ai.usage.cache_read.input_tokens": usage.tokensInCached,
    "gen_ai.usage.cache_write.input_tokens": usage.tokensInCacheWrite,
    "gen_ai.usage.reasoning.output_tokens": usage.tokensReasoning,
  });
  return Object.fromEntries(attributes.filter(([, value]) => value !== undefined)) as Attributes;
}
