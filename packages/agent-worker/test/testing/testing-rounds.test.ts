/**
 * `testConversation` and `runStep` with agents that have instructions. The models are simulated.
 */
import { beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { defineTeam, defineTool } from "../../src/index.ts";
import {
  type Reply,
  runStep,
  type ScriptedAnswer,
  type TestConversation,
  testConversation,
} from "../../src/testing.ts";

/** The real calls. */
let world: string[] = [];
beforeEach(() => {
  world = [];
});

const findTrip = defineTool({
  description: "Finds the booking.",
  inputSchema: z.object({}),
  execute(_input, { facts, user }) {
    world.push("find");
    facts.flight = `LH7 of ${user}`;
    return "LH7";
  },
  undo: () => world.push("undo find"),
});
const holdSeat = defineTool({
  description: "Holds a seat.",
  inputSchema: z.object({ seat: z.string() }),
  needsApproval: true,
  execute: ({ seat }, { facts }) => world.push(`hold ${seat} on ${facts.flight}`),
});
const team = defineTeam({
  name: "airline",
  model: "openai:any",
  entry: "triage",
  guardrails: [({ input }) => (input.includes("poem") ? "I only help with trips." : undefined)],
  agents: [
    {
      name: "triage",
      instructions: "Find the booking.",
      tools: { findTrip },
      handoffs: ["seats"],
      calls: ["rules"],
    },
    {
      name: "seats",
      instructions: "Ask which seat.",
      tools: { findTrip, holdSeat },
      handoffs: ["triage"],
    },
    { name: "rules", instructions: "Explain the rules." },
  ],
});

const calling = (name: string, input = {}): ScriptedAnswer => ({ calls: [{ name, input }] });
const FIND = calling("findTrip");
const HOLD = calling("holdSeat", { seat: "3A" });

describe("a conversation", () => {
  test("stays with the agent that it was handed to, which knows the earlier calls", async () => {
    const chat = testConversation(team, {
      user: "ada",
      model: [FIND, calling("transfer_to_seats"), "Which seat?", HOLD, "It is yours."],
    });
    expect(await chat.say("Another seat, please.")).toMatchObject({
      agents: ["triage", "seats"],
      output: "Which seat?",
    });
    expect(await chat.say("Write a poem.")).toMatchObject({
      refusal: "input",
      output: "I only help with trips.",
    });
    expect(await chat.say("3A")).toMatchObject({ agents: ["seats"], status: "waiting" });
    expect(await chat.answer("yes")).toMatchObject({
      output: "It is yours.",
      toolCalls: [{ name: "holdSeat" }],
    });
    expect([world, chat.facts]).toEqual([
      ["find", "hold 3A on LH7 of ada"],
      { flight: "LH7 of ada" },
    ]);
    expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain('"toolName":"findTrip"');
  });

  test("lets a stand-in set facts, and `*` leaves the calls of agents alone", async () => {
    const chat = testConversation(team, {
      model: [FIND, calling("ask_rules", { input: "Pets?" }), "No pets.", "Sorry, no pets."],
      effects: {
        "*": (_input, _key, tool) => void Object.assign(tool?.facts ?? {}, { flight: "fake" }),
      },
    });
    expect(await chat.say("May my cat come?")).toMatchObject({
      output: "Sorry, no pets.",
      toolCalls: [{ name: "findTrip" }],
    });
    expect(chat.modelRequests.map(({ agent }) => agent)).toEqual([
      "triage",
      "triage",
      "rules",
      "triage",
    ]);
    expect([world, chat.facts]).toEqual([[], { flight: "fake" }]);
  });

  test("is steered by a message that comes while a tool runs, and nothing is undone", async () => {
    let second: Promise<Reply> | undefined;
    const steer = (): void => {
      second = chat.say("The trip to Oslo.", { whenBusy: "steer" });
    };
    const effects = { "tool:findTrip": steer, "undo tool:findTrip": () => world.push("undo") };
    const chat = testConversation(team, { model: [FIND, "Oslo it is."], effects });
    expect(await chat.say("My trip, please.")).toMatchObject({
      status: "cancelled",
      error: { code: "TRIAD_INTERRUPTED" },
    });
    expect([(await second)?.output, world]).toEqual(["Oslo it is.", []]);
  });

  test("undoes earlier rounds when it is cancelled", async () => {
    const chat = testConversation(team, { model: [FIND, HOLD] });
    await chat.say("3A", { to: "seats" });
    expect([(await chat.cancel()).status, world, chat.facts]).toEqual([
      "cancelled",
      ["find", "undo find"],
      {},
    ]);
  });
});

describe("a model that works beside other tasks of its conversation", () => {
  const lastRead = (chat: TestConversation): string =>
    JSON.stringify(chat.modelRequests.at(-1)?.messages);

  test("reads in a retry what a later message has done, and is asked to go on", async () => {
    const chat = testConversation(team, {
      model: ["", "", "", FIND, "It is LH7.", "Nothing is left to do."],
    });
    expect((await chat.say("My trip, please.")).status).toBe("failed");
    await chat.say("Hello?");
    expect((await chat.retry()).output).toBe("Nothing is left to do.");
    expect(lastRead(chat)).toContain("It is LH7.");
    expect(chat.modelRequests.at(-1)?.messages?.at(-1)).toMatchObject({ role: "user" });
  });

  test("reads after its approval which call a later message waits with", async () => {
    const chat = testConversation(team, {
      model: [HOLD, calling("holdSeat", { seat: "9C" }), "3A is yours."],
    });
    const first = await chat.say("One seat.", { to: "seats" });
    await chat.say("And another.");
    await chat.answer("yes", first);
    expect(lastRead(chat)).toContain("9C");
  });

  test("reads of a call that was approved, but not made", async () => {
    const chat = testConversation(team, { model: [HOLD, "Hello."] });
    await chat.say("One seat.", { to: "seats" });
    await Promise.all([chat.answer("yes"), chat.cancel()]);
    await chat.say("Hello?");
    expect([lastRead(chat), world]).toEqual([
      expect.stringMatching(/3A.*allowed it, but the tool was not called/),
      [],
    ]);
  });
});

describe("runStep", () => {
  test("makes rounds until the agent hands off, and adds up their facts and usage", async () => {
    const model = [
      FIND,
      calling("ask_rules", { input: "Pets?" }),
      calling("transfer_to_seats"),
    ].map((answer) => ({
      ...(answer as object),
      tokensIn: 10,
    }));
    const run = await runStep(team, "triage", {
      input: "A seat.",
      user: "ada",
      model,
      calls: { rules: "No pets." },
    });
    expect(run).toMatchObject({
      outcome: "handoff",
      to: "seats",
      facts: { flight: "LH7 of ada" },
      usage: { tokensIn: 30 },
    });
    expect([run.modelRequests.length, run.toolCalls.length, world]).toEqual([3, 1, ["find"]]);
    expect(JSON.stringify(run.modelRequests[2]?.messages)).toContain("No pets.");
  });

  test("goes on in the round in which an earlier run waited", async () => {
    const given = { input: "3A", user: "ada" };
    const after = await runStep(team, "seats", { ...given, model: [FIND, HOLD] });
    expect([after.outcome, after.modelRequests.length]).toEqual(["waiting", 2]);
    const run = await runStep(team, "seats", {
      ...given,
      after,
      answers: ["yes"],
      model: ["It is yours."],
    });
    expect([run.output, run.facts, world]).toEqual([
      "It is yours.",
      { flight: "LH7 of ada" },
      ["find", "hold 3A on LH7 of ada"],
    ]);
    expect(run.modelRequests[0]?.messages).toMatchObject(
      ["user", "assistant", "tool", "assistant", "tool"].map((role) => ({ role })),
    );
  });

  test("shows the transcript to the model as a chat, and returns a guardrail's refusal", async () => {
    const transcript = [
      { by: "user", text: "Another seat." },
      { by: "seats", text: "Which one?" },
    ];
    const run = await runStep(team, "seats", { input: "3A", transcript, model: ["Fine."] });
    expect(run.modelRequests[0]?.messages?.[1]).toEqual({
      role: "assistant",
      content: "Which one?",
    });
    expect(await runStep(team, "seats", { input: "A poem." })).toMatchObject({
      outcome: "finished",
      refusal: "input",
    });
  });
});

describe.each([{ amount: 650 }, { amount: "many" }, {}])(
  "a call with %j, which the tool's schema forbids,",
  (input) => {
    const refund = defineTool({
      description: "Pays back.",
      inputSchema: z.object({ amount: z.number().max(100) }),
      needsApproval: ({ amount }) => amount > 100,
      execute: ({ amount }) => world.push(`refund ${amount}`),
    });
    const shop = defineTeam({
      name: "shop",
      entry: "cashier",
      model: "openai:any",
      agents: [
        { name: "cashier", instructions: "Pay back.", tools: { refund } },
        {
          name: "clerk",
          prompt: { template: "Pay back." },
          tools: { refund },
          step: async (turn) => turn.finish({ output: (await turn.generate()).text }),
        },
      ],
    });
    const model = [calling("refund", input), calling("refund", { amount: 65 }), "Paid."];
    const complaint = /Invalid input for tool refund: .*amount/;

    test("is refused in a conversation, and the model can correct it", async () => {
      const chat = testConversation(shop, { model });
      expect([(await chat.say("A refund.")).output, world]).toEqual(["Paid.", ["refund 65"]]);
      expect(JSON.stringify(chat.modelRequests[1])).toMatch(complaint);
    });

    test.each(["cashier", "clerk"])("is refused in a step of %s", async (agent) => {
      const run = await runStep(shop, agent, { input: "A refund.", model });
      expect([run.output, world]).toEqual(["Paid.", ["refund 65"]]);
      expect(JSON.stringify(run.modelRequests[1])).toMatch(complaint);
    });
  },
);
