/** One team for all stories. Each story has a space, and its tools are built from its traits. */
import { randomUUID } from "node:crypto";
import { TriadError } from "@triad/protocol";
import { type AgentOptions, defineAgent, defineTeam, defineTool, type Turn } from "triad";
import { z } from "zod";
import { actorAgents } from "../actors/team.ts";
import { AGENTS, FORBIDDEN, RESEARCHER, SPARE } from "../world/contract.ts";
import { chatAgent } from "./chat-agent.ts";
import { doJobInStep } from "./job-code.ts";
import { findPatchedVersion } from "./paying-tool.ts";
import { GUARDED, HAS_ACTORS, price, VERSION, WORLD_URL } from "./settings.ts";
import { createTools } from "./tools.ts";

/** The world holds a response back while other stories get ready for a kill. */
const common = { timeoutMs: 900_000, concurrency: 256 };
const inBackground = { to: RESEARCHER, background: true };

const createAgent = (name: string, fields: Partial<AgentOptions> = {}) =>
  defineAgent({
    name,
    description: `Version ${VERSION}.`,
    instructions: ({ facts }) => `Facts: ${JSON.stringify(facts)}`,
    tools: createTools,
    contextTokens: 7_000,
    ...common,
    ...fields,
  });

/** The agent and a spare one share a skill of its name, which `entry`, `handoffs` and `calls` mean. */
function createJob(name: string, fields: Partial<AgentOptions>) {
  if (!GUARDED) return [createAgent(name, fields)];
  const skilled = { ...fields, capabilities: { [name]: 0.8 } };
  return [createAgent(name, skilled), createAgent(name + SPARE, skilled)];
}

const askClerk = defineTool({
  description: "Calls the clerk.",
  inputSchema: z.object({ input: z.string() }),
  effect: false,
  execute: async ({ input }, { turn }) => (await turn.call("clerk", { input })).output,
});

/** Each parse makes another id, so a start that parses the input again shows. */
const scribeInput = z.string().transform((message) => ({ message, id: randomUUID() }));

async function checkInputId(turn: Turn, id: string): Promise<void> {
  const first = await turn.effect("read input", {}, () => id, { readOnly: true });
  if (first !== id) throw new TriadError("TRIAD_INTERNAL", "the typed input has changed");
}

const handWritten = defineAgent({
  name: AGENTS.generate,
  input: scribeInput,
  contextTokens: 100_000,
  ...common,
  async step(turn, { message, id }) {
    // Half of the tasks get their message from a hand-off.
    if (turn.step === 1 && message.length % 2 === 0)
      return turn.handoff({ to: turn.agent, input: message });

    await checkInputId(turn, id);
    // Each new version renames this write. A waiting task must keep its own.
    const version = findPatchedVersion(turn, "register");
    if (version > 1) await turn.effect(`register in version ${version}`, {}, () => undefined);
    const tools = { ...(await createTools(turn)), ask_clerk: askClerk };
    const { text } = await turn.generate({
      system: "Help.",
      prompt: message,
      tools,
      stream: true,
    });
    return turn.finish({ output: text });
  },
});

/** Two agents whose step does the job. They share a skill of the first one's name, for ensembles. */
const createCoders = (name: string, fields: { readonly instructions?: string } = {}) =>
  [name, `${name}2`].map((one) =>
    defineAgent({
      name: one,
      capabilities: { [name]: 0.9 },
      ...common,
      ...fields,
      step: doJobInStep,
    }),
  );

const refuseForbidden = (turn: Turn) => (turn.input.includes(FORBIDDEN) ? "Refused." : undefined);

export default defineTeam({
  name: "stories",
  model: `openai-compatible:${WORLD_URL}/v1#simulated`,
  price,
  entry: "desk",
  failover: GUARDED,
  ...(GUARDED && { memory: true, guardrails: [refuseForbidden] }),
  agents: [
    ...createJob("desk", { handoffs: ["back"], calls: ["clerk", inBackground] }),
    ...createJob("back", {
      handoffs: ["desk"],
      calls: ["clerk", inBackground],
      show: { calls: true },
    }),
    ...createJob("clerk", { handoffs: ["deputy"], calls: ["runner", inBackground] }),
    createAgent("deputy", { calls: ["runner"] }),
    createAgent("runner"),
    createAgent(RESEARCHER, { calls: ["runner", inBackground] }),
    createAgent("member1", { calls: ["clerk"], capabilities: { vote: 0.9 } }),
    createAgent("member2", { calls: ["clerk"], capabilities: { vote: 0.9 } }),
    createAgent("writer"),
    handWritten,
    ...createCoders(AGENTS.step),
    ...createCoders(AGENTS.instructed, { instructions: `You pay, in version ${VERSION}.` }),
    ...(GUARDED ? [] : [chatAgent]),
    ...(HAS_ACTORS ? actorAgents : []),
  ],
});
