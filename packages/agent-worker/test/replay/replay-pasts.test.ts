/**
 * Replays of tasks whose past was not plain: a crash, the routing agent, other servers, another
 * day.
 */
import type { Recording } from "@triad/protocol";
import { afterEach, describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { LAZY_SDK } from "../../src/adapters/lazy-sdk.ts";
import {
  type AnyTool,
  defineAgent,
  defineTeam,
  defineTool,
  type TeamDefinition,
  type Turn,
} from "../../src/index.ts";
import type { RemoteTask } from "../../src/ports.ts";
import { replayTask, type TestConversation, testConversation } from "../../src/testing.ts";
import { call, clusterOf, EXACT, MODEL, recorded } from "../support/replays.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

const inputSchema = z.object({});
const desk = (fields: object): TeamDefinition =>
  defineTeam({
    name: "desk",
    model: MODEL,
    agents: [defineAgent({ name: "clerk", instructions: "Help.", ...fields })],
  });
const stepTeam = (step: (turn: Turn) => unknown): TeamDefinition =>
  defineTeam({
    name: "steps",
    model: MODEL,
    agents: [
      defineAgent({
        name: "a",
        prompt: { template: "x" },
        step: async (turn) => turn.finish({ output: String(await step(turn)) }),
      }),
    ],
  });

it("a typed input keeps its defaults, and gets the new transforms", async () => {
  const createTeam = (factor: number): TeamDefinition => {
    const job = defineAgent({
      name: "job",
      input: z.object({
        seat: z.number().default(() => process.hrtime()[1]),
        euros: z.number().transform((euros) => euros * factor),
      }),
      async step(turn, order) {
        await turn.effect("pay", order, () => "paid");
        return turn.finish({ output: order });
      },
    });
    return defineTeam({ name: "jobs", agents: [job] });
  };
  const chat = testConversation(createTeam(1));
  await chat.say({ euros: 5 });
  const past = await recorded(chat);
  expect(await replayTask(createTeam(1), past)).toMatchObject(EXACT);
  expect(await replayTask(createTeam(100), past)).toMatchObject({ verdict: "other actions" });
});

describe("a worker that has crashed", () => {
  let chat: TestConversation;
  /** The first call ends its worker. */
  const crashing = (): (() => unknown) => {
    let calls = 0;
    return () => (calls++ > 0 ? "paid" : new Promise(() => clusterOf(chat).lose()));
  };

  it.each(["sameKey", "repeat", "ask"] as const)(
    "within a tool with onDoubt %s",
    async (onDoubt) => {
      const team = desk({
        tools: {
          pay: defineTool({ description: "Pays.", inputSchema, onDoubt, execute: crashing() }),
        },
      });
      chat = testConversation(team, { model: [call("pay"), "Paid."] });
      if ((await chat.say("Pay.")).status === "waiting") await chat.answer("paid");
      expect(await replayTask(team, await recorded(chat))).toMatchObject({
        ...EXACT,
        now: { output: "Paid.", actions: [{ name: "pay" }] },
      });
    },
  );

  it("within a step that has read the time and asked a model", async () => {
    const pay = crashing();
    const team = stepTeam(async (turn) => [
      turn.now(),
      turn.uuid(),
      (await turn.generate()).text,
      await turn.effect("pay", {}, pay),
    ]);
    chat = testConversation(team, { model: ["Yes."] });
    expect(await chat.say("Pay.")).toMatchObject({ status: "completed" });
    expect(await replayTask(team, await recorded(chat))).toMatchObject(EXACT);
  });

  it("within a called agent", async () => {
    const agents = [
      defineAgent({ name: "clerk", instructions: "Help.", calls: ["cashier"] }),
      defineAgent({
        name: "cashier",
        instructions: "Pay.",
        tools: { pay: defineTool({ description: "Pays.", inputSchema, execute: crashing() }) },
      }),
    ];
    const team = defineTeam({ name: "desk", model: MODEL, entry: "clerk", agents });
    chat = testConversation(team, {
      model: [call("ask_cashier", { input: "Pay." }), call("pay"), "Done.", "Paid."],
    });
    expect(await chat.say("Pay.")).toMatchObject({ output: "Paid." });
    expect(await replayTask(team, await recorded(chat))).toMatchObject(EXACT);
  });
});

describe("the routing agent", () => {
  const routed = (more: object): TeamDefinition =>
    defineTeam({
      name: "desk",
      model: MODEL,
      ...more,
      agents: [
        defineAgent({ name: "refunds", instructions: "Refund.", examples: ["Refund my order"] }),
        defineAgent({ name: "orders", instructions: "Find.", examples: ["Where is my order"] }),
      ],
    });

  it.each<[string, object, string[]]>([
    [
      "its model",
      { routing: { model: MODEL, modelBelow: 1 } },
      ["refunds", "One.", "refunds", "Two."],
    ],
    ["the user", { routing: { minConfidence: 1 } }, ["One.", "Two."]],
    [
      "an embedding model",
      { embedding: { model: "openai:vectors", compares: true } },
      ["One.", "Two."],
    ],
  ])("has asked %s", async (_whom, more, model) => {
    const team = routed(more);
    const chat = testConversation(team, { model });
    const first = await chat.say("About my order");
    if (first.status === "waiting") await chat.say("refunds");
    const second = await chat.say("And the other order?");
    expect(second).toMatchObject({ output: "Two." });
    expect((await recorded(chat)).steps[0]).toMatchObject({ agent: "triad-router" });
    for (const { task } of [first, second])
      expect(await replayTask(team, await recorded(chat, task))).toMatchObject(EXACT);
  });
});

describe("the last agent has its bonus in a replay only if it had it then", () => {
  const team = defineTeam({
    name: "shop",
    model: MODEL,
    agents: [
      defineAgent({ name: "billing", description: "Handles refunds.", instructions: "Refund." }),
      defineAgent({ name: "shipping", description: "Tracks parcels.", instructions: "Track." }),
    ],
  });

  it.each([
    ["Hello", "I want my money back.", undefined],
    ["Hello", "My package is late.", undefined],
    ["Please refund my order.", "4711", "billing"],
    ["Please track my parcel.", "4711", "shipping"],
  ])("%s, and then %s", async (first, second, lastAgent) => {
    const chat = testConversation(team, { model: ["One.", "Two."] });
    await chat.say(first);
    const recording = await recorded(chat, (await chat.say(second)).task);
    expect(recording.lastAgent).toBe(lastAgent);
    expect(await replayTask(team, recording)).toMatchObject(EXACT);
  });
});

describe("tools of an MCP server", () => {
  const team = (instructions: string) =>
    desk({ instructions, tools: (turn: Turn) => turn.mcp("some-server") });
  const listed = ["find", "list", "pay"].map((name) => ({
    name,
    inputSchema: { type: "object" },
    annotations: { readOnlyHint: name !== "pay" },
  }));
  const said = (text: string) => () => ({ content: [{ type: "text", text }] });
  const effects = {
    mcp: () => listed,
    "tool:find": said("found"),
    "tool:list": said("all"),
    "tool:pay": said("paid"),
  };

  it("are answered from the record, and those that only read are no actions", async () => {
    const chat = testConversation(team("Help."), {
      effects,
      model: [call("find"), call("pay"), "Paid."],
    });
    expect(await chat.say("Pay.")).toMatchObject({ output: "Paid." });
    const past = await recorded(chat);
    expect(await replayTask(team("Help."), past)).toMatchObject(EXACT);
    const withoutRead = await replayTask(team("Be quick."), past, {
      model: [call("pay"), "Paid."],
    });
    expect(withoutRead).toMatchObject({ verdict: "same", before: { actions: [{ name: "pay" }] } });
  });

  it("share their reads within the conversation", async () => {
    const chat = testConversation(team("Help."), {
      effects,
      model: [call("find"), call("list"), "Here.", "Yes."],
    });
    await chat.say("Where?");
    const past = await recorded(chat, (await chat.say("Sure?")).task);
    expect(await replayTask(team("Check."), past, { model: [call("find"), "Yes."] })).toMatchObject(
      { verdict: "same" },
    );
  });
});

it("repeats the call of an agent elsewhere with its question, and counts only the messages as actions", async () => {
  const task = (state: string, text: string): RemoteTask => ({
    id: "r",
    context: "c",
    state,
    mark: state,
    text,
  });
  let now = task("input-required", "Which size?");
  const send = async (_id: string, _text: string, to?: RemoteTask): Promise<RemoteTask> => {
    if (to !== undefined) now = task("completed", "Ordered.");
    return task("working", "");
  };
  const link = vi
    .spyOn(LAZY_SDK, "a2a")
    .mockResolvedValue({ send, get: async () => now, cancel: async () => undefined });
  const team = stepTeam(
    async (turn) => (await turn.call("http://127.0.0.1:17399/a2a", { input: "A shirt." })).output,
  );
  const chat = testConversation(team);
  await chat.say("A shirt.");
  expect(await chat.answer("large")).toMatchObject({ output: "Ordered." });
  link.mockClear();
  const replayed = await replayTask(team, await recorded(chat));
  expect(replayed).toMatchObject(EXACT);
  expect(replayed.now.actions.map(({ name }) => name)).toEqual(["a2a.send", "ask", "a2a.answer"]);
  expect(link).not.toHaveBeenCalled();
});

describe("a customer who writes again", () => {
  it.each(["queue", "steer", "interrupt"] as const)("with whenBusy %s", async (whenBusy) => {
    const [begun, held] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
    const execute = (): Promise<string> => {
      begun.resolve();
      return held.promise;
    };
    const team = desk({
      tools: { pay: defineTool({ description: "Pays.", inputSchema, execute }) as AnyTool },
    });
    const chat = testConversation(team, { model: [call("pay"), "One.", "Two."] });
    const first = chat.say("Pay.");
    await begun.promise;
    const second = chat.say("And thanks.", { whenBusy });
    await vi.waitFor(() => clusterOf(chat).leader.task("task-2"), { timeout: 30_000 });
    held.resolve("paid");
    const replies = (await Promise.all([first, second])).filter(
      ({ status }) => status === "completed",
    );
    expect(replies.length).toBe(whenBusy === "queue" ? 2 : 1);
    for (const { task } of replies)
      expect(await replayTask(team, await recorded(chat, task))).toMatchObject(EXACT);
  });
});

describe("a task of another day", () => {
  const DAY = "2020-03-04";
  async function pastOf(team: TeamDefinition, model: (string | ReturnType<typeof call>)[]) {
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(`${DAY}T12:00:00Z`) });
    const chat = testConversation(team, { model });
    await chat.say("Book it for tomorrow.");
    vi.useRealTimers();
    return recorded(chat);
  }
  const today = (): string => new Date().toISOString().slice(0, 10);

  it("has its own date in the instructions, and a model that is really asked runs in the present", async () => {
    const team = (more: string) => desk({ instructions: () => `Today is ${today()}.${more}` });
    const past = await pastOf(team(""), ["Booked."]);
    expect(await replayTask(team(""), past)).toMatchObject(EXACT);
    const { now } = await replayTask(team(" Be brief."), past, {
      model: ({ system }) => `${system} ${today() === DAY}`,
    });
    expect(now.output).toBe(`Today is ${DAY}. Be brief. false`);
  });

  it("has its own date in a step, also after a sleep", async () => {
    const team = stepTeam(async (turn) => {
      const days = [
        today(),
        new Intl.DateTimeFormat("sv-SE", { timeZone: "UTC" }).format(
          vi.isFakeTimers() ? new Date() : undefined,
        ),
      ];
      await turn.effect("book", { days }, () => 1);
      await turn.sleep("1h");
      return [days, new Date(0).getTime(), vi.isFakeTimers() || new Date().constructor === Date];
    });
    expect(await replayTask(team, await pastOf(team, []))).toMatchObject({
      ...EXACT,
      now: { output: `${DAY},${DAY},0,true` },
    });
  });
});

describe("a chat whose summary leaves out a payment", () => {
  const NOTE = "pay (done)";
  const tools = { pay: defineTool({ description: "Pays.", inputSchema, execute: () => "paid" }) };
  const fields = { tools, contextTokens: 1_000 };

  async function recordChat(): Promise<readonly Recording[]> {
    let requests = 0;
    const chat = testConversation(desk(fields), {
      model: () => (requests++ === 0 ? call("pay") : "Fine."),
    });
    const recordings: Recording[] = [];
    for (let n = 0; n < 10; n++) {
      const { task } = await chat.say(`Message ${n}. ${"And so on. ".repeat(40)}`);
      recordings.push(await recorded(chat, task));
    }
    expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain(NOTE);
    return recordings;
  }

  it("is replayed without a model", async () => {
    for (const past of await recordChat())
      expect(await replayTask(desk(fields), past, { model: [] })).toMatchObject(EXACT);
  });

  it("tells the model of that payment under new instructions", async () => {
    const past = (await recordChat()).at(-1) ?? {};
    let sent = "";
    const replayed = await replayTask(desk({ ...fields, instructions: "Be brief." }), past, {
      model({ messages }) {
        sent = JSON.stringify(messages);
        return "Yes.";
      },
    });
    expect(replayed.verdict).toBe("other words");
    expect(sent).toContain(NOTE);
  });
});

describe("a payment that got no answer", () => {
  const loseAnswer = (): never => {
    throw new TypeError("fetch failed", { cause: new Error("other side closed") });
  };

  it("is still in doubt for the caller of its subagent", async () => {
    const pay = defineTool({ description: "Pays.", inputSchema, execute: loseAnswer });
    const agents = [
      defineAgent({ name: "lead", instructions: "Help.", calls: ["cashier"] }),
      defineAgent({ name: "cashier", instructions: "Pay.", tools: { pay } }),
    ];
    const team = defineTeam({ name: "desk", model: MODEL, entry: "lead", agents });
    const chat = testConversation(team, {
      model: [call("ask_cashier", { input: "Pay." }), call("pay"), "Unsure.", "Done."],
    });
    await chat.say("Pay.");
    expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain("pay (outcome unknown");
    expect(await replayTask(team, await recorded(chat), { model: [] })).toMatchObject(EXACT);
  });

  it("needs nobody for its undo", async () => {
    const pay = defineTool({
      description: "Pays.",
      inputSchema,
      onError: "fail",
      execute: loseAnswer,
      undo: () => undefined,
    });
    const team = desk({ tools: { pay }, retry: { attempts: 1 } });
    const chat = testConversation(team, { model: [call("pay")] });
    await chat.say("Pay.");
    expect((await chat.answer(null)).status).toBe("failed");
    expect((await replayTask(team, await recorded(chat), { model: [] })).verdict).toBe("same");
  });

  it("needs no second approval if its next try has succeeded", async () => {
    let tries = 0;
    const pay = defineTool({
      description: "Pays.",
      inputSchema,
      needsApproval: true,
      onError: "fail",
      execute: () => (tries++ === 0 ? loseAnswer() : "paid"),
    });
    const team = desk({ tools: { pay } });
    const chat = testConversation(team, { model: [call("pay"), "Done."] });
    await chat.say("Pay.");
    expect((await chat.answer("yes")).status).toBe("waiting");
    expect((await chat.answer("yes")).output).toBe("Done.");
    expect(await replayTask(team, await recorded(chat), { model: [] })).toMatchObject(EXACT);
  });
});

it("a subagent that remembers an earlier call still passes the user's messages on", async () => {
  const agents = [
    defineAgent({ name: "lead", instructions: "Help.", calls: ["clerk"] }),
    defineAgent({ name: "clerk", instructions: "Check.", calls: ["runner"] }),
    defineAgent({ name: "runner", instructions: "Fetch." }),
  ];
  const team = defineTeam({ name: "desk", model: MODEL, entry: "lead", agents });
  const ask = (agent: string) => call(`ask_${agent}`, { input: "Go." });
  const chat = testConversation(team, {
    model: [ask("clerk"), "One.", "Done.", ask("clerk"), ask("runner"), "Here.", "Two.", "Done."],
  });
  await chat.say("First.");
  const { task } = await chat.say("Second.");
  expect(await replayTask(team, await recorded(chat, task), { model: [] })).toMatchObject(EXACT);
});
