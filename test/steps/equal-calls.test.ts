/** Calls of the same tool with the same input: approvals, `once`, and repeats after a time-out. */

import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam, defineTool } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, test } from "vitest";
import { z } from "zod";

const SEVEN = { name: "refund", input: { order: 7, euros: 40 } };
const REFUND = { calls: [SEVEN] };
const DELEGATE = { name: "ask_clerk", input: { input: "Refund order 7." } };
const timeOut = (): never => {
  throw new DOMException("too slow", "TimeoutError");
};

interface Setup {
  readonly tool?: object;
  /** What the first calls do. Later ones return a receipt. */
  readonly outcomes?: readonly ((signal: AbortSignal) => unknown)[];
}

function openShop(
  model: NonNullable<NonNullable<Parameters<typeof testConversation>[1]>["model"]>,
  { tool, outcomes = [] }: Setup,
) {
  const keys: string[] = [];
  const refund = defineTool({
    description: "Pays an order back.",
    inputSchema: z.object({ order: z.number(), euros: z.number() }),
    execute: (_input, { key, abortSignal }) =>
      outcomes[keys.push(key) - 1]?.(abortSignal) ?? `receipt ${keys.length}`,
    ...tool,
  });
  const confirm = defineTool({
    description: "Waits.",
    inputSchema: z.object({}),
    needsApproval: true,
    execute: () => "ok",
  });
  const agents = [
    defineAgent({
      name: "desk",
      instructions: "Desk.",
      tools: { refund, confirm },
      calls: ["clerk"],
    }),
    defineAgent({ name: "clerk", instructions: "Clerk.", tools: { refund, confirm } }),
  ];
  const chat = testConversation(
    defineTeam({ name: "shop", model: "openai:simulated", entry: "desk", agents }),
    { model, user: "ada" },
  );
  const readLast = (): string => JSON.stringify(chat.modelRequests.at(-1)?.messages?.at(-1));
  return { chat, keys, readLast };
}

describe("an approval", () => {
  const setup = { tool: { needsApproval: true } };

  test("shows this user's equal calls of earlier tasks, and not those of others", async () => {
    const { chat } = openShop([REFUND, "Paid.", REFUND, REFUND], setup);
    const first = await chat.say("Refund it.");
    await chat.answer("yes");
    expect((await chat.say("Mine too.", { user: "bob" })).question).toBe(first.question);
    expect((await chat.say("Again.")).question).toMatch(
      /already run.*done, with the result "receipt 1"/s,
    );
  });

  test("shows no refused, failed or undone call as one that has run", async () => {
    const outcomes = [() => Promise.reject(new Error("closed"))];
    const { chat, keys } = openShop(() => REFUND, {
      ...setup,
      tool: { needsApproval: true, undo: () => undefined },
      outcomes,
    });
    const { question } = await chat.say("Refund it.");
    expect((await chat.answer("no")).question).toBe(question);
    const { question: afterFailure } = await chat.answer("yes");
    expect(afterFailure).toMatch(/Recent calls.*: failed/s);
    expect(afterFailure).not.toContain("already run");
    expect((await chat.answer("yes")).question).toContain("receipt 2");
    await chat.cancel();
    expect((await chat.say("Again.")).question).not.toMatch(/already run|: done/);
    expect(keys).toHaveLength(2);
  });
});

describe("with `once`", () => {
  const once = { tool: { once: true } };
  const approved = { tool: { once: true, needsApproval: true } };

  test("an equal call gets the earlier result without a question, until the next task", async () => {
    const reordered = { calls: [{ name: "refund", input: { euros: 40, order: 7 } }] };
    const { chat, keys, readLast } = openShop(
      [{ calls: [SEVEN, SEVEN] }, reordered, "Paid.", REFUND],
      approved,
    );
    await chat.say("Refund it.");
    expect([(await chat.answer("yes")).output, keys.length]).toEqual(["Paid.", 1]);
    expect(readLast()).toMatch(/not made again.*receipt 1/);
    expect((await chat.say("Again.")).status).toBe("waiting");
  });

  test("a failed call does not count, nor one with another input", async () => {
    const other = { calls: [{ name: "refund", input: { order: 8, euros: 40 } }] };
    const { chat, keys } = openShop([REFUND, REFUND, other, REFUND, "Paid."], {
      ...once,
      outcomes: [() => Promise.reject(new Error("closed"))],
    });
    await chat.say("Refund it.");
    expect(keys).toHaveLength(3);
  });

  test("arguments that a person has changed count", async () => {
    const { chat, keys } = openShop(
      [REFUND, { calls: [{ name: "refund", input: { order: 7, euros: 99 } }] }, "Paid."],
      approved,
    );
    await chat.say("Refund it.");
    await chat.answer("yes");
    expect([(await chat.answer({ arguments: SEVEN.input })).output, keys.length]).toEqual([
      "Paid.",
      1,
    ]);
  });

  test("called agents that run side by side pay once", async () => {
    const { chat, keys } = openShop(({ system, messages }) => {
      if (JSON.stringify(messages?.at(-1)).includes("tool-result")) return "Paid.";
      return system?.includes("Desk.") ? { calls: [DELEGATE, DELEGATE, DELEGATE] } : REFUND;
    }, once);
    expect([(await chat.say("Refund it.")).output, keys.length]).toEqual(["Paid.", 1]);
  });

  test("a long result is found too", async () => {
    const { chat, keys, readLast } = openShop([REFUND, REFUND, "Paid."], {
      ...once,
      outcomes: [() => "long ".repeat(40_000)],
    });
    await chat.say("Refund it.");
    expect([keys.length, readLast()]).toEqual([1, expect.stringContaining("long long")]);
  });
});

describe("a tool that gets no answer", () => {
  test("is called once, and the model's repeats have its key until one has a result", async () => {
    const { chat, keys } = openShop([REFUND, REFUND, REFUND, REFUND, "Paid."], {
      outcomes: [timeOut, timeOut],
    });
    await chat.say("Refund it.");
    expect(JSON.stringify(chat.modelRequests[1])).toMatch(/outcome is unknown.*too slow/);
    expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 0, 3]);
  });

  test.each([{ tool: { onDoubt: "sameKey" } }, { tool: { readOnly: true } }])(
    "is called again at once with %j",
    async (setup) => {
      const { chat, keys, readLast } = openShop([REFUND, "Paid."], {
        ...setup,
        outcomes: [timeOut],
      });
      await chat.say("Refund it.");
      expect([keys, readLast()]).toEqual([
        [keys[0], keys[0]],
        expect.stringContaining("receipt 2"),
      ]);
    },
  );

  test("ends at its own `timeoutMs`, although it ignores its signal", async () => {
    let signal: AbortSignal | undefined;
    const hang = (given: AbortSignal) =>
      new Promise(() => {
        signal = given;
      });
    const { chat, keys, readLast } = openShop([REFUND, "Sorry."], {
      tool: { timeoutMs: 1 },
      outcomes: [hang],
    });
    await chat.say("Refund it.");
    expect([signal?.aborted, keys.length]).toEqual([true, 1]);
    expect(readLast()).toMatch(/outcome is unknown.*within 1 ms/);
  });

  test.each([
    [2, { status: "cancelled" }, ["receipt 2"]],
    [1, { question: expect.stringContaining("Undo it yourself") }, []],
  ])("is undone once, or by a person, after %i tries", async (tries, end, expected) => {
    const undone: unknown[] = [];
    const script = [...Array(tries).fill(REFUND), { calls: [{ name: "confirm" }] }];
    const { chat, keys } = openShop(script, {
      tool: { undo: (result: unknown) => undone.push(result) },
      outcomes: [timeOut],
    });
    await chat.say("Refund it.");
    expect(await chat.cancel()).toMatchObject(end);
    expect([undone, keys.length]).toEqual([expected, tries]);
  });
});

test("a called agent gets the results of its cancelled task, but only for the same user", async () => {
  const again = [{ calls: [DELEGATE] }, "Done.", "Done."];
  const { chat } = openShop(
    [{ calls: [DELEGATE] }, REFUND, { calls: [{ name: "confirm" }] }, ...again, ...again],
    {},
  );
  await chat.say("Refund it.");
  await chat.cancel();
  await chat.say("Try again.");
  await chat.say("Mine too.", { user: "bob" });
  const readers = chat.modelRequests
    .slice(3)
    .map((request) => JSON.stringify(request).includes("receipt 1"));
  expect(readers).toEqual([false, true, false, false, false, false]);
  expect(JSON.stringify(chat.modelRequests[3])).toContain("refund (done)");
});

test("the next message knows what the members of an ensemble have called", async () => {
  const { chat, keys } = openShop(
    ({ messages }) => (JSON.stringify(messages).includes("receipt") ? "Paid." : REFUND),
    {},
  );
  await chat.say("Refund it.", {
    strategy: { kind: "ensemble", agents: 2, aggregate: "majority", quorum: 2 },
  });
  await chat.say("Any news?");
  expect(keys).toHaveLength(1);
});

test.each([
  [{ tool: { answeredBy: "boss", needsApproval: true } }, 'must be "user", "staff" or "anyone"'],
  [{ tool: { answeredBy: "staff" } }, "no `needsApproval`"],
  [{ tool: { once: true, effect: false } }, "not recorded"],
  [{ tool: { timeoutMs: "5s" } }, "not a whole number"],
])("a team with %j is refused", (setup, message) => {
  expect(() => openShop([], setup)).toThrow(message);
});

test("the second of two open approvals names the first, and then its payment", async () => {
  const { chat } = openShop([REFUND, REFUND, "Paid."], { tool: { needsApproval: true } });
  const first = await chat.say("Refund it.");
  expect((await chat.say("Refund it, please.")).question).toContain("has asked for the same call");
  await chat.answer("yes", first);
  expect((await chat.wait("1s")).question).toContain('done, with the result "receipt 1"');
});

test("with `once`, the members of an ensemble wait for the one that pays", async () => {
  const payLate = async (): Promise<string> => pause(50, "receipt");
  const { chat, keys } = openShop(
    ({ messages = [] }) => {
      const text = JSON.stringify(messages);
      return text.includes("tool-result") ? `paid: ${text.includes("receipt")}` : REFUND;
    },
    { tool: { once: true }, outcomes: [payLate] },
  );
  const reply = await chat.say("Refund it.", {
    strategy: { kind: "ensemble", agents: 2, aggregate: "majority", moreThan: 0.5 },
  });
  expect([reply.output, keys.length]).toEqual(["paid: true", 1]);
});
