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
    for (const said of listObjects([choice["message"], choice["delta"]])) {
      // Nothing reads the role, and some servers send values that the API does not allow.
      delete said["role"];
      if (isFields(said["tool_calls"])) said["tool_calls"] = [said["tool_calls"]];
      for (const call of listObjects(said["tool_calls"])) repairCall(call);
    }
  }
}

/** Gemini's endpoint uses its own names. */
const OTHER_REASONS: readonly (readonly [RegExp, string])[] = [
  [/safety|recitation|blocklist|prohibited_content|spii/i, "content_filter"],
  [/^max_tokens$/i, "length"],
];

function readFinishReason(given: unknown): string | null {
  const said = asText(given) ?? null;
  return said === null ? null : (OTHER_REASONS.find(([name]) => name.test(said))?.[1] ?? said);
}

function repairScalars(answer: Fields): void {
  for (const name of ["id", "model"])
    if (answer[name] !== undefined) answer[name] = asText(answer[name]);
  if (typeof answer["created"] !== "number") delete answer["created"];
}

function repairCall(call: Fields): void {
  if (call["id"] !== undefined) call["id"] = asText(call["id"]);
  if (typeof call["index"] === "string") call["index"] = Number(call["index"]);
  const { function: called } = call;
  if (isFields(called)) called["arguments"] = asText(called["arguments"]) ?? "";
}

function asText(value: unknown): string | null | undefined {
  if (value === undefined || value === null || typeof value === "string") return value;
  return JSON.stringify(value);
}

export const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const listObjects = (value: unknown): readonly Fields[] =>
  Array.isArray(value) ? value.filter(isFields) : [];
