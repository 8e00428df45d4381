/** A team with an invalid prompt template and no other error. */
import { defineAgent, type TeamDefinition } from "@triad/agent-worker";
import { defineTestTeam } from "../../test-team.ts";

const team: TeamDefinition = defineTestTeam({
  name: "bad-template",
  agents: [
    defineAgent({
      name: "unfinished",
      prompt: { template: "Known: {{facts:json\nTask: {{input:text:required}}", version: 1 },
      step: (turn) => turn.finish(),
    }),
  ],
});
export default team;
