/** A team that routes by the built-in vectors alone. */
import { defineTestTeam } from "../../test-team.ts";

export default defineTestTeam({
  name: "plain",
  agents: ["refunds", "parcels"].map((name) => ({
    name,
    prompt: { template: "{{input:text}}" },
    step: (turn) => turn.finish(),
  })),
});
