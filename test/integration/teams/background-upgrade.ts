/** The previous release can load this team, and run it until a step calls `turn.start`. */
import { defineAgent, defineTeam } from "@triad/agent-worker";

const desk = defineAgent({
  name: "desk",
  async step(turn) {
    if (turn.input.includes("found")) return turn.finish({ output: "noted" });
    await turn.waitFor(`start:${turn.input}`);
    const output = await turn.start("researcher", { input: turn.input, report: true });
    return turn.finish({ output });
  },
});

const researcher = defineAgent({
  name: "researcher",
  internal: true,
  async step(turn) {
    await turn.waitFor("work");
    return turn.finish({ output: `found ${turn.input}` });
  },
});

export default defineTeam({ name: "desk", defaults: "0.9", agents: [desk, researcher] });
