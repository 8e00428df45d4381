/**
 * One budget holds for a task and all that it calls. Each answer of the scripted model costs 1
 * dollar.
 */
import { expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type StepAgentOptions,
  type TeamOptions,
  type Turn,
} from "../../src/index.ts";
import { type ModelScript, testConversation } from "../../src/testing.ts";
import { clusterOf } from "../support/replays.ts";

const PRICE = { inputUsdPerMillion: 1, outputUsdPerMillion: 0 };
const USAGE = { tokensIn: 1_000_000, tokensOut: 0 };

const byHand = (
  name: string,
  step: (turn: Turn) => Promise<unknown>,
  more: Partial<StepAgentOptions> = {},
) =>
  defineAgent({
    name,
    prompt: { template: "{{input:text}}" },
    step: (turn) => step(turn).then(() => turn.finish()),
    ...more,
  });
const fansOut = (name: string, to: string, count: number) =>
  byHand(name, (turn) =>
    turn.fanOut(Array.from({ length: count }, (_, n) => ({ to, input: `topic ${n}` }))),
  );
const asks = async (turn: Turn, count: number): Promise<void> => {
  for (let n = 0; n < count; n++) await turn.generate({ prompt: `${turn.task} ${n}` });
};

async function run(
  agents: TeamOptions["agents"],
  budgetUsd: number,
  model: ModelScript = () => ({ text: "More.", ...USAGE }),
) {
  const chat = testConversation(
    defineTeam({ name: "t", model: "openai:any", price: PRICE, entry: "lead", agents }),
    { model },
  );
  const reply = await chat.say("Go.", { budgetUsd });
  return { chat, reply, charged: () => clusterOf(chat).leader.task(reply.task).usage?.costUsd };
}

test("agents with instructions that are called in one round share the budget", async () => {
  const search = defineTool({
    description: "Searches.",
    inputSchema: z.object({}),
    execute: () => "more",
  });
  const agents = [
    defineAgent({ name: "lead", instructions: "Lead.", calls: ["reader"] }),
    defineAgent({ name: "reader", instructions: "Read.", tools: { search } }),
  ];
  const readers = Array.from({ length: 4 }, (_, n) => ({
    name: "ask_reader",
    input: { input: `topic ${n}` },
  }));
  const { chat, reply, charged } = await run(agents, 10, ({ system }) => ({
    calls: system?.includes("Lead.") === true ? readers : [{ name: "search", input: {} }],
    ...USAGE,
  }));
  expect([reply.error?.code, charged()]).toEqual([
    "TRIAD_BUDGET_EXCEEDED",
    chat.modelRequests.length,
  ]);
  expect(chat.modelRequests.length).toBeGreaterThanOrEqual(10);
  expect(chat.modelRequests.length).toBeLessThan(10 + 4);
});

test("steps by hand that each ask many times share it, two calls deep", async () => {
  const { chat, reply } = await run(
    [
      fansOut("lead", "middle", 2),
      fansOut("middle", "reader", 3),
      byHand("reader", (turn) => asks(turn, 30)),
    ],
    12,
  );
  expect(reply.status).toBe("failed");
  expect(chat.modelRequests.length).toBeGreaterThanOrEqual(12);
  expect(chat.modelRequests.length).toBeLessThan(12 + 6);
});

test("a call gets only what its caller's open step has left", async () => {
  const lead = byHand("lead", (turn) =>
    asks(turn, 3).then(() => turn.call("reader", { input: "Read." })),
  );
  const { chat } = await run([lead, byHand("reader", (turn) => asks(turn, 30))], 5);
  expect(chat.modelRequests.length).toBe(5);
});

test("a smaller budget of a call holds too, and the caller goes on", async () => {
  const lead = byHand("lead", (turn) =>
    turn.call("reader", { input: "Read.", budgetUsd: 2 }).catch(() => asks(turn, 1)),
  );
  const { reply, charged } = await run([lead, byHand("reader", (turn) => asks(turn, 30))], 5);
  expect([reply.status, charged()]).toEqual(["completed", 3]);
});

test("replays and a retry charge nothing twice, so a budget that is just enough is enough", async () => {
  let isDown = true;
  const reader = byHand("reader", (turn) =>
    asks(turn, 2).then(() => turn.effect("save", {}, () => isDown && JSON.parse(""))),
  );
  const lead = byHand("lead", async (turn) => {
    await turn.generate({ prompt: "Plan." });
    await turn.call("reader", { input: "Read." });
    await turn.generate({ prompt: "Report." });
  });
  const { chat, reply, charged } = await run([lead, reader], 4);
  isDown = false;
  expect([reply.status, (await chat.retry()).status, charged(), chat.modelRequests.length]).toEqual(
    ["failed", "completed", 4, 4],
  );
});
