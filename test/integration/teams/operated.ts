/** One agent reads secrets after a question. The other one may kill its worker. */
import { appendFileSync, existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam } from "triad";

const prompt = { template: "{{input:text}}" };

export default defineTeam({
  name: "operated",
  agents: [
    defineAgent({
      name: "reader",
      prompt,
      async step(turn) {
        await turn.ask("Now?");
        const output = `${turn.runtimeContext["account"]}, ${process.env["PROVIDER_KEY"]}`;
        return turn.finish({ output });
      },
    }),
    defineAgent({
      name: "importer",
      prompt,
      async step(turn) {
        if (turn.input.endsWith("poison")) {
          appendFileSync(turn.input, "x");
          process.kill(process.pid, "SIGKILL");
        }
        // The input names a file. The step runs until the test has written it.
        while (!existsSync(turn.input)) await pause(50);
        return turn.finish({ output: "Imported." });
      },
    }),
  ],
});
