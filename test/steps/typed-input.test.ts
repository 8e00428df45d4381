/** An agent with `input` gets a checked value. The model is a script. */

import { defineTeam } from "@triad/agent-worker";
import { asSchema } from "ai";
import { expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { defineAgent, type StepAgentOptions } from "../../packages/agent-worker/src/index.ts";
import { runStep, testConversation } from "../../packages/agent-worker/src/testing.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const card = defineAgent({
  name: "card",
  description: "Writes birthday cards for guests.",
  input: z.object({ guests: z.string().transform((names) => names.split(",")) }),
  step(turn, order) {
    expectTypeOf(order).toEqualTypeOf<{ guests: string[] }>();
    return turn.finish({ output: order.guests.join(" and ") });
  },
});
const sum = defineAgent({
  name: "sum",
  input: z.array(z.number()),
  step: (turn, numbers) => turn.finish({ output: numbers.reduce((a, b) => a + b) }),
});
const desk = defineAgent({
  name: "desk",
  instructions: "Answer about taxes.",
  calls: ["card", "sum"],
});
const team = defineTeam({ name: "party", model: "openai:m", agents: [card, sum, desk] });
const ORDER = { guests: "Ada,Ben" };

it.each([ORDER, JSON.stringify(ORDER), `\uFEFF${JSON.stringify(ORDER)}\r\n`])(
  "the step gets the value of %j",
  async (input) => {
    expect((await runStep(team, "card", { input })).output).toBe("Ada and Ben");
  },
);

it("an input that does not fit fails at once, names its field, and counts against nobody", async () => {
  const cluster = new SmallCluster(team);
  const task = cluster.say("c", '{"guests":7}', { to: "card" });
  await cluster.settle(task);
  expect(cluster.state.task(task)).toMatchObject({
    error: { code: "TRIAD_INPUT_INVALID", message: expect.stringContaining("guests:") },
    failedStep: { members: [{ attempt: 1 }] },
  });
  expect(cluster.state.agent("card")?.failures).toBeUndefined();
});

it("a value that JSON would lose is refused", async () => {
  await expect(runStep(team, "card", { input: { guests: new Set(["Ada"]) } })).rejects.toThrow(
    "guests is [object Set]",
  );
});

it("a text goes to another agent, whose model calls with the schema", async () => {
  const calls = [
    { name: "ask_card", input: { guests: 7 } },
    { name: "ask_card", input: ORDER },
    { name: "ask_sum", input: { input: [1, 2] } },
  ];
  const chat = testConversation(team, { model: [{ calls }, "Done."] });
  const reply = await chat.say("Write birthday cards for my guests.");
  const [first, second] = chat.modelRequests;
  expect(reply.agent).toBe("desk");
  expect(await asSchema(first?.tools?.[0]?.inputSchema as never).jsonSchema).toMatchObject({
    properties: { guests: { type: "string" } },
  });
  expect(JSON.stringify(second)).toMatch(/expected string.*Ada and Ben.*"3"/);
});

it("a team of such agents needs `to`, unless it has only one", async () => {
  const begin = (...agents: (typeof card)[]) =>
    testConversation(defineTeam({ name: "jobs", agents }));
  expect((await begin(card).say(ORDER)).output).toBe("Ada and Ben");
  expect((await begin(card, sum).say([1, 2], { to: "sum" })).output).toBe("3");
  await expect(begin(card, sum).say(ORDER)).rejects.toThrow("`to`");
});

it("a question of Zod 3 has its JSON Schema", async () => {
  const schema = z3.object({ amount: z3.number().describe("In cents") });
  const step: StepAgentOptions["step"] = async (turn) =>
    turn.finish({ output: await turn.ask("How much?", { schema }) });
  const cluster = new SmallCluster(teamOf(["a"], step));
  cluster.open("t", "Refund.");
  await cluster.rest();

  expect(cluster.state.effects("t", 1, 0).map(({ answer }) => answer?.schema)).toEqual([
    expect.stringContaining('"description":"In cents"'),
  ]);
});
