/** The calls of a round start in order, and wait for one that has read the facts. */
import { setTimeout as pause } from "node:timers/promises";
import { inspect } from "node:util";
import { defineAgent, defineTeam, defineTool, type ToolCallContext } from "triad";
import { testConversation } from "triad/testing";
import { expect, test } from "vitest";
import { z } from "zod";

type Run = (call: ToolCallContext, name: string) => unknown;

/** One round calls each tool once. */
async function playRound(tools: Record<string, readonly [Run, object?]>) {
  const defined = Object.entries(tools).map(([name, [run, options]]) => {
    const execute = async (_input: object, call: ToolCallContext) =>
      (await run(call, name)) ?? "ok";
    return [
      name,
      defineTool({ description: name, inputSchema: z.object({}), execute, ...options }),
    ];
  });
  const agents = [
    defineAgent({ name: "desk", instructions: "Help.", tools: Object.fromEntries(defined) }),
    defineAgent({ name: "clerk", step: (turn) => turn.finish({ output: "ok" }) }),
  ];
  const calls = Object.keys(tools).map((name) => ({ name, input: {} }));
  const team = defineTeam({
    name: "shop",
    model: "openai:simulated",
    entry: "desk",
    agents,
  });
  const chat = testConversation(team, { model: [{ calls }, "Done."] });
  const { status } = await chat.say("Go.");
  const isTold = (): boolean => JSON.stringify(chat.modelRequests).includes("could not be joined");
  return { chat, status, isTold };
}

/** Reads the fact, does some work, and then appends the tool's name. */
const appendAfter =
  (work: Run = () => pause(5)): Run =>
  async (call, name) => {
    const before = call.facts["log"] ?? "";
    await work(call, name);
    call.facts["log"] = `${before}${name}`;
  };
const append = appendAfter();

/** Each caller waits until so many have come. */
function createBarrier(count: number): () => Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  let arrived = 0;
  return () => {
    if (++arrived === count) resolve();
    return promise;
  };
}

test("each call sees the changes of those before it, whatever its options", async () => {
  const { chat, isTold } = await playRound({
    a: [append, { needsApproval: () => pause(20, false) }],
    b: [append, { once: true }],
    c: [appendAfter(({ turn }) => turn.effect("look", {}, () => pause(20))), { effect: false }],
    d: [append],
  });
  expect([chat.facts, isTold()]).toEqual([{ log: "abcd" }, false]);
});

test.each<[string, Run]>([
  ["a time", ({ turn }) => turn.sleep("2 days")],
  ["a subagent", ({ turn }) => turn.call("clerk", { input: "Help." })],
])("a call that has taken the facts and waits for %s holds nobody back", async (_what, wait) => {
  const waitAndAppend: Run = async (call, name) => {
    const { facts } = call;
    await wait(call, name);
    facts["log"] = `${facts["log"] ?? ""}${name}`;
  };
  const { chat, isTold } = await playRound({ a: [waitAndAppend, { effect: false }], b: [append] });
  expect([chat.facts, isTold()]).toEqual([{ log: "ba" }, false]);
});

test("calls that read no facts run together", async () => {
  const meet = createBarrier(3);
  const { chat } = await playRound({ a: [meet], b: [meet], c: [appendAfter(meet)] });
  expect(chat.facts).toEqual({ log: "c" });
});

test.each<[string, readonly [Run, object?]]>([
  ["an approval", [append, { needsApproval: true }]],
  ["an answer", [appendAfter(({ turn }) => turn.ask("Sure?"))]],
])("a call that waits for %s holds nobody back, and then sees their changes", async (_what, a) => {
  const { chat, isTold } = await playRound({ a, b: [append], c: [append, { effect: false }] });
  await chat.answer("yes");
  expect([chat.facts, isTold()]).toEqual([{ log: "bca" }, false]);
});

test("`readOnly` calls run together, and again if their changes collide", async () => {
  const read = [appendAfter(createBarrier(3)), { readOnly: true }] as const;
  const { chat, isTold } = await playRound({ a: read, b: read, c: [read[0]] });
  expect([chat.facts, isTold()]).toEqual([{ log: "cab" }, false]);
});

test.each([false, true])(
  "searches that note their sources run once each (beside a writer: %s)",
  async (hasWriter) => {
    const [started, ended] = [createBarrier(8), createBarrier(9)];
    const searched: string[] = [];
    const search: Run = async ({ facts }, name) => {
      await started();
      await pause(1);
      searched.push(name);
      facts["sources"] = [...((facts["sources"] ?? []) as string[]), name];
      void ended();
    };
    const { chat, isTold } = await playRound({
      ...(hasWriter && { writer: [appendAfter(ended)] }),
      ...Object.fromEntries([..."abcdefgh"].map((name) => [name, [search, { readOnly: true }]])),
    });
    expect([searched.length, chat.facts["sources"], isTold()]).toEqual([8, searched, false]);
  },
);

test("a tool can clone, print and delete its facts", async () => {
  const seen: unknown[] = [];
  const look: Run = ({ facts }) => void seen.push(structuredClone(facts), inspect(facts));
  const { chat } = await playRound({
    a: [append],
    b: [look],
    c: [({ facts }) => delete facts["log"]],
  });
  expect([chat.facts, ...seen]).toEqual([{}, { log: "a" }, "{ log: 'a' }"]);
});

test("a lookup that waits for a call in doubt does not keep the staff from being asked", async () => {
  const meet = createBarrier(2);
  const loseAnswer: Run = async () => {
    await meet();
    throw new DOMException("too slow", "TimeoutError");
  };
  const { chat, status } = await playRound({
    a: [appendAfter(loseAnswer), { onDoubt: "ask" }],
    b: [appendAfter(meet), { readOnly: true }],
  });
  await chat.answer("paid");
  expect([status, chat.facts]).toEqual(["waiting", { log: "b" }]);
});

test("of two calls that read late, the last one wins, and a replay tells the model too", async () => {
  const [started, read] = [createBarrier(2), createBarrier(2)];
  const appendLate =
    (ms: number): Run =>
    async (call, name) => {
      await started();
      await appendAfter(() => read().then(() => (ms > 0 ? pause(ms) : undefined)))(call, name);
    };
  const { chat, isTold } = await playRound({
    a: [appendLate(20)],
    b: [appendLate(0)],
    c: [() => "ok", { needsApproval: true }],
  });
  await chat.answer("yes");
  expect([chat.facts, isTold()]).toEqual([{ log: "a" }, true]);
});

test("a replay tells the model if a lookup and a tool with `effect: false` ended together", async () => {
  const { promise: hasPaid, resolve } = Promise.withResolvers<void>();
  const pay = async (): Promise<void> => {
    await pause(5);
    // The lookup returns before the step gets this result, but its own result comes second.
    setImmediate(resolve);
  };
  const { chat, isTold } = await playRound({
    a: [appendAfter(() => hasPaid), { readOnly: true }],
    b: [appendAfter(({ turn }) => turn.effect("pay", {}, pay)), { effect: false }],
    c: [() => "ok", { needsApproval: true }],
  });
  await chat.answer("yes");
  expect([chat.facts["log"], isTold()]).toEqual(["a", true]);
});

test.each([0, 20])("a call that ends %i ms after one in doubt is not made again", async (ms) => {
  const meet = createBarrier(2);
  let mails = 0;
  const loseAnswer: Run = async () => {
    await meet();
    throw new DOMException("too slow", "TimeoutError");
  };
  const sendMail: Run = async () => {
    await meet();
    await pause(ms);
    mails++;
  };
  const { chat } = await playRound({ pay: [loseAnswer, { onDoubt: "ask" }], mail: [sendMail] });
  expect([(await chat.answer("paid")).status, mails]).toEqual(["completed", 1]);
});
