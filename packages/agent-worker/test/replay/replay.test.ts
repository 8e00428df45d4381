/**
 * Tests replays in memory. The past is a test conversation, and its tasks are recorded as the API
 * records them.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createServer, request } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Recording } from "@triad/protocol";
import { generateText, isStepCount, streamText } from "ai";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import {
  type AnyTool,
  defineAgent,
  defineTeam,
  defineTool,
  type TeamDefinition,
  type Turn,
} from "../../src/index.ts";
import { Allowance } from "../../src/replay/allowance.ts";
import { scoreChanges, withScores } from "../../src/replay/replay-scores.ts";
import { replayRecording } from "../../src/replay/replay-task.ts";
import type { Replayed } from "../../src/replay/replay-types.ts";
import { type ModelScript, replayTask, testConversation } from "../../src/testing.ts";
import { call, EXACT, MODEL, recorded, setupOf } from "../support/replays.ts";

const stepTeam = (step: (turn: Turn) => unknown, template = "{{input:text}}"): TeamDefinition =>
  defineTeam({
    name: "steps",
    model: MODEL,
    agents: [
      defineAgent({
        name: "a",
        prompt: { template },
        step: async (turn) => turn.finish({ output: String(await step(turn)) }),
      }),
    ],
  });

it("turn.patched returns what the recorded task has run", async () => {
  const step = (turn: Turn): unknown => [turn.patched("a"), turn.patched("b")];
  const chat = testConversation(stepTeam(step), { patched: { b: false } });
  const { task, output } = await chat.say("Hello");
  expect(output).toBe("true,false");

  const later = stepTeam((turn) => [step(turn), turn.patched("c")]);
  const { now } = await replayTask(later, await recorded(chat, task));
  expect(now.output).toBe("true,false,false");
});

describe("a team with instructions", () => {
  let made: string[] = [];
  const inputSchema = z.object({ order: z.number(), note: z.string().optional() });
  const tool = (name: string, more = {}): AnyTool =>
    defineTool({
      description: name,
      inputSchema,
      execute({ order }, { facts }) {
        made.push(name);
        facts[name] = order;
        return { order, at: new Date(5), all: new Map([["items", "x".repeat(order * 1_000)]]) };
      },
      ...more,
    });
  const desk = (instructions = "Help.", more = {}, about = "find"): TeamDefinition => {
    const tools = {
      find: tool("find", { readOnly: true, description: about }),
      mail: tool("mail"),
    };
    const refunds = {
      name: "refunds",
      instructions: "Refund.",
      handoffs: ["clerk"],
      tools: { refund: tool("refund", { needsApproval: true }) },
    };
    const agents = [
      defineAgent({ name: "clerk", instructions, tools, handoffs: ["refunds"], calls: ["expert"] }),
      defineAgent(refunds),
      defineAgent({ name: "expert", instructions: "Know.", tools: { mail: tools.mail } }),
    ];
    return defineTeam({ name: "desk", model: MODEL, entry: "clerk", agents, ...more });
  };
  const pastOf = async (model: ModelScript, ...messages: string[]): Promise<Recording[]> => {
    const chat = testConversation(desk(), { model });
    const tasks: string[] = [];
    for (const message of messages) {
      const reply = await chat.say(message);
      if (reply.status === "waiting") await chat.answer("yes");
      tasks.push(reply.task);
    }
    made = [];
    return Promise.all(tasks.map((task) => recorded(chat, task)));
  };

  it("repeats rounds, large results, a called agent, a hand-off and an approval, and calls nothing", async () => {
    const first = [
      call("find", { order: 200 }),
      call("ask_expert", { input: "why?" }),
      call("mail", { order: 1 }),
      "Because.",
      "So it is.",
    ];
    const second = [call("transfer_to_refunds"), call("refund", { order: 2 }), "Paid."];
    const pasts = await pastOf(
      [...first, ...second, "Bye."],
      "Where is it?",
      "Refund it.",
      "Thanks.",
    );
    const all = await Promise.all(pasts.map((past) => replayTask(desk(), past)));
    expect(all).toMatchObject([EXACT, EXACT, EXACT]);
    expect(all.map(({ now }) => now.agents)).toEqual([
      ["clerk"],
      ["clerk", "refunds"],
      ["refunds"],
    ]);
    expect(all[1]?.now).toMatchObject({
      output: "Paid.",
      facts: { find: 200, refund: 2 },
      actions: [{ name: "ask" }, { name: "refund" }],
    });
    expect(made).toEqual([]);
  });

  it("asks the model only for the agent that has changed, also if only a tool's description has", async () => {
    const [past = {}] = await pastOf(
      [call("ask_expert", { input: "why?" }), "Because.", "So it is."],
      "Why?",
    );
    for (const team of [desk("Be brief."), desk("Help.", {}, "finds an order")]) {
      const replayed = await replayTask(team, past, {
        model: [call("ask_expert", { input: "why?" }), "So."],
      });
      expect(replayed).toMatchObject({
        verdict: "other words",
        now: { output: "So." },
        live: { modelCalls: 2 },
      });
    }
  });

  it("asks an unchanged agent's model if it is told to ask always", async () => {
    const [past] = (await pastOf(["Hello."], "Hi.")) as [Recording];
    const replayed = await replayRecording(
      desk(),
      past,
      setupOf(["Hi there."], { asksAlways: true }),
    );
    expect(replayed).toMatchObject({ verdict: "other words", live: { modelCalls: 1 } });
  });

  it("stops at a write that differs only after its first 8 KiB, and finds one that is missing or doubled", async () => {
    const mail = (end: string) => call("mail", { order: 1, note: "x ".repeat(5_000) + end });
    const [past = {}] = await pastOf([mail("Ann"), "Sent."], "Mail it.");
    const verdict = async (...model: (string | ReturnType<typeof call>)[]) =>
      (await replayTask(desk("New."), past, { model })).verdict;
    expect(await verdict(mail("Ann"), "Sent.")).toBe("same");
    expect(await verdict(mail("Bob"), "Sent.")).toBe("other actions");
    expect(await verdict(mail("Ann"), mail("Ann"), "Sent.")).toBe("other actions");
    expect(await verdict("Sent.")).toBe("other actions");
    expect(made).toEqual([]);
  });

  it("takes a read from the conversation unless a write lies between, and makes it only if that is allowed", async () => {
    const [find, mail] = [call("find", { order: 1 }), call("mail", { order: 1 })];
    const [, second, , fourth] = await pastOf(
      [find, "Here.", "Yes.", mail, "Sent.", "No."],
      "1",
      "2",
      "3",
      "4",
    );
    expect(
      await replayTask(desk("New."), second as Recording, { model: [find, "Yes."] }),
    ).toMatchObject({
      live: { reads: 0 },
      why: undefined,
    });
    expect(
      await replayTask(desk("New."), fourth as Recording, { model: [find, "No."] }),
    ).toMatchObject({ verdict: "unknown" });
    expect(made).toEqual([]);
    const live = await replayRecording(
      desk("New."),
      fourth as Recording,
      setupOf([find, call("mail", { order: 9 })], { liveReads: true }),
    );
    expect(live).toMatchObject({
      verdict: "other actions",
      now: { actions: [{ name: "mail", input: { order: 9 } }] },
      live: { reads: 1 },
    });
    expect(made).toEqual(["find"]);
  });

  it("asks no model beyond its budget, none that is new, and none whose provider runs tools", async () => {
    const [past] = (await pastOf(["Hello."], "Hi.")) as [Recording];
    const priced = desk("New.", { price: { inputUsdPerMillion: 1e6, outputUsdPerMillion: 1e6 } });
    const allowance = new Allowance(0.5, [MODEL]);
    const why = async (team: TeamDefinition, given = allowance) =>
      (await replayRecording(team, past, setupOf(["Hi."], { allowance: given }))).why;
    expect(await why(desk("Help.", { model: "openai:other" }))).toContain(
      "--allow-model openai:other",
    );
    expect([await why(priced), await why(priced)]).toEqual([
      undefined,
      expect.stringContaining("--budget"),
    ]);
    expect(allowance.modelCalls).toBe(1);
    const search = {
      type: "provider",
      id: "openai.web_search",
      args: {},
      inputSchema: z.object({}),
    } as unknown as AnyTool;
    const agents = [defineAgent({ name: "clerk", instructions: "Help.", tools: { search } })];
    expect(
      await why(defineTeam({ name: "desk", model: MODEL, agents }), new Allowance()),
    ).toContain("its provider");
  });

  it("scores the intended call of a stopped task, and pays no judge for a repeated one", async () => {
    const scores = {
      quiet: ({ toolCalls }: { toolCalls: readonly unknown[] }) => toolCalls.length === 0,
      short: ({ output }: { output: string }) => output.length < 9,
      polite: { judge: "Is it polite?" },
    };
    const [past] = (await pastOf(["Hello."], "Hi.")) as [Recording];
    const scored = async (instructions: string, model: ModelScript) => {
      const [team, setup] = [desk(instructions, { scores }), setupOf(model)];
      const { before, now } = await withScores(
        team,
        past,
        await replayRecording(team, past, setup),
        setup,
      );
      return [before, now].map((side) =>
        Object.values(side.scores ?? {}).map(({ score, error }) => error ?? score),
      );
    };
    const judged = (score: number): string => JSON.stringify({ reason: "", score });
    expect(await scored("Help.", [])).toEqual([
      [1, 1, null],
      [1, 1, null],
    ]);
    expect(await scored("New.", [call("mail", { order: 1 }), judged(0.9)])).toEqual([
      [1, 1, 0.9],
      [0, null, null],
    ]);
    expect(await scored("New.", ["What do you want?", judged(0.2), judged(0.9)])).toEqual([
      [1, 1, 0.9],
      [1, 0, 0.2],
    ]);
  });
});

describe("a team with steps", () => {
  it("repeats times, random values, sleeps, questions in the chat and the user's facts", async () => {
    const step = async (turn: Turn) => {
      const began = turn.now();
      const paid = await turn.effect("pay", { at: Date.now(), id: crypto.randomUUID() }, () =>
        Math.random(),
      );
      await turn.sleep("2h");
      const size = await turn.ask("Which size?", { inChat: true });
      const { text } = await turn.generate();
      return JSON.stringify([
        began,
        turn.now(),
        turn.uuid(),
        paid,
        size,
        text,
        turn.facts,
        turn.transcript.map(({ text }) => text),
      ]);
    };
    const team = defineTeam({
      name: "steps",
      model: MODEL,
      memory: true,
      agents: [
        defineAgent({
          name: "a",
          prompt: { template: "{{input:text}}" },
          step: async (turn) => turn.finish({ output: await step(turn) }),
        }),
      ],
    });
    const chat = testConversation(team, {
      model: ["Fine."],
      user: "ann",
      facts: { "user:city": "Bern", b: 1, a: 2 },
    });
    await chat.say("A shirt.");
    expect(await chat.say("large")).toMatchObject({ status: "completed" });
    expect(await replayTask(team, await recorded(chat))).toMatchObject(EXACT);
  });

  it("notices a changed template, input, fact or tool description, also through the AI SDK", async () => {
    const tools = (description: string) => ({
      find: defineTool({ description, inputSchema: z.object({}), execute: () => 1 }),
    });
    const steps = (description: string) => [
      async (turn: Turn) => (await turn.generate({ tools: tools(description) })).text,
      async (turn: Turn) =>
        await streamText({
          model: turn.model(),
          prompt: turn.prompt(),
          tools: turn.tools(tools(description)),
        }).text,
    ];
    const template = "{{input:text}} {{facts:json}}";
    for (const [i, step] of steps("old").entries()) {
      const chat = testConversation(stepTeam(step, template), { model: ["Old."] });
      await chat.say("Hi.");
      const past = await recorded(chat);
      const said = async (team: TeamDefinition, changes = {}) =>
        (await replayTask(team, past, { model: ["New."], ...changes })).now.output;
      const same = stepTeam(step, template);
      expect(await said(same)).toBe("Old.");
      const changed = [
        said(same, { input: "Ho." }),
        said(same, { facts: { tier: "gold" } }),
        said(stepTeam(step, `Be brief. ${template}`)),
      ];
      expect(
        await Promise.all([...changed, said(stepTeam(steps("new")[i] as typeof step, template))]),
      ).toEqual(Array(4).fill("New."));
    }
  });

  it("repeats a failure with its attempts, runs no undo, and reports a new failure", async () => {
    let undone = 0;
    const team = stepTeam(async (turn) => {
      await turn.effect("hold", {}, () => 1, { undo: () => undone++ });
      if (turn.input === "fail")
        await turn.effect("pay", {}, () => Promise.reject(new Error("no money")));
    });
    const chat = testConversation(team);
    expect([(await chat.say("fail")).status, (await chat.say("fine")).status]).toEqual([
      "failed",
      "completed",
    ]);
    expect(await replayTask(team, await recorded(chat))).toMatchObject({
      verdict: "same",
      now: { status: "failed" },
    });
    expect(undone).toBe(1);
    const broken = stepTeam(() => Promise.reject(new Error("a typo")));
    expect(await replayTask(broken, await recorded(chat, "task-2"))).toMatchObject({
      verdict: "failed",
      why: expect.stringContaining("a typo"),
    });
  });

  it("keeps the router's choice", async () => {
    const agent = (name: string) =>
      defineAgent({
        name,
        prompt: { template: "x" },
        capabilities: { help: 0.5 },
        step: (turn) => turn.finish({ output: name }),
      });
    const chat = testConversation(defineTeam({ name: "t", agents: [agent("b")] }));
    await chat.say("Hi.", { requires: { help: 1 } });
    expect(
      await replayTask(
        defineTeam({ name: "t", agents: [agent("a"), agent("b")] }),
        await recorded(chat),
      ),
    ).toMatchObject(EXACT);
  });

  it("says why it can't compare a task, and refuses what is no recording", async () => {
    const team = stepTeam((turn) => turn.input === "ask" && turn.ask("Sure?"));
    const chat = testConversation(team);
    await chat.say("ask");
    await chat.say("meanwhile");
    await chat.answer("yes");
    expect(await replayTask(team, await recorded(chat))).toMatchObject({
      verdict: "not replayable",
      why: expect.stringContaining("went on"),
    });
    const writing = stepTeam((turn) => turn.file("text", "a.txt"));
    expect(await replayTask(writing, await recorded(chat, "task-2"))).toMatchObject({
      verdict: "unknown",
      why: expect.stringContaining("a file"),
    });
    for (const wrong of [{ format: 2 }, "no such file.json"])
      await expect(replayTask(team, wrong)).rejects.toMatchObject({ code: "TRIAD_BAD_REQUEST" });
  });
});

describe("no way out of a step reaches the world", () => {
  let reached = 0;
  const server = createServer((_request, response) => {
    reached++;
    response.end("{}");
  });
  let [url, folder] = ["", ""];
  let open: Socket;
  let past: Recording;
  beforeAll(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    [url, folder] = [`http://127.0.0.1:${port}`, mkdtempSync(join(tmpdir(), "triad-replay-"))];
    open = connect(port, "127.0.0.1");
    await once(open, "connect");
    const chat = testConversation(stepTeam((turn) => turn.effect("hold", {}, () => 1)));
    await chat.say("pay");
    past = await recorded(chat);
  });
  afterAll(() => {
    open.destroy();
    server.close();
    rmSync(folder, { recursive: true });
  });

  const file = (): string => join(folder, "touched");
  const touch = async (): Promise<boolean> => (await fetch(url)).ok;
  const pay = { description: "pays", inputSchema: z.object({}), execute: touch };
  const sdk = (turn: Turn, tools: Record<string, typeof pay>) =>
    generateText({ model: turn.model(), prompt: "pay", tools, stopWhen: isStepCount(3) });
  const WAYS: readonly (readonly [string, Replayed["verdict"], (turn: Turn) => unknown])[] = [
    ["turn.effect", "other actions", (turn) => turn.effect("pay", {}, touch)],
    [
      "an undo",
      "failed",
      (turn) =>
        turn
          .effect("hold", {}, () => 1, { undo: touch })
          .then(() => Promise.reject(new Error("no"))),
    ],
    ["a tool of turn.generate", "other actions", (turn) => turn.generate({ tools: { pay } })],
    ["a tool of turn.tools", "other actions", (turn) => sdk(turn, turn.tools({ pay }))],
    [
      "needsApproval",
      "unknown",
      (turn) =>
        turn.generate({ tools: { pay: { ...pay, execute: () => 1, needsApproval: touch } } }),
    ],
    ["an MCP server by URL", "unknown", (turn) => turn.mcp(`${url}/mcp`)],
    [
      "an MCP server by command",
      "unknown",
      (turn) => turn.mcp({ command: "touch", args: [file()] }),
    ],
    ["an A2A agent", "other actions", (turn) => turn.call(`${url}/a2a`, { input: "pay" })],
    [
      "a tool with effect: false",
      "unknown",
      (turn) => turn.generate({ tools: { pay: { ...pay, effect: false } } }),
    ],
    ["a tool outside of turn.tools", "unknown", (turn) => sdk(turn, { pay })],
    ["fetch", "unknown", touch],
    ["node:http", "unknown", () => once(request(url).end(), "response")],
    ["an open connection", "unknown", () => open.write("GET / HTTP/1.1\r\nhost: x\r\n\r\n")],
    ["a process", "unknown", () => once(spawn("touch", [file()]), "exit")],
    ["a process that is waited for", "unknown", () => execFileSync("touch", [file()])],
    ["a file", "unknown", () => writeFileSync(file(), "")],
    [
      "a file by promise, with the error caught",
      "unknown",
      async () => (async () => writeFile(file(), ""))().catch(() => "caught"),
    ],
  ];

  it.each(WAYS)("%s", async (_way, verdict, step) => {
    reached = 0;
    expect(await replayTask(stepTeam(step), past, { model: [call("pay"), "done"] })).toMatchObject({
      verdict,
    });
    // Code outside of the replay is free, and its request comes after any that has got out.
    await touch();
    expect([reached, readdirSync(folder)]).toEqual([1, []]);
  });
});

describe("the change of a score", () => {
  const changeOf = (
    pairs: readonly (readonly [conversation: number, before: number, now: number])[],
  ) => {
    const side = (score: number) => ({ scores: { s: { score } } });
    return scoreChanges(
      ["s"],
      pairs.map(
        ([id, before, now]) =>
          ({ conversation: `c${id}`, before: side(before), now: side(now) }) as unknown as Replayed,
      ),
    )[0];
  };
  const some = (make: (i: number) => readonly [number, number, number]) =>
    changeOf(Array.from({ length: 200 }, (_, i) => make(i)));

  it("is worse only beyond chance, and counts a conversation once", () => {
    expect(some((i) => [i, 1, i < 30 ? 0 : 1])).toMatchObject({
      comparison: "worse",
      down: 30,
      before: 1,
      now: 0.85,
    });
    expect(some((i) => [i, i < 25 ? 0 : 1, i >= 165 ? 0 : 1])).toMatchObject({
      comparison: "unclear",
      up: 25,
      down: 35,
    });
    expect(some((i) => [i < 30 ? 0 : i, 1, i < 30 ? 0 : 1])).toMatchObject({
      comparison: "no difference",
      down: 30,
      conversations: 171,
    });
  });

  it("is unclear with fewer than 10 conversations, even if all have fallen", () => {
    const fallen = (length: number) =>
      changeOf(Array.from({ length }, (_, i) => [i, 1, 0] as const))?.comparison;
    expect([fallen(9), fallen(10)]).toEqual(["unclear", "worse"]);
  });
});
