/**
 * The team of `bench calls`: two agents hand over to each other, one calls another again and again,
 * and one calls a hundred at once.
 */
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";

export const READERS = 100;

const agent = (
  name: string,
  step: (turn: Turn) => StepResult | Promise<StepResult>,
): StepAgentOptions =>
  defineAgent({
    name,
    prompt: { template: "{{input:text:required}}", version: 1 },
    capabilities: { [name]: 0.9 },
    // High enough never to be the limit.
    concurrency: 1_024,
    step,
  });

const pass = (other: string) => (turn: Turn) =>
  turn.step < Number(turn.input)
    ? turn.handoff({ to: other, output: "on" })
    : turn.finish({ output: "done" });

/** The input is the number of calls, one after the other. */
async function call(turn: Turn): Promise<StepResult> {
  for (let i = 0; i < Number(turn.input); i++) await turn.call("reader-0", { input: `0 ${i}` });
  return turn.finish({ output: "done" });
}

/**
 * The input is the time in milliseconds that the slowest reader takes. The others take less, evenly
 * spread.
 */
async function askAll(turn: Turn): Promise<StepResult> {
  const calls = Array.from({ length: READERS }, (_, i) => ({
    to: `reader-${i}`,
    input: `${(Number(turn.input) * (i + 1)) / READERS}`,
  }));
  const answers = await turn.fanOut(calls, { atOnce: READERS });
  return turn.finish({ output: String(answers.length) });
}

async function read(turn: Turn): Promise<StepResult> {
  await new Promise((resolve) => setTimeout(resolve, Number(turn.input.split(" ")[0])));
  return turn.finish({ output: "read" });
}

const team: TeamDefinition = defineTeam({
  name: "calls",
  agents: [
    agent("ping", pass("pong")),
    agent("pong", pass("ping")),
    agent("caller", call),
    agent("lead", askAll),
    ...Array.from({ length: READERS }, (_, i) => agent(`reader-${i}`, read)),
  ],
});
export default team;
