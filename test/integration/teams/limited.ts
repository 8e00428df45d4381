/** One agent computes until it is cancelled. The other one may ask its model once at a time. */
import { defineAgent } from "triad";
import { defineTestTeam } from "../../test-team.ts";

const prompt = { template: "{{input:text}}" };

export default defineTestTeam({
  name: "limited",
  agents: [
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
