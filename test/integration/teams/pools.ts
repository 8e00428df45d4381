/** A team with an agent in a pool, and one that calls it many times. */
import { defineAgent, defineTeam } from "@triad/agent-worker";

export default defineTeam({
  name: "pools",
  agents: [
    defineAgent({
      name: "render",
      pool: "gpu",
      concurrency: 300,
      step: (turn) =>
        turn.finish({ output: turn.input.repeat(400), facts: { note: "n".repeat(4_000) } }),
    }),
    defineAgent({
      name: "lead",
      async step(turn) {
        const calls = Array.from({ length: Number(turn.input) }, (_, n) => ({
          to: "render",
          input: `${n};`,
        }));
        const results = await turn.fanOut(calls, { atOnce: 1_000 });
        const right = results.filter(({ output }, n) => output === `${n};`.repeat(400));
        return turn.finish({
          output: await turn.effect("count", null, () => String(right.length)),
        });
      },
    }),
  ],
});
