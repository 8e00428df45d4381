/**
 * The team of `experiment memory`: identical agents that wait as long as a simulated model would
 * take and then hand over to the next agent by number. A step's output is its start time in
 * nanoseconds, from the monotonic clock that all processes of a machine share. TRIAD_MEMORY_AGENTS
 * sets the number of agents, TRIAD_MEMORY_WAIT_MS how long they wait.
 */

import { setTimeout as sleep } from "node:timers/promises";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";
import { COUNT, type MemoryOrder, nameOf, WAIT_MS } from "./order.ts";

async function pass(turn: Turn): Promise<StepResult> {
  const { first, hops, active } = JSON.parse(turn.input) as MemoryOrder;
  const output = String(process.hrtime.bigint());
  turn.prompt();
  await sleep(WAIT_MS, undefined, { signal: turn.signal });
  const facts = { [`fact.${turn.step}`]: `agent ${turn.agent} was here` };
  if (turn.step > hops) return turn.finish({ output, facts });
  // Spreads the active agents over the whole team, to include the last ones.
  const apart = Math.floor(COUNT / active);
  return turn.handoff({ to: nameOf(((first + turn.step - 1) % active) * apart), output, facts });
}

const agent = (name: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt: {
      template: "Facts: {{facts:json}}\n{{transcript:text}}\n{{input:text:required}}",
      version: 1,
    },
    capabilities: { work: 0.9 },
    concurrency: 64,
    step: pass,
  });

const team: TeamDefinition = defineTeam({
  name: "memory",
  skills: ["work"],
  agents: Array.from({ length: COUNT }, (_, number) => agent(nameOf(number))),
});
export default team;
