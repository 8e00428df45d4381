/** What is stored of an actor's state, and which mistakes fail a message instead of losing data. */
import { setTimeout as pause } from "node:timers/promises";
import { encodeCanonical } from "@triad/protocol";
import { type AnswerSchema, defineActor, type HandlerContext } from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  listIgnoredFields,
  openState,
  prepareState,
} from "../../../packages/agent-worker/src/authoring/actors/actor-state.ts";
import { account, defineClerk, openBank } from "./bank.ts";

const counted = z.object({ n: z.number().default(0) });

function open<State extends object>(
  state: AnswerSchema<State>,
  execute: (context: HandlerContext<State>) => unknown,
  ofUser = false,
) {
  const box = defineActor({
    name: "box",
    ofUser,
    state,
    handlers: (on) => ({
      run: on({ execute: (_, context) => execute(context) }),
      take: on({ inputSchema: z.object({ n: z.number() }), execute: () => null }),
    }),
  });
  const bank = openBank([box]);
  return {
    run: () => bank.chat.actor(box, "ada").run(),
    readStored: () => bank.leader.readActorState("box", "ada"),
  };
}

test("the first message stores the defaults", async () => {
  const schema = z.object({ id: z.string().default(() => crypto.randomUUID()) });
  const { run, readStored } = open(schema, ({ state }) => state.id);
  const id = await run();
  expect([await run(), readStored()]).toEqual([id, { id }]);
});

test("a converted field is removed, and an ignored one stays", async () => {
  const schema = z.preprocess(
    ({ items, ...rest }: { items?: string[] }) => ({ lines: items, ...rest }),
    z.object({ lines: z.array(z.string()).default([]) }),
  );
  const opened = await openState("cart", schema, JSON.stringify({ items: ["tea"], points: 3 }));
  expect(opened.state).toEqual({ lines: ["tea"] });
  expect(await prepareState("cart", schema, { ...opened, state: { lines: [] } })).toBe(
    '{"points":3,"lines":[]}',
  );
});

test("a field that is ignored within a list is found", async () => {
  const schema = z.object({ lines: z.array(z.object({ amount: z.number().default(1) })) });
  const stored = { lines: [{ qty: 9 }] };
  expect(await listIgnoredFields(schema, stored, schema.parse(stored))).toEqual([
    ["lines", "0", "qty"],
  ]);
});

describe("a large state", () => {
  const box = defineActor({
    name: "box",
    state: counted.extend({ items: z.array(z.object({ id: z.number() })).default([]) }),
    handlers: (on) => ({
      fill: on({
        inputSchema: z.object({ length: z.number() }),
        execute({ length }, { state }) {
          state.items = Array.from({ length }, (_, id) => ({ id }));
        },
      }),
      add: on({ execute: (_, { state }) => ++state.n }),
    }),
  });
  const countValues = (value: unknown): number =>
    Object(value) === value && !ArrayBuffer.isView(value)
      ? Object.values(Object(value)).reduce<number>((sum, one) => sum + countValues(one), 1)
      : 1;

  /** What the cluster stores after a step has called the actor ten times. */
  async function measure(length: number): Promise<{ bytes: number; values: number }> {
    const clerk = defineClerk(async (turn) => {
      for (let count = 0; count < 10; count++) await turn.actor(box, "ada").add();
    });
    const { chat, leader } = openBank([clerk, box]);
    await chat.actor(box, "ada").fill({ length });
    await chat.say("Add");
    expect(await chat.actor(box, "ada").state()).toMatchObject({ n: 10, items: { length } });
    const records = [...leader.state.list("").values()];
    return { bytes: encodeCanonical(records as never).length, values: countValues(records) };
  }

  test("is stored once and as one value, however many messages have changed it", async () => {
    const [small, large] = [await measure(1), await measure(5_000)];
    const stateBytes = 5_000 * '{"id":1000},'.length;
    expect(large.bytes - small.bytes).toBeGreaterThan(stateBytes / 2);
    expect(large.bytes - small.bytes).toBeLessThan(stateBytes * 1.5);
    expect(large.values).toBe(small.values);
  });
});

test("the next message gets the fields in their order, and texts unchanged", async () => {
  const schema = z.object({ names: z.record(z.string(), z.string()).default({}) });
  const { run } = open(schema, ({ state }) => {
    const seen = JSON.stringify(state.names);
    state.names = { zoe: "\ud83d", ada: "\ufffd" };
    return seen;
  });
  await run();
  expect(await run()).toBe('{"zoe":"\\ud83d","ada":"\ufffd"}');
});

type Context = HandlerContext<z.infer<typeof counted>>;

describe("an effect", () => {
  test.each<[string, (context: Context) => unknown]>([
    ["at once", ({ state, turn }) => turn.effect("e", {}, () => state.n++)],
    ["later", ({ state, turn }) => turn.effect("e", {}, () => pause(20).then(() => state.n++))],
  ])("that changes the state %s fails its message", async (_when, execute) => {
    const { run, readStored } = open(counted, execute);
    await expect(run()).rejects.toThrow('effect "e" has changed the actor\'s state');
    expect(readStored()).toEqual({});
  });

  test("may run while other code of the handler changes the state", async () => {
    const { run } = open(counted, async ({ state, turn }) => {
      const adding = [1, 20, 40].map(async (ms) => {
        const added = await turn.effect("e", { ms }, () => pause(ms, ms), { readOnly: true });
        state.n += added;
      });
      state.n += 100;
      await Promise.all(adding);
      return state.n;
    });
    expect(await run()).toBe(161);
  });
});

test.each<[string, (context: Context) => unknown, string]>([
  [
    "a send with an input that does not fit",
    ({ turn }) => turn.actor(account, "bob").send.deposit({ euros: 0.5 }),
    'does not fit the handler of actor "account": deposit.euros',
  ],
  [
    "a timer without its handler's input",
    ({ turn }) => turn.setTimer("t", { startAt: "1h", handler: "take" }),
    'does not fit the handler of actor "box": take.n',
  ],
  [
    "a timer that repeats too often",
    ({ turn }) => turn.setTimer("t", { every: 5, handler: "run" }),
    "at least a second",
  ],
  ["turn.finish", ({ turn }) => turn.finish({ output: "7" }), "must return its result itself"],
])("%s fails the message, and changes nothing", async (_what, execute, message) => {
  const { run, readStored } = open(counted, (context) => {
    context.state.n = 1;
    return execute(context);
  });
  await expect(run()).rejects.toThrow(message);
  expect(readStored()).toEqual({});
});

test("errors about a state say what to do", async () => {
  await expect(open(z.object({ n: z.number() }), () => null).run()).rejects.toThrow("a default");
  const growing = open(z.object({ text: z.string().default("") }), ({ state }) => {
    state.text = "x".repeat(300_000);
  });
  await expect(growing.run()).rejects.toThrow('the state of actor "box" has 300011 bytes');
});

test.each<[(list: unknown[]) => unknown, string]>([
  [() => ({ "a b": 1n }), 'state.list[1]["a b"] is a BigInt'],
  [(list) => ({ list }), "state.list[1].list contains itself"],
  [() => ({ constructor: 1 }), "state.list[1].constructor: no field may have the name"],
])("an error names the place of a value that is not JSON (%#)", async (createItem, message) => {
  const { run } = open(z.object({ list: z.array(z.unknown()).default([]) }), ({ state }) => {
    state.list.push({ fine: [1] }, createItem(state.list));
  });
  await expect(run()).rejects.toThrow(message);
});

test("a message to an `ofUser` actor is for that user", async () => {
  expect(await open(counted, ({ turn }) => turn.user, true).run()).toBe("ada");
});
