/**
 * Its desk asks two subagents, late in a long chat. `make-long-chat.ts` keeps that task. The model
 * is simulated.
 */
import { MockLanguageModelV4 } from "ai/test";
import { defineAgent, defineTeam, type TeamDefinition } from "triad";

const model = new MockLanguageModelV4({
  doGenerate: {
    content: [{ type: "text", text: "Approved." }],
    finishReason: { unified: "stop", raw: "stop" },
    usage: {
      inputTokens: { total: 9, noCache: 9, cacheRead: 0, cacheWrite: 0 },
      outputTokens: { total: 3, text: 3, reasoning: 0 },
    },
    warnings: [],
  },
});

const desk = defineAgent({
  name: "desk",
  async step(turn) {
    for (const to of turn.input === "Check it." ? ["auditor", "clerk"] : []) {
      await turn.call(to, { input: "Is it right?" });
    }
    return turn.finish({ output: "Noted." });
  },
});

const clerk = defineAgent({
  name: "clerk",
  prompt: { template: "File it.\n{{transcript:text}}\n{{input:text}}", version: 1 },
  step: async (turn) => turn.finish({ output: (await turn.generate()).text }),
});

export function createTeam(instructions: string = "Audit it."): TeamDefinition {
  const agents = [desk, clerk, defineAgent({ name: "auditor", instructions })];
  return defineTeam({ name: "office", defaults: "0.7", model, entry: "desk", agents });
}

export default createTeam() as TeamDefinition;
