/** The chat agent of chat-app.ts, in a team that would remember, score and name its chats. */
import { defineAgent, defineChatAgent, defineTeam } from "@triad/agent-worker";
import { MockLanguageModelV4 } from "ai/test";
import { chat } from "./chat-app.ts";

const titleModel = new MockLanguageModelV4({
  doGenerate: {
    content: [{ type: "text", text: "A title" }],
    finishReason: { unified: "stop", raw: undefined },
    usage: {
      inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
      outputTokens: { total: 1, text: 1, reasoning: 0 },
    },
    warnings: [],
  },
});

export default defineTeam({
  name: "shop",
  memory: true,
  model: titleModel,
  chats: { title: true },
  scores: { polite: () => 1 },
  agents: [
    defineChatAgent({ name: "assistant", chat }),
    defineAgent({
      name: "expert",
      step: (turn) => turn.finish({ output: "Because.", facts: { "user:topic": turn.input } }),
    }),
    defineAgent({
      name: "mailroom",
      instructions: "Sort the mail.",
      guardrails: [(turn) => (turn.input.includes("spam") ? "Refused." : undefined)],
    }),
  ],
});
