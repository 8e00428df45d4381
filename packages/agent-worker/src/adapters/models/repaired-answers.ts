/**
 * Repairs answers that the AI SDK would misread.
 *
 * - Each tool call gets a unique id within its answer. Some small servers give all calls the same
 *   id, and the SDK would confuse them.
 * - The input of a tool call is decoded if a server has encoded it twice.
 * - Tool calls that the model makes although they were forbidden are removed. The SDK would discard
 *   the whole answer.
 * - Reasoning counts as output, also if an endpoint has it only in its total of tokens.
 */
import type {
  LanguageModelV4CallOptions,
  LanguageModelV4Content,
  LanguageModelV4StreamPart,
  LanguageModelV4Usage,
} from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";
import { checkEnd } from "./finish-reason.ts";

/** Makes the ids of one answer unique. The first call with an id keeps it. */
class Ids {
  private readonly seen = new Set<string>();

  ofCall(id: string): string {
    let uniqueId = id === "" ? "call" : id;
    for (let n = 2; this.seen.has(uniqueId); n++) uniqueId = `${id}-${n}`;
    this.seen.add(uniqueId);
    return uniqueId;
  }
}

export const repairedAnswers: LanguageModelMiddleware = {
  specificationVersion: "v4",
  wrapGenerate: async ({ doGenerate, params }) => {
    const response = await doGenerate();
    checkEnd(response.finishReason, false);
    const ids = new Ids();
    return {
      ...response,
      usage: repairUsage(response.usage),
      content: response.content
        .filter((part) => isAllowed(part, params))
        .map((part) => repairToolCall(part, ids)),
    };
  },
  wrapStream: async ({ doStream, params }) => {
    const { stream, ...rest } = await doStream();
    const ids = new Ids();
    const repairParts = new TransformStream<LanguageModelV4StreamPart, LanguageModelV4StreamPart>({
      transform: (part, controller) => {
        if (part.type === "finish") controller.enqueue({ ...part, usage: repairUsage(part.usage) });
        else if (isAllowed(part, params)) controller.enqueue(repairToolCall(part, ids));
      },
    });
    return { ...rest, stream: stream.pipeThrough(repairParts) };
  },
};

function repairUsage(usage: LanguageModelV4Usage): LanguageModelV4Usage {
  const { total_tokens: total } = usage.raw ?? {};
  if (typeof total !== "number") return usage;
  const { total: input, cacheRead = 0 } = usage.inputTokens;
  // Some gateways leave the cached tokens out of the input.
  const output = input === undefined ? 0 : total - input - (cacheRead > input ? cacheRead : 0);
  return output > (usage.outputTokens.total ?? 0)
    ? { ...usage, outputTokens: { ...usage.outputTokens, total: output } }
    : usage;
}

const isAllowed = (
  { type }: { readonly type: string },
  { toolChoice }: LanguageModelV4CallOptions,
): boolean => toolChoice?.type !== "none" || !/^tool-(call|input)/.test(type);

/** A call that the provider made itself already has its result next to it, with the same id. */
function repairToolCall<T extends LanguageModelV4Content | LanguageModelV4StreamPart>(
  part: T,
  ids: Ids,
): T {
  if (part.type !== "tool-call" || part.providerExecuted === true) return part;
  return {
    ...part,
    toolCallId: ids.ofCall(part.toolCallId),
    input: undoDoubleEncoding(part.input),
  };
}

function undoDoubleEncoding(input: string): string {
  const inner = /^\s*"\s*\{/.test(input) ? parseJson(input) : undefined;
  return typeof inner === "string" ? inner : input;
}

function parseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    // The SDK tells the model what is wrong with it.
    return undefined;
  }
}
