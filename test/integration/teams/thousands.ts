/**
 * More agents than fit into one command of the log. All can `look`, and only the last one can
 * `find`.
 */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";

export const AGENTS = 2_000;
export const LAST: string = `a${AGENTS - 1}`;

const team: TeamDefinition = defineTeam({
  name: "thousands",
  agents: Array.from({ length: AGENTS }, (_, n) =>
    defineAgent({
      name: `a${n}`,
      prompt: { template: "Look for it.\n{{input:text:required}}", version: 1 },
      capabilities: n === AGENTS - 1 ? { look: 0.5, find: 0.5 } : { look: 0.5 },
      step: (turn) =>
        turn.agent === LAST
          ? turn.finish({ output: `${turn.agent} has it` })
          : turn.handoff({ requires: { find: 1 } }),
    }),
  ),
});
export default team;
