/**
 * Repairs answers of servers that follow OpenAI's chat completions API only roughly: an id or a
 * name as a number, a tool's input as an object or missing. The same repairs serve complete answers
 * and the pieces of a stream.
 */

export interface Fields {
  [name: string]: unknown;
}

/** @param answer an answer, or one piece of a stream. It is changed in place. */
export function repairAnswer(answer: unknown): void {
  if (!isFields(answer)) return;
  repairScalars(answer);
  // The last piece of a stream may hold only the usage.
  if (answer["choices"] === null || (answer["choices"] === undefined && isFields(answer["usage"])))
    answer["choices"] = [];
  for (const usage of listObjects([answer["usage"]])) {
    // DeepSeek's name for the cached tokens.
    const { prompt_cache_hit_tokens: cached } = usage;
    if (cached !== undefined) usage["prompt_tokens_details"] ??= { cached_tokens: cached };
  }
  for (const choice of listObjects(answer["choices"])) {
    choice["finish_reason"] = readFinishReason(choice["finish_reason"]);
    for (const message of listObjects([choice["message"], choice["delta"]])) {
      // Nothing reads the role, and some servers send values that the API does not allow.
      delete message["role"];
      if (isFields(message["tool_calls"])) message["tool_calls"] = [message["tool_calls"]];
      for (const call of listObjects(message["tool_calls"])) repairCall(call);
    }
  }
}

/** Gemini's endpoint uses its own names. */
const FINISH_REASON_ALIASES: readonly (readonly [RegExp, string])[] = [
  [/safety|recitation|blocklist|prohibited_content|spii/i, "content_filter"],
  [/^max_tokens$/i, "length"],
];

function readFinishReason(value: unknown): string | null {
  const reason = asText(value) ?? null;
  return reason === null
    ? null
    : (FINISH_REASON_ALIASES.find(([name]) => name.test(reason))?.[1] ?? reason);
}

function repairScalars(answer: Fields): void {
  for (const name of ["id", "model"])
    if (answer[name] !== undefined) answer[name] = asText(answer[name]);
  if (typeof answer["created"] !== "number") delete answer["created"];
}

function repairCall(call: Fields): void {
  if (call["id"] !== undefined) call["id"] = asText(call["id"]);
  if (typeof call["index"] === "string") call["index"] = Number(call["index"]);
  const { function: functionCall } = call;
  if (isFields(functionCall)) functionCall["arguments"] = asText(functionCall["arguments"]) ?? "";
}

function asText(value: unknown): string | null | undefined {
  if (value === undefined || value === null || typeof value === "string") return value;
  return JSON.stringify(value);
}

export const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const listObjects = (value: unknown): readonly Fields[] =>
  Array.isArray(value) ? value.filter(isFields) : [];
