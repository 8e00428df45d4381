/**
 * Repairs answers that the AI SDK would misread.
 *
 * - Each tool call gets a unique id within its answer. Some small servers give all calls the same id, and the SDK would confuse them.
 * - The input of a tool call is decoded if a server has encoded it twice.
 * - Tool calls that the model makes although they were forbidden are removed. The SDK would discard the whole answer.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4Content, LanguageModelV4StreamPart } from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";
import { checkEnd } from "./good-ends.ts";

/** Makes the ids of one answer unique. The first call with an id keeps it. */
class Ids {
  private readonly seen = new Set<string>();

  ofCall(id: string): string {
    let own = id === "" ? "call" : id;
    for (let n = 2; this.seen.has(own); n++) own = `${id}-${n}`;
    this.seen.add(own);
    return own;
  }
}

export const mendedAnswers: LanguageModelMiddleware = {
  specificationVersion: "v4",
  wrapGenerate: async ({ doGenerate, params }) => {
    const answer = await doGenerate();
    checkEnd(answer.finishReason, false);
    const ids = new Ids();
    return { ...answer, content: answer.content.filter((part) => isAllowed(part, params)).map((part) => mendedCall(part, ids)) };
  },
  wrapStream: async ({ doStream, params }) => {
    const { stream, ...rest } = await doStream();
    const ids = new Ids();
    const named = new TransformStream<LanguageModelV4StreamPart, LanguageModelV4StreamPart>({
      transform: (part, controller) => {
        if (isAllowed(part, params)) controller.enqueue(mendedCall(part, ids));
      },
    });
    return { ...rest, stream: stream.pipeThrough(named) };
  },
};

const isAllowed = ({ type }: { readonly type: string }, { toolChoice }: LanguageModelV4CallOptions): boolean =>
  toolChoice?.type !== "none" || !/^tool-(call|input)/.test(type);

/** A call that the provider made itself already has its result next to it, with the same id. */
function mendedCall<T extends LanguageModelV4Content | LanguageModelV4StreamPart>(part: T, ids: Ids): T {
  if (part.type !== "tool-call" || part.providerExecuted === true) return part;
  return { ...part, toolCallId: ids.ofCall(part.toolCallId), input: encodedOnce(part.input) };
}

function encodedOnce(input: string): string {
  const inner = /^\s*"\s*\{/.test(input) ? parsed(input) : undefined;
  return typeof inner === "string" ? inner : input;
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    // The SDK tells the model what is wrong with it.
    return undefined;
  }
}
