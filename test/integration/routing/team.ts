/**
 * A team whose two models are simulated. The embedding model knows two made-up words, and the one
 * that chooses does what a message tells it.
 */
import type { StepAgentOptions } from "@triad/agent-worker";
import { defineTeam } from "@triad/agent-worker";
import { MockEmbeddingModelV4, MockLanguageModelV4 } from "ai/test";

const SUBJECTS = [/money|refund|invoice|zorb/i, /trips|flight|hotel|quux/i];

const embedding = new MockEmbeddingModelV4({
  maxEmbeddingsPerCall: 100,
  doEmbed: async ({ values }) => {
    if (values.some((text) => text.includes("HANG"))) await new Promise(() => undefined);
    const hits = values.map((text) => SUBJECTS.map((subject) => Number(subject.test(text))));
    return {
      embeddings: hits.map((own) => [...own, own.includes(1) ? 0 : 1]),
      usage: { tokens: values.length },
      warnings: [],
    };
  },
});

const model = new MockLanguageModelV4({
  doGenerate: async ({ prompt }) => {
    const [, name] = /SAY (\w+)/.exec(JSON.stringify(prompt)) ?? [];
    if (name === undefined) throw new Error("out of order");
    return {
      content: [{ type: "text", text: `**${[...name].reverse().join("")}**.` }],
      finishReason: { unified: "stop", raw: "stop" },
      usage: {
        inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: 1, text: 1, reasoning: 0 },
      },
      warnings: [],
    };
  },
});

const step: StepAgentOptions["step"] = async (turn) => {
  if (!turn.input.startsWith("find ")) return turn.finish({ output: "ok" });
  const found = await turn.recall(turn.input.slice(5));
  // The embedding model gets the speakers' names too, and takes all that `money` says for its
  // subject.
  return turn.finish({
    output: found.find(({ event }) => event.task !== turn.task && event.type === "opened")?.event
      .text,
  });
};

export default defineTeam({
  name: "desk",
  embedding: { model: embedding, withinMs: 3_000 },
  routing: { model, price: { inputUsdPerMillion: 1e6, outputUsdPerMillion: 0 } },
  agents: [
    { name: "money", prompt: { template: "Refunds and invoices. {{input:text}}" }, step },
    { name: "trips", prompt: { template: "Flights and hotels. {{input:text}}" }, step },
  ],
});
