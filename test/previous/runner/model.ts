/** The simulated model of generated teams. Its response depends only on its request. */
import { setTimeout as sleep } from "node:timers/promises";
import type {
  LanguageModelV4,
  LanguageModelV4CallOptions,
  LanguageModelV4GenerateResult,
  LanguageModelV4StreamPart,
  LanguageModelV4ToolCall,
} from "@ai-sdk/provider";
import { sumOf } from "../../steps/outside.ts";
import type { Tool } from "../program.ts";
import type { Observe } from "../trace.ts";

/** The tools that the model calls, in order. The key is the name of an agent or of a text. */
export type Plans = Map<string, readonly Pick<Tool, "name" | "called">[]>;

const USAGE: LanguageModelV4GenerateResult["usage"] = {
  inputTokens: { total: 9, noCache: 9, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 3, text: 3, reasoning: 0 },
};

export function createModel(plans: Plans, observe: Observe): LanguageModelV4 {
  async function doGenerate(
    request: LanguageModelV4CallOptions,
  ): Promise<LanguageModelV4GenerateResult> {
    const { abortSignal: _, ...sent } = request;
    const prompt = JSON.stringify(request.prompt);
    const [, name = ""] = /Write (text\d+)/.exec(prompt) ?? /You are (agent\d+)/.exec(prompt) ?? [];
    observe("model", name, sent);
    await sleep(5 + (sumOf(name) % 50));
    const calls = chooseCalls(plans.get(name) ?? [], request);
    return {
      content: calls.length > 0 ? calls : [{ type: "text", text: `This is ${name}.` }],
      finishReason: { unified: calls.length > 0 ? "tool-calls" : "stop", raw: undefined },
      usage: USAGE,
      warnings: [],
    };
  }

  return {
    specificationVersion: "v4",
    provider: "simulated",
    modelId: "simulated",
    supportedUrls: {},
    doGenerate,
    doStream: async (request) => ({ stream: toStream(await doGenerate(request)) }),
  };
}

function chooseCalls(
  plan: readonly Pick<Tool, "name" | "called">[],
  { prompt, tools = [] }: LanguageModelV4CallOptions,
): LanguageModelV4ToolCall[] {
  const message = prompt.findLastIndex(
    ({ role, content }) => role === "user" && JSON.stringify(content).includes("complaint"),
  );
  const made = prompt
    .slice(message + 1)
    .flatMap((one) => (one.role === "assistant" ? one.content : []))
    .flatMap((part) => (part.type === "tool-call" ? part.toolName : []));
  const open = plan.flatMap(({ name, called }) => {
    const tool = tools.find((one) => one.name === name);
    const isDone = made.filter((one) => one === name).length >= (called === "twice" ? 2 : 1);
    return tool?.type === "function" && !isDone ? { ...tool, called } : [];
  });
  const end = open.findIndex(({ called }, i) => i > 0 && called !== "with the previous tool");
  return open.slice(0, end === -1 ? undefined : end).map(({ name, inputSchema }) => {
    // Like many real models, it leaves out all optional arguments.
    const fields = (inputSchema.required ?? []).map((one) => [one, one === "input" ? "Go." : 7]);
    return {
      type: "tool-call",
      toolCallId: `call-${prompt.length}-${name}`,
      toolName: name,
      input: JSON.stringify(Object.fromEntries(fields)),
    };
  });
}

function toStream(
  result: LanguageModelV4GenerateResult,
): ReadableStream<LanguageModelV4StreamPart> {
  return new ReadableStream({
    start(stream) {
      for (const part of result.content) {
        if (part.type === "tool-call") stream.enqueue(part);
        if (part.type !== "text") continue;
        stream.enqueue({ type: "text-start", id: "text" });
        stream.enqueue({ type: "text-delta", id: "text", delta: part.text });
        stream.enqueue({ type: "text-end", id: "text" });
      }
      stream.enqueue({ type: "finish", finishReason: result.finishReason, usage: result.usage });
      stream.close();
    },
  });
}
