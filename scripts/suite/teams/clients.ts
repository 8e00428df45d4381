/** Agents of both forms, for programs of other projects. Their model is simulated. */

import { protocols } from "../../../test/integration/teams/protocols.ts";
import { airline } from "../../../test/integration/teams/rounds.ts";
import { defineTestTeam } from "../../../test/test-team.ts";

export default defineTestTeam({
  ...airline,
  description: "Finds trips and holds seats.",
  cancelOnDisconnect: ["openai"],
  agents: [...airline.agents, ...protocols.agents],
});
