/**
 * A message is checked before it enters the conversation, steers or interrupts. The model is
 * scripted.
 */
import { readFileSync } from "node:fs";
import type { Recording } from "@triad/protocol";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type MessageGuardrail,
  type TeamDefinition,
  type TeamOptions,
  type Turn,
} from "../../src/index.ts";
import { replayTask, type TestConversation, testConversation } from "../../src/testing.ts";
import { clusterOf, EXACT, recorded } from "../support/replays.ts";
import { airline, call, lines } from "./airline.ts";

const NO = "I only help with trips.";
const noPoems: MessageGuardrail = ({ input }) => (input.includes("poem") ? NO : undefined);
const read = (chat: TestConversation): string => chat.modelRequests.flatMap(lines).join("\n");
const taskOf = (chat: TestConversation, id: string) => clusterOf(chat).leader.task(id);

/** Code waits at the gate until the test opens it. */
function gate(): { readonly reached: Promise<void>; pass(): Promise<void>; open(): void } {
  const [reached, opened] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const pass = (): Promise<void> => {
    reached.resolve();
    return opened.promise;
  };
  return { reached: reached.promise, pass, open: opened.resolve };
}

const byHand = (step: (turn: Turn) => unknown, more: Partial<TeamOptions>): TeamDefinition => {
  const finish = async (turn: Turn) => turn.finish({ output: JSON.stringify(await step(turn)) });
  return defineTeam({
    name: "t",
    agents: [defineAgent({ name: "a", prompt: { template: "{{input:text}}" }, step: finish })],
    ...more,
  });
};

describe("a message that has not passed", () => {
  test.each(["cancelled", "interrupted"])(
    "reaches no model if its task is %s during the check",
    async (how) => {
      const check = gate();
      const slow: MessageGuardrail = ({ input }) =>
        input.includes("poem") ? check.pass().then(() => undefined) : undefined;
      const chat = testConversation(airline({ guardrails: [slow] }).team, { model: ["Hello."] });
      const first = chat.say("Write a poem.");
      await check.reached;
      if (how === "cancelled") await chat.cancel();
      expect(
        (await chat.say("Do that.", how === "interrupted" ? { whenBusy: "interrupt" } : {})).output,
      ).toBe("Hello.");
      expect((await first).status).toBe("cancelled");
      expect(JSON.stringify([chat.transcript, chat.modelRequests])).not.toContain("poem");
    },
  );

  test("stays outside if a guardrail throws, and is checked again by a retry", async () => {
    let isDown = true;
    const shaky: MessageGuardrail = ({ input }) =>
      isDown && input === "First." ? JSON.parse("") : undefined;
    const chat = testConversation(airline({ guardrails: [shaky] }).team, {
      model: ["Two.", "One."],
    });
    expect((await chat.say("First.")).status).toBe("failed");
    await chat.say("Second.");
    expect((await chat.retry()).status).toBe("failed");
    expect(read(chat)).toBe("user: Second.");
    isDown = false;
    expect(await chat.retry()).toMatchObject({ status: "completed", output: "One." });
    expect(lines(chat.modelRequests.at(-1))).toEqual([
      "user: Second.",
      "assistant: Two.",
      "user: First.",
    ]);
  });

  test("leaves no event, no fact, no file and nothing in the user's memory", async () => {
    const seen = async (turn: Turn) => [
      turn.transcript.map(({ text }) => text),
      turn.facts,
      turn.files,
      await turn.recall("poem", { of: "user" }),
    ];
    const chat = testConversation(byHand(seen, { guardrails: [noPoems], memory: true }), {
      user: "ada",
    });
    const refused = await chat.say("A poem!", {
      facts: { mood: "poem", "user:likes": "poem" },
      files: { "poem.txt": "Roses" },
    });
    expect([refused.refusal, refused.output, chat.transcript, chat.facts]).toEqual([
      "input",
      NO,
      [],
      {},
    ]);
    expect(JSON.parse((await chat.say("Hi")).output)).toEqual([["Hi"], {}, [], []]);
  });

  test("is not overtaken by a later one", async () => {
    const check = gate();
    const slow: MessageGuardrail = ({ input }) =>
      input === "One." ? check.pass().then(() => undefined) : undefined;
    const chat = testConversation(byHand(({ input }) => input, { guardrails: [slow] }));
    const replies = [chat.say("One."), chat.say("Two.", { whenBusy: "steer" })];
    await check.reached;
    await clusterOf(chat).quiet(() => taskOf(chat, "task-2").check?.state === "passed");
    check.open();
    await Promise.all(replies);
    expect(chat.transcript.flatMap(({ type, text }) => (type === "opened" ? [text] : []))).toEqual([
      "One.",
      "Two.",
    ]);
  });
});

describe("work that is under way", () => {
  /** One place is enough for the round and for the check beside it. */
  async function booking(whenBusy: "steer" | "interrupt", message: string) {
    const [hold, world] = [gate(), [] as string[]];
    const tool = (name: string, wait: () => unknown) =>
      defineTool({
        description: name,
        inputSchema: z.object({}),
        execute: async () => [world.push(name), await wait()].length,
        undo: () => void world.push(`undo ${name}`),
      });
    const tools = { hold: tool("hold", hold.pass), pay: tool("pay", () => undefined) };
    const agents = [defineAgent({ name: "clerk", instructions: "Book.", tools, concurrency: 1 })];
    const chat = testConversation(
      defineTeam({ name: "desk", model: "openai:any", guardrails: [noPoems], agents }),
      {
        model: (request) =>
          JSON.stringify(request).includes("3B")
            ? "3B it is."
            : ([call("hold"), call("pay")][world.length] ?? "Booked."),
      },
    );
    const first = chat.say("Book 3A.");
    await hold.reached;
    const second = chat.say(message, { whenBusy });
    await clusterOf(chat).quiet(() => taskOf(chat, "task-2").step === null);
    hold.open();
    // An undo first repeats the call that was cut off, with the same key.
    return { first: await first, second: await second, world: [...new Set(world)] };
  }

  test.each(["steer", "interrupt"] as const)(
    "goes on after a refused message that wants to %s it",
    async (whenBusy) => {
      const { first, second, world } = await booking(whenBusy, "A poem!");
      expect([first.output, second.refusal, world]).toEqual(["Booked.", "input", ["hold", "pay"]]);
    },
  );

  test.each([
    ["steer", ["hold"]],
    ["interrupt", ["hold", "undo hold"]],
  ] as const)(
    "ends after a message that has passed, and wants to %s it",
    async (whenBusy, done) => {
      const { first, second, world } = await booking(whenBusy, "Take 3B.");
      expect([first.error?.code, second.output, world]).toEqual([
        "TRIAD_INTERRUPTED",
        "3B it is.",
        done,
      ]);
    },
  );

  test("still waits for its approval after a refused interruption, but not after one that has passed", async () => {
    const chat = testConversation(airline({ guardrails: [noPoems], entry: "seats" }).team, {
      model: [call("pay"), "Stopped."],
    });
    const { task } = await chat.say("Pay.");
    const before = chat.transcript;
    await chat.say("A poem!", { whenBusy: "interrupt" });
    expect([taskOf(chat, task).status, chat.transcript]).toEqual(["waiting", before]);
    expect((await chat.say("Stop.", { whenBusy: "interrupt" })).output).toBe("Stopped.");
    expect(taskOf(chat, task).status).toBe("cancelled");
  });
});

describe("a guardrail", () => {
  test("sees the conversation as it would be with the message, and runs once", async () => {
    const seen: unknown[] = [];
    const look: MessageGuardrail = async (turn) => {
      const files = await Promise.all(
        turn.files.map(async (file) => new Response(await turn.read(file)).text()),
      );
      seen.push([turn.step, turn.transcript.map(({ text }) => text), turn.facts, files]);
      return undefined;
    };
    const chat = testConversation(byHand(({ step }) => step, { guardrails: [look] }));
    await Promise.all([
      chat.say("One.", { facts: { a: 1, b: 1 } }),
      chat.say("Two.", { facts: { b: null, c: 2 }, files: { "n.txt": "Note" } }),
    ]);
    expect(seen).toEqual([
      [1, ["One."], { a: 1, b: 1 }, []],
      [1, ["One.", "1", "completed", "Two."], { a: 1, c: 2 }, ["Note"]],
    ]);
  });

  test("may ask a person, and later messages go on meanwhile", async () => {
    const asks: MessageGuardrail = async (turn) =>
      turn.input === "Odd." && (await turn.ask("Allow it?")) !== "yes" ? NO : undefined;
    const chat = testConversation(byHand(({ input }) => input, { guardrails: [asks] }));
    expect((await chat.say("Odd.")).question).toBe("Allow it?");
    expect((await chat.say("Plain.")).output).toBe('"Plain."');
    expect((await chat.answer("yes")).output).toBe('"Odd."');
  });

  test("has its calls undone if the task fails, and is not asked again by the retry", async () => {
    const world: string[] = [];
    const quota: MessageGuardrail = (turn) =>
      turn.effect("take", {}, () => void world.push("taken"), {
        undo: () => void world.push("given back"),
      });
    const chat = testConversation(
      byHand(() => world.length > 1 || JSON.parse(""), { guardrails: [quota] }),
    );
    expect([(await chat.say("Hi")).status, world]).toEqual(["failed", ["taken", "given back"]]);
    expect([(await chat.retry()).status, world.length]).toEqual(["completed", 2]);
  });

  test("runs once for an ensemble", async () => {
    let checks = 0;
    const agents = ["a", "b"].map((name) => defineAgent({ name, instructions: "Vote." }));
    const team = defineTeam({
      name: "t",
      model: "openai:any",
      agents,
      guardrails: [() => void checks++],
    });
    const strategy = { kind: "ensemble", agents: 2, aggregate: "majority" } as const;
    expect([
      (await testConversation(team, { model: () => "Yes." }).say("Well?", { strategy })).output,
      checks,
    ]).toEqual(["Yes.", 1]);
  });
});

test("a refused message of a client's history is dropped with its answer and its file, and the chat goes on", async () => {
  const chat = testConversation(
    byHand(
      (turn) => [turn.transcript.map(({ text }) => text), turn.files.map(({ name }) => name)],
      { guardrails: [noPoems] },
    ),
  );
  const cluster = clusterOf(chat);
  const add = (name: string) =>
    cluster.leader.files.add({ space: "", name, bytes: [Buffer.from(name)] });
  const observations = ["Hi", "Hello", "A poem!", NO].map((text, n) => ({
    by: n % 2 === 0 ? "user" : "assistant",
    text,
  }));
  const history = [0, 1].map((n) => ({ observation: 2 * n, files: [n] }));
  const files = [await add("hi.txt"), await add("roses.txt"), await add("now.txt")];
  cluster.leader.submit("t", {
    conversation: "c",
    input: "Do that.",
    observations,
    history,
    files,
  });
  await cluster.quiet();
  expect(JSON.parse(String(taskOf(chat, "t").output))).toEqual([
    ["Hi", "Hello", "Do that."],
    ["hi.txt", "now.txt"],
  ]);
});

describe("a replay", () => {
  const asks: MessageGuardrail = async (turn) =>
    (await turn.generate({ prompt: `Off topic? ${turn.input}` })).text === "yes"
      ? "No."
      : undefined;
  const agents = [defineAgent({ name: "clerk", instructions: "Help." })];
  const team = defineTeam({ name: "desk", model: "openai:any", guardrails: [asks], agents });
  const replayed = (pasts: readonly Recording[]) =>
    Promise.all(pasts.map((past) => replayTask(team, past)));

  test("finds the calls of the check, and has the history that a refused message had", async () => {
    const chat = testConversation(team, { model: ["yes", "no", "Hello."] });
    const tasks = [await chat.say("A poem."), await chat.say("Hi.")];
    const pasts = await Promise.all(tasks.map(({ task }) => recorded(chat, task)));
    expect(pasts.map(({ history, calls }) => [history, calls.map(({ step }) => step)])).toEqual([
      [[], [0]],
      [[], [0, 1]],
    ]);
    expect(await replayed(pasts)).toMatchObject([EXACT, EXACT]);
  });

  test("finds the calls that c4d135e1 has recorded in the first step", async () => {
    const pasts = JSON.parse(
      readFileSync(
        new URL("../fixtures/guarded-recordings-c4d135e1.json", import.meta.url),
        "utf8",
      ),
    );
    expect(await replayed(pasts)).toMatchObject([EXACT, EXACT]);
  });
});
