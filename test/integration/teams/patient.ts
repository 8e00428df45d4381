/** A desk that calls a porter, whose simulated model may be away. */
import { defineAgent, defineTeam } from "@triad/agent-worker";

export default defineTeam({
  name: "patient",
  entry: "desk",
  agents: [
    defineAgent({
      name: "desk",
      prompt: { template: "{{input:text}}" },
      async step(turn) {
        const { output } = await turn.call("porter", { input: turn.input });
        return turn.finish({ output });
      },
    }),
    defineAgent({
      name: "porter",
      instructions: "Carry.",
      model: `openai-compatible:${process.env["MODEL_URL"]}#simulated`,
    }),
  ],
});
