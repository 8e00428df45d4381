/** Agents of both forms, for programs of other projects. Their model is simulated. */

import { defineTeam } from "@triad/agent-worker";
import { protocols } from "../../../test/integration/teams/protocols.ts";
import { airline } from "../../../test/integration/teams/rounds.ts";

export default defineTeam({
  ...airline,
  description: "Finds trips and holds seats.",
  cancelOnDisconnect: ["openai"],
  agents: [...airline.agents, ...protocols.agents],
});
