/** A team that logs in every possible way. */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";

console.log("the team file is read");

const team: TeamDefinition = defineTeam({
  name: "talks",
  agents: [
    defineAgent({
      name: "talker",
      prompt: { template: "{{input:text}}", version: 1 },
      capabilities: { talking: 1 },
      retry: { attempts: 2, backoffMs: 10 },
      step: async (turn) => {
        console.log("an order of %d\nin two lines", 7, { for: "anna" });
        turn.log.info(
          { level: "gold", order: { task: "of the order" }, order_id: 1 },
          "a level of its own",
        );
        await new Promise((resolve) => setImmediate(resolve));
        console.warn("after a wait");
        console.error("an error");
        if (turn.attempt === 1) throw new Error("as told");
        return turn.finish({ output: "said" });
      },
    }),
  ],
});
export default team;
