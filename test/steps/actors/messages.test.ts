/** How an actor handles its messages: one at a time, in order, and each as a whole or not at all. */

import { defineActor, defineAgent, defineTeam, defineTool, NonRetryableError } from "triad";
import { runStep } from "triad/testing";
import { describe, expect, expectTypeOf, test } from "vitest";
import { z } from "zod";
import { stringifyInputSchema } from "../../../packages/agent-worker/src/tools/input-schema.ts";
import { account, call, defineClerk, openBank } from "./bank.ts";

const log = defineActor({
  name: "log",
  state: z.object({ lines: z.array(z.union([z.number(), z.string()])).default([]) }),
  handlers: (on) => ({
    add: on({
      inputSchema: z.union([z.number(), z.string()]),
      execute: (line, { state }) => state.lines.push(line),
    }),
    hold: on({ execute: (_, { turn }) => turn.waitFor("go") }),
  }),
});

describe("a message", () => {
  test("changes only the actor with its key", async () => {
    const { chat, balanceOf } = openBank();
    const ada = chat.actor(account, "ada@example.com/ü");
    expect(await ada.deposit({ euros: 5 })).toBe(5);
    expect(await ada.deposit({ euros: 2 })).toBe(7);
    expect([await balanceOf("ada@example.com/ü"), await balanceOf("bob")]).toEqual([7, 0]);

    expectTypeOf(ada.withdraw).returns.resolves.toEqualTypeOf<{ taken: number }>();
    expectTypeOf(ada.state).returns.resolves.toEqualTypeOf<{ balance: number }>();
    // @ts-expect-error: the input has the wrong type
    await expect(ada.deposit({ euros: "x" })).rejects.toMatchObject({
      code: "TRIAD_INPUT_INVALID",
    });
  });

  test("that fails leaves no change and no send, and the next one runs", async () => {
    const { chat, balanceOf } = openBank();
    const ada = chat.actor(account, "ada");
    await ada.deposit({ euros: 5 });
    await expect(ada.transfer({ to: "bob", euros: 9 })).rejects.toThrow("too little money");
    await expect(ada.corrupt()).rejects.toMatchObject({ code: "TRIAD_STATE_INVALID" });
    await ada.transfer({ to: "bob", euros: 2 });
    expect([await balanceOf("ada"), await balanceOf("bob")]).toEqual([3, 2]);
  });

  test("that an operator retries sees the current state", async () => {
    const { chat, balanceOf } = openBank();
    await chat.actor(account, "ada").send.withdraw({ euros: 10 });
    await chat.actor(account, "ada").deposit({ euros: 30 });
    expect((await chat.retry()).status).toBe("completed");
    expect(await balanceOf("ada")).toBe(20);
  });

  test("that waits occupies its actor, whose state can still be read", async () => {
    const { chat, leader, balanceOf } = openBank();
    const ada = chat.actor(account, "ada");
    await ada.deposit({ euros: 100 });
    const transfer = await ada.send.transfer({ to: "bob", euros: 20, asks: true });
    const deposit = await ada.send.deposit({ euros: 50 });
    expect([leader.task(deposit.task).status, await balanceOf("ada")]).toEqual(["queued", 100]);
    await chat.answer("yes", transfer);
    expect(leader.task(deposit.task).output).toBe("130");
  });

  test.each([
    ["yes", "completed", 70],
    ["no", "failed", 150],
  ])("that needs approval holds nobody back, and gets %s", async (answer, status, balance) => {
    const { chat, balanceOf } = openBank();
    const ada = chat.actor(account, "ada");
    await ada.deposit({ euros: 100 });
    const { question } = await ada.send.withdraw({ euros: 80 });
    expect(question).toContain(
      '"account.withdraw" be called with {"key":"ada","input":{"euros":80}}',
    );
    expect(await ada.deposit({ euros: 50 })).toBe(150);
    expect([(await chat.answer(answer)).status, await balanceOf("ada")]).toEqual([status, balance]);
  });

  test("needs a key, and can't bring facts into the actor's conversation", async () => {
    const { chat, leader, find } = openBank([defineClerk(() => 1)]);
    await chat.actor(account, "ada").deposit({ euros: 1 });
    await expect(chat.say({}, { to: "account" })).rejects.toThrow("needs a key");
    const conversation = find("account", "ada")?.id ?? "";
    expect(() => leader.submit("t", { conversation, to: "clerk", input: "x" })).toThrow(
      "belongs to an actor",
    );
    expect((await chat.say("anybody")).agent).toBe("clerk");
  });
});

describe("sends", () => {
  test("arrive in order, also behind hundreds of others", async () => {
    const clerk = defineClerk((turn) => {
      for (let n = 0; n < 100; n++) turn.actor(log, "a").send.add(Number(turn.input) + n);
    });
    const { chat } = openBank([clerk, log]);
    await chat.actor(log, "a").send.hold();
    for (const first of [0, 100, 200]) await chat.say(String(first));
    await chat.signal("go");
    expect((await chat.actor(log, "a").state()).lines).toEqual([...Array(300).keys()]);
  });

  test("are limited in one step", async () => {
    const clerk = defineClerk((turn) => {
      for (let n = 0; n <= 100; n++) turn.actor(log, "a").send.add(n);
    });
    const { error } = await openBank([clerk, log]).chat.say("go");
    expect(error?.message).toContain("may send 100 messages");
  });

  test("of tools count once after a replay, and not at all if the tool throws", async () => {
    const note = defineTool({
      description: "A tool.",
      inputSchema: z.object({ line: z.string() }),
      execute({ line }, { turn }) {
        turn.actor(log, "a").send.add(line);
        if (line === "bad") throw new NonRetryableError("no");
      },
    });
    const clerk = defineClerk(async (turn) => {
      turn.actor(log, "a").send.add("first");
      await turn.generate({ tools: { note } });
      turn.actor(log, "a").send.add("last");
      await turn.ask("Go on?");
    });
    const model = [...["same", "bad", "same"].map((line) => call("note", { line })), "done"];
    const { chat } = openBank([clerk, log], { model });
    await chat.say("go");
    await chat.answer("yes");
    expect((await chat.actor(log, "a").state()).lines).toEqual(["first", "same", "same", "last"]);
    expect(chat.facts).toEqual({});
  });

  test("are not repeated if their step runs again after an undo", async () => {
    let fails = true;
    const clerk = defineAgent({
      name: "clerk",
      async step(turn) {
        if (turn.step === 2 && fails) throw new NonRetryableError("no");
        if (turn.step === 2) return turn.finish();
        await turn.effect("book", {}, (_key) => 1, { undo: () => undefined });
        turn.actor(log, "a").send.add("booked");
        return turn.handoff({ to: "clerk" });
      },
    });
    const { chat } = openBank([clerk, log]);
    await chat.say("go");
    fails = false;
    expect((await chat.retry()).status).toBe("completed");
    expect((await chat.actor(log, "a").state()).lines).toEqual(["booked"]);
  });

  test("inside an effect are an error, because a replay would skip them", async () => {
    const clerk = defineClerk((turn) =>
      turn.effect("x", {}, () => turn.actor(log, "a").send.add(1)),
    );
    const { error } = await openBank([clerk, log]).chat.say("go");
    expect(error?.message).toContain("a replay skips");
  });

  test("are shown by runStep", async () => {
    const clerk = defineClerk((turn) => {
      turn.actor(log, "a").send.add(1);
      turn.setTimer("later", { startAt: "1m", input: "hi" });
    });
    const run = await runStep(defineTeam({ name: "t", agents: [clerk, log] }), "clerk", {
      input: "go",
    });
    expect(run.sends).toEqual([{ to: "log", key: "a", input: '{"handler":"add","input":1}' }]);
    expect(run.timers).toEqual({ later: { inMs: 60_000, input: "hi" } });
  });
});

describe("a call", () => {
  test.each([
    [["a"], 'account "a" → account "a"'],
    [["b", "c", "a"], 'account "c" → account "a" → account "b" → account "c"'],
  ])("through %j closes a cycle", async (path, cycle) => {
    const { error } = await openBank().chat.actor(account, "a").send.ping({ path });
    expect(error?.message).toContain(cycle);
    expect(`${error?.code} ${error?.message}`).toContain("TRIAD_CALL_CYCLE");
  });

  test("gets an error if two actors call each other at once, and the other call goes on", async () => {
    const { chat, leader } = openBank();
    const first = await chat.actor(account, "a").send.ping({ path: ["b"], signal: "go" });
    const second = await chat.actor(account, "b").send.ping({ path: ["a"], signal: "go" });
    await chat.signal("go");
    await chat.wait("1m");
    expect([first, second].map(({ task }) => leader.task(task).status)).toContain("completed");
    expect(leader.openTasks()).toEqual([]);
  });

  test("is undone by a new message, and made again by a retry", async () => {
    const clerk = defineClerk(async (turn) => {
      await turn.actor(account, "ada").withdraw({ euros: 30 });
      await turn.actor(account, "bob").deposit({ euros: 1 });
      if (fails && (await turn.ask("Go on?"))) throw new NonRetryableError("no");
    });
    let fails = true;
    const { chat, balanceOf } = openBank([clerk]);
    await chat.actor(account, "ada").deposit({ euros: 100 });
    const reply = await chat.say("go");
    expect(await chat.actor(account, "ada").deposit({ euros: 5 })).toBe(75);
    await chat.answer("yes", reply);
    // `deposit` has no undo, so it stays.
    expect([await balanceOf("ada"), await balanceOf("bob")]).toEqual([105, 1]);
    fails = false;
    expect((await chat.retry()).status).toBe("completed");
    expect([await balanceOf("ada"), await balanceOf("bob")]).toEqual([75, 1]);
  });

  test("that is cancelled in the queue never runs", async () => {
    const clerk = defineClerk((turn) => turn.actor(log, "a").add(1));
    const { chat } = openBank([clerk, log]);
    await chat.actor(log, "a").send.hold();
    await chat.say("go");
    expect((await chat.cancel()).status).toBe("cancelled");
    await chat.signal("go");
    expect(await chat.actor(log, "a").state()).toEqual({ lines: [] });
  });

  test("lets its chat go on while the actor waits for a person", async () => {
    const clerk = defineClerk((turn) =>
      turn.input === "pay" ? turn.actor(account, "ada").deposit({ euros: 1 }) : "hi",
    );
    const { chat, leader } = openBank([clerk]);
    await chat.actor(account, "ada").deposit({ euros: 9 });
    const transfer = await chat
      .actor(account, "ada")
      .send.transfer({ to: "b", euros: 5, asks: true });
    const paying = await chat.say("pay");
    expect([paying.status, (await chat.say("hello")).status]).toEqual(["waiting", "completed"]);
    await chat.answer("yes", transfer);
    expect(leader.task(paying.task).output).toBe("5");
  });

  test("in an ensemble is an error, because each member would make it", async () => {
    const clerk = defineClerk((turn) => turn.actor(account, "ada").deposit({ euros: 1 }));
    const { chat, balanceOf } = openBank([clerk, { ...clerk, name: "other" }]);
    const { status } = await chat.say("go", {
      strategy: { kind: "ensemble", agents: 2, aggregate: "majority" },
    });
    expect([status, await balanceOf("ada")]).toEqual(["failed", 0]);
  });
});

describe("a model", () => {
  test("uses handlers as tools, whose input is parsed once", async () => {
    const till = defineActor({
      name: "till",
      state: z.object({ cents: z.number().default(0) }),
      handlers: (on) => ({
        pay: on({
          description: "Pays.",
          inputSchema: z.object({ amount: z.number().transform((euros) => euros * 100) }),
          execute: ({ amount }, { state }) => (state.cents += amount),
        }),
        hidden: on({ execute: () => 1 }),
      }),
    });
    const teller = defineAgent({
      name: "teller",
      instructions: "Help.",
      tools: till.toTools((turn) => turn.user),
    });
    const { chat } = openBank([teller, till], {
      user: "ada",
      model: [call("till_pay", { amount: 2 }), "Paid."],
    });
    expect((await chat.say("Pay 2 euros.")).output).toBe("Paid.");
    expect(await chat.actor(till, "ada").state()).toEqual({ cents: 200 });
    const [tool, ...others] = chat.modelRequests[0]?.tools ?? [];
    expect([tool?.name, others]).toEqual(["till_pay", []]);
    expect(await stringifyInputSchema(tool?.inputSchema)).toContain('"amount":{"type":"number"}');
  });

  test("learns which of its calls were undone", async () => {
    const confirm = defineTool({
      description: "A tool.",
      inputSchema: z.object({}),
      needsApproval: true,
      execute: () => "ok",
    });
    const tools = { ...account.toTools(() => "ada"), confirm };
    const teller = defineAgent({ name: "teller", instructions: "Help.", tools });
    const model = [
      call("account_deposit", { euros: 9 }),
      call("account_withdraw", { euros: 4 }),
      call("confirm"),
      "Hello.",
    ];
    const { chat, balanceOf } = openBank([teller], { model });
    await chat.say("Go.");
    await chat.cancel();
    await chat.say("And now?");
    const notes =
      JSON.stringify(chat.modelRequests.at(-1)?.messages)
        .match(/<triad>.*?<\/triad>/g)
        ?.join() ?? "";
    expect(await balanceOf("ada")).toBe(9);
    expect(notes).toMatch(/account_withdraw[^\\]*(\\"[^\\]*)*undone/);
    expect(notes).not.toMatch(/account_deposit[^\\]*(\\"[^\\]*)*undone/);
  });

  test("with instructions has a history for each key", async () => {
    const concierge = defineAgent({ name: "concierge", instructions: "Help.", internal: true });
    const clerk = defineClerk((turn) =>
      turn.actor(concierge, turn.input).ask(`I am ${turn.input}.`),
    );
    const { chat } = openBank([clerk, concierge], { model: ["One.", "Two.", "Three."] });
    for (const key of ["ada", "bob"]) await chat.say(key);
    expect((await chat.say("ada")).output).toBe('"Three."');
    const history = JSON.stringify(chat.modelRequests.at(-1)?.messages);
    expect([history.includes("One."), history.includes("bob")]).toEqual([true, false]);
  });
});

describe("the state", () => {
  const open = (state: z.ZodType<Record<string, unknown>>) =>
    defineActor({
      name: "box",
      state,
      handlers: (on) => ({
        set: on({
          inputSchema: z.looseObject({}),
          execute: (fields, { state }) => void Object.assign(state, fields),
        }),
      }),
    });
  const nullable = z.object({ name: z.string().nullable().default("x") });

  test("keeps null", async () => {
    const box = open(nullable);
    const one = openBank([box]).chat.actor(box, "a");
    await one.set({ name: null });
    expect(await one.state()).toEqual({ name: null });
  });

  test("is not saved if its schema would change it each time", async () => {
    const box = open(
      z.object({
        cents: z
          .number()
          .default(0)
          .transform((euros) => euros * 100),
      }),
    );
    await expect(openBank([box]).chat.actor(box, "a").set({ cents: 1 })).rejects.toThrow(
      "each time",
    );
  });

  test.each([
    [
      "keeps the fields of a version that was rolled back",
      (old: { n?: number }) => old,
      { n: 1, total: 5 },
    ],
    [
      "drops the fields that its schema has migrated",
      (old: { n?: number }) => ("n" in old ? { total: old.n } : old),
      { total: 5 },
    ],
  ])("%s", async (_, migrate, stored) => {
    let isDeployed = false;
    const [before, after] = [
      z.object({ n: z.number().default(0) }),
      z.preprocess(migrate, z.object({ total: z.number().default(0) })),
    ];
    const validate = (state: unknown) => (isDeployed ? after : before)["~standard"].validate(state);
    const box = open({ "~standard": { validate } } as never);
    const { chat, leader } = openBank([box]);
    await chat.actor(box, "a").set({ n: 1 });
    isDeployed = true;
    await chat.actor(box, "a").set({ total: 5 });
    expect(leader.readActorState("box", "a")).toEqual(stored);
  });
});

test("defineActor names all mistakes", () => {
  const handlers = () => ({ state: { execute: () => 1 }, add: { execute: () => 1, input: 1 } });
  expect(() => defineActor({ name: "a", state: z.object({}), handlers })).toThrow(
    'handler "state": this name is reserved; handler "add": unknown option "input"',
  );
  const teller = defineAgent({ name: "teller", instructions: "Help.", calls: ["account"] });
  expect(() => openBank([teller])).toThrow("it needs a key");
});
