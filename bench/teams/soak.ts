/**
 * The team of `bench soak`: two agents that hand over and set one fact, as in `bench path`. The
 * last step can return a large text, which is stored in chunks. All large texts differ, so that
 * each has its own chunk.
 */
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";

/** A task's input, as JSON. */
export interface SoakOrder {
  /** The number of steps, including the last. */
  readonly hops: number;
  /** The size of the last step's output. 0 means a few bytes. */
  readonly outputBytes: number;
}

/** The number of different fact names, which limits the facts of a long conversation. */
const FACTS = 16;

function pass(turn: Turn, other: string): StepResult {
  const { hops, outputBytes } = JSON.parse(turn.input) as SoakOrder;
  const output = String(process.hrtime.bigint());
  const facts = { [`fact-${turn.step % FACTS}`]: turn.step };
  if (turn.step < hops) return turn.handoff({ to: other, output, facts });
  return turn.finish({ output: output.padEnd(outputBytes, `${output} `), facts });
}

const agent = (name: string, other: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt: { template: "{{input:text:required}}", version: 1 },
    capabilities: { passing: 0.9 },
    concurrency: 64,
    step: (turn) => pass(turn, other),
  });

const team: TeamDefinition = defineTeam({
  name: "soak",
  skills: ["passing"],
  agents: [agent("ping", "pong"), agent("pong", "ping")],
});
export default team;
