/** A hand-off can pass an input to the next agent. Models are simulated. */

import { randomUUID } from "node:crypto";
import { defineTeam } from "@triad/agent-worker";
import type { Json } from "@triad/protocol";
import { asSchema } from "ai";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  type HandoffOptions,
  type TeamOptions,
} from "../../packages/agent-worker/src/index.ts";
import { runStep, testConversation } from "../../packages/agent-worker/src/testing.ts";
import { SmallCluster } from "./small-cluster.ts";

const refundInput = z.object({
  order: z.number(),
  percent: z.number().default(100),
  id: z.string().default(() => randomUUID()),
});
const refund = defineAgent({
  name: "refund",
  input: refundInput,
  capabilities: { refunds: 1 },
  step: (turn, { order, percent }) => turn.finish({ output: `${percent} % of ${order}` }),
});
const echo = defineAgent({ name: "echo", step: (turn) => turn.finish({ output: turn.input }) });
const clerk = defineAgent({ name: "clerk", instructions: "Help." });

const createTeam = (...agents: TeamOptions["agents"]) =>
  defineTeam({ name: "shop", model: "openai:m", agents });

const createCheck = (handoff: HandoffOptions) =>
  createTeam(
    defineAgent({ name: "check", step: (turn) => turn.handoff(handoff) }),
    refund,
    echo,
    clerk,
  );

async function run(cluster: SmallCluster, input = '{"order":7}'): Promise<unknown> {
  cluster.open("t", input);
  await cluster.settle("t");
  const { output, error } = cluster.task("t");
  return error === null ? output : `${error.code}: ${error.message}`;
}

describe("a step", () => {
  it.each<[HandoffOptions, string | RegExp]>([
    [{ to: "refund", input: { order: 8, percent: 20 } }, "20 % of 8"],
    [{ to: "refund", input: ' {"order":8}' }, "100 % of 8"],
    [{ to: "refund", input: { order: 8, pad: "x".repeat(3_000_000) } }, "100 % of 8"],
    [{ requires: { refunds: 1 }, input: { order: 8 }, output: { order: 9 } }, "100 % of 8"],
    [{ to: "echo", input: '"Hello", she said' }, /^"Hello", she said$/],
    [{ to: "refund" }, "100 % of 7"],
    [{ to: "refund", output: { order: 7, percent: 100, reason: "broken" } }, "100 % of 7"],
    [{ to: "refund", output: { order: 7, percent: 20 } }, /INPUT_INVALID.*"percent".*input }\)/],
    [{ to: "refund", input: { order: "7" } }, /INPUT_INVALID: the input of the hand-off.*order:/],
    [{ to: "refund", input: { order: new Set() } }, /STEP_INVALID.*order is \[object Set/],
    [{ to: "refund", input: "x".repeat(5_000_000) }, "TRIAD_BODY_TOO_LARGE"],
    [{ to: "clerk", input: { order: 7 } }, /STEP_INVALID.*pass that as `output`/],
  ])("hands off (%#)", async (handoff, expected) => {
    expect(await run(new SmallCluster(createCheck(handoff)))).toMatch(expected);
  });

  it("is told the remedy if the task's input does not fit the receiver", async () => {
    const cluster = new SmallCluster(createCheck({ to: "refund", output: { order: 7 } }));
    expect(await run(cluster, "Refund it.")).toContain("turn.handoff({ to, input })");
  });

  it("shows its input to a test", async () => {
    const team = createCheck({ to: "refund", input: { order: 8 } });
    expect(await runStep(team, "check", { input: "Go." })).toMatchObject({
      to: "refund",
      input: { order: 8 },
    });
  });
});

it("an agent keeps its input until a hand-off passes another, also for its undo", async () => {
  const plan: readonly HandoffOptions[] = [
    { to: "b", input: { order: 8 } },
    { to: "b" },
    { to: "a" },
    { to: "b" },
    { to: "b", input: { order: 8 } },
    { to: "c" },
  ];
  const done: z.infer<typeof refundInput>[] = [];
  const undone: typeof done = [];
  const agents = ["a", "b", "c"].map((name) =>
    defineAgent({
      name,
      input: refundInput,
      async step(turn, input) {
        await turn.effect("do", {}, () => done.push(input), { undo: () => undone.unshift(input) });
        const next = plan[turn.step - 1];
        return next === undefined ? turn.handoff({ to: "nobody" }) : turn.handoff(next);
      },
    }),
  );
  expect(await run(new SmallCluster(createTeam(...agents)))).toContain("UNKNOWN_AGENT");

  const ids = done.map(({ id }) => id);
  expect(done.map(({ order }) => order)).toEqual([7, 8, 8, 7, 8, 8, 8]);
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 1, 1, 0, 1, 5, 6]);
  expect(undone).toEqual(done);
});

describe("a model", () => {
  type Handoffs = readonly (string | { to: string; inputSchema: z.ZodType })[];
  function begin(handoffs: Handoffs, ...inputs: readonly Json[]) {
    const name = `transfer_to_${Object(handoffs[0]).to ?? handoffs[0]}`;
    const desk = defineAgent({ name: "desk", instructions: "Help.", handoffs });
    const sum = defineAgent({
      name: "sum",
      input: z.array(z.number()),
      step: (turn, numbers) => turn.finish({ output: numbers.reduce((a, b) => a + b) }),
    });
    const model = inputs.map((input) => ({ calls: [{ name, input }] }));
    return testConversation(createTeam(desk, refund, sum), { model });
  }

  it("gets the receiver's schema without computed defaults, and may correct its call", async () => {
    const chat = begin(["refund"], {}, { order: 7, percent: 20 });
    expect((await chat.say("Refund a fifth of 7.", { to: "desk" })).output).toBe("20 % of 7");

    const [first, second] = chat.modelRequests;
    const { properties } = await asSchema(first?.tools?.[0]?.inputSchema as never).jsonSchema;
    expect(properties).toMatchObject({ percent: { default: 100 } });
    expect(properties?.id).toEqual({ type: "string" });
    expect(JSON.stringify(second)).toMatch(/expected number/);
  });

  it.each<[Handoffs, Json, string]>([
    [["sum"], { input: [1, 2] }, "3"],
    [["refunds"], { order: 8 }, "100 % of 8"],
    [["refund"], {}, "100 % of 7"],
    [[{ to: "refund", inputSchema: z.object({ order: z.number() }) }], { order: 8 }, "100 % of 8"],
    [[{ to: "refund", inputSchema: z.object({ why: z.string() }) }], { why: "late" }, "100 % of 7"],
  ])("hands off (%#)", async (handoffs, input, output) => {
    expect((await begin(handoffs, input).say({ order: 7 }, { to: "desk" })).output).toBe(output);
  });
});

describe("a model's transfer of a task with a submitted input", () => {
  const order = { order: 7, percent: 20, to: { city: "Bonn", zip: "53111" } };
  const schema = z.strictObject({
    order: z.number(),
    percent: z.number().default(100),
    to: z.object({ city: z.string(), zip: z.string().optional() }).optional(),
  });

  async function transfer(
    submitted: string | object,
    args: Json,
    inputSchema?: z.ZodType,
    input: z.ZodType = schema,
  ) {
    const handoffs = [inputSchema ? { to: "pay", inputSchema } : "pay"];
    const agents = [
      defineAgent({ name: "desk", instructions: "Help.", handoffs }),
      defineAgent({
        name: "pay",
        input,
        step: (turn, got) => turn.finish({ output: JSON.stringify(got) }),
      }),
    ];
    const chat = testConversation(defineTeam({ name: "shop", model: "openai:m", agents }), {
      model: [{ calls: [{ name: "transfer_to_pay", input: args }] }],
    });
    const { output } = await chat.say(submitted, { to: "desk" });
    const shown = await asSchema(chat.modelRequests[0]?.tools?.[0]?.inputSchema as never)
      .jsonSchema;
    return { got: JSON.parse(String(output)), shown };
  }

  it("keeps the submitted value of a field that is left out", async () => {
    for (const declared of [undefined, z.object({ order: z.number() })])
      expect((await transfer(order, { order: 7 }, declared)).got.percent).toBe(20);
  });

  it("changes only what the model passes, and drops what a strict receiver would reject", async () => {
    const { got, shown } = await transfer({ ...order, note: "Late." }, { to: { city: "Beuel" } });
    expect(got).toEqual({ ...order, to: { city: "Beuel", zip: "53111" } });
    expect([shown.required, shown.properties?.percent]).toEqual([[], { type: "number" }]);
  });

  it("may choose another member of a union", async () => {
    const union = z.discriminatedUnion("by", [
      z.strictObject({ by: z.literal("card"), order: z.number(), card: z.string() }),
      z.strictObject({ by: z.literal("voucher"), order: z.number() }),
    ]);
    const { got } = await transfer(
      { by: "card", order: 7, card: "1" },
      { input: { by: "voucher" } },
      undefined,
      union,
    );
    expect(got).toEqual({ by: "voucher", order: 7 });
  });
});

describe("a hand-off without an input passes on the latest one", () => {
  const SUBMITTED = { order: 7, percent: 100 };
  const review = (to: string) =>
    defineAgent({
      name: "review",
      step: (turn) => turn.handoff({ to, input: { order: 7, percent: 20 } }),
    });
  const forward = (name: string, to: string) =>
    defineAgent({ name, step: (turn) => turn.handoff({ to }) });

  it.each([
    ["refund", "20 % of 7"],
    ["echo", '{"order":7,"percent":20}'],
  ])("to %s", async (to, output) => {
    const agents = [review("log"), forward("log", "notify"), forward("notify", to), refund, echo];
    const chat = testConversation(createTeam(...agents));
    expect((await chat.say(SUBMITTED, { to: "review" })).output).toBe(output);
  });

  it.each([
    [{}, "20 % of 7"],
    [{ order: 8 }, "20 % of 8"],
  ])("through a model that passes %o", async (input, output) => {
    const desk = defineAgent({ name: "desk", instructions: "Help.", handoffs: ["refund"] });
    const team = createTeam(review("log"), forward("log", "desk"), desk, refund);
    const model = [{ calls: [{ name: "transfer_to_refund", input }] }];
    const chat = testConversation(team, { model });
    expect((await chat.say(SUBMITTED, { to: "review" })).output).toBe(output);
  });
});
