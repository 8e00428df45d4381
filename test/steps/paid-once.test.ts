/** An order that is wanted once is paid once: with real clients, later messages and edits. */

import { AsyncResource } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { freePorts } from "@triad/testkit";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type EffectOptions,
  type ToolCallContext,
} from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { recorded } from "../../packages/agent-worker/test/support/replays.ts";
import { HttpBank } from "./http-bank.ts";
import { CLIENTS } from "./http-clients.ts";

type Pay = (call: ToolCallContext, euros: number) => unknown;

/** Its model calls `refund` once for each message, which names the euros. */
function openShop(pay: Pay, tool: object = {}) {
  const refund = defineTool({
    description: "Pays an order back.",
    inputSchema: z.object({ euros: z.number() }),
    execute: ({ euros }, call) => pay(call, euros),
    ...tool,
  });
  const agents = [defineAgent({ name: "desk", instructions: "Refund.", tools: { refund } })];
  const wanted: number[] = [];
  const chat = testConversation(defineTeam({ name: "shop", model: "openai:simulated", agents }), {
    user: "ada",
    model: () =>
      wanted.length === 0
        ? "Done."
        : { calls: [{ name: "refund", input: { euros: wanted.shift()! } }] },
  });
  return {
    chat,
    /** Each amount is one round. */
    order(amounts: readonly number[] = [650], user = "ada") {
      wanted.push(...amounts);
      return chat.say("Refund it.", { user });
    },
    readResult: (): string => JSON.stringify(chat.modelRequests.at(-1)?.messages?.at(-1)),
  };
}

describe.each(Object.entries(CLIENTS))("%s, with its errors wrapped,", (_name, client) => {
  const openWith = (bank: HttpBank): ReturnType<typeof openShop> =>
    openShop(({ key }) =>
      client(bank, { key }).catch(() => {
        throw new Error("The refund has failed.");
      }),
    );

  test.each(["silence", "reset", "cut", 504] as const)("pays once after %s", async (fault) => {
    const bank = await HttpBank.start(fault);
    const { order, readResult } = openWith(bank);
    await order();
    // On a stalled machine, the client's time may be over before its request has left.
    const doubt = bank.keys.length > 0 ? "outcome is unknown" : "";
    expect(readResult()).toMatch(new RegExp(`${doubt}.*The refund has failed`));
    bank.fault = undefined;
    await order();
    expect(readResult()).toContain("receipt");
    expect(bank.payments).toHaveLength(1);
  });

  test("has no doubt without a connection, and can try a declined card again", async () => {
    const bank = await HttpBank.start(402);
    const { order, readResult } = openWith(bank);
    for (const port of [await freePorts(), bank.port]) {
      bank.port = port;
      await order();
      expect(readResult()).not.toContain("unknown");
    }
    bank.fault = undefined;
    await order();
    expect(bank.payments).toHaveLength(1);
  });
});

describe("a key", () => {
  test.each([
    ["a tool", {}],
    ["a tool with `effect: false`", { effect: false }],
  ])("stays if %s pays and then has a bug", async (_name, tool) => {
    const bank = await HttpBank.start();
    const pay: Pay = async ({ key, turn }) => {
      await ("effect" in tool ? turn.effect("pay", {}, (own) => bank.pay(own)) : bank.pay(key));
      throw new TypeError("a bug");
    };
    await openShop(pay, tool).order([650, 650, 650]);
    expect([bank.keys.length, bank.payments.length]).toEqual([3, 1]);
  });

  test("is inherited for a day, judged when the model calls, and never by another user", async () => {
    const bank = await HttpBank.start(504);
    const { chat, order } = openShop(({ key }) => bank.pay(key), { needsApproval: true });
    await order();
    await chat.answer("yes");
    await chat.wait("23h");
    expect((await order()).question).toContain("has the same idempotency key");
    await chat.wait("2d");
    await chat.answer("yes");
    expect(bank.payments).toHaveLength(1);

    await order([650], "bob");
    await chat.answer("yes");
    await chat.wait("25h");
    expect((await order()).question).toContain("has a new idempotency key");
    await chat.answer("yes");
    expect(bank.payments).toHaveLength(3);
  });

  test("ends with a result", async () => {
    const bank = await HttpBank.start(504);
    const { order } = openShop(({ key }) => bank.pay(key));
    await order();
    bank.fault = undefined;
    await order([650, 650]);
    expect(bank.payments).toHaveLength(2);
  });
});

describe("a model", () => {
  test.each([
    ["sends its key", {}, /so the two count as one/],
    ["has `effect: false`", { effect: false }, /so the two count as one/],
    ["has its key in the address", {}, /If the service checks that key, the two count as one/],
    ["uses no key", {}, /^(?!.*count as one)/],
  ])("reads what its repeat has done, if the tool %s", async (how, tool, note) => {
    const bank = await HttpBank.start();
    bank.next.push(504);
    const pay: Pay = (call) => {
      if ("effect" in tool) return call.turn.effect("pay", {}, (key) => bank.pay(key));
      if (how === "sends its key") return bank.pay(call.key);
      return bank.pay("none", how === "uses no key" ? "/" : `/${call.key}`);
    };
    const { order, readResult } = openShop(pay, tool);
    await order([650, 650]);
    expect(readResult()).toMatch(note);
    await order();
    expect(readResult()).not.toContain("count as one");
  });

  test("reads no such note after a question, or after a try without a connection", async () => {
    const bank = await HttpBank.start();
    const { port } = bank;
    const { chat, order, readResult } = openShop(({ key, turn }) =>
      turn.ask("Sure?").then(() => bank.pay(key)),
    );
    for (const tried of [await freePorts(), port]) {
      bank.port = tried;
      await order();
      await chat.answer("yes");
    }
    expect(readResult()).toMatch(/^(?!.*count as one).*receipt/);
  });

  test.each([{}, { effect: false }])(
    "reads that a tool with %j has paid before its error",
    async (tool) => {
      const bank = await HttpBank.start();
      const { chat, order, readResult } = openShop(async ({ key, turn }) => {
        await ("effect" in tool ? turn.effect("pay", {}, (own) => bank.pay(own)) : bank.pay(key));
        throw new Error("There is no mail address.");
      }, tool);
      const { task } = await order([650, 650]);
      expect(readResult()).toMatch(/count as one.*has succeeded before the error.*no mail address/);
      const { calls } = await recorded(chat, task);
      expect(calls.flatMap(({ keyNotes = [] }) => keyNotes)).toEqual([
        "written",
        "written",
        "shared",
      ]);
    },
  );
});

describe("a request that is still open when its tool throws", () => {
  test.each([{}, { onDoubt: "ask" }, { needsApproval: true }])(
    "leaves a refusal plain, with %j",
    async (tool) => {
      const [bank, reports] = [await HttpBank.start(402), await HttpBank.start()];
      const pay: Pay = ({ key }) =>
        bank.pay(key).catch((error: unknown) => {
          void reports.pay("none");
          throw error;
        });
      const { chat, order, readResult } = openShop(pay, tool);
      await order();
      if ("needsApproval" in tool) await chat.answer("yes");
      expect(readResult()).toContain('"the bank says 402"');
    },
  );

  test.each([[[]], [[429]]] as const)(
    'may be the payment, so "ask" asks (after %j)',
    async (before) => {
      const bank = await HttpBank.start();
      bank.next.push(...before);
      const pay: Pay = async () => {
        await Promise.allSettled(before.map(() => bank.pay("none")));
        return Promise.race([bank.pay("none"), Promise.reject(new Error("It takes too long."))]);
      };
      expect((await openShop(pay, { onDoubt: "ask" }).order()).status).toBe("waiting");
    },
  );
});

test.each([
  [504, "waiting"],
  [402, "completed"],
] as const)(
  'with "ask", a %i in the queue of a client leaves the task %s',
  async (fault, status) => {
    const bank = await HttpBank.start();
    bank.next.push(undefined, fault);
    // Like a queue, this sends each request in the async context of the first call.
    let send: (() => Promise<unknown>) | undefined;
    const pay: Pay = () => {
      send ??= AsyncResource.bind(() => bank.pay(randomUUID()));
      return send();
    };
    expect((await openShop(pay, { onDoubt: "ask" }).order([1, 2])).status).toBe(status);
  },
);

describe("a doubt that only the requests show", () => {
  function openJob(bank: HttpBank, options: EffectOptions, attempts: number) {
    const clerk = defineAgent({
      name: "clerk",
      retry: { attempts, backoffMs: 0 },
      step: async (turn) =>
        turn.finish({ output: await turn.effect("pay", {}, (key) => bank.pay(key), options) }),
    });
    return testConversation(defineTeam({ name: "job", agents: [clerk] }));
  }

  test("leaves a step its own error, and repeats nothing for an undo", async () => {
    const bank = await HttpBank.start(504);
    const chat = openJob(bank, { undo: () => undefined }, 1);
    expect((await chat.say("Pay.")).question).toContain("may have happened");
    expect((await chat.answer("done")).error?.message).toBe("the bank says 504");
    expect(bank.keys).toHaveLength(1);
  });

  test('asks before the next attempt, with `onDoubt: "ask"`', async () => {
    const bank = await HttpBank.start(504);
    expect((await openJob(bank, { onDoubt: "ask" }, 3).say("Pay.")).status).toBe("waiting");
    expect(bank.keys).toHaveLength(1);
  });

  test("is none for a `readOnly` tool", async () => {
    const bank = await HttpBank.start(504);
    const { order, readResult } = openShop(({ key }) => bank.pay(key), { readOnly: true });
    await order();
    expect(readResult()).toContain('"the bank says 504"');
  });
});

describe.each([{}, { once: true }, { effect: false }])(
  "the edited call of a tool with %j",
  (tool) => {
    async function failEditedCall(repeats: readonly number[]) {
      const bank = await HttpBank.start(504);
      const pay: Pay = ({ key, turn }, euros) =>
        "effect" in tool
          ? turn.effect("pay", euros, (own) => bank.pay(own, `/${euros}`))
          : bank.pay(key, `/${euros}`);
      const shop = openShop(pay, { needsApproval: true, ...tool });
      await shop.order([650, ...repeats]);
      return { bank, ...shop, ...(await shop.chat.answer({ arguments: { euros: 65 } })) };
    }

    test.each([650, 65])("is proposed again if the model asks for %i", async (euros) => {
      const { bank, chat, question, readResult } = await failEditedCall([euros, 650]);
      expect(readResult()).toMatch(/changed the arguments.*:65\}.*unknown/);
      const sameKey = /^May .*?\{"euros":65\}\?.*has the same idempotency key/s;
      expect(question).toMatch(sameKey);
      expect((await chat.answer("yes")).question).toMatch(sameKey);
      bank.fault = undefined;
      await chat.answer("yes");
      expect(readResult()).toMatch(/changed the arguments.*receipt/);
      expect(bank.payments).toEqual(["/65"]);
    });

    test.each([70, 650])("gets a new key with another edit, to %i", async (euros) => {
      const { bank, chat } = await failEditedCall([650]);
      await chat.answer({ arguments: { euros } });
      expect(bank.payments).toEqual(["/65", `/${euros}`]);
    });

    test("is shown in an approval with other arguments", async () => {
      const { question } = await failEditedCall([12]);
      expect(question).toMatch(/Recent calls.*unknown.*\{"euros":65\}.*has a new idempotency key/s);
    });
  },
);
