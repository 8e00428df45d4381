/**
 * What the state keeps of rounds: each text once, the kind of each record, and what is needed to
 * show a request.
 */
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { type TestConversation, testConversation } from "@triad/agent-worker/testing";
import { kindOf } from "@triad/protocol";
import { expect, test } from "vitest";
import { z } from "zod";
import { airline, call, lines } from "../../packages/agent-worker/test/loop/airline.ts";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { requestView } from "../../packages/coordinator/src/api/views/request-view.ts";
import type { EffectRecord } from "../../packages/coordinator/src/rules/state/records/effect-records.ts";
import type { Transaction } from "../../packages/coordinator/src/rules/state/store/transaction.ts";

const MODEL = "openai:any";
const stored = (chat: TestConversation): string =>
  JSON.stringify(
    [...(clusterOf(chat).leader.state as Transaction).writes()].filter(
      ([, record]) => record !== undefined,
    ),
  );

function effectsOf(chat: TestConversation, task: string): readonly EffectRecord[] {
  const { leader } = clusterOf(chat);
  return Array.from({ length: leader.task(task).steps }, (_, i) =>
    leader.state.effects(task, i + 1, 0),
  ).flat();
}

test("each request is shown as it was sent, also after a hand-off and a summary", async () => {
  const script = [
    call("findTrip"),
    call("transfer_to_seats"),
    "Which seat? ".repeat(150),
    "A long answer. ".repeat(150),
    "Summed up.",
    "Yes.",
  ];
  const chat = testConversation(
    airline({}, { contextTokens: 1_200, settings: { temperature: 0.5 } }).team,
    { model: script, user: "ada" },
  );
  const tasks = [
    await chat.say("Another seat."),
    await chat.say("Any.", { user: "bob" }),
    await chat.say("Sure?"),
  ];
  const cluster = clusterOf(chat);
  const { conversation } = cluster.leader.task("task-1");
  const effects = tasks.flatMap(({ task }) => effectsOf(chat, task));
  const shown = await Promise.all(
    effects.map((one) =>
      requestView(cluster.leader.state, conversation, one, async (body) => cluster.textOf(body)),
    ),
  );
  expect(chat.modelRequests).toHaveLength(script.length);
  expect(shown.filter((one) => one !== undefined)).toMatchObject(
    chat.modelRequests.map(({ system, messages, tools = [], temperature }) => ({
      instructions: system,
      messages,
      tools: tools.map(({ name }) => ({ name })),
      settings: temperature === undefined ? {} : { temperature },
    })),
  );
});

test("instructions, results and answers are stored once, and go with their conversation", async () => {
  const [instructions, result, answer] = ["Rule", "Row", "Reply"].map((word) =>
    `${word} one. `.repeat(40),
  ) as [string, string, string];
  const look = defineTool({
    description: "Looks.",
    inputSchema: z.object({}),
    execute: () => ({ result }),
  });
  const agents = [
    defineAgent({ name: "clerk", instructions: () => instructions, tools: { look } }),
  ];
  const chat = testConversation(defineTeam({ name: "desk", model: MODEL, agents }), {
    model: [{ ...(call("look") as object), text: answer }, "Done."],
  });
  const { task } = await chat.say("Look.");
  expect([instructions, result, answer].map((text) => stored(chat).split(text).length - 1)).toEqual(
    [1, 1, 1],
  );
  expect(effectsOf(chat, task).map(({ outcome }) => JSON.stringify(outcome))).toEqual(
    [answer, result, "Done."].map((text) => expect.stringContaining(text)),
  );

  const { leader } = clusterOf(chat);
  leader.demand({
    type: "ForgetConversation",
    conversation: leader.task(task).conversation,
    who: "ada",
  });
  leader.demand({ type: "Tick" });
  expect(stored(chat)).not.toMatch(/Rule one|Row one|Reply one|sentuses/);
});

test("a record has its kind, whatever its name is", async () => {
  const agent = defineAgent({
    name: "clerk",
    prompt: { template: "{{input:text}}" },
    async step(turn) {
      await turn.effect("generate", { prompt: "a report" }, () => "made");
      await turn.ask('May the tool "pay" be called with {}?');
      return turn.finish({ output: (await turn.generate()).text });
    },
  });
  const chat = testConversation(defineTeam({ name: "desk", model: MODEL, agents: [agent] }), {
    model: ["Done."],
  });
  await chat.say("Go.");
  const { task } = await chat.answer("yes");
  expect(effectsOf(chat, task).map(kindOf)).toEqual(["effect", "question", "model"]);
});

test("a called agent sees the files and the speakers of earlier messages", async () => {
  const agents = [
    defineAgent({ name: "front", instructions: "Ask the reader.", calls: ["reader"] }),
    defineAgent({ name: "reader", description: "Reads.", instructions: "Read.", internal: true }),
  ];
  const model = ["Got it.", call("ask_reader", { input: "What is the sum?" }), "42", "It is 42."];
  const chat = testConversation(
    defineTeam({ name: "desk", model: MODEL, entry: "front", agents }),
    { model },
  );
  await chat.say("Keep this.", { user: "ada", files: { "bill.txt": "sum: 42" } });
  await chat.say("What is the sum?", { user: "bob" });
  expect(lines(chat.modelRequests.find(({ agent }) => agent === "reader")).join("\n")).toMatch(
    /from "ada".*bill\.txt.*from "bob"/s,
  );
});
