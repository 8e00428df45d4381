/** Runs a job or a tool whose call fails, on the cluster in memory. The model is simulated. */
import { defineAgent, defineTeam, defineTool, type EffectOptions, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { z } from "zod";
import type { ModelScript } from "../../packages/agent-worker/src/testing/step-run.ts";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { readRunTree } from "../../packages/coordinator/src/api/views/run-tree/run-tree.ts";

export async function runJob(work: (turn: Turn) => unknown, agent: object = {}, team: object = {}) {
  const job = defineAgent({
    name: "job",
    step: async (turn) => turn.finish({ output: JSON.stringify((await work(turn)) ?? null) }),
    ...agent,
  });
  const chat = testConversation(
    defineTeam({ name: "jobs", model: "openai:simulated", agents: [job], ...team }),
    { model: () => "no" },
  );
  const reply = await chat.say("Go.");
  const { state } = clusterOf(chat).leader;
  const { rows } = await readRunTree(state, state.task(reply.task)!, async () => "", 0);
  return { ...reply, chat, rows, tries: state.effect(reply.task, 1, 0, 1)?.tries ?? [] };
}

export const runEffect = (
  call: (key: string) => unknown,
  options?: EffectOptions,
  agent?: object,
  team?: object,
) => runJob((turn) => turn.effect("pay", {}, call, options), agent, team);

/** Its model calls the tool once, and a person approves that if they are asked. */
export async function runTool(
  call: (key: string) => unknown,
  options: object,
  team: object = {},
  model: ModelScript = [{ calls: [{ name: "pay", input: {} }] }, "Done."],
) {
  const pay = defineTool({
    description: "Pays.",
    inputSchema: z.object({}),
    execute: (_input, { key }) => call(key),
    ...options,
  });
  const agents = [defineAgent({ name: "desk", instructions: "Pay.", tools: { pay } })];
  const chat = testConversation(
    defineTeam({ name: "shop", model: "openai:simulated", agents, ...team }),
    { model },
  );
  const first = await chat.say("Pay.");
  const { status } = "needsApproval" in options ? await chat.answer("yes") : first;
  return { status, chat, read: JSON.stringify(chat.modelRequests.at(-1)?.messages?.at(-1)) };
}

/** A call that throws at its first tries. */
export function failAtFirst(error: unknown, times = Number.POSITIVE_INFINITY) {
  const keys: string[] = [];
  const call = (key: string): string => {
    if (keys.push(key) <= times) throw error;
    return "paid";
  };
  return { call, keys };
}
