/** The agents of protocols.ts in a team whose clients cancel a task by closing the connection. */
import { defineTestTeam } from "../../test-team.ts";
import { protocols } from "./protocols.ts";

export default defineTestTeam({
  ...protocols,
  description: "Paints and pays.",
  cancelOnDisconnect: ["openai", "ai-sdk", "mcp", "a2a"],
});
