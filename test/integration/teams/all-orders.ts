/** The team of orders.ts, plus agents that call others or have a model with limits. */
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
} from "@triad/agent-worker";
import { ordersAgents, waitAsOrdered } from "./orders.ts";

const prompt = { template: "You are {{agent:text}}.\nTask: {{input:text:required}}", version: 1 };

const echo: StepAgentOptions = defineAgent({
  name: "echo",
  prompt,
  capabilities: { echoing: 0.9 },
  async step(turn): Promise<StepResult> {
    const { text } = JSON.parse(turn.input) as { text: string };
    await waitAsOrdered(turn);
    return turn.finish({ output: text, facts: { heard: turn.transcript.length } });
  },
});

/** Calls an agent for each part, sleeps a moment, and lets another agent combine the answers. */
const lead: StepAgentOptions = defineAgent({
  name: "lead",
  prompt,
  capabilities: { leading: 0.9 },
  async step(turn): Promise<StepResult> {
    const { parts, ...wait } = JSON.parse(turn.input) as {
      parts: number;
      waitMs?: number;
      waitFor?: string;
    };
    const calls = Array.from({ length: parts }, (_, i) => ({
      requires: { echoing: 1 },
      input: { text: `${i}`, ...wait },
    }));
    const answers = await turn.fanOut(calls, { atOnce: parts });
    await turn.sleep("20 ms");
    const all = await turn.call("echo", {
      input: { text: answers.map(({ output }) => output).join() },
    });
    return turn.finish({ output: all.output });
  },
});

const asker = (name: string, limits?: StepAgentOptions["limits"]): StepAgentOptions =>
  defineAgent({
    name,
    prompt,
    capabilities: { [name]: 0.9 },
    model: `openai-compatible:${process.env["INTEGRATION_MODEL_URL"] ?? "http://127.0.0.1:9/v1"}#${name}`,
    ...(limits === undefined ? {} : { limits }),
    step: async (turn) => turn.finish({ output: (await turn.generate()).text }),
  });

const team: TeamDefinition = defineTeam({
  name: "orders",
  agents: [...ordersAgents, echo, lead, asker("limited", { concurrency: 2 }), asker("unlimited")],
});
export default team;
