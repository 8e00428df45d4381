/** Each agent causes another alert. */
import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";

const prompt = { template: "{{input:text}}" };

export default defineTeam({
  name: "limited",
  agents: [
    defineAgent({
      name: "painter",
      pool: "gpu",
      prompt,
      step: (turn) => turn.finish({ output: "" }),
    }),
    defineAgent({
      name: "clerk",
      instructions: "Look it up.",
      model: `openai-compatible:${process.env["MODEL_URL"]}/clerk#caller`,
      tools: {
        lookUp: defineTool({
          description: "Always fails.",
          inputSchema: z.object({}),
          execute: () => Promise.reject(new Error("The database is gone.")),
        }),
      },
    }),
    defineAgent({
      name: "asker",
      instructions: "Answer.",
      model: [
        {
          model: `openai-compatible:${process.env["MODEL_URL"]}/v1#simulated`,
          limits: { concurrency: 1 },
        },
      ],
    }),
    defineAgent({
      name: "computer",
      prompt,
      timeoutMs: 600_000,
      async step(turn) {
        while (!turn.signal.aborted) {
          for (const endMs = performance.now() + 50; performance.now() < endMs; );
          await new Promise((resolve) => setImmediate(resolve));
        }
        return turn.finish({ output: "Stopped." });
      },
    }),
  ],
});
