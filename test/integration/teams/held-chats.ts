/** The chat agent of chat-app.ts, in a team that a cluster of feature level 8 accepts. */
import { defineChatAgent } from "@triad/agent-worker";
import { defineTestTeam } from "../../test-team.ts";
import { chat } from "./chat-app.ts";

export default defineTestTeam({
  name: "shop",
  defaults: "0.9",
  agents: [defineChatAgent({ name: "assistant", chat })],
});
