/** A team that routes by the built-in vectors alone. */
import { defineTeam } from "@triad/agent-worker";

export default defineTeam({
  name: "plain",
  agents: ["refunds", "parcels"].map((name) => ({
    name,
    prompt: { template: "{{input:text}}" },
    step: (turn) => turn.finish(),
  })),
});
