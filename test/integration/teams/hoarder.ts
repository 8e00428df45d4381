/** One agent only stores its input. The other one asks a person, and then makes a file. */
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
