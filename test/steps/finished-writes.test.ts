/** A finished write is not made again by another answer to the same message. Models are simulated. */
import { generateText, type ToolSet } from "ai";
import type { ToolCallContext, Turn } from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { openTask } from "../../packages/coordinator/test/state/memory-state.ts";
import { calling, createModel, inputSchema, openScene } from "./chat-scene.ts";
import { HttpBank } from "./http-bank.ts";
import { Shop } from "./shop.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const strategy = { kind: "ensemble", agents: 2, aggregate: "majority", quorum: 2 } as const;
const ENSEMBLE = { requires: { help: 1 }, strategy };

describe("the members of an ensemble", () => {
  test.each([{}, { onDoubt: "ask" }, { onDoubt: "repeat" }])(
    "make an equal call of a tool with %j once, and both get its result",
    async (options) => {
      const shop = new Shop({ pay: options });
      const task = await shop.order([["pay"]], ENSEMBLE);
      expect([shop.cluster.task(task).status, shop.payments.length]).toEqual(["completed", 1]);
      const results = [0, 1].map(
        (member) => shop.cluster.state.effect(task, 1, member, 2)?.outcome,
      );
      expect(results).toMatchObject(Array(2).fill({ value: '"receipt of pay"' }));
    },
  );

  test("that each order twice make two orders", async () => {
    const shop = new Shop({ pay: {} });
    await shop.order([["pay"], ["pay"]], ENSEMBLE);
    expect(new Set(shop.getKeys("pay")).size).toBe(2);
    expect(shop.payments).toHaveLength(2);
  });

  test("each make their own reads", async () => {
    const shop = new Shop({ look: { readOnly: true } });
    await shop.order([["look"]], ENSEMBLE);
    expect(shop.payments).toHaveLength(2);
  });

  test("undo their write once", async () => {
    const shop = new Shop({ pay: { hasUndo: true } });
    const task = await shop.order([["pay"], ["fail"]], ENSEMBLE);
    expect([shop.cluster.task(task).status, shop.undone]).toEqual(["failed", ["receipt of pay"]]);
  });

  test("share the key of an effect only if it takes one", async () => {
    const keys: string[] = [];
    const opinions: string[] = [];
    const cluster = new SmallCluster(
      teamOf(["one", "two"], async (turn: Turn) => {
        await turn.effect("pay", {}, (key) => keys.push(key));
        opinions.push(await turn.effect("think", {}, () => turn.agent));
        return turn.finish({ output: "Paid." });
      }),
    );
    cluster.apply(openTask("t", { requires: {}, strategy }));
    await cluster.settle("t");
    expect([new Set(keys).size, opinions.toSorted()]).toEqual([1, ["one", "two"]]);
  });
});

test("the repeat of a failed tool does not send its finished write without a key again", async () => {
  const bank = await HttpBank.start();
  let runs = 0;
  async function execute(_input: object, { turn }: ToolCallContext): Promise<void> {
    await turn.effect("order", {}, () => fetch(bank.url, { method: "POST" }));
    if (++runs === 1) throw new Error("the printer is away");
  }
  await new Shop({ order: { effect: false, execute } }).order([["order"], ["order"]]);
  expect([runs, bank.keys.length]).toEqual([2, 1]);
});

test("a call with `once` waits for an equal call that waits for a person", async () => {
  let payments = 0;
  async function execute(_input: object, { turn }: ToolCallContext): Promise<string> {
    await turn.ask("Go on?");
    return `receipt ${++payments}`;
  }
  const shop = new Shop({ pay: { once: true, execute } });
  const { cluster } = shop;
  const ordering = shop.order([[{ clerk: [["pay"]] }, { clerk: [["pay"]] }]]);
  const start = cluster.atMs;
  cluster.onCommand = () => {
    const [question, ...others] = cluster.questions();
    expect(others).toEqual([]);
    if (question !== undefined && cluster.atMs > start + 86_400_000)
      cluster.answer(question, '"yes"');
  };
  const task = await ordering;
  expect([cluster.task(task).status, payments]).toEqual(["completed", 1]);
  expect(shop.lastRequest).not.toContain("already begun");
});

test("an operator is asked if an edited write may repeat either of two", async () => {
  const keys: string[] = [];
  let writes = [1, 2];
  async function execute(_input: object, { turn }: ToolCallContext): Promise<void> {
    for (const input of writes) await turn.effect("charge", input, (key) => keys.push(key));
    throw new Error("the printer is away");
  }
  const shop = new Shop({ pay: { effect: false, execute } });
  await shop.order([["pay"]]);
  shop.cluster.versionOf = () => "0002";
  writes = [3];
  const task = await shop.order([["pay"]]);
  expect([shop.cluster.task(task).status, keys.length]).toEqual(["waiting", 2]);
});

test("a research that starts over does not make its write again with other arguments", async () => {
  const orders: unknown[] = [];
  const order = {
    inputSchema: z.object({ n: z.number() }),
    execute: (input: object) => orders.push(input),
  };
  const { conversation } = openScene({
    model({ prompt }) {
      const [, n] = /^Research (\d)/.exec(prompt) ?? [];
      const hasResult = JSON.stringify(conversation.modelRequests.at(-1)).includes("call_");
      if (hasResult) return "Done.";
      if (n === undefined) return calling("research");
      return { calls: [{ id: `call_${n}`, name: "order", input: { n: Number(n) } }] };
    },
    tools: ({ turn, count, crash }) => ({
      research: {
        inputSchema,
        async execute() {
          const model = turn.model(createModel("inner"), { id: "research" });
          const tools = turn.tools({ order } as ToolSet);
          await generateText({ model, tools, prompt: `Research ${count}` });
          await crash();
        },
      },
    }),
  });
  const { status, chunks } = await conversation.say("Hello");
  expect([status, orders]).toEqual(["completed", [{ n: 1 }]]);
  expect(JSON.stringify(chunks)).toContain("outcome is unknown");
});
