/** The team of rounds.ts, with a guardrail for its answers. */
import { defineTestTeam } from "../../test-team.ts";
import { airline } from "./rounds.ts";

export default defineTestTeam({
  ...airline,
  outputGuardrails: [(_turn, answer) => (answer.includes("Bob") ? "I can't tell you." : undefined)],
});
