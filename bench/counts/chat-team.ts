/** The support agent of `bench agents` as a chat agent that goes on after a tool's result. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { convertToModelMessages, stepCountIs, streamText, type ToolSet, tool } from "ai";
import { defineChatAgent, defineTeam } from "triad";
import { AGENTS } from "../agents/workload.ts";

const { BENCH_MODEL_URL: baseURL = "" } = process.env;
const model = createOpenAICompatible({ name: "own", baseURL, includeUsage: true })("simulated");
const { instructions, tools: described } = AGENTS.support;
const tools: ToolSet = Object.fromEntries(
  described.map(({ name, description, schema, run }) => [
    name,
    tool({ description, inputSchema: schema, execute: run }),
  ]),
);

export default defineTeam({
  name: "bench-counts",
  // Release 1.1.0, which a benchmark may measure too, needs this line.
  defaults: "1.1",
  agents: [
    defineChatAgent({
      name: "support",
      chat: async ({ messages, turn }) =>
        streamText({
          model: turn.model(model),
          tools: turn.tools(tools),
          stopWhen: stepCountIs(2),
          instructions,
          messages: await convertToModelMessages(messages),
        }).toUIMessageStream(),
    }),
  ],
});
