/**
 * The agents of `bench agents`, `bench effects` and `bench actors` in Triad. All settings are the defaults, apart from `roundsMax`,
 * the time limit of the hand-written step, and the `concurrency` of `chain`.
 */

import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import type { ToolSet } from "ai";
import { defineAgent, defineTeam, defineTool, type TeamOptions } from "triad";
import { AGENTS, type WorkAgent } from "./workload.ts";

const ROUNDS_MAX = 1_000_000;

function toolsOf({ tools }: WorkAgent): Record<string, ReturnType<typeof defineTool>> {
  return Object.fromEntries(
    tools.map(({ name, description, schema, needsApproval, run }) => [
      name,
      defineTool({ description, inputSchema: schema, needsApproval, execute: run }),
    ]),
  );
}

const { support, coder } = AGENTS;
const { BENCH_MODEL_URL: baseURL = "", BENCH_SHAPE: shape, BENCH_PART: part } = process.env;
const settings = shape === "start-whole" && { settings: { stream: false } };

const model = createOpenAICompatible({ name: "own", baseURL, includeUsage: true })("simulated");
const tools = toolsOf(support);

/** Earlier releases run this file too, and the other systems must not load more than they need. */
async function createChatAgent(): Promise<TeamOptions["agents"][number]> {
  const { defineChatAgent } = await import("triad");
  const { convertToModelMessages, streamText } = await import("ai");
  return defineChatAgent({
    name: "support",
    chat: async ({ messages, turn }) =>
      streamText({
        model: turn.model(model),
        tools: turn.tools(tools as ToolSet),
        abortSignal: turn.signal,
        instructions: support.instructions,
        messages: await convertToModelMessages(messages),
      }).toUIMessageStream(),
  });
}

async function createCounter(): Promise<TeamOptions["agents"][number]> {
  const [{ defineActor }, { z }] = await Promise.all([import("triad"), import("zod")]);
  return defineActor({
    name: "counter",
    state: z.object({ count: z.number().default(0) }),
    handlers: (on) => ({
      add: on({
        inputSchema: z.object({ amount: z.number() }),
        execute: ({ amount }, { state }) => (state.count += amount),
      }),
    }),
  });
}

export default defineTeam({
  name: "bench-agents",
  // Release 1.1.0, which a benchmark may measure too, needs this line.
  defaults: "1.1",
  model: shape === "start-object" ? model : `openai-compatible:${baseURL}#simulated`,
  agents: [
    shape === "start-chat"
      ? await createChatAgent()
      : defineAgent({ name: "support", instructions: support.instructions, tools }),
    defineAgent({
      name: "coder",
      instructions: coder.instructions,
      tools: toolsOf(coder),
      roundsMax: ROUNDS_MAX,
      ...settings,
    }),
    defineAgent({
      name: "coder-by-hand",
      prompt: { template: "{{input:text:required}}" },
      tools: toolsOf(coder),
      timeoutMs: 3_600_000,
      async step(turn) {
        const { text } = await turn.generate({
          system: coder.instructions,
          stream: true,
          roundsMax: 100_000,
        });
        return turn.finish({ output: text });
      },
    }),
    defineAgent({
      name: "chain",
      concurrency: 256,
      async step(turn) {
        let made = 0;
        while (made < Number(turn.input))
          made = await turn.effect("write", { made }, () => made + 1);
        return turn.finish({ output: String(made) });
      },
    }),
    ...(part === "actors" ? [await createCounter()] : []),
  ],
});
