/** Uses what bundles could break: programs and data that are found by path, and stack traces. */
import { MockLanguageModelV4 } from "ai/test";
import { defineAgent, defineTeam } from "triad";

/** Answers with the first weight in its request. */
const reader = new MockLanguageModelV4({
  doGenerate: async ({ prompt }) => ({
    content: [{ type: "text", text: /[\d.]+ kg/.exec(JSON.stringify(prompt))?.[0] ?? "none" }],
    finishReason: { unified: "stop", raw: "stop" },
    usage: {
      inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
      outputTokens: { total: 1, text: 1, reasoning: 0 },
    },
    warnings: [],
  }),
});

export default defineTeam({
  name: "bundled",
  agents: [
    defineAgent({ name: "reader", model: reader, instructions: "Read the file." }),
    defineAgent({
      name: "shell",
      workspace: { commands: true },
      async step(turn) {
        const { stdout } = await turn.workspace.run("echo $((6 * 7))");
        return turn.finish({ output: stdout });
      },
    }),
    defineAgent({
      name: "thrower",
      step() {
        throw new Error("thrown on purpose");
      },
    }),
  ],
});
