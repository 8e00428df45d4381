/** `testConversation` with agents that have a step. The models are simulated. */
import { beforeEach, describe, expect, test, vi } from "vitest";
import { z } from "zod";
import { defineTeam, defineTool, type StepAgentOptions } from "../../src/index.ts";
import { type ConversationGiven, type ModelScript, testConversation } from "../../src/testing.ts";

/** The real calls. */
let world: string[] = [];
beforeEach(() => {
  world = [];
});

const pay = defineTool({
  description: "Pays an amount back.",
  inputSchema: z.object({ amount: z.number() }),
  needsApproval: true,
  execute: ({ amount }) => `receipt ${world.push(`pay ${amount}`)}`,
  undo: () => world.push("undo pay"),
});

const agent = (
  name: string,
  step: NonNullable<StepAgentOptions["step"]>,
  more: Partial<StepAgentOptions> = {},
): StepAgentOptions => ({
  name,
  prompt: { template: "{{transcript:text}}\n{{input:text}}" },
  step,
  ...more,
});

const team = defineTeam({
  name: "shop",
  agents: [
    agent("orders", (turn) => turn.finish({ output: "It is on its way.", facts: { order: 7 } }), {
      examples: ["Where is my parcel?", "When will my order be delivered?"],
    }),
    agent("complaints", (turn) => turn.handoff({ to: "refunds", output: "Sorry." }), {
      examples: ["The lamp is broken, and I want my money back."],
    }),
    agent("refunds", async (turn) => {
      await turn.effect("block", {}, () => world.push("block"), {
        undo: () => world.push("undo block"),
      });
      return turn.finish({
        output: `Order ${turn.facts.order}: ${(await turn.call("cashier", { input: "Pay 5." })).output}`,
      });
    }),
    agent("cashier", async (turn) => turn.finish({ output: (await turn.generate()).text }), {
      model: "openai:any",
      tools: { pay },
    }),
    agent("waiter", async (turn) => {
      turn.log.warn("the kitchen is slow");
      await turn.sleep("1h");
      const table = await turn.ask("Which table?", {
        inChat: true,
        schema: z.number(),
        deadline: "2d",
        otherwise: 0,
      });
      return turn.finish({ output: `table ${table}` });
    }),
  ],
});
const model: ModelScript = [{ calls: [{ name: "pay", input: { amount: 5 } }] }, "It is paid."];

async function askedToPay(given: ConversationGiven = {}) {
  const chat = testConversation(team, { model, facts: { order: 1 }, ...given });
  return { chat, asked: await chat.say("My sofa came broken. Give me my money back.") };
}

test("messages are routed, handed off and approved, and the test sees facts, tools and requests", async () => {
  const chat = testConversation(team, { model, user: "ada" });
  expect(await chat.say("Has my package been shipped?")).toMatchObject({
    status: "completed",
    agent: "orders",
    output: "It is on its way.",
  });
  const asked = await chat.say("It came broken. I want my money back.");
  expect(asked).toMatchObject({
    status: "waiting",
    agents: ["complaints", "refunds"],
    question: expect.stringContaining('"pay"'),
  });
  await expect(chat.answer("perhaps")).rejects.toMatchObject({ code: "TRIAD_ANSWER_INVALID" });
  expect(await chat.answer("yes")).toMatchObject({
    output: "Order 7: It is paid.",
    toolCalls: [{ agent: "cashier", name: "pay", input: { amount: 5 }, result: "receipt 2" }],
  });
  expect([chat.facts, world]).toEqual([{ order: 7 }, ["block", "pay 5"]]);
  expect(chat.modelRequests).toMatchObject([
    { agent: "cashier", prompt: expect.stringContaining("It is on its way.") },
    { agent: "cashier" },
  ]);
  expect(chat.transcript.filter(({ type }) => type === "step").map(({ by }) => by)).toEqual([
    "orders",
    "complaints",
    "refunds",
  ]);
  await expect(chat.answer("yes")).rejects.toMatchObject({ code: "TRIAD_EFFECT_NOT_WAITING" });
});

test("a message answers a question in the chat, sleeps take no time, and a deadline passes only on request", async () => {
  const chat = testConversation(team);
  const asked = await chat.say("A table, please.", { to: "waiter" });
  expect(await chat.say("12")).toMatchObject({ task: asked.task, output: "table 12" });
  await chat.say("Another one.", { to: "waiter" });
  expect((await chat.wait("1d")).status).toBe("waiting");
  expect((await chat.wait("1d")).output).toBe("table 0");
  expect(chat.warnings).toEqual(["the kitchen is slow"]);
});

test("an answer can name the reply that asked", async () => {
  const chat = testConversation(team);
  const first = await chat.say("A table, please.", { to: "waiter" });
  const second = await chat.say("Another one.", { to: "waiter" });
  expect([await chat.answer(1, first), await chat.answer(2)]).toMatchObject([
    { task: first.task, output: "table 1" },
    { task: second.task, output: "table 2" },
  ]);
});

test("a task that fails undoes its work, and a retry makes it again", async () => {
  let isDown = true;
  const flaky: ModelScript = ({ rounds = [] }) =>
    rounds.length === 0
      ? { calls: [{ name: "pay", input: { amount: 5 } }] }
      : isDown
        ? Promise.reject(new Error("down"))
        : "Paid.";
  const { chat } = await askedToPay({ model: flaky });
  expect(await chat.answer("yes")).toMatchObject({
    status: "failed",
    error: { code: "TRIAD_CALL_FAILED" },
  });
  expect(world).toEqual(["block", "pay 5", "undo pay", "undo block"]);
  isDown = false;
  expect((await chat.retry()).output).toBe("Order 1: Paid.");
});

describe("a cancelled task", () => {
  test.each<[string, ConversationGiven["effects"], readonly string[]]>([
    ["undoes its work", {}, ["block", "undo block"]],
    ["does not undo for real what a stand-in did", { block: () => 1 }, []],
    [
      "runs the stand-in of an undo",
      { "undo block": (result) => world.push(`fake undo of ${result}`) },
      ["block", "fake undo of 1"],
    ],
  ])("%s", async (_what, effects = {}, calls) => {
    const { chat } = await askedToPay({ effects });
    expect(chat.unusedMocks).toEqual(chat.unusedMocks);
    expect([(await chat.cancel()).status, world, chat.unusedMocks]).toEqual([
      "cancelled",
      calls,
      [],
    ]);
    await expect(chat.cancel()).rejects.toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
  });
});

test("a stand-in replaces an agent of the team", async () => {
  const { chat, asked } = await askedToPay({ calls: { cashier: (input) => `I got: ${input}` } });
  expect([asked.output, chat.modelRequests]).toEqual(["Order 1: I got: Pay 5.", []]);
});

test("misspelt names of stand-ins and agents are refused before anything is called", async () => {
  expect(() => testConversation(team, { calls: { casheir: "paid" } })).toThrow(/casheir/);
  await expect(askedToPay({ effects: { blok: () => 1 } })).rejects.toMatchObject({
    code: "TRIAD_STAND_IN_UNKNOWN",
  });
  await expect(testConversation(team).say("x", { to: "nobody" })).rejects.toMatchObject({
    code: "TRIAD_AGENT_UNKNOWN",
  });
  expect(world).toEqual([]);
});

test("a stand-in that no call is known for gives a warning once a real call has run", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
  const { chat } = await askedToPay({ effects: { blockCard: () => 1 } });
  expect([chat.warnings, warned.mock.calls.length]).toEqual([
    [expect.stringMatching(/"blockCard".*"block" ran/)],
    1,
  ]);
  warned.mockRestore();
});

test("`toolCalls` lists each call with `effect: false` once, although a sleep makes its step start again", async () => {
  const tool = { description: "Waits.", inputSchema: z.object({}), effect: false } as const;
  const look = defineTool({ ...tool, execute: () => "seen" });
  const nap = defineTool({
    ...tool,
    execute: (_input, { turn }) => turn.sleep("1h").then(() => "awake"),
  });
  const calls = (...names: string[]) => ({ calls: names.map((name) => ({ name, input: {} })) });
  const team = defineTeam({
    name: "t",
    model: "openai:any",
    agents: [{ name: "desk", instructions: "Help.", tools: { look, nap } }],
  });
  const chat = testConversation(team, {
    model: [calls("look", "look", "nap"), calls("nap"), "Done."],
  });
  const { toolCalls } = await chat.say("Wait.");
  expect(toolCalls.map(({ name, result }) => `${name} ${result}`)).toEqual([
    "look seen",
    "look seen",
    "nap awake",
    "nap awake",
  ]);
  expect(chat.toolCalls).toEqual(toolCalls);
});

test("an undo takes back the facts of 700 steps", async () => {
  const counter = agent("counter", async (turn) => {
    const count = Number(turn.facts["count"]);
    if (count === 0)
      await turn.effect("block", {}, () => world.push("block"), {
        undo: () => world.push("undo block"),
      });
    if (count === 700) await turn.ask("Go on?");
    return turn.handoff({ to: "counter", facts: { count: count + 1 } });
  });
  const chat = testConversation(defineTeam({ name: "t", agents: [counter] }), {
    facts: { count: 0 },
  });
  await chat.say("Count.", { maxTransitions: 1_000 });
  expect(chat.facts).toEqual({ count: 700 });
  expect([(await chat.cancel()).status, world, chat.facts]).toEqual([
    "cancelled",
    ["block", "undo block"],
    { count: 0 },
  ]);
}, 60_000);
