/**
 * An agent that fails for good is replaced, if the router had chosen it and nothing can happen
 * twice by that.
 */

import { defineTeam } from "@triad/agent-worker";
import { expect, it } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTool,
  NonRetryableError,
  type StepAgentOptions,
  type TeamOptions,
  type Turn,
} from "../../packages/agent-worker/src/index.ts";
import { testConversation } from "../../packages/agent-worker/src/testing.ts";

const works = (turn: Turn) => turn.finish({ output: turn.agent });
const fails = (): never => {
  throw new Error("the model is retired");
};
const agent = (
  name: string,
  capabilities: Record<string, number>,
  more: Partial<StepAgentOptions> = {},
) =>
  defineAgent({ name, prompt: { template: "{{input:text}}" }, capabilities, step: works, ...more });
const usual = (more: Partial<StepAgentOptions> = {}) =>
  agent("usual", { translate: 0.99, law: 0.9 }, { step: fails, ...more });
const spare = agent("spare", { translate: 0.3 });
const teamOf = (agents: TeamOptions["agents"], more: Partial<TeamOptions> = {}) =>
  defineTeam({ name: "desk", failover: true, agents, ...more });
const TRANSLATE = { requires: { translate: 1 } };

it("gives no other agent a step that has thrown a NonRetryableError", async () => {
  const step = (): Promise<never> => Promise.reject(new NonRetryableError("not allowed"));
  const chat = testConversation(teamOf([usual({ step }), spare]));
  expect((await chat.say("Good day", TRANSLATE)).error?.message).toBe("not allowed");
});

it.each<[string, TeamOptions["agents"], Partial<TeamOptions>, object]>([
  ["the team has not asked for it", [usual(), spare], { failover: false }, TRANSLATE],
  ["the request named the agent", [usual(), spare], {}, { to: "usual" }],
  ["it is the team's entry", [usual(), spare], { entry: "usual" }, {}],
  ["the other one is internal", [usual(), { ...spare, internal: true }], {}, TRANSLATE],
  [
    "the other one gets no texts, because only the first has examples",
    [usual({ examples: ["Good day"] }), spare],
    {},
    {},
  ],
  [
    "no other one has anything in common",
    [usual({ examples: ["Good day"] }), agent("cook", { cook: 1 }, { examples: ["Boil an egg"] })],
    {},
    {},
  ],
])("lets the task fail if %s", async (_why, agents, more, options) => {
  expect(await testConversation(teamOf(agents, more)).say("Good day", options)).toMatchObject({
    status: "failed",
    agent: "usual",
  });
});

it("lets the task fail and undo its work, if the agent has called something", async () => {
  const outside: string[] = [];
  const pay = async (turn: Turn) =>
    turn.effect("pay", {}, () => outside.push("paid"), { undo: () => outside.push("undone") });
  const team = teamOf([
    usual({ step: (turn) => pay(turn).then(fails) }),
    { ...spare, step: (turn) => pay(turn).then(() => works(turn)) },
  ]);
  expect((await testConversation(team).say("Good day", TRANSLATE)).status).toBe("failed");
  expect(outside).toEqual(["paid", "undone"]);
});

it("checks the message again, so that a guardrail that throws lets nothing pass", async () => {
  const reply = await testConversation(teamOf([usual(), spare], { guardrails: [fails] })).say(
    "Good day",
    TRANSLATE,
  );
  expect(reply.status).toBe("failed");
});

const refund = defineTool({
  description: "Pays back.",
  inputSchema: z.object({}),
  execute: () => "paid",
});
const instructed = (output?: z.ZodType) =>
  teamOf(
    [
      defineAgent({
        name: "usual",
        instructions: "A",
        capabilities: { orders: 0.8 },
        examples: ["Refund my order"],
        tools: { refund },
        ...(output && { output }),
      }),
      defineAgent({
        name: "spare",
        instructions: "B",
        capabilities: { orders: 0.8 },
        examples: ["Where is my order"],
      }),
    ],
    { model: "openai:any" },
  );

it("takes another agent of the job for a text, also after rounds without tools, and asks its model anew", async () => {
  const chat = testConversation(instructed(z.object({ ok: z.boolean() })), {
    model: (_request, { agent: name }) => `words of ${name}`,
  });
  expect(await chat.say("Refund my order")).toMatchObject({
    status: "completed",
    output: "words of spare",
    agents: ["usual", "spare"],
  });
});

it("does not replace an agent that has called a tool in an earlier round", async () => {
  const chat = testConversation(instructed(), {
    model: [{ calls: [{ name: "refund", input: {} }] }],
  });
  expect(await chat.say("Refund my order")).toMatchObject({ status: "failed", agents: ["usual"] });
});

it("replaces an agent that has only read, however many rounds it took", async () => {
  const find = defineTool({
    description: "Finds.",
    inputSchema: z.object({}),
    readOnly: true,
    execute: () => "sent",
  });
  const agents = [
    defineAgent({
      name: "usual",
      instructions: "A",
      capabilities: { orders: 0.8 },
      examples: ["Refund my order"],
      tools: { find },
    }),
    defineAgent({
      name: "spare",
      instructions: "B",
      capabilities: { orders: 0.8 },
      examples: ["Where is my order"],
    }),
  ];
  let rounds = 0;
  const chat = testConversation(teamOf(agents, { model: "openai:any" }), {
    model: (_request, { agent: name }) =>
      name === "spare"
        ? "It was sent."
        : rounds++ < 17
          ? { calls: [{ name: "find", input: {} }] }
          : fails(),
  });
  expect(await chat.say("Refund my order")).toMatchObject({
    status: "completed",
    output: "It was sent.",
    agents: ["usual", "spare"],
  });
});

it("lets the other agent make its own reads, and asks nobody about them", async () => {
  const find = (turn: Turn, word: string, more = {}) =>
    turn.effect("find", { word }, () => turn.agent, { readOnly: true, ...more });
  const reads = (turn: Turn, words: readonly string[]) =>
    Promise.all(words.map((word) => find(turn, word)));
  const other = {
    ...spare,
    step: async (turn: Turn) =>
      turn.finish({ output: (await reads(turn, ["good", "night"])).join() }),
  };
  const run = (step: (turn: Turn) => Promise<unknown>) =>
    testConversation(teamOf([usual({ step: (turn) => step(turn).then(fails) }), other])).say(
      "Good day",
      TRANSLATE,
    );
  expect(await run((turn) => reads(turn, ["good", "day"]))).toMatchObject({
    status: "completed",
    output: "spare,spare",
  });
  expect(await run((turn) => find(turn, "good", { undo: () => undefined }))).toMatchObject({
    status: "failed",
  });
});

it("never goes back to an agent that failed in an earlier round", async () => {
  const find = defineTool({
    description: "Finds.",
    inputSchema: z.object({}),
    readOnly: true,
    execute: () => "sent",
  });
  const agents = [
    defineAgent({
      name: "usual",
      instructions: "A",
      capabilities: { orders: 0.8 },
      examples: ["Refund my order"],
      tools: { find },
    }),
    defineAgent({
      name: "spare",
      instructions: "B",
      capabilities: { orders: 0.8 },
      examples: ["Where is my order"],
      tools: { find },
    }),
  ];
  const asked: string[] = [];
  const chat = testConversation(teamOf(agents, { model: "openai:any" }), {
    model(_request, { agent: name }) {
      if (asked.at(-1) === name) fails();
      asked.push(name);
      return { calls: [{ name: "find", input: {} }] };
    },
  });
  expect([(await chat.say("Refund my order")).status, asked]).toEqual([
    "failed",
    ["usual", "spare"],
  ]);
});
