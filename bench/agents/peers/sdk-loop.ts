/** An agent as settings of the AI SDK's own loop. The SDK alone and Restate use them. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { isLoopFinished, type ModelMessage, type ToolSet, tool } from "ai";
import type { WorkAgent, WorkTool } from "../workload.ts";
import { shortened } from "./history.ts";

const provider = createOpenAICompatible({
  name: "simulated",
  baseURL: process.env["BENCH_MODEL_URL"] ?? "",
  includeUsage: true,
});
export const model = provider.chatModel("simulated");

export interface LoopSettings {
  readonly instructions: string;
  readonly tools: ToolSet;
  readonly stopWhen: ReturnType<typeof isLoopFinished>;
  prepareStep(step: {
    readonly messages: ModelMessage[];
  }): { readonly messages: ModelMessage[] } | undefined;
}

export function loopSettings(
  { instructions, tools }: WorkAgent,
  call: (tool: WorkTool, input: Readonly<Record<string, unknown>>) => string | Promise<string>,
): LoopSettings {
  const sdkTool = (one: WorkTool): ToolSet[string] =>
    tool({
      description: one.description,
      inputSchema: one.schema,
      execute: (input) => call(one, input),
    });
  return {
    instructions,
    tools: Object.fromEntries(tools.map((one) => [one.name, sdkTool(one)])),
    stopWhen: isLoopFinished(),
    prepareStep(step) {
      const messages = shortened(step.messages, ({ role }) => role === "assistant");
      return messages && { messages };
    },
  };
}
