/**
 * What feedback can and can't do, and what happens in doubt, with whole teams. The models are
 * simulated, and all sentences were made up for this test.
 */
import type { StepAgentOptions, TeamOptions } from "@triad/agent-worker";
import { defineTeam } from "@triad/agent-worker";
import {
  type ConversationGiven,
  type MessageOptions,
  testConversation,
} from "@triad/agent-worker/testing";
import { limits } from "@triad/protocol";
import { MockEmbeddingModelV4 } from "ai/test";
import { expect, test } from "vitest";

const describeAgent = (name: string, description: string): StepAgentOptions => ({
  name,
  description,
  prompt: { template: "{{input:text}}" },
  step: (turn) => turn.finish(),
});
const BILLING = describeAgent("billing", "Handles invoices and refunds.");
const SHIPPING = describeAgent("shipping", "Tracks parcels.");
const PERSON = describeAgent("person", "Asks the staff.");
const WITH_FALLBACK = { agents: [BILLING, SHIPPING, PERSON], routing: { fallback: "person" } };
const REFUND = "I want my money back.";

function openShop(config: Partial<TeamOptions> = {}, given: ConversationGiven = {}) {
  const team = defineTeam({
    name: "shop",
    agents: [BILLING, SHIPPING],
    ...config,
  });
  const chat = testConversation(team, given);
  const send = async (text: string, options?: MessageOptions): Promise<string | undefined> => {
    chat.beginAnother();
    return (await chat.say(text, options)).agent;
  };
  const rate = async (count: number, to: string, quality: number, user?: string): Promise<void> => {
    for (let n = 0; n < count; n++) {
      await (user === undefined ? send(REFUND, { to }) : send(`${REFUND} ${n % 10}`, { to, user }));
      chat.feedback({ quality });
    }
  };
  return { chat, send, rate };
}

test("one user can't take a text from its agent, however often and in whatever words", async () => {
  const agents = [BILLING, SHIPPING].map((agent) => ({
    ...agent,
    capabilities: { [agent.name]: 0.9 },
  }));
  const { send, rate } = openShop({ agents });
  await rate(100, "billing", 0, "angry");
  await rate(20, "shipping", 1, "angry");
  expect(await send(REFUND)).toBe("billing");
});

test("the ratings of many users are counted, and a correction outranks them all", async () => {
  const { chat, send, rate } = openShop();
  await rate(10, "billing", 1);
  await rate(10, "billing", 0);
  expect(await send(REFUND)).toBe("billing");
  await rate(10, "billing", 0);
  expect(await send(REFUND)).toBe("shipping");
  chat.feedback({ agent: "billing" });
  await rate(20, "billing", 0);
  await rate(20, "shipping", 1);
  expect(await send(REFUND)).toBe("billing");
  expect(() => chat.feedback({ quality: 5 })).toThrow("from 0 to 1");
});

test("a correction moves even an agent's own example", async () => {
  const { chat, send } = openShop({ agents: [{ ...BILLING, examples: [REFUND] }, SHIPPING] });
  await send(REFUND);
  chat.feedback({ agent: "shipping" });
  expect(await send(REFUND)).toBe("shipping");
});

function simulateEmbedding(isDown: () => boolean): NonNullable<TeamOptions["embedding"]> {
  const subjects = [/billing|invoice|refund|счёт/i, /shipping|parcel/i, /voucher|купон/i];
  const model = new MockEmbeddingModelV4({
    doEmbed: async ({ values }) => {
      if (isDown()) throw new Error("out of order");
      const embeddings = values.map((text) => subjects.map((words) => Number(words.test(text))));
      return { embeddings, warnings: [] };
    },
  });
  return { model, withinMs: 30_000 };
}

test("a correction in one language teaches another, through the embedding model", async () => {
  const { chat, send } = openShop({ ...WITH_FALLBACK, embedding: simulateEmbedding(() => false) });
  expect(await send("мой купон")).toBe("person");
  for (let n = 0; n <= limits.NEAR_LESSONS_MAX; n++) {
    await send(`parcel ${n}`);
    chat.feedback({ agent: "shipping" });
  }
  for (const agent of ["shipping", "billing"]) {
    await send("my voucher");
    chat.feedback({ agent });
    expect([await send("мой купон"), await send("мой счёт")]).toEqual([agent, "billing"]);
  }
});

test("lessons without a vector of the model still count, and don't silence it", async () => {
  let isDown = true;
  const { chat, send } = openShop({ ...WITH_FALLBACK, embedding: simulateEmbedding(() => isDown) });
  for (let n = 0; n < 80; n++) {
    await send(`my voucher ${n}`);
    chat.feedback({ agent: "shipping" });
  }
  isDown = false;
  expect([await send("my voucher"), await send("мой счёт")]).toEqual(["shipping", "billing"]);
});

test("a small team with short descriptions keeps its own texts from the fallback", async () => {
  const { send } = openShop(WITH_FALLBACK);
  expect([await send(REFUND), await send("tell me a joke")]).toEqual(["billing", "person"]);
});

test("copies of an agent cause no doubt, but a text that fits nobody does", async () => {
  const copies = [1, 2, 3].map((n) => ({ ...BILLING, name: `billing${n}` }));
  const { send } = openShop({ ...WITH_FALLBACK, agents: [...copies, SHIPPING, PERSON] });
  expect(await send("Please refund my order.")).toMatch(/^billing/);
  expect(await send("今天天气怎么样")).toBe("person");
});

test("the routing model sees all agents that fit into its prompt, unless the team has `among`", async () => {
  const listShown = async (count: number, more: TeamOptions["routing"] = {}): Promise<string[]> => {
    const agents = Array.from({ length: count }, (_, n) =>
      describeAgent(`a${n}`, `Sells item ${n}. `.repeat(30)),
    );
    const { chat, send } = openShop(
      { agents, routing: { model: "m", ...more } },
      { model: ["none"] },
    );
    await send("где моя посылка");
    return chat.modelRequests[0]!.prompt.match(/(?<=^- )\w+/gm)!;
  };
  expect(await listShown(20)).toEqual(Array.from({ length: 20 }, (_, n) => `a${n}`));
  expect(await listShown(20, { among: 2 })).toHaveLength(2);
  expect((await listShown(100)).length).toBeLessThan(100);
});

test("in German, short replies stay with their agent, and a new subject leaves it", async () => {
  const { chat, send } = openShop();
  await send("Where is my parcel?");
  for (const reply of ["ja bitte", "am 8. März", "20 Euro"])
    expect((await chat.say(reply)).agent, reply).toBe("shipping");
  expect((await chat.say("Ich habe zu viel bezahlt und möchte mein Geld zurück")).agent).toBe(
    "billing",
  );
});

test("good ratings of a short reply don't take it from another agent", async () => {
  const { chat, send } = openShop();
  for (let n = 0; n < 10; n++) {
    await send(REFUND);
    await chat.say("Yes, please");
    chat.feedback({ quality: 1 });
  }
  await send("Where is my parcel?");
  expect((await chat.say("Yes, please")).agent).toBe("shipping");
});
