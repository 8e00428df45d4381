/** A step that has waited neither overwrites a newer fact of its user, nor restores a deleted one. */
import type { Command } from "@triad/protocol";
import { defineAgent, defineTeam, defineTool, type Turn } from "triad";
import { beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const NAME = "user:address";
const FORGET: Command = { type: "ForgetUser", space: "", user: "ada" };
const set = (value: string | null): Command => ({
  type: "SetUserFacts",
  space: "",
  user: "ada",
  facts: { [NAME]: value },
});

/** Stores the task's input as the address. */
const createSave = (options: object = {}) =>
  defineTool({
    description: "Saves the address.",
    inputSchema: z.object({}),
    execute(_input, { facts, turn }) {
      facts[NAME] = turn.input;
      return "Saved.";
    },
    ...options,
  });
const createOrder = (options: object = { needsApproval: true }) =>
  defineTool({
    description: "Orders.",
    inputSchema: z.object({}),
    execute: () => "Ordered.",
    ...options,
  });
const [save, order] = [createSave(), createOrder()];
const withTools = (name: string, tools: Record<string, typeof save>) =>
  defineAgent({ name, instructions: "Sell.", tools });
const withGenerate = (name: string, tools: Record<string, typeof save>) =>
  defineAgent({
    name,
    step: async (turn: Turn) =>
      turn.finish({ output: (await turn.generate({ prompt: "Sell.", tools })).text }),
  });

const agents = [
  withTools("round", { save, order }),
  withTools("unrecorded", { save: createSave({ effect: false }), order }),
  withTools("beside-unrecorded", {
    save,
    order: createOrder({ needsApproval: true, effect: false }),
  }),
  withTools("approved", { save: createSave({ needsApproval: true }), order: createOrder({}) }),
  withGenerate("generate", { save, order }),
  withGenerate("unrecorded-in-generate", { save: createSave({ effect: false }), order }),
  defineAgent({
    name: "replaces-unrecorded",
    async step(turn: Turn) {
      const save = createSave({ effect: false });
      await turn.generate({ prompt: "Sell.", tools: { save, order } });
      return turn.finish({ output: "Fine.", facts: { [NAME]: `${turn.input} again` } });
    },
  }),
  defineAgent({
    name: "clerk",
    step: (turn: Turn) => turn.finish({ output: "Saved.", facts: { [NAME]: turn.input } }),
  }),
  defineAgent({
    name: "caller",
    async step(turn: Turn) {
      const { facts } = await turn.call("clerk", { input: turn.input });
      return turn.finish({ output: await turn.ask("Order?"), facts });
    },
  }),
  defineAgent({
    name: "step",
    step: async (turn: Turn) =>
      turn.finish({ output: await turn.ask("Order?"), facts: { [NAME]: turn.input } }),
  }),
];

function openShop(): SmallCluster {
  const model = fakeModel("simulated", async (request) => {
    const names = JSON.stringify(request).includes("Ordered.") ? [] : ["save", "order"];
    return {
      text: "Fine.",
      calls: names.map((name) => ({ id: name, name, input: {} })),
      tokensIn: 1,
      tokensOut: 1,
    };
  });
  return new SmallCluster(
    defineTeam({ name: "shop", memory: true, model: "openai:simulated", agents }),
    async () => model,
  );
}

async function begin(cluster: SmallCluster, to: string, address: string): Promise<void> {
  cluster.open(address, address, { to, user: "ada" });
  expect(await cluster.settle(address)).toBe(false);
  cluster.atMs += 1_000;
}

/** Returns the address afterwards. */
async function approve(cluster: SmallCluster, id: string): Promise<unknown> {
  cluster.atMs += 1_000;
  cluster.answer(cluster.questions().find(({ task }) => task === id)!, '"yes"');
  await cluster.settle(id);
  expect(cluster.task(id).status).toBe("completed");
  return cluster.facts("", "ada")[NAME];
}

describe.each([
  "round",
  "unrecorded",
  "beside-unrecorded",
  "generate",
  "unrecorded-in-generate",
  "caller",
])("a change before a wait in %s", (agent) => {
  test.each<[string, string | null, Command[], string | undefined]>([
    ["is stored", "first", [], "old"],
    ["yields to a newer value", "first", [set("new")], "new"],
    ["yields to a restored value", "first", [set("new"), set("first")], "first"],
    ["yields to a deletion", "first", [set(null)], undefined],
    ["yields to a fact that came and went", null, [set("new"), set(null)], undefined],
    ["yields to a deleted memory", "first", [FORGET], undefined],
    ["yields to a deleted memory that was empty", null, [FORGET], undefined],
  ])("%s", async (_name, initial, commands, expected) => {
    const cluster = openShop();
    cluster.apply(set(initial));
    await begin(cluster, agent, "old");
    for (const command of commands) cluster.apply(command);
    expect(await approve(cluster, "old")).toBe(expected);
  });

  test.each([
    ["old", "new"],
    ["new", "old"],
  ])("yields to a later one that waits too, if %s is approved first", async (first, second) => {
    const cluster = openShop();
    await begin(cluster, agent, "old");
    await begin(cluster, agent, "new");
    await approve(cluster, first);
    expect(await approve(cluster, second)).toBe("new");
  });
});

test("a step's own value counts from its end, although a tool had set the fact before", async () => {
  const cluster = openShop();
  await begin(cluster, "replaces-unrecorded", "late");
  cluster.apply(set("other"));
  expect(await approve(cluster, "late")).toBe("late again");
});

describe.each(["approved", "step"])("a change after a wait in %s", (agent) => {
  test.each([
    [set("other"), "late"],
    [FORGET, undefined],
  ])("after %j leaves %s", async (command, expected) => {
    const cluster = openShop();
    await begin(cluster, agent, "late");
    cluster.apply(command);
    expect(await approve(cluster, "late")).toBe(expected);
  });
});

test("after a deletion, only new requests are remembered, and its record goes with them", async () => {
  const cluster = openShop();
  await begin(cluster, "round", "old");
  cluster.apply(FORGET);
  await approve(cluster, "old");
  expect(cluster.state.list("user/").size).toBe(0);
  await begin(cluster, "round", "new");
  expect(await approve(cluster, "new")).toBe("new");
  for (const id of ["old", "new"])
    cluster.apply({ type: "ForgetConversation", conversation: `conversation-of-${id}` });
  cluster.apply({ type: "Tick" });
  expect(cluster.state.list("deletions/").size).toBe(0);
});
