/** Greetings, short replies and transfers. The models are simulated, and the sentences made up. */
import type { TeamOptions } from "@triad/agent-worker";
import { defineTeam } from "@triad/agent-worker";
import { testConversation } from "@triad/agent-worker/testing";
import { ROUTING_AGENT, TRANSFER } from "@triad/protocol";
import { describe, expect, test } from "vitest";

const describeAgent = (name: string, description: string) => ({
  name,
  description,
  instructions: "Help.",
});
const BILLING = describeAgent("billing", "Handles invoices, payments and refunds.");
const SHIPPING = describeAgent("shipping", "Tracks parcels and deliveries.");
const PROFILE = describeAgent("profile", "Changes the password, phone number or e-mail.");
const PERSON = describeAgent("person", "Asks the staff.");
const TWINS = ["billing", "spare"].map((name) => ({
  ...BILLING,
  name,
  capabilities: { billing: 0.8 },
}));
const AGENTS = [BILLING, SHIPPING, PROFILE];
const WITH_FALLBACK = { agents: [...AGENTS, PERSON], routing: { fallback: "person" } };
const REFUND = "Please refund the payment of my last invoice.";
const PARCEL = "Can you track the delivery of my parcel?";
const UNRELATED = "A squirrel is singing operas on our roof.";
const GREETINGS = ["Hi", "Good evening", "Guten Morgen", "Bonjour", "Здравствуйте", "你好"];

/** @param chooseTarget where an agent's model transfers to, or whom the routing model names */
function openShop(
  config: Partial<TeamOptions> = {},
  chooseTarget?: (agent: string) => string | undefined,
) {
  const calls: { agent: string; offered: string[] }[] = [];
  const team = defineTeam({
    name: "shop",
    model: "openai:simulated",
    agents: AGENTS,
    ...config,
  });
  const chat = testConversation(team, {
    model: ({ tools = [] }, { agent }) => {
      const offered = tools.map(({ name }) => name.replace(TRANSFER, ""));
      calls.push({ agent, offered });
      if (agent === ROUTING_AGENT) return chooseTarget?.(agent) ?? "none";
      const to = chooseTarget?.(agent) ?? "";
      return offered.includes(to) ? { calls: [{ name: TRANSFER + to }] } : "Anything else?";
    },
  });
  /** Plays a new chat, and returns the agent that has answered last. */
  const play = async (...texts: string[]): Promise<string | undefined> => {
    chat.beginAnother();
    calls.length = 0;
    for (const text of texts) expect((await chat.say(text)).status).toBe("completed");
    return calls.at(-1)?.agent;
  };
  return { chat, calls, play };
}

describe("short messages", () => {
  test.each(GREETINGS)("%s reaches no fallback, and changes no later choice", async (greeting) => {
    const { play } = openShop(WITH_FALLBACK);
    const greeted = await play(greeting);
    expect(greeted).not.toBe("person");
    expect(await play(greeting, "4711")).toBe(greeted);
    for (const text of ["I want my money back.", "My package is late.", UNRELATED])
      expect(await play(greeting, "4711", text)).toBe(await play(text));
  });

  test("the fallback gets the replies to its questions, but no new subject", async () => {
    const { play } = openShop(WITH_FALLBACK);
    expect(await play(UNRELATED, "By phone", "555 0199")).toBe("person");
    expect(await play(UNRELATED, "Track my parcel.")).toBe("shipping");
  });

  test("a clear change of subject is followed after a question", async () => {
    const { play } = openShop();
    expect(await play(REFUND, "Yes", "Where is my parcel?")).toBe("shipping");
    expect(await play(PARCEL, "I need a refund")).toBe("billing");
  });

  test("the routing model is not asked about them", async () => {
    const { play, calls } = openShop({ routing: { model: "openai:simulated" } });
    expect(await play("Hello", REFUND, "Yes, please", "4711")).toBe("billing");
    expect(calls).toHaveLength(4);
  });

  test.each(["Посылка", "Colis", "Still waiting"])(
    "the routing model reads %s, which is as short as a greeting",
    async (request) => {
      for (const agent of ["billing", "shipping"]) {
        const { play } = openShop({ routing: { model: "openai:simulated" } }, () => agent);
        expect(await play(request)).toBe(agent);
      }
    },
  );

  test("a greeting reaches no fallback if the routing model finds no agent", async () => {
    const routing = { fallback: "person", model: "openai:simulated" };
    const { play } = openShop({ ...WITH_FALLBACK, routing });
    for (const greeting of GREETINGS) expect(await play(greeting)).not.toBe("person");
    expect(await play(UNRELATED)).toBe("person");
  });

  test("a sentence of signs that the word table lacks is no greeting", async () => {
    expect(await openShop(WITH_FALLBACK).play("駐車場の時間を確認")).toBe("person");
  });

  test("ratings of a greeting teach nothing", async () => {
    const { chat, play } = openShop();
    const first = await play("Hello");
    for (let n = 0; n < 10; n++) {
      chat.feedback({ quality: 0.3 });
      expect(await play("Hello")).toBe(first);
    }
  });
});

test("the next message ends the router's question", async () => {
  const { chat } = openShop({ routing: {} });
  expect((await chat.say(UNRELATED)).status).toBe("waiting");
  expect((await chat.say(PARCEL)).agent).toBe("shipping");
  const { length } = chat.transcript;
  await chat.wait("2d");
  expect(chat.transcript).toHaveLength(length);
});

test.each([[[]], [[SHIPPING, PROFILE]]])(
  "agents with one job raise no doubt (%#)",
  async (agents) => {
    const { play } = openShop({
      agents: [...TWINS, ...agents, PERSON],
      routing: { fallback: "person", minConfidence: 0.8 },
    });
    expect(await play(REFUND)).toMatch(/billing|spare/);
    expect(await play(UNRELATED)).toBe("person");
  },
);

describe("transfers", () => {
  const routing = { transfers: true };

  test("an agent passes a message on, and the router reads the next one", async () => {
    const targets = ["profile"];
    const { play, calls } = openShop({ routing }, () => targets.pop());
    await play(REFUND, "Yes", PARCEL);
    expect(calls.map(({ agent }) => agent)).toEqual(["billing", "profile", "profile", "shipping"]);
  });

  test("the fallback is offered, but no internal agent and none with the same job", async () => {
    const vault = { ...describeAgent("vault", "Pays out."), internal: true };
    const { play, calls } = openShop({
      agents: [...TWINS, SHIPPING, PROFILE, vault, PERSON],
      routing: { ...routing, fallback: "person" },
    });
    await play(REFUND);
    expect(calls[0]?.offered).toEqual(["shipping", "profile", "person"]);
  });

  test("a large team offers only the nearest agents", async () => {
    const more = Array.from({ length: 20 }, (_, n) =>
      describeAgent(`room${n}`, `Cleans room ${n}.`),
    );
    const { play, calls } = openShop({ routing, agents: [...AGENTS, ...more] });
    await play(REFUND);
    expect(calls[0]?.offered).toHaveLength(7);
  });

  test("an agent that somebody has named gets none", async () => {
    const addressed = openShop({ routing });
    await addressed.chat.say(REFUND, { to: "shipping" });
    const entered = openShop({ routing, entry: "shipping" });
    await entered.play(REFUND);
    const agents = [{ ...BILLING, handoffs: ["shipping"] }, SHIPPING, PROFILE];
    const handed = openShop({ routing, agents }, () => "shipping");
    await handed.play(REFUND);
    for (const { calls } of [addressed, entered, handed])
      expect(calls.at(-1)).toEqual({ agent: "shipping", offered: [] });
  });

  test("after three, the agent must answer", async () => {
    const { play, calls } = openShop({ routing }, (agent) =>
      agent === "billing" ? "shipping" : "billing",
    );
    await play(REFUND);
    expect(calls.map(({ offered }) => offered.length)).toEqual([2, 2, 2, 0]);
  });

  test("many users teach the router, but one user does not", async () => {
    const { chat, play, calls } = openShop({ routing }, () => "shipping");
    const text = "The courier wanted me to pay money at the door.";
    for (let n = 0; n < 10; n++) {
      chat.beginAnother();
      await chat.say(text, { user: "ada" });
    }
    expect(calls).toHaveLength(20);
    for (let n = 0; n < 10; n++) await play(text);
    expect(calls.map(({ agent }) => agent)).toEqual(["shipping"]);
  });
});
