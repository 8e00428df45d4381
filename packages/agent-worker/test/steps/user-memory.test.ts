/** What a team remembers of its users, together with approvals, undo and called agents. */
import { expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  remember,
  type StepResult,
  type TeamOptions,
  type Turn,
} from "../../src/index.ts";
import { type TestConversation, testConversation } from "../../src/testing.ts";

const prompt = { template: "{{input:text}}" };
const seat = (turn: Turn): string => String(turn.facts["user:seat"] ?? "none");

async function step(turn: Turn): Promise<StepResult> {
  const [order, value = ""] = turn.input.split(": ");
  if (order === "set") return turn.finish({ output: "Noted.", facts: { "user:seat": value } });
  if (order === "set and ask") return turn.handoff({ to: "asker", facts: { "user:seat": value } });
  if (order === "call")
    return turn.finish({ output: (await turn.call("clerk", { input: `set: ${value}` })).output });
  if (order !== "find") return turn.finish({ output: seat(turn) });
  return turn.finish({
    output: (await turn.recall(value, { of: "user", k: 1 })).map(({ event }) => event.text).join(),
  });
}

function chatWith(more: Partial<TeamOptions> = { memory: true }): TestConversation {
  const asker = async (turn: Turn): Promise<StepResult> => {
    const before = seat(turn);
    await turn.ask(`${before}?`);
    return turn.finish({ output: before });
  };
  const agents = [
    defineAgent({ name: "desk", prompt, step }),
    defineAgent({ name: "clerk", prompt, step }),
    defineAgent({ name: "asker", prompt, step: asker }),
  ];
  return testConversation(defineTeam({ name: "t", entry: "desk", agents, ...more }), {
    user: "ada",
  });
}

async function later(chat: TestConversation, input: string, user = "ada"): Promise<string> {
  chat.beginAnother();
  return (await chat.say(input, { user, to: "desk" })).output;
}

test("a fact goes with its user, also from a called agent", async () => {
  const chat = chatWith();
  await chat.say("set: window");
  expect((await chat.say("seat?", { user: "bob" })).output).toBe("none");
  expect([await later(chat, "seat?"), await later(chat, "seat?", "bob")]).toEqual([
    "window",
    "none",
  ]);
  await later(chat, "call: aisle");
  expect(await later(chat, "seat?")).toBe("aisle");
});

test("without `memory`, the fact stays in its conversation", async () => {
  const chat = chatWith({});
  await chat.say("set: window");
  expect([(await chat.say("seat?")).output, await later(chat, "seat?")]).toEqual([
    "window",
    "none",
  ]);
  expect((await chat.say("find: window")).error?.message).toContain("memory");
});

test("a task without a user can't set such a fact", async () => {
  const chat = testConversation(
    defineTeam({
      name: "t",
      memory: true,
      agents: [defineAgent({ name: "desk", prompt, step })],
    }),
  );
  expect((await chat.say("set: window")).error?.code).toBe("TRIAD_USER_MISSING");
});

test("a step that waits keeps the facts that it began with", async () => {
  const chat = chatWith();
  const waiting = await chat.say("set and ask: window");
  await later(chat, "set: aisle");
  expect([(await chat.answer("yes", waiting)).output, await later(chat, "seat?")]).toEqual([
    "window",
    "aisle",
  ]);
});

test("undo takes a fact back", async () => {
  const hold = defineTool({
    description: "Holds a seat.",
    inputSchema: z.object({}),
    undo: () => undefined,
    execute: (_input, { facts }) => (facts["user:seat"] = "aisle"),
  });
  const pay = defineTool({
    description: "Pays.",
    inputSchema: z.object({}),
    needsApproval: true,
    execute: () => "paid",
  });
  const agents = [defineAgent({ name: "desk", instructions: "Help.", tools: { hold, pay } })];
  const model = ["hold", "pay"].map((name) => ({ calls: [{ name, input: {} }] }));
  const chat = testConversation(
    defineTeam({ name: "t", model: "openai:any", memory: true, agents }),
    { user: "ada", model },
  );
  await chat.say("Another seat, please.", { facts: { "user:seat": "window" } });
  expect(chat.facts["user:seat"]).toBe("aisle");
  await chat.cancel();
  expect(chat.facts["user:seat"]).toBe("window");
});

test("a user has at most 1,024 facts, and the tool `remember` tells its model so", async () => {
  const agents = [defineAgent({ name: "desk", instructions: "Help.", tools: { remember } })];
  const model = [
    "Yes.",
    { calls: [{ name: "remember", input: { name: "seat", value: "aisle" } }] },
    "Sorry.",
  ];
  const chat = testConversation(
    defineTeam({ name: "t", model: "openai:any", memory: true, agents }),
    { user: "ada", model },
  );
  await chat.say("Note these.", {
    facts: Object.fromEntries(
      Array.from({ length: 1_024 }, (_, n) => [`user:${n.toString(36)}`, 1]),
    ),
  });
  expect((await chat.say("And this.", { facts: { "user:seat": 1 } })).error?.code).toBe(
    "TRIAD_FACTS_TOO_LARGE",
  );
  expect((await chat.say("I like the aisle.")).output).toBe("Sorry.");
  expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain("no room");
  expect(Object.keys(chat.facts)).toHaveLength(1_024);
});

test.each([
  ["ada", "Remembered.", "aisle"],
  ["bob", "Nothing was changed", undefined],
])(
  "after an answer of %s in Ada's task, the tool `remember` says %j",
  async (user, said, stored) => {
    const ask = defineTool({
      description: "Asks.",
      inputSchema: z.object({}),
      execute: (_input, { turn }) => turn.ask("Which seat?", { inChat: true }),
    });
    const agents = [defineAgent({ name: "desk", instructions: "Help.", tools: { ask, remember } })];
    const model = [
      { calls: [{ name: "ask", input: {} }] },
      { calls: [{ name: "remember", input: { name: "seat", value: "aisle" } }] },
      "Done.",
    ];
    const chat = testConversation(
      defineTeam({ name: "t", model: "openai:any", memory: true, agents }),
      { user: "ada", model },
    );
    await chat.say("Book a seat.");
    expect((await chat.say("The aisle.", { user })).output).toBe("Done.");
    expect(JSON.stringify(chat.modelRequests.at(-1)?.messages?.at(-1))).toContain(said);
    expect(chat.facts["user:seat"]).toBe(stored);
  },
);

test("a summary is made without the user's facts, because others may share its conversation", async () => {
  const agents = [defineAgent({ name: "desk", instructions: "Help.", contextTokens: 1_024 })];
  const chat = testConversation(
    defineTeam({ name: "t", model: "openai:any", memory: true, agents }),
    { user: "ada", model: () => "Yes." },
  );
  for (let n = 0; n < 8; n++)
    await chat.say("many words ".repeat(100), { facts: { "user:seat": "window" } });
  const kinds = chat.modelRequests.map(({ messages }) =>
    ["Sum up", "window"].map((word) => JSON.stringify(messages).includes(word)).join(),
  );
  expect(new Set(kinds)).toEqual(new Set(["false,true", "true,false"]));
});

test("recall finds another form of a word, of this user alone, until the retention is over", async () => {
  const chat = chatWith({ memory: { retention: "30d" } });
  for (const input of ["set: window", "Two parcels arrived dented.", "When do you open?"])
    await later(chat, input);
  expect([
    await later(chat, "find: dents in a parcel"),
    await later(chat, "find: dents in a parcel", "bob"),
  ]).toEqual(["Two parcels arrived dented.", ""]);
  await chat.wait("31d");
  expect([await later(chat, "find: dents in a parcel"), await later(chat, "seat?")]).toEqual([
    "",
    "none",
  ]);
});
