/**
 * The requests of agents with instructions, against servers that refuse what OpenAI refuses. They
 * are simulated on loopback.
 */
import { createOpenAI } from "@ai-sdk/openai";
import { type ModelReply, ModelServer } from "@triad/testkit";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { defineAgent, defineTeam } from "../../src/index.ts";
import { testConversation } from "../../src/testing.ts";
import { airline } from "./airline.ts";

const calling = (...names: readonly string[]): ModelReply => ({
  calls: names.map((name) => ({ name, input: name === "holdSeat" ? { seat: "3A" } : {} })),
});
const scripted = (replies: ModelReply[]): Promise<ModelServer> =>
  ModelServer.start(() => replies.shift() ?? { text: "Done." });
const openAi = (
  { url }: ModelServer,
  fetch: typeof globalThis.fetch = globalThis.fetch,
): ReturnType<typeof createOpenAI> => createOpenAI({ baseURL: url, apiKey: "k", fetch });

test.each(["chat", "responses"] as const)(
  "a conversation with hand-offs, an approval and an undo passes the %s API",
  async (api) => {
    await using server = await scripted([
      ...[calling("findTrip", "transfer_to_seats"), { text: "Which seat?" }],
      ...[calling("holdSeat"), calling("pay")],
      ...[
        calling("transfer_to_triage", "transfer_to_triage"),
        calling("nothing"),
        { text: "Anything else?" },
      ],
    ]);
    const settings = { providerOptions: { openai: { store: false } } };
    const { team, world } = airline({ model: openAi(server)[api]("gpt-5"), settings });
    const chat = testConversation(team);
    expect((await chat.say("Another seat.")).output).toBe("Which seat?");
    expect((await chat.say("3A")).status).toBe("waiting");
    await chat.cancel();
    expect(await chat.say("Forget it.")).toMatchObject({
      agents: ["seats", "triage"],
      output: "Anything else?",
    });
    expect([world, server.requests.length]).toEqual([["hold 3A on LH400", "free 3A"], 7]);
    // An agent gets back its own thoughts, and nobody else's.
    const thoughts = server.requests.map(
      ({ input = [] }) => input.filter(({ type }) => type === "reasoning").length,
    );
    if (api === "responses") expect(thoughts.slice(0, 4)).toEqual([0, 0, 0, 1]);
  },
);

test("a chat whose thoughts a new account refuses loses only those, and remembers that", async () => {
  let isNewAccount = false;
  let refusals = 0;
  const oldThoughts = new Set<string>();
  const refuseOldThoughts: typeof fetch = async (url, init) => {
    const { input } = JSON.parse(String(init?.body)) as { input: { type?: string }[] };
    const thoughts = input
      .filter(({ type }) => type === "reasoning")
      .map((one) => JSON.stringify(one));
    if (!isNewAccount) for (const thought of thoughts) oldThoughts.add(thought);
    if (!isNewAccount || !thoughts.some((one) => oldThoughts.has(one))) return fetch(url, init);
    refusals++;
    return Response.json({ error: { message: "This is not yours." } }, { status: 400 });
  };
  await using server = await scripted([calling("findTrip")]);
  const { team } = airline({ model: openAi(server, refuseOldThoughts).responses("gpt-5") });
  const chat = testConversation(team);
  await chat.say("Find my trip.");

  isNewAccount = true;
  await chat.say("When is it?");
  expect(chat.warnings.join()).toMatch(/Left out: the thoughts up to event \d+\. The reason/);
  refusals = 0;
  await chat.say("And back?");
  expect(refusals).toBe(0);
  expect(JSON.stringify(server.requests.at(-1))).toMatch(/Find my trip.*K7Q.*When is it/);
});

test("half an emoji reaches no provider", async () => {
  await using server = await scripted([calling("read")]);
  const half = "It leaks 😞".slice(0, -1);
  const read = { description: half, inputSchema: z.object({}), execute: () => half };
  const agents = [defineAgent({ name: "a", instructions: () => half, tools: { read } })];
  const team = defineTeam({ name: "desk", model: openAi(server).chat("gpt-5"), agents });
  await testConversation(team).say("Read it.");
  expect(JSON.stringify(server.requests[1]).match(/It leaks ./g)).toEqual(
    Array(3).fill("It leaks \ufffd"),
  );
});

test("a tool does not run with an input that its schema refuses", async () => {
  await using server = await scripted([{ calls: [{ name: "holdSeat", input: { row: 3 } }] }]);
  const { team, world } = airline({ model: openAi(server).chat("gpt-5") });
  expect((await testConversation(team).say("A seat.", { to: "seats" })).output).toBe("Done.");
  expect([world, server.requests[1]?.messages?.at(-1)]).toMatchObject([
    [],
    { role: "tool", content: expect.stringContaining("seat") },
  ]);
});

test("settings, the schema of the answer and the provider's own tools are sent", async () => {
  await using server = await scripted([{ text: '{"found":true}' }]);
  const provider = openAi(server);
  const agent = defineAgent({
    name: "a",
    instructions: "Search.",
    output: z.object({ found: z.boolean() }),
    tools: { search: provider.tools.webSearch({}) },
    settings: { outputTokensMax: 99 },
  });
  const settings = { temperature: 0.2, providerOptions: { openai: { promptCacheKey: "shop" } } };
  const chat = testConversation(
    defineTeam({ name: "t", model: provider("gpt-4.1"), settings, agents: [agent] }),
  );
  expect((await chat.say("Bees?")).output).toBe('{"found":true}');
  expect(server.requests[0]).toMatchObject({
    temperature: 0.2,
    max_output_tokens: 99,
    prompt_cache_key: "shop",
    tools: [{ type: "web_search" }],
    text: { format: { type: "json_schema", strict: true } },
  });
});

describe("of a list of models, the next is asked", () => {
  const price = (usd: number): { inputUsdPerMillion: number; outputUsdPerMillion: number } => ({
    inputUsdPerMillion: usd * 1e6,
    outputUsdPerMillion: 0,
  });
  const failing =
    (status: number): typeof fetch =>
    async () =>
      Response.json({ error: { message: "not now" } }, { status });
  const silent: typeof fetch = (_url, init) =>
    new Promise((_resolve, reject) =>
      init?.signal?.addEventListener("abort", () => reject(init.signal?.reason)),
    );

  test.each([
    ["is overloaded", failing(429)],
    ["is gone", failing(404)],
    ["can't be reached", (() => Promise.reject(new TypeError("fetch failed"))) as typeof fetch],
    ["is silent", silent],
  ])("if the first %s, at its own price", async (_what, fetch) => {
    await using server = await scripted([
      calling("findTrip"),
      { text: "Found." },
      calling("findTrip"),
    ]);
    const first = {
      model: openAi(server, fetch).chat("first"),
      price: price(100),
      ...(fetch === silent && { withinMs: 50 }),
    };
    const chat = testConversation(
      airline({ model: [first, { model: openAi(server).chat("second"), price: price(1) }] }).team,
    );
    // A call has 11 tokens of input.
    expect((await chat.say("My trip?", { budgetUsd: 12 })).output).toBe("Found.");
    expect((await chat.say("Again?", { budgetUsd: 10 })).error?.code).toBe("TRIAD_BUDGET_EXCEEDED");
    expect(server.requests[1]?.messages?.at(-1)?.role).toBe("tool");
    expect(chat.warnings[0]).toContain("the next model is asked");
  });
});
