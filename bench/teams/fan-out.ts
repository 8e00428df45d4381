/** The team of `bench fan-out`. The input of "lead" is the number of its calls. */
import { defineAgent, defineTeam } from "@triad/agent-worker";

export default defineTeam({
  name: "fan-out",
  model: `openai-compatible:${process.env["BENCH_MODEL_URL"]}#simulated`,
  agents: [
    defineAgent({ name: "reader", instructions: "Take notes." }),
    defineAgent({
      name: "lead",
      async step(turn) {
        const pages = Array.from({ length: Number(turn.input) }, (_, n) => ({
          to: "reader",
          input: `page ${n}`,
        }));
        const notes = await turn.fanOut(pages, { atOnce: pages.length });
        return turn.finish({ output: `${notes.length} notes` });
      },
    }),
  ],
});
