/**
 * Agents that use browser-server.ts. A message is a tool's name and a word. The simulated model
 * makes that call, and answers with all that it was told.
 */
import { join } from "node:path";
import { defineAgent, defineTeam, type McpServer, type Turn } from "@triad/agent-worker";
import { MockLanguageModelV4 } from "ai/test";

const usage = {
  inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};

const model = new MockLanguageModelV4({
  async doGenerate({ prompt }) {
    const texts = prompt.map(({ role, content }) =>
      role === "user" ? JSON.stringify(content) : "",
    );
    const at = texts.findLastIndex((text) => /"text":"do /.test(text));
    const [, toolName = "", what = ""] = /"text":"do (\w+) ?(\w*)/.exec(texts[at] ?? "") ?? [];
    const isDone = prompt.slice(at).some(({ role }) => role === "tool");
    const text = JSON.stringify([
      prompt[0]?.content,
      ...prompt.slice(at).filter(({ role }) => role !== "assistant"),
    ]).replaceAll(/<(\/?)triad>/g, "[$1note]");
    const call = {
      type: "tool-call",
      toolCallId: "c1",
      toolName,
      input: JSON.stringify({ what }),
    } as const;
    return {
      content: [isDone ? { type: "text", text } : call],
      finishReason: { unified: "stop", raw: undefined },
      usage,
      warnings: [],
    };
  },
});

const command = {
  command: process.execPath,
  args: [join(import.meta.dirname, "browser-server.ts")],
};

function serverOf({ facts }: Turn, more: object): McpServer {
  const { url } = facts;
  return { ...(typeof url === "string" ? { url } : command), ...more };
}

const agent = (name: string, more: object, needsApproval = false) =>
  defineAgent({
    name,
    instructions: "Browse.",
    async tools(turn) {
      const tools = await turn.mcp(serverOf(turn, more));
      return Object.fromEntries(
        Object.entries(tools).map(([own, tool]) => [own, { ...tool, needsApproval }]),
      );
    },
  });

export default defineTeam({
  name: "browsing",
  model,
  agents: [
    agent("keeps", { scope: "conversation" }),
    agent("careful", { scope: "conversation" }, true),
    agent("brief", { scope: "conversation", idleMs: 500 }),
    agent("forgets", { scope: "step" }),
    defineAgent({
      name: "stepwise",
      async step(turn) {
        const tools = await turn.mcp(serverOf(turn, { scope: "conversation" }));
        return turn.finish({ output: (await turn.generate({ tools })).text });
      },
    }),
  ],
});
