/** The team of rounds.ts, with a guardrail for its answers. */
import { defineTeam } from "@triad/agent-worker";
import { airline } from "./rounds.ts";

export default defineTeam({
  ...airline,
  outputGuardrails: [(_turn, answer) => (answer.includes("Bob") ? "I can't tell you." : undefined)],
});
