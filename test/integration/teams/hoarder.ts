/** Agents for a test of a full disk. */
import { defineAgent, defineTeam } from "triad";

const prompt = { template: "{{input:text}}" };

export default defineTeam({
  name: "hoarder",
  agents: [
    defineAgent({ name: "keeper", prompt, step: (turn) => turn.finish({ output: "Kept." }) }),
    defineAgent({
      name: "asker",
      prompt,
      async step(turn) {
        const answer = await turn.ask("Go on?");
        await turn.file("The report.", "report.txt");
        return turn.finish({ output: `You said ${answer}.` });
      },
    }),
  ],
});
