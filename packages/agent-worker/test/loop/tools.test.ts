/** Tools, called agents and typed answers of agents with instructions. The model is scripted. */
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { defineAgent, defineTeam, defineTool } from "../../src/index.ts";
import { type ScriptedAnswer, testConversation } from "../../src/testing.ts";
import { airline, call, lines } from "./airline.ts";

const SEATS = { to: "seats" };
const holding = [call("holdSeat", { seat: "3A" }), call("pay")];

describe("a task that waits for an approval", () => {
  test("pays once, for the seat that the person saw", async () => {
    const { team, world } = airline();
    const chat = testConversation(team, {
      facts: { flight: "LH400" },
      model: [...holding, call("holdSeat", { seat: "9C" }), "9C.", "Paid."],
    });
    const asked = await chat.say("Seat 3A.", SEATS);
    await chat.say("And 9C for my son.", SEATS);
    expect((await chat.answer("yes", asked)).output).toBe("Paid.");
    expect(world).toEqual(["hold 3A on LH400", "hold 9C on LH400", "pay 3A"]);
    expect(lines(chat.modelRequests[2]).join("\n")).toMatch(
      /assistant: pay\({}\)\ntool: .*no answer yet.*\nuser: <triad>[^<]*waits/,
    );
  });

  test("tells the model of a refusal", async () => {
    const { team, world } = airline();
    const chat = testConversation(team, { model: [...holding, "Then not."] });
    await chat.say("Seat 3A.", SEATS);
    expect((await chat.answer("no")).output).toBe("Then not.");
    expect([world.length, lines(chat.modelRequests.at(-1)).at(-1)]).toEqual([
      1,
      expect.stringMatching(/^tool: .*(refused|not allow)/),
    ]);
  });

  test("is undone by a cancel, with its facts, and the model learns of it", async () => {
    const { team, world } = airline();
    const chat = testConversation(team, {
      facts: { flight: "LH400", seat: "20B" },
      model: [...holding, "You have 20B."],
    });
    await chat.say("Seat 3A.", SEATS);
    await chat.cancel();
    expect([world, chat.facts]).toEqual([
      ["hold 3A on LH400", "free 3A"],
      { flight: "LH400", seat: "20B" },
    ]);
    await chat.say("Which seat do I have?");
    expect(lines(chat.modelRequests.at(-1)).at(-1)).toMatch(/<triad>[^<]*holdSeat[^<]*undone/s);
  });
});

test("a message steers after the round that runs, and nothing is undone or paid twice", async () => {
  const { team, world } = airline();
  let steered: Promise<unknown> | undefined;
  const chat = testConversation(team, {
    facts: { flight: "LH400" },
    model: (request): ScriptedAnswer => {
      steered ??= chat.say("Stop there.", { whenBusy: "steer" });
      return lines({ ...request, agent: "" })
        .at(-1)
        ?.endsWith("Stop there.")
        ? "I have stopped."
        : call("holdSeat", { seat: "3A" });
    },
  });
  expect((await chat.say("Hold seats.", SEATS)).error?.code).toBe("TRIAD_INTERRUPTED");
  expect(await steered).toMatchObject({ agents: ["seats"], output: "I have stopped." });
  expect([world, chat.modelRequests.length]).toEqual([["hold 3A on LH400"], 2]);
  expect(lines(chat.modelRequests[1]).slice(1, 3)).toEqual([
    'assistant: holdSeat({"seat":"3A"})',
    'tool: {"seat":"3A"}',
  ]);
});

test("a retry after an undo lets the model decide again", async () => {
  const { team, world } = airline({}, { retry: { attempts: 1, backoffMs: 0 } });
  const answers = [
    call("holdSeat", { seat: "3A" }),
    undefined,
    call("holdSeat", { seat: "4B" }),
    "You have 4B.",
  ];
  const chat = testConversation(team, {
    facts: { flight: "LH400" },
    model: () => answers.shift() ?? Promise.reject(new Error("the model is down")),
  });
  expect((await chat.say("A seat.", SEATS)).status).toBe("failed");
  expect((await chat.retry()).output).toBe("You have 4B.");
  expect([world, chat.facts["seat"]]).toEqual([
    ["hold 3A on LH400", "free 3A", "hold 4B on LH400"],
    "4B",
  ]);
  expect(lines(chat.modelRequests[2]).at(-1)).toContain("undone");
});

test("the facts of parallel tools are merged in the order of the calls", async () => {
  const set = defineTool({
    description: "",
    inputSchema: z.object({ name: z.string(), ms: z.number() }),
    async execute({ name, ms }, { facts }) {
      await new Promise((resolve) => setTimeout(resolve, ms));
      Object.assign(facts, { last: name, [name]: true });
      delete facts["old"];
    },
  });
  const team = defineTeam({
    name: "t",
    model: "openai:any",
    agents: [defineAgent({ name: "a", instructions: "Set.", tools: { set } })],
  });
  const calls = [
    { name: "set", input: { name: "slow", ms: 20 } },
    { name: "set", input: { name: "quick", ms: 0 } },
  ];
  const chat = testConversation(team, { facts: { old: 1 }, model: [{ calls }, "Set."] });
  await chat.say("Go.");
  expect(chat.facts).toEqual({ slow: true, quick: true, last: "quick" });
});

test("the model is told if a tool does not exist", async () => {
  const { team, world } = airline();
  const chat = testConversation(team, { model: [call("upgrade"), "Sorry."] });
  expect((await chat.say("A seat.", SEATS)).output).toBe("Sorry.");
  const results = lines(chat.modelRequests.at(-1)).join("\n");
  expect([world, results]).toEqual([[], expect.stringMatching(/there is no tool .*upgrade/)]);
});

test("a function gives each user their own tools", async () => {
  const wipe = defineTool({ description: "", inputSchema: z.object({}), execute: () => null });
  const agent = defineAgent({
    name: "a",
    instructions: "Help.",
    tools: ({ user }) => (user === "root" ? { wipe } : {}),
  });
  const team = defineTeam({ name: "t", model: "openai:any", agents: [agent] });
  const callsOf = async (user: string): Promise<number> =>
    (
      await testConversation(team, { user, model: [call("wipe"), "Done."] }).say("Wipe.")
    ).toolCalls.filter(({ error }) => !error).length;
  expect([await callsOf("root"), await callsOf("ada")]).toEqual([1, 0]);
});

test("an agent is another's tool, and knows the user", async () => {
  const agents = [
    defineAgent({ name: "front", instructions: "Help.", calls: ["lawyer"] }),
    defineAgent({ name: "lawyer", internal: true, instructions: ({ user }) => `Advise ${user}.` }),
  ];
  const chat = testConversation(
    defineTeam({ name: "t", model: "openai:any", entry: "front", agents }),
    {
      user: "ada",
      model: [call("ask_lawyer", { input: "Is it legal?" }), "It is.", "You may."],
    },
  );
  expect(await chat.say("May I?")).toMatchObject({ agents: ["front"], output: "You may." });
  const [, asked, last] = chat.modelRequests;
  expect([asked?.system, lines(asked), lines(last).at(-1)]).toEqual([
    "Advise ada.",
    [expect.stringMatching(/^user: May I\?\s+<triad>Another agent.*<\/triad>\s+Is it legal\?$/)],
    'tool: "It is."',
  ]);
});

describe("`output`", () => {
  const agent = defineAgent({
    name: "a",
    instructions: "Sort.",
    output: z.object({ urgent: z.boolean() }),
  });
  const team = defineTeam({ name: "t", model: "openai:any", agents: [agent] });

  test("asks again until the answer fits", async () => {
    const chat = testConversation(team, { model: ["It is urgent.", '{"urgent":true}'] });
    expect((await chat.say("Fire!")).output).toBe('{"urgent":true}');
    expect(lines(chat.modelRequests[1]).at(-1)).toContain("does not fit");
  });

  test("gives up with the reason", async () => {
    const chat = testConversation(team, { model: () => '{"urgent":"very"}' });
    expect((await chat.say("Fire!")).error).toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      message: expect.stringContaining("urgent"),
    });
  });
});

test("agents with instructions vote in an ensemble, with their tools", async () => {
  const weigh = defineTool({ description: "", inputSchema: z.object({}), execute: () => 3 });
  const agents = ["a", "b", "c"].map((name) =>
    defineAgent({ name, instructions: "Weigh.", capabilities: { x: 1 }, tools: { weigh } }),
  );
  const chat = testConversation(defineTeam({ name: "t", model: "openai:any", agents }), {
    model: ({ rounds = [] }) => (rounds.length === 0 ? call("weigh") : "3 kg"),
  });
  const reply = await chat.say("How heavy?", {
    requires: { x: 1 },
    strategy: { kind: "ensemble", agents: 3, aggregate: "majority" },
  });
  expect(reply.output).toBe("3 kg");
});
