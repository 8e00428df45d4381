/** Models that are picked for a request, and their keys and settings. The services are simulated. */
import { generateText } from "ai";
import { describe, expect, test } from "vitest";
import { readRunTree } from "../../../coordinator/src/api/views/run-tree/run-tree.ts";
import type { AgentOptions, PickedModel, RequestSituation, TeamOptions } from "../../src/index.ts";
import { defineTeam } from "../../src/index.ts";
import { identifyKey, sharesBackoff } from "../../src/models/model-keys.ts";
import { modelsIn } from "../../src/replay/allowance.ts";
import { replayTask, runStep, testConversation } from "../../src/testing.ts";
import { clusterOf, recorded } from "../support/replays.ts";
import { type ChatRequest, isControl, refuse, simulateModel } from "./simulated-services.ts";

const price = { inputUsdPerMillion: 1_000, outputUsdPerMillion: 1_000 };
const listed = simulateModel("m", () => "operator");

function openChat(agent: Partial<AgentOptions>, team: Partial<TeamOptions> = {}) {
  const model = [listed, simulateModel("dear", () => "dear")];
  const agents = [{ name: "clerk", ...agent }];
  const chat = testConversation(defineTeam({ name: "desk", model, price, agents, ...team }), {
    user: "ada",
    runtimeContext: { key: "sk-of-ada-123456" },
  });
  return { chat, countMinutes: () => clusterOf(chat).leader.skippedMs / 60_000 };
}

type Pick = (situation: RequestSituation) => PickedModel;
const WAYS: Readonly<Record<string, (pick: Pick) => Partial<AgentOptions>>> = {
  model: (model) => ({ model }),
  prepareStep: (prepareStep) => ({ prepareStep }),
  prepareCall: (prepareCall) => ({ prepareCall }),
  "turn.generate": (model) => ({
    model,
    step: async (turn) => turn.finish({ output: (await turn.generate()).text }),
  }),
  "turn.model": (pick) => ({
    async step(turn) {
      const { model, ...options } = pick(turn);
      const { text } = await generateText({ model: turn.model(model, options), prompt: "Hi." });
      return turn.finish({ output: text });
    },
  }),
};

describe.each(Object.entries(WAYS))("a model that is picked for %s", (_way, create) => {
  test.each([
    ["m", undefined, true],
    ["ninth", undefined, false],
    ["ninth", price, true],
  ])("is asked as it is: %s with the price %j", async (name, own, costs) => {
    const { chat } = openChat(
      create(({ runtimeContext }) => ({
        model: simulateModel(name, () => Object.keys(runtimeContext).join()),
        price: own,
      })),
    );
    const { output, task } = await chat.say("Hi.");
    const { costUsd = 0 } = clusterOf(chat).leader.state.task(task)?.usage ?? {};
    expect([output, costUsd > 0]).toEqual(["key", costs]);
  });

  test.each(["ada", undefined])("fails soon if the key of %s is refused", async (keyOwner) => {
    let isValid = true;
    const decide = () => (isValid ? "own" : refuse(401, "Wrong key sk-of-ada-123456."));
    const { chat, countMinutes } = openChat(
      create(() => ({ model: simulateModel("m", decide), keyOwner })),
    );
    await chat.say("Hi.");
    isValid = false;
    const { error } = await chat.say("Hi.");
    expect(error?.message).toContain("Wrong key");
    expect(clusterOf(chat).leader.state.agent("clerk")?.failures).toBe(keyOwner ? undefined : 1);
    expect(JSON.stringify(error)).not.toContain("sk-of-ada");
    expect(countMinutes()).toBeLessThan(0.5);
  });

  test("falls back to what its author names", async () => {
    const model = simulateModel("cheap", () => refuse(500));
    const { chat } = openChat(create(() => ({ model, fallbacks: [listed] })));
    expect((await chat.say("Hi.")).output).toBe("operator");
  });
});

test.each([
  ["ada", 429],
  [null, 402],
])("the key of %s waits after %i", async (keyOwner, status) => {
  let requests = 0;
  const decide = () => (requests++ > 0 && countMinutes() < 5 ? refuse(status) : "own");
  const { chat, countMinutes } = openChat({
    model: () => ({ model: simulateModel("m", decide), keyOwner }),
  });
  await chat.say("Hi.");
  expect((await chat.say("Hi.")).output).toBe("own");
});

test.each([
  [401, "failed"],
  [429, "own"],
] as const)("a customer's %i costs the agent no work, and gives: %s", async (status, end) => {
  const decide = () => (countMinutes() < 5 ? refuse(status) : "own");
  const model = () => ({ model: simulateModel("m", decide), keyOwner: "ada" });
  const agents = [
    { name: "large", instructions: "Write.", capabilities: { write: 0.95 }, model },
    { name: "small", instructions: "Write.", capabilities: { write: 0.3 }, model: listed },
  ];
  const { chat, countMinutes } = openChat({}, { agents, entry: "write", failover: true });
  const reply = await chat.say("Hi.");
  expect(reply.output || reply.status).toBe(end);
  expect(clusterOf(chat).leader.state.agent("large")?.failures).toBeUndefined();
});

test("the model of a hook writes the summaries too", async () => {
  const requests: ChatRequest[] = [];
  const model = simulateModel("m", (request) => `own ${requests.push(request)}`);
  const { chat } = openChat({ contextTokens: 1_000, prepareStep: () => ({ model }) });
  for (let n = 0; n < 5; n++) await chat.say("Some small talk. ".repeat(80));
  expect(JSON.stringify(requests.at(-1))).toContain("earlier conversation: own");
});

test("only the users of one key share a queue", () => {
  const identify = (user: string, pick: Partial<PickedModel> = {}) =>
    identifyKey({ model: simulateModel("m", String), ...pick }, pick.limits, ["", user]);
  const isShared = (pick: Partial<PickedModel>) =>
    identify("ada", pick)?.line === identify("bob", pick)?.line;
  const limits = { concurrency: 1 };
  expect([{}, { keyOwner: "acme" }, { model: listed }, { limits }].map(isShared)).toEqual([
    false,
    true,
    true,
    true,
  ]);
  expect(sharesBackoff(identify("ada", { limits }))).toBe(false);
});

describe("a control", () => {
  const providerOptions = { simulated: { only: "europe", previous_response_id: "stored" } };

  test.each([400, 404, 502])("takes its request's way, which answers %i", async (status) => {
    const requests: ChatRequest[] = [];
    const model = simulateModel(`gateway-${status}`, (request) =>
      requests.push(request) > 1 && "only" in request && countMinutes() < 5
        ? refuse(status)
        : "Yes.",
    );
    const { chat, countMinutes } = openChat({ model, providerOptions, temperature: 0.5 });
    await chat.say("Hi.");
    expect((await chat.say("Book.")).output).toBe("Yes.");
    expect(requests.find(isControl)).toMatchObject({ only: "europe", temperature: 0.5 });
    expect(requests.find(isControl)).not.toHaveProperty("previous_response_id");
  });

  test("takes no mistyped setting for an outage", async () => {
    const model = simulateModel("strict", (request) => ("only" in request ? refuse(400) : "Yes."));
    const { chat, countMinutes } = openChat({
      model,
      prepareStep: ({ facts }) => (facts["isWrong"] ? { providerOptions } : {}),
    });
    await chat.say("Hi.");
    expect((await chat.say("Hi.", { facts: { isWrong: true } })).status).toBe("failed");
    expect(countMinutes()).toBeLessThan(1);
  });
});

test("the tree names a picked model, and does not call it a fallback", async () => {
  const { chat } = openChat({ model: () => simulateModel("ninth", () => "Hello.") });
  const { task } = await chat.say("Hi.");
  const { leader } = clusterOf(chat);
  const { rows } = await readRunTree(leader.state, leader.task(task), async () => "", leader.nowMs);
  const row = rows.find(({ kind }) => kind === "model");
  expect(row?.name).toContain("ninth");
  expect(JSON.stringify(row)).not.toContain("in place of");
});

test("a replay and a single step get a key of the tester's", async () => {
  const model = ({ runtimeContext }: RequestSituation) =>
    simulateModel("ninth", () => Object.keys(runtimeContext).join());
  const { chat } = openChat({ model });
  await chat.say("Hi.");
  const past = await recorded(chat);
  expect(modelsIn(past)).toContainEqual(expect.stringContaining("ninth"));

  const team = defineTeam({
    name: "desk",
    agents: [{ name: "clerk", instructions: "Other.", model }],
  });
  const runtimeContext = { testKey: "sk-of-the-tester" };
  expect((await replayTask(team, past, { runtimeContext })).now.output).toBe("testKey");
  expect((await runStep(team, "clerk", { input: "Hi.", runtimeContext })).output).toBe("testKey");
});
