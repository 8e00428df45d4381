/** The agents of protocols.ts in a team whose clients cancel a task by closing the connection. */
import { defineTeam } from "@triad/agent-worker";
import { protocols } from "./protocols.ts";

export default defineTeam({
  ...protocols,
  description: "Paints and pays.",
  cancelOnDisconnect: ["openai", "ai-sdk", "mcp", "a2a"],
});
