/**
 * What a model's recorded answer says about itself. The answers of `turn.model` are in the AI SDK's
 * format, and all others in Triad's.
 */
import type { Json } from "@triad/protocol";

export type Attributes = Readonly<Record<string, string | number | string[]>>;
type Value = Json | undefined;

const fieldsOf = (value: Value): Readonly<Record<string, Value>> =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, Json>>)
    : {};

const REASONS: ReadonlyMap<Value, string> = new Map([
  ["filter", "content_filter"],
  ["content-filter", "content_filter"],
  ["tool-calls", "tool_call"],
]);

export function finishReasonOf(answer: Value): string {
  const { cutShort, finishReason, calls } = fieldsOf(answer);
  const reason =
    cutShort ?? fieldsOf(finishReason)["unified"] ?? (calls === undefined ? "stop" : "tool-calls");
  return REASONS.get(reason) ?? String(reason);
}

/** Empty if there is no answer, or only its beginning. */
export function answerAttributes(answer: Value): Attributes {
  if (typeof answer !== "object" || answer === null) return {};
  const { answeredBy, response, tokensInCached, tokensInCacheWrite, tokensReasoning, usage } =
    fieldsOf(answer);
  const model = answeredBy ?? fieldsOf(response)["modelId"];
  const counts = Object.entries({
    "gen_ai.usage.cache_read.input_tokens": tokensInCached,
    "gen_ai.usage.cache_creation.input_tokens": tokensInCacheWrite,
    "gen_ai.usage.reasoning.output_tokens":
      tokensReasoning ?? fieldsOf(fieldsOf(usage)["outputTokens"])["reasoning"],
  });
  return {
    "gen_ai.response.finish_reasons": [finishReasonOf(answer)],
    ...(typeof model === "string" && { "gen_ai.response.model": model }),
    ...Object.fromEntries(
      counts.flatMap(([name, count]) =>
        typeof count === "number" && count > 0 ? [[name, count]] : [],
      ),
    ),
  };
}
