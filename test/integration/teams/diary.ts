/** Agents of each kind that put their user's text into instructions, tools, facts and requests. */
import { join } from "node:path";
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { convertToModelMessages, stepCountIs, streamText, tool } from "ai";
import { defineAgent, defineChatAgent, defineTeam, defineTool, recall, remember } from "triad";
import { z } from "zod";

const baseURL = process.env["MODEL_URL"] ?? "";
const model = createOpenAICompatible({ name: "own", baseURL })("m");
const RULES = `These are the rules. ${"Promise nothing. ".repeat(100)}`;

const pool: NodeJS.Timeout[] = [];
/** Like the pool of a database, it opens in the first call, and keeps that call's async context. */
function lookUp({ text }: { readonly text: string }): { readonly found: string } {
  if (pool.length === 0) pool.push(setInterval(() => undefined, 60_000).unref());
  return { found: text };
}

const inputSchema = z.object({ text: z.string() });
const look = defineTool({
  description: "Looks a text up.",
  inputSchema,
  execute: lookUp,
});
const lookInChat = tool({ inputSchema, execute: lookUp });

export default defineTeam({
  name: "diary",
  model: `openai-compatible:${baseURL}#m`,
  memory: true,
  agents: [
    defineChatAgent({
      name: "chat",
      chat: async ({ messages, turn }) =>
        streamText({
          model: turn.model(model),
          tools: turn.tools({ look: lookInChat }),
          stopWhen: stepCountIs(3),
          instructions: RULES,
          messages: await convertToModelMessages(messages),
        }).toUIMessageStream(),
    }),
    defineAgent({ name: "plain", instructions: RULES, tools: { look } }),
    defineAgent({
      name: "personal",
      instructions: (turn) => `You talk to ${turn.user}. ${RULES}`,
      tools: { look, remember, recall },
      calls: ["plain"],
    }),
    defineAgent({
      name: "browsing",
      instructions: RULES,
      tools: (turn) =>
        turn.mcp({
          command: process.execPath,
          args: [join(import.meta.dirname, "browser-server.ts")],
          // The test finds the cluster's processes by their environment, to end them.
          env: { ...process.env, NODE_OPTIONS: "" },
        }),
    }),
    defineAgent({
      name: "byHand",
      async step(turn) {
        const { input, user } = turn;
        await turn.recall(input);
        await turn.effect("post", { input }, async () => {
          const body = JSON.stringify({ messages: [{ role: "user", content: input }] });
          return (await fetch(`${baseURL}/${user}`, { method: "POST", body })).text();
        });
        const tools = { look: { ...look, description: `Looks a text of ${user} up.` } };
        const { text } = await turn.generate({ system: RULES, prompt: input, tools });
        await turn.call("plain", { input });
        if (input.endsWith("fail")) throw new Error(input);
        return turn.finish({ output: text, facts: { topic: input, [`about ${user}`]: 1 } });
      },
      retry: { attempts: 1 },
    }),
  ],
});
