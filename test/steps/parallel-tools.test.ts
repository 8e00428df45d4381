/** Parallel calls of a tool with `effect: false` keep their own records, however long each takes. */
import { defineAgent, defineTeam, defineTool, type ToolCallContext } from "triad";
import { testConversation } from "triad/testing";
import { expect, it, vi } from "vitest";
import { z } from "zod";
import {
  EffectMatcher,
  type Found,
  type RecordOwner,
} from "../../packages/agent-worker/src/core/effects/effect-matcher.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** The model calls `refund` for each order at once, with the ids `call_0` and so on. */
function openShop(
  orders: readonly string[],
  execute: (input: { order: string }, call: ToolCallContext) => Promise<unknown>,
) {
  const inputSchema = z.object({ order: z.string() });
  const refund = defineTool({ description: "Refunds.", inputSchema, effect: false, execute });
  const agents = [defineAgent({ name: "desk", instructions: "Refund.", tools: { refund } })];
  const calls = orders.map((order, n) => ({ id: `call_${n}`, name: "refund", input: { order } }));
  return testConversation(defineTeam({ name: "shop", model: "openai:simulated", agents }), {
    model: [{ calls }, "Done."],
  });
}

it("nobody is asked whether a new payment is that of a slower call", async () => {
  using _time = virtualTime();
  const pay = vi.fn(() => "paid");
  const chat = openShop(["first", "second"], async ({ order }, { turn }) => {
    if (order === "second") await turn.ask("Refund the second order?");
    else if (pay.mock.calls.length > 0) await sleep(1_000);
    return turn.effect("pay", { order }, pay);
  });
  await chat.say("Refund both.");
  expect((await chat.answer("yes")).status).toBe("completed");
  expect(pay).toHaveBeenCalledTimes(2);
});

it("equal calls don't swap their answers", async () => {
  using _time = virtualTime();
  const answers: Record<string, unknown> = {};
  let hasAsked = false;
  const chat = openShop(["same", "same"], async (_input, { turn, toolCallId }) => {
    // The first call comes first only in the first run.
    await sleep(hasAsked === (toolCallId === "call_0") ? 20 : 0);
    answers[toolCallId] = await turn.ask("Refund it?");
    return "done";
  });
  await chat.say("Refund both.");
  hasAsked = true;
  await chat.answer("yes");
  expect((await chat.answer("no")).status).toBe("completed");
  expect(answers).toEqual({ call_0: "yes", call_1: "no" });
});

it("a slow call keeps its open question while the other one waits for a signal", async () => {
  using _time = virtualTime();
  let hasAsked = false;
  const chat = openShop(["first", "second"], async ({ order }, { turn }) => {
    if (hasAsked && order === "second") await sleep(1_000);
    await turn.ask(`Refund the ${order} order?`);
    return turn.waitFor("refunded");
  });
  await chat.say("Refund both.");
  hasAsked = true;
  expect((await chat.answer("yes")).question).toBe("Refund the second order?");
});

it("a payment that both calls share is made once, whichever comes first", async () => {
  using _time = virtualTime();
  const pay = vi.fn(() => "paid");
  const fees = new WeakMap<object, Promise<unknown>>();
  const chat = openShop(["first", "second"], async ({ order }, { turn }) => {
    await sleep(pay.mock.calls.length > 0 === (order === "first") ? 20 : 0);
    if (!fees.has(turn)) fees.set(turn, turn.effect("fee", {}, pay));
    await fees.get(turn);
    return order === "first" ? turn.ask("Refund it?") : "done";
  });
  await chat.say("Refund both.");
  expect((await chat.answer("yes")).status).toBe("completed");
  expect(pay).toHaveBeenCalledOnce();
});

it("a call passes a reserved record only for one of its own", () => {
  const sought = { name: "sleep", inputDigest: "200 ms", like: "", isWorded: false };
  const findSecond = (owner: RecordOwner): Found =>
    new EffectMatcher([1, 2].map((n) => ({ ...sought, n, attempt: 1 }))).find(
      sought,
      [],
      ({ n }) => (n === 1 ? "other" : owner),
    );
  expect(findSecond("self")).toMatchObject({ n: 2 });
  // It may be that of a tool which the code has not called yet.
  expect(findSecond("unknown")).toBe("unsure");
});
