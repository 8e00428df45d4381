/** The team of `scripts/triad bench waiting`. */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";

const prompt = { template: "{{input:text}}" };

const team: TeamDefinition = defineTeam({
  name: "survey",
  agents: [
    defineAgent({
      name: "asker",
      prompt,
      concurrency: 1_024,
      step: async (turn) => turn.finish({ output: await turn.ask(`How was ${turn.input}?`) }),
    }),
    defineAgent({ name: "clerk", prompt, step: (turn) => turn.finish({ output: "Hello." }) }),
  ],
});

export default team;
