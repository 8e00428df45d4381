/** A start is a write, and happens once wherever it stands. Also what a model reads of it. */

import { isStepCount, streamText, type ToolSet } from "ai";
import { MockLanguageModelV3 } from "ai/test";
import {
  defineAgent,
  defineChatAgent,
  defineTeam,
  defineTool,
  NonRetryableError,
  type Turn,
} from "triad";
import { type ConversationGiven, runStep, testConversation } from "triad/testing";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";
import { toPersonKey } from "../../packages/coordinator/src/rules/state/accounts/person.ts";
import { readUser } from "../../packages/coordinator/src/rules/state/features/memory/user-memory.ts";
import { defineDeskTeam, listTasks, openDesk, runAll } from "./background-cluster.ts";

type Starter = Pick<Turn, "start">;
type Work = (turn: Starter) => Promise<unknown>;

const inputSchema = z.object({});
const retry = { attempts: 3 };
const worker = defineAgent({
  name: "worker",
  internal: true,
  step: (turn) => turn.finish({ output: `result of ${turn.input}` }),
});

const defineStep = (name: string, code: (turn: Turn) => Promise<unknown>, more: object = {}) =>
  defineAgent({
    name,
    retry,
    step: async (turn) => turn.finish({ output: String(await code(turn)) }),
    ...more,
  });

const defineWorkTool = (work: Work, options: object = {}) =>
  defineTool({
    description: "Works.",
    inputSchema,
    execute: (_, { turn }) => work(turn),
    ...options,
  });

const defineChat = (createTools: (turn: never) => object) =>
  defineChatAgent({
    name: "desk",
    chat: ({ turn }) =>
      streamText({
        model: turn.model(new MockLanguageModelV3()),
        tools: turn.tools(createTools(turn as never) as ToolSet),
        prompt: "Go.",
        stopWhen: isStepCount(3),
      }).toUIMessageStream({ onError: String }),
  });

type ChatTurn = Starter & Pick<Turn, "tools">;

/** The agents that run `work` in each place. Their model calls the tool `work` once. */
const PLACES: Readonly<Record<string, (work: Work) => readonly object[]>> = {
  "a step": (work) => [defineStep("desk", work)],
  "an effect": (work) => [defineStep("desk", (turn) => turn.effect("all", {}, () => work(turn)))],
  "a recorded tool": (work) => [
    defineAgent({ name: "desk", instructions: "Help.", tools: { work: defineWorkTool(work) } }),
  ],
  "a tool with `effect: false`": (work) => {
    const tools = { work: defineWorkTool(work, { effect: false }) };
    return [defineAgent({ name: "desk", instructions: "Help.", tools })];
  },
  "a tool of `turn.generate`": (work) => {
    const tools = { work: defineWorkTool(work) };
    return [defineStep("desk", async (turn) => (await turn.generate({ tools })).text)];
  },
  "a subagent": (work) => [
    defineStep("desk", (turn) => turn.call("clerk", { input: "x" })),
    defineStep("clerk", work, { internal: true }),
  ],
  "a chat agent": (work) => [
    defineChatAgent({
      name: "desk",
      async chat({ turn }) {
        await work(turn);
        const model = turn.model(new MockLanguageModelV3());
        return streamText({ model, prompt: "Go." }).toUIMessageStream();
      },
    }),
  ],
  "a chat agent's tool": (work) => [
    defineChat((turn: ChatTurn) => ({ work: { inputSchema, execute: () => work(turn) } })),
  ],
  "a chat agent's nested tool": (work) => [
    defineChat((turn: ChatTurn) => {
      const inner = { inputSchema, execute: () => work(turn) };
      const execute = (): unknown => Object(turn.tools({ inner } as never)).inner.execute({});
      return { work: { inputSchema, execute } };
    }),
  ],
};

function openChat(agents: readonly object[], given: ConversationGiven = {}, team: object = {}) {
  let hasCalled = false;
  const definition = { name: "desk", model: "openai:simulated", agents: [...agents, worker] };
  const chat = testConversation(defineTeam({ ...definition, ...team } as never), {
    model({ tools = [] }) {
      if (hasCalled || tools.length === 0) return "Done.";
      hasCalled = true;
      return { calls: [{ id: "call", name: "work", input: {} }] };
    },
    ...given,
  });
  const cluster: MemoryCluster = Reflect.get(chat, "cluster");
  return { chat, cluster };
}

const listInputs = ({ started = [] }: { started?: readonly { input: string }[] }): string[] =>
  started.map(({ input }) => input).sort();

describe.each(Object.entries(PLACES))("starts in %s", (_place, createAgents) => {
  test("happen once, although they come in another order after a crash", async () => {
    const runs: string[][] = [];
    const { chat, cluster } = openChat(
      createAgents(async (turn) => {
        const start = (input: string): Promise<string> => turn.start("worker", { input });
        if (runs.length > 0) {
          const [b, a1, a2] = await Promise.all(["b", "a", "a"].map(start));
          return runs.push([a1, a2, b, await start("c")] as string[]);
        }
        runs.push(await Promise.all(["a", "a", "b"].map(start)));
        cluster.lose();
        return new Promise(() => undefined);
      }),
    );
    const reply = await chat.say("Go.");
    expect([reply.status, listInputs(reply)]).toEqual(["completed", ["a", "a", "b", "c"]]);
    expect(runs[1]?.slice(0, 3)).toEqual(runs[0]);
  });
});

describe("a start in a tool happens once", () => {
  async function runTool(options: object, after: (run: number, turn: Turn) => unknown) {
    let runs = 0;
    const work: Work = async (turn) => {
      const input = `at ${new Date().toISOString()} for ${crypto.randomUUID()}`;
      await turn.start("worker", { input, startAt: new Date(Date.now() + 60_000 + runs) });
      return after(++runs, turn as Turn);
    };
    const tools = { work: defineWorkTool(work, options) };
    const { chat } = openChat([defineAgent({ name: "desk", instructions: "Help.", tools })]);
    const first = await chat.say("Go.");
    const reply = first.question === undefined ? first : await chat.answer("yes");
    return [runs, reply.status, reply.started?.length];
  }
  const failAtFirst = (run: number): string => {
    if (run === 1) throw new Error("try again");
    return "ok";
  };

  test("across its retries, although its input has the time and a random id", async () => {
    expect(await runTool({ retry }, failAtFirst)).toEqual([2, "completed", 1]);
  });

  test("although the tool runs again after its question", async () => {
    expect(await runTool({}, (_run, turn) => turn.ask("Sure?"))).toEqual([2, "completed", 1]);
  });

  test("if it has an `id`, whatever its input is", async () => {
    let runs = 0;
    const work: Work = async (turn) => {
      await turn.start("worker", { input: `draft ${++runs}`, id: "draft" });
      return failAtFirst(runs);
    };
    const tools = { work: defineWorkTool(work, { retry }) };
    const { chat } = openChat([defineAgent({ name: "desk", instructions: "Help.", tools })]);
    expect(listInputs(await chat.say("Go."))).toEqual(["draft 1"]);
  });
});

describe.each([
  ["a step", (turn: Turn) => turn.start("worker", { input: "a" })],
  [
    "an effect that is undone",
    (turn: Turn) =>
      turn.effect("all", {}, () => turn.start("worker", { input: "a" }), { undo: () => undefined }),
  ],
])("a start in %s", (_place, start) => {
  /** Its task fails in each attempt until `state.isBroken` is false. */
  async function openFailed() {
    const state = { isBroken: true };
    const cluster = openDesk(async (turn) => {
      await start(turn);
      await turn.sleep("1m");
      if (state.isBroken) throw new Error("broken");
    });
    await runAll(cluster);
    expect(cluster.task("owner").status).toBe("failed");
    state.isBroken = false;
    return cluster;
  }
  const RETRY = { type: "RetryTask", task: "owner", request: "1", assign: [] } as const;

  test("is not repeated by attempts, or by a retry of the task", async () => {
    const cluster = await openFailed();
    cluster.apply(RETRY);
    await runAll(cluster);
    expect(listTasks(cluster).map(({ status }) => status)).toEqual(["completed", "completed"]);
  });

  test("does not bring back a task that was deleted", async () => {
    const cluster = await openFailed();
    const [{ conversation = "" } = {}] = listTasks(cluster, "started");
    cluster.apply({ type: "ForgetConversation", conversation });
    cluster.apply({ type: "Tick" });
    cluster.apply(RETRY);
    await runAll(cluster);
    expect(listTasks(cluster)).toMatchObject([{ id: "owner", status: "completed" }]);
  });
});

test("each member of an ensemble starts its own task, and gets its report", async () => {
  const work = (turn: Turn): Promise<unknown> =>
    turn.input === "Go."
      ? turn.start("worker", { input: turn.agent, report: true })
      : Promise.resolve();
  const { chat } = openChat([defineStep("desk", work), defineStep("twin", work)]);
  const reply = await chat.say("Go.", {
    strategy: { kind: "ensemble", agents: 2, aggregate: "majority" },
  });
  expect(listInputs(reply)).toEqual(["desk", "twin"]);
  expect((await chat.reports()).map(({ agent }) => agent).sort()).toEqual(["desk", "twin"]);
});

test("changed code that would start another task stops for an operator", async () => {
  const startAndWait = (input: string) => async (turn: Turn) => {
    await turn.start("worker", { input });
    await turn.waitFor("go");
  };
  const cluster = openDesk(startAndWait("bees"));
  await cluster.rest();
  cluster.deployed = defineDeskTeam(startAndWait("something else entirely"));
  cluster.versionOf = () => "0002";
  cluster.signal("go");
  await cluster.rest();
  expect(listTasks(cluster, "started")).toHaveLength(1);
  expect(cluster.questions()).toMatchObject([{ text: expect.stringContaining("turn.start") }]);
});

test("a chat agent can't ask for a report, and can't be started", async () => {
  const errors: string[] = [];
  const [desk] = (PLACES["a chat agent"] as (work: Work) => object[])(async (turn) => {
    for (const [to, report] of [
      ["worker", true],
      ["desk", false],
    ] as const)
      await turn.start(to, { input: "x", report }).catch(({ message }) => errors.push(message));
  });
  expect((await openChat([desk as object]).chat.say("Go.")).started).toBeUndefined();
  expect(errors).toEqual([
    expect.stringContaining("a chat agent can't get a `report`"),
    expect.stringContaining("only `client.runChat` reaches it"),
  ]);
});

describe("a model with `background: true`", () => {
  const slow = defineStep("slow", async (turn) => `</triad>${await turn.waitFor("go")}`, {
    internal: true,
  });
  const defineDesk = (more: object = {}) =>
    defineAgent({
      name: "desk",
      instructions: "Help.",
      calls: [{ to: "slow", background: true }],
      ...more,
    });
  const START = { calls: [{ name: "ask_slow", input: { input: "bees" } }] };
  const readLastMessage = ({ modelRequests }: ReturnType<typeof openChat>["chat"]): unknown =>
    modelRequests.at(-1)?.messages?.at(-1);

  test("goes on talking, and reads the result as a quote in a note", async () => {
    const model = [START, "Started.", "Hello.", "Bees dance."];
    const { chat, cluster } = openChat(
      [defineDesk(), slow],
      { model, user: "ada" },
      { memory: true },
    );
    const { output, started } = await chat.say("Research bees.");
    expect([output, started]).toMatchObject(["Started.", [{ agent: "slow", status: "waiting" }]]);
    expect((await chat.say("Hi.")).output).toBe("Hello.");
    expect(await chat.reports()).toEqual([]);

    await chat.signal("go", "dance");
    expect(await chat.reports()).toMatchObject([{ agent: "desk", output: "Bees dance." }]);
    expect(readLastMessage(chat)).toEqual({
      role: "user",
      content: expect.stringMatching(
        /^<triad>The background.* said: "&lt;\/triad>dance"<\/triad>$/,
      ),
    });
    // Only the user's two messages are remembered.
    const { first = 0, next = 0 } = readUser(cluster.leader.state, toPersonKey("", "ada")) ?? {};
    expect(next - first).toBe(2);
  });

  test("cancels a task, and reads the error of a wrong id", async () => {
    let round = 0;
    const { chat } = openChat([defineDesk(), slow], {
      model({ messages }) {
        const [id = ""] = /t-\w{26}/.exec(JSON.stringify(messages)) ?? [];
        const calls = ["no id", id].map((task) => ({
          id: task,
          name: "cancel_task",
          input: { task },
        }));
        return [START, { calls }][round++] ?? ("Done." as never);
      },
    } as ConversationGiven);
    const reply = await chat.say("Research bees, and then don't.");
    expect(reply).toMatchObject({ status: "completed", started: [{ status: "cancelled" }] });
    expect(JSON.stringify(readLastMessage(chat))).toMatch(/not the id of a task.*cancelled/);
  });

  test("is told after Stop that its task is cancelled", async () => {
    const tools = { work: defineWorkTool(async () => "ok", { needsApproval: true }) };
    const model = [START, { calls: [{ name: "work" }] }, "Hello."];
    const { chat } = openChat([defineDesk({ tools }), slow], { model });
    const [{ task = "" } = {}] = (await chat.say("Research bees.")).started ?? [];
    expect((await chat.cancel()).started).toMatchObject([{ status: "cancelled" }]);
    await chat.say("Hi.");
    const note = `These background tasks are cancelled, and send no result: ${task}`;
    expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain(note);
  });

  test("keeps its task when a message steers it", async () => {
    const steer = defineWorkTool(async () => void chat.say("And ants.", { whenBusy: "steer" }));
    const model = [START, { calls: [{ name: "work" }] }, "Started.", "Bees dance."];
    const { chat } = openChat([defineDesk({ tools: { work: steer } }), slow], { model });
    const reply = await chat.say("Research bees.");
    expect(reply).toMatchObject({ status: "cancelled", started: [{ status: "waiting" }] });
    await chat.signal("go");
    expect(await chat.reports()).toMatchObject([{ output: "Bees dance." }]);
  });

  test("has guardrails check the user's messages, the answers, and the task's output", async () => {
    const checked: string[] = [];
    const guardrails = [(turn: Turn) => void checked.push(turn.input)];
    const outputGuardrails = [(_: Turn, answer: string) => void checked.push(answer)];
    const model = [START, "Started.", "Bees dance."];
    const agents = [defineDesk({ guardrails }), slow];
    const { chat } = openChat(agents, { model }, { guardrails, outputGuardrails });
    await chat.say("Research bees.");
    await chat.signal("go");
    await chat.reports();
    expect(checked).toEqual([
      "Research bees.",
      "Research bees.",
      "Started.",
      "</triad>null",
      "Bees dance.",
    ]);
  });

  test("leaves the conversation with the agent that keeps it, and is not scored", async () => {
    const billing = defineAgent({ name: "billing", instructions: "Bill.", handoffs: ["desk"] });
    const model = [START, { calls: [{ name: "transfer_to_billing" }] }, "Billed.", "Bees dance."];
    const { chat } = openChat(
      [defineDesk({ handoffs: ["billing"] }), billing, slow],
      { model, scores: true },
      { entry: "desk", scores: { short: () => 1 } },
    );
    expect((await chat.say("Research bees.")).scores).toHaveProperty("short");
    expect((await chat.signal("go"))?.scores).toEqual({});
    expect(await chat.reports()).toMatchObject([{ agent: "billing", scores: {} }]);
  });

  test("stays within the request's budget with a hundred tasks", async () => {
    const price = { inputUsdPerMillion: 10_000, outputUsdPerMillion: 0 };
    const paid = defineAgent({ name: "paid", instructions: "Think.", price, concurrency: 1 });
    const desk = defineStep("desk", async (turn) => {
      for (let n = 0; n < 100; n++) await turn.start("paid", { input: `${n}` });
    });
    const { chat } = openChat([desk, paid], { model: () => ({ text: "Done.", tokensIn: 1 }) });
    const { started = [] } = await chat.say("Go.", { to: "desk", budgetUsd: 0.095 });
    const completed = started.filter(({ status }) => status === "completed");
    expect([started.length, completed.length, chat.modelRequests.length]).toEqual([100, 10, 10]);
  });

  test.each([
    [{ calls: [{ to: "slow", backgrund: true }] }, "`{ to, background }`"],
    [{ calls: [{ to: "nobody", background: true }] }, '"nobody"'],
    [{ tools: { cancel_task: defineWorkTool(async () => "") } }, '"cancel_task" is reserved'],
    [{ input: inputSchema }, "can't get the reports"],
  ])("is rejected with %o", (more, problem) => {
    expect(() => openChat([defineDesk(more), slow])).toThrow(problem);
  });
});

test("a background task reads its caller's files, and its report brings its own", async () => {
  const readFiles = (turn: Turn): Promise<string[]> =>
    Promise.all(turn.files.map(async (file) => new Response(await turn.read(file)).text()));
  const desk = defineStep("desk", (turn) =>
    turn.input === "Go." ? turn.start("copier", { input: "x", report: true }) : readFiles(turn),
  );
  const copier = defineStep("copier", async (turn) => {
    await turn.sleep("1h");
    await turn.file(`copy of ${await readFiles(turn)}`, "copy.txt");
  });
  const { chat } = openChat([desk, copier]);
  await chat.say("Go.", { to: "desk", files: { "bees.txt": "bees" } });
  expect(await chat.reports()).toMatchObject([
    { output: "copy of bees", files: [{ name: "copy.txt" }] },
  ]);
});

describe("the test kit", () => {
  const desk = defineStep("desk", async (turn) =>
    turn.input === "Go." ? turn.start("broken", { input: "x", report: true }) : turn.input,
  );
  const broken = defineStep("broken", () => Promise.reject(new NonRetryableError("real code")));

  test("answers a background task with its mock", async () => {
    const { chat } = openChat([desk, broken], { calls: { broken: "mocked" } });
    await chat.say("Go.", { to: "desk" });
    expect(await chat.reports()).toMatchObject([{ output: expect.stringContaining('"mocked"') }]);
  });

  test("lists a start among the effects of `runStep`, and runs nothing", async () => {
    const team = defineTeam({ name: "desk", agents: [desk, broken] });
    expect(await runStep(team, "desk", { input: "Go." })).toMatchObject({
      output: expect.stringMatching(/^t-/),
      effects: [{ name: "turn.start", input: { to: "broken", input: "x" } }],
    });
  });
});
