/** What is stored of an actor's state, and which mistakes fail a message instead of losing data. */
import { setTimeout as pause } from "node:timers/promises";
import { type AnswerSchema, defineActor, type HandlerContext } from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  listIgnoredFields,
  prepareState,
} from "../../../packages/agent-worker/src/authoring/actors/actor-state.ts";
import { account, openBank } from "./bank.ts";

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
  const stored = { items: ["tea"], points: 3 };
  const change = { stored, before: { lines: ["tea"] }, after: { lines: [] } };
  expect(await prepareState("cart", schema, change)).toEqual({ lines: [], points: 3 });
});

test("a field that is ignored within a list is found", async () => {
  const schema = z.object({ lines: z.array(z.object({ amount: z.number().default(1) })) });
  const stored = { lines: [{ qty: 9 }] };
  expect(await listIgnoredFields(schema, stored, schema.parse(stored))).toEqual([
    ["lines", "0", "qty"],
  ]);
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

test("a message to an `ofUser` actor is for that user", async () => {
  expect(await open(counted, ({ turn }) => turn.user, true).run()).toBe("ada");
});
