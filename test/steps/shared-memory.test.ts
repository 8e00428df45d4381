/** In a conversation of several users, each one's memory stays their own. */

import { defineTeam } from "@triad/agent-worker";
import { expect, test } from "vitest";
import { z } from "zod";
import {
  type AgentOptions,
  defineAgent,
  defineTool,
  recall,
} from "../../packages/agent-worker/src/index.ts";
import {
  type ScriptedAnswer,
  type TestConversation,
  testConversation,
} from "../../packages/agent-worker/src/testing.ts";
import { call } from "../../packages/agent-worker/test/loop/airline.ts";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { requestView } from "../../packages/coordinator/src/api/views/request-view.ts";
import { hasWritten } from "../../packages/coordinator/src/rules/state/accounts/owners.ts";
import { SmallCluster } from "./small-cluster.ts";

const SECRET = "zygomycosis";
const NOTHING = z.object({});
const tools = {
  search: recall,
  profile: defineTool({
    description: "Reads.",
    inputSchema: NOTHING,
    execute: (_input, { facts }) => facts["user:illness"],
  }),
  card: defineTool({
    description: "Reads.",
    inputSchema: NOTHING,
    effect: false,
    execute: (_input, { turn }) => ({ ...turn.facts }),
  }),
  note: defineTool({
    description: "Writes.",
    inputSchema: z.object({ text: z.string() }),
    execute: ({ text }, { facts }) => void Object.assign(facts, { "user:note": text }),
  }),
  order: defineTool({
    description: "Finds the order.",
    inputSchema: NOTHING,
    execute: (_input, { facts }) => `order ${facts["order"] ?? 4711}`,
  }),
  pay: defineTool({
    description: "Pays.",
    inputSchema: NOTHING,
    needsApproval: true,
    execute: () => "paid",
  }),
};

/** Ada has told the secret in a conversation of her own. */
async function ticket(
  script: readonly ScriptedAnswer[],
  more: Partial<AgentOptions> = {},
  later: (request: object) => string = () => "Hello.",
): Promise<TestConversation> {
  const agents = [
    defineAgent({
      name: "desk",
      instructions: "Help.",
      tools,
      calls: ["doctor"],
      ...more,
    } as AgentOptions),
    defineAgent({ name: "doctor", instructions: "Advise." }),
  ];
  const team = defineTeam({
    name: "t",
    model: "openai:any",
    entry: "desk",
    memory: true,
    agents,
  });
  const answers = ["Noted.", ...script];
  const model = (request: object): ScriptedAnswer => answers.shift() ?? later(request);
  const chat = testConversation(team, { model, user: "ada" });
  await chat.say(`My illness is ${SECRET}.`, { facts: { "user:illness": SECRET } });
  chat.beginAnother();
  return chat;
}

const lastRequest = (chat: TestConversation): string =>
  JSON.stringify(chat.modelRequests.at(-1)?.messages);
/** Without the first message, which has the user's facts. */
const lastHistory = (chat: TestConversation): string =>
  JSON.stringify(chat.modelRequests.at(-1)?.messages?.slice(1));

test.each([
  ["recall under another name", [call("search", { query: "illness" })]],
  ["a tool that reads a fact", [call("profile")]],
  ["an unrecorded tool that reads the turn's facts", [call("card")]],
  ["a tool that sets a fact", [call("note", { text: SECRET })]],
  ["a called agent", [call("ask_doctor", { input: "Advise." }), `She has ${SECRET}.`]],
])("%s stays with its user", async (_what, script) => {
  const chat = await ticket([call("order"), ...script, "Done."]);
  await chat.say("Look it up.");
  const { task } = await chat.say("And me?", { user: "bob" });
  expect(lastRequest(chat)).not.toContain(SECRET);
  expect(lastRequest(chat)).toContain("order 4711");
  const cluster = clusterOf(chat);
  const [effect] = cluster.leader.state.effects(task, 1, 0);
  const shown =
    effect &&
    (await requestView(
      cluster.leader.state,
      cluster.leader.task(task).conversation,
      effect,
      async () => "",
    ));
  expect(shown?.messages).toEqual(chat.modelRequests.at(-1)?.messages);
  await chat.say("It is me again.");
  expect(lastHistory(chat)).toContain(SECRET);
});

test("the calls of a step that waits stay with their user", async () => {
  const both = {
    calls: [
      { name: "profile", input: {} },
      { name: "pay", input: {} },
    ],
  };
  const chat = await ticket([both]);
  expect((await chat.say("Pay.")).status).toBe("waiting");
  await chat.say("And me?", { user: "bob" });
  expect(lastRequest(chat)).toContain("profile");
  expect(lastRequest(chat) + JSON.stringify(chat.transcript.map(({ text }) => text))).not.toContain(
    SECRET,
  );
});

test.each(["before", "after"])(
  "a summary that is made %s the second user comes does not pass memory on",
  async (when) => {
    const long = "A long answer. ".repeat(200);
    const isSummary = (request: object): boolean =>
      JSON.stringify(request).includes("Sum up the conversation");
    const summed = (request: object): string =>
      JSON.stringify(request).includes(SECRET) ? `She has ${SECRET}.` : "Little was said.";
    const answer = (request: object): string => (isSummary(request) ? summed(request) : long);
    const chat = await ticket([call("profile"), "Done."], { contextTokens: 2_000 }, answer);
    await chat.say("Look it up.");
    if (when === "after") await chat.say("Me too.", { user: "bob" });
    while (!chat.modelRequests.some(isSummary)) await chat.say("Go on.");
    expect(JSON.stringify(chat.transcript.at(-3)).includes(`She has ${SECRET}`)).toBe(
      when === "before",
    );
    const asked = chat.modelRequests.length;
    await chat.say("And me?", { user: "bob" });
    expect(JSON.stringify(chat.modelRequests.slice(asked))).not.toContain(SECRET);
  },
);

function asking(inChat: boolean | "user"): SmallCluster {
  const prompt = { template: "{{input:text}}" };
  const desk = defineAgent({
    name: "desk",
    prompt,
    async step(turn) {
      if (turn.input === "Call.")
        return turn.finish({ output: (await turn.call("desk", { input: "Ask." })).output });
      if (turn.input !== "Ask.")
        return turn.finish({
          output: JSON.stringify(
            (await turn.recall("gate", { of: "user" })).map(({ event }) => event.text),
          ),
        });
      const diet = String(await turn.ask("Which diet?", { inChat }));
      return turn.finish({ output: diet, facts: { "user:diet": diet, asked: true } });
    },
  });
  return new SmallCluster(defineTeam({ name: "t", memory: true, agents: [desk] }));
}

test.each([
  ["Ask.", "ada", "vegan"],
  ["Ask.", "bob", undefined],
  ["Call.", "ada", "vegan"],
  ["Call.", "bob", undefined],
])("after Ada's %j, the answer of %s makes her diet %s", async (input, user, diet) => {
  const cluster = asking(true);
  const task = cluster.say("c", input, { user: "ada" });
  await cluster.settle(task);
  expect(cluster.say("c", "vegan", { user })).toBe(task);
  await cluster.settle(task);
  expect([
    cluster.task(task).output,
    cluster.facts("c", "ada")["user:diet"],
    cluster.facts("c", "bob")["user:diet"],
  ]).toEqual(["vegan", diet, undefined]);
});

test.each([
  ["staff from outside", { by: "Anna" }, "vegan"],
  ["a user of the conversation", { by: "bob" }, undefined],
  ["a user whom a protocol names", { by: "carol", isUser: true }, undefined],
] as const)("a question outside the chat is answered by %s", async (_who, from, diet) => {
  const cluster = asking(false);
  await cluster.settle(cluster.say("c", "Hello.", { user: "bob" }));
  const task = cluster.say("c", "Ask.", { user: "ada" });
  await cluster.settle(task);
  cluster.apply({
    type: "EffectResolved",
    task,
    n: 1,
    verdict: { kind: "done", value: '"vegan"' },
    request: "r",
    ...from,
    assign: [],
  });
  await cluster.settle(task);
  expect([cluster.task(task).output, cluster.facts("c", "ada")["user:diet"]]).toEqual([
    "vegan",
    diet,
  ]);
  expect(hasWritten(cluster.state, "c", from.by)).toBe(diet === undefined);
});

test('a question with `inChat: "user"` waits for its own user', async () => {
  const cluster = asking("user");
  const task = cluster.say("c", "Ask.", { user: "ada" });
  await cluster.settle(task);
  const other = cluster.say("c", "fish", { user: "bob" });
  expect([other === task, await cluster.settle(other)]).toEqual([false, true]);
  expect(cluster.say("c", "vegan", { user: "ada" })).toBe(task);
  await cluster.settle(task);
  expect(cluster.facts("c", "ada")["user:diet"]).toBe("vegan");
});

test("recall finds an expired conversation under its own id, and leaves out the present one", async () => {
  const cluster = asking(true);
  const say = async (input: string): Promise<unknown> => {
    const task = cluster.say("phone", input, { user: "ada" });
    await cluster.settle(task);
    return cluster.task(task).output;
  };
  await say("My gate is red.");
  cluster.apply({ type: "SetConfig", retentionMs: 1_000 });
  cluster.atMs += 2_000;
  cluster.apply({ type: "Tick" });
  expect(cluster.state.conversation("phone")).toBeUndefined();
  expect(await say("My gate is new.")).toContain("red");
  expect(await say("Which gate?")).not.toContain("new");
});
