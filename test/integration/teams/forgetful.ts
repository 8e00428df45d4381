/** Keeps chats and memory for the time in KEEP. The previous release loads it too. */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";

const retention = process.env["KEEP"] ?? "30d";

export default defineTeam({
  name: "forgetful",
  chats: { retention },
  memory: { retention },
  agents: [
    defineAgent({
      name: "desk",
      step: (turn) => turn.finish({ output: "Noted.", facts: { "user:likes": turn.input } }),
    }),
  ],
}) as TeamDefinition;
