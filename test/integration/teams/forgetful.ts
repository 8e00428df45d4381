/** Keeps chats and memory for the time in KEEP. Release 0.8.0 loads it too. */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";

const retention = process.env["KEEP"] ?? "30d";

export default defineTeam({
  name: "forgetful",
  defaults: "0.8",
  chats: { retention },
  memory: { retention },
  agents: [
    defineAgent({
      name: "desk",
      step: (turn) => turn.finish({ output: "Noted.", facts: { "user:likes": turn.input } }),
    }),
  ],
}) as TeamDefinition;
