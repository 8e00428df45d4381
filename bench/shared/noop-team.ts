/**
 * The team of `bench path`: two agents that only hand over and set one fact, so that the benchmark
 * measures Triad and not their work. A step's output is its start time in nanoseconds, from the
 * monotonic clock that all processes of a machine share. The time between two starts is one hop,
 * which contains exactly one commit.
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
export interface NoopOrder {
  /** The number of steps, including the last. */
  readonly hops: number;
  /**
   * The number of different fact names. Steps reuse them, so that long conversations do not collect
   * more facts.
   */
  readonly facts: number;
}

function pass(turn: Turn, other: string): StepResult {
  const output = String(process.hrtime.bigint());
  const { hops, facts: names } = JSON.parse(turn.input) as NoopOrder;
  const facts = { [`fact-${turn.step % names}`]: turn.step };
  return turn.step < hops
    ? turn.handoff({ to: other, output, facts })
    : turn.finish({ output, facts });
}

const agent = (name: string, other: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt: { template: "{{input:text:required}}", version: 1 },
    capabilities: { passing: 0.9 },
    // Enough for every conversation of the largest load on one worker, so that this is never the
    // limit.
    concurrency: 1024,
    step: (turn) => pass(turn, other),
  });

const team: TeamDefinition = defineTeam({
  name: "noop",
  skills: ["passing"],
  agents: [agent("ping", "pong"), agent("pong", "ping")],
});
export default team;
