/** The default retries of reads in tools and chat agents, and retries that only a time limits. */
import { streamText, type ToolSet } from "ai";
import { MockLanguageModelV3 } from "ai/test";
import { defineChatAgent, defineTeam, defineTool, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { failAtFirst, runEffect, runJob, runTool } from "./failing-calls.ts";

type Call = (key: string) => unknown;
type Place = (call: Call, options: object) => Promise<unknown>;

const READ = { readOnly: true };
const createError = (fields: object): Error => Object.assign(new Error("it is down"), fields);
const BUSY = createError({ status: 503 });
const STARTING = createError({ code: "57P03" });

const createPrismaError = (message: string, cause: object): Error =>
  createError({ code: "P2010", meta: { driverAdapterError: new Error(message, { cause }) } });

const wrapTool = (turn: Turn, call: Call, options: object) =>
  turn.tools({
    find: defineTool({
      description: "Finds.",
      inputSchema: z.any(),
      execute: () => call(""),
      ...options,
    }),
  });

const callTool = async (turn: Turn, call: Call, options: object, input = ""): Promise<unknown> =>
  wrapTool(turn, call, options).find.execute(input, { toolCallId: "c" } as never);

/** Its model calls the tool that `prepare` returns. */
function runChat(prepare: (turn: Turn) => object | Promise<object>): Promise<unknown> {
  const agent = defineChatAgent({
    name: "chat",
    async chat({ turn }) {
      const tools = (await prepare(turn as never)) as ToolSet;
      return streamText({
        model: turn.model(new MockLanguageModelV3()),
        prompt: "Go.",
        tools,
      }).toUIMessageStream();
    },
  });
  return testConversation(defineTeam({ name: "shop", agents: [agent] }), {
    model: [{ calls: [{ name: "find" }] }],
  }).say("Go.", { to: "chat" });
}

const PLACES: Readonly<Record<string, Place>> = {
  "a tool": runTool,
  "an effect of a tool": (call, options) =>
    runTool(String, {
      effect: false,
      execute: (_: unknown, { turn }: { turn: Turn }) => turn.effect("find", {}, call, options),
    }),
  "a chat agent": (call, options) =>
    runChat((turn) =>
      turn.effect("find", {}, call, options).then(() => wrapTool(turn, String, {})),
    ),
  "a chat agent's tool": (call, options) => runChat((turn) => wrapTool(turn, call, options)),
  "an inner tool": (call, options) =>
    runChat((turn) => wrapTool(turn, () => callTool(turn, call, options), {})),
};

async function countTries(place: Place, error: Error, options: object): Promise<number> {
  const { call, keys } = failAtFirst(error, 20);
  await place(call, options);
  return keys.length;
}

describe.each(Object.entries(PLACES))("in %s", (_name, place) => {
  test.each<[string, number, Error, object]>([
    ["a read", 6, BUSY, READ],
    ["a read of a database", 6, STARTING, READ],
    ["a read with `retryForMs`", 21, BUSY, { ...READ, retryForMs: 3_600_000 }],
    ["a read without time", 1, BUSY, { ...READ, retryForMs: 0 }],
    ["a read with another error", 1, createError({ code: "42601" }), READ],
    ["a write", 1, BUSY, {}],
  ])("%s gets %i tries", async (_what, tries, error, options) => {
    expect(await countTries(place, error, options)).toBe(tries);
  });
});

test.each<[Error, number]>([
  [new Error("Failed query", { cause: createError({ code: "08006" }) }), 6],
  [createError({ code: "ER_LOCK_DEADLOCK", sqlState: "40001" }), 6],
  [createError({ code: "53300" }), 6],
  [createError({ code: "CONNECTION_CLOSED" }), 6],
  [createError({ code: "ENOENT", syscall: "connect" }), 6],
  [new Error("LOADING Redis is loading the dataset in memory"), 6],
  [new (class TimeoutError extends Error {})(), 6],
  [createError({ original: STARTING }), 6],
  [createError({ parent: createError({ code: "ECONNRESET" }) }), 6],
  [createPrismaError("DatabaseNotReachable", {}), 6],
  [createPrismaError("the database system is starting up", { originalCode: "57P03" }), 6],
  [new Error("select 1 - Connection terminated unexpectedly"), 6],
  [new Error("ROLLBACK - Client has encountered a connection error and is not queryable"), 6],
  [new Error("Failed query", { cause: new Error("timeout exceeded when trying to connect") }), 6],
  [new Error("Command timed out"), 6],
  [createPrismaError("TableDoesNotExist", { originalCode: "42P01" }), 1],
  [createError({ response: { data: { code: "40001" } } }), 1],
  [createError({ code: "40001", status: 400 }), 1],
  [createError({ code: "ENOENT", syscall: "open" }), 1],
  [createError({ code: "ENOTFOUND" }), 1],
])("a read's error is classified (%#)", async (error, tries) => {
  expect(await countTries(runTool, error, READ)).toBe(tries);
});

test("a step catches the restart of a database only for a write", async () => {
  const caught: Place = (call, options) =>
    runJob((turn) => turn.effect("find", {}, call, options).catch(String));
  expect(await countTries(caught, STARTING, READ)).toBe(9);
  expect(await countTries(caught, STARTING, {})).toBe(1);
});

test("a task's rounds wait for a dead service only once, and the next task waits again", async () => {
  const { call, keys } = failAtFirst(BUSY);
  const round = { calls: [{ name: "pay", input: {} }] };
  const { chat } = await runTool(call, READ, {}, [round, round, round, "No.", round, "No."]);
  expect(keys).toHaveLength(8);
  await chat.say("Again.");
  expect(keys).toHaveLength(14);
});

test("only the success of a failed call brings a tool's retries back", async () => {
  const calls = [
    ["a", 9],
    ["b", 0],
    ["c", 9],
    ["a", 0],
    ["c", 9],
  ] as const;
  const tries: number[] = [];
  await runJob(async (turn) => {
    for (const [page, failures] of calls) {
      const { call, keys } = failAtFirst(BUSY, failures);
      await callTool(turn, call, READ, page).catch(String);
      if (keys.length > 0) tries.push(keys.length);
    }
  });
  expect(tries).toEqual([6, 1, 1, 1, 6]);
});

test.each<[object, number]>([
  [{}, 21],
  [{ retry: {} }, 21],
  [{ retry: { attempts: 4 } }, 4],
])("an hour of retries with %j has %i tries", async (options, tries) => {
  const { call, keys } = failAtFirst(BUSY, 20);
  await runEffect(call, { ...options, retryForMs: 3_600_000 });
  expect(keys).toHaveLength(tries);
});

test("a day of retries has a growing backoff, and ends with the call's own error", async () => {
  const { call, keys } = failAtFirst(BUSY);
  const { error } = await runEffect(call, { retry: { backoffMs: 0 }, retryForMs: 86_400_000 });
  expect(error?.message).toBe(BUSY.message);
  expect(keys.length).toBeGreaterThan(2_000);
  expect(keys.length).toBeLessThan(3_000);
});

test("`retryForMs` also lasts for an unrecognized error, unless the step catches it", async () => {
  const [error, options] = [new Error("no space left"), { retryForMs: 3_600_000 }];
  const thrown: Place = (call, given) => runEffect(call, given);
  const caught: Place = (call, given) =>
    runJob((turn) => turn.effect("store", {}, call, given).catch(String));
  expect(await countTries(thrown, error, options)).toBe(21);
  expect(await countTries(caught, error, options)).toBe(1);
});
