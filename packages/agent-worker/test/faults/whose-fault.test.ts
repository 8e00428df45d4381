/** Failures that only controls can judge. The services are simulated. `RUNS=500 SEED=7` tries more. */

import { createOpenAI } from "@ai-sdk/openai";
import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { z } from "zod";
import { inlineEarlierAnswers } from "../../src/adapters/models/stored-items.ts";
import { defineAgent, defineTeam, defineTool, type TeamOptions } from "../../src/index.ts";
import type { ModelPorts } from "../../src/models/model-ports.ts";
import { TurnModels } from "../../src/steps/turn/turn-models.ts";
import { testConversation } from "../../src/testing.ts";
import { clusterOf } from "../support/replays.ts";
import { anyFault } from "./any-fault.ts";
import {
  type ChatRequest,
  fail,
  isControl,
  MCP_URL,
  type Move,
  refuse,
  simulateMcpServer,
  simulateModel,
} from "./simulated-services.ts";

type Decide = (text: string, minutes: number) => Move | Response | Promise<Response>;

const price = { inputUsdPerMillion: 1_000, outputUsdPerMillion: 1_000 };

/** Its model has answered one message. */
async function openChat(decide: Decide, team: Partial<TeamOptions> = {}) {
  const requests: ChatRequest[] = [];
  const model = simulateModel(crypto.randomUUID(), (request) =>
    requests.push(request) === 1 ? "Hi." : decide(JSON.stringify(request.messages), countMinutes()),
  );
  const look = defineTool({
    description: "Looks.",
    inputSchema: z.object({}),
    execute: () => "seen",
  });
  const agents = [defineAgent({ name: "clerk", instructions: "Help.", price, tools: { look } })];
  const chat = testConversation(defineTeam({ name: "desk", model, agents, ...team }));
  const countMinutes = (): number => clusterOf(chat).leader.skippedMs / 60_000;
  await chat.say("My order is A-7.");
  return { chat, requests, countMinutes };
}

/** A test's cluster has no lines for models. This notes the pauses that steps ask of them. */
function watchSharedPauses(pausesMs: number[]): Disposable {
  const getPorts = Object.getOwnPropertyDescriptor(TurnModels.prototype, "modelPorts")?.get;
  const turn: ModelPorts["turn"] =
    async () =>
    ({ pauseMs }) => {
      if (pauseMs) pausesMs.push(pauseMs);
    };
  return vi.spyOn(TurnModels.prototype, "modelPorts", "get").mockImplementation(function (
    this: TurnModels,
  ) {
    return { ...getPorts?.call(this), turn };
  });
}

test("a request that always fails ends within minutes, pauses others once, and its chat goes on", async () => {
  const endsAlone = fc.asyncProperty(anyFault, async (fault) => {
    const pausesMs: number[] = [];
    using _watch = watchSharedPauses(pausesMs);
    const { chat, requests, countMinutes } = await openChat((text) =>
      text.includes("poison") ? fail(fault, true) : "Gladly.",
    );
    expect((await chat.say("Some poison.")).error?.code).toBe("TRIAD_MODEL_FAILED");
    expect(countMinutes()).toBeLessThan(5);
    expect(pausesMs).toHaveLength(fault === 429 ? 1 : Math.min(1, pausesMs.length));
    expect(requests.filter(isControl).length).toBeLessThanOrEqual(16);
    expect((await chat.say("Never mind.")).output).toBe("Gladly.");
    await chat.say("Thanks.");
    expect(JSON.stringify(requests.at(-1))).toContain("A-7");
  });
  const numRuns = Number(process.env["RUNS"] ?? 30);
  await fc.assert(endsAlone, { numRuns, unbiased: true, endOnFailure: true, examples: [[429]] });
});

test.each([
  [{}, 401, "completed"],
  [{}, 404, "completed"],
  [{}, 424, "completed"],
  [{ outageWaitMs: 0 }, 401, "failed"],
  [{ outageWaitMs: 0 }, 424, "failed"],
] as const)("with %j, after five minutes of %i a task has %s", async (team, status, end) => {
  const { chat } = await openChat(
    (_text, minutes) => (minutes < 5 ? refuse(status) : "Done."),
    team,
  );
  expect((await chat.say("A room.")).status).toBe(end);
});

test.each([400, 401, 404, 424])(
  "a model that has only ever said %i fails a task at once",
  async (status) => {
    const answer = vi.fn(() => refuse(status));
    const { chat, countMinutes } = await openChat(answer, {
      model: simulateModel("wrong", answer),
    });
    answer.mockClear();
    expect([(await chat.say("A room.")).status, countMinutes()]).toEqual(["failed", 0]);
    expect(answer.mock.calls.length).toBeLessThanOrEqual(8);
  },
);

test("a text that is denied with 403 ends no chat, also without waits for outages", async () => {
  const { chat } = await openChat((text) => (text.includes("knife") ? refuse(403) : "Gladly."), {
    outageWaitMs: 0,
  });
  expect((await chat.say("A knife.")).status).toBe("failed");
  expect((await chat.say("A spoon.")).output).toBe("Gladly.");
});

describe("paid tries", () => {
  test("count against the budget if the fault is the request's", async () => {
    const { chat } = await openChat((text) =>
      text.includes("report") ? fail("breaks", true) : "OK",
    );
    expect((await chat.say("A report.", { budgetUsd: 0.1 })).error?.code).toBe(
      "TRIAD_BUDGET_EXCEEDED",
    );
  });

  test("don't count during an outage", async () => {
    const { chat } = await openChat((_text, minutes) =>
      minutes < 3 ? fail("breaks", true) : "OK",
    );
    expect((await chat.say("A report.", { budgetUsd: 0.1 })).output).toBe("OK");
  });
});

describe("a large request", () => {
  const page = "some more words ".repeat(400);

  test.each([
    [429, {}],
    [400, {}],
    [500, {}],
    [400, { code: "context_length_exceeded" }],
    [400, { metadata: { raw: "prompt is too long" } }],
  ])("that gets %i with %j is summarized", async (status, fields) => {
    const { chat, requests } = await openChat((text) => {
      if (text.length > 5.5 * page.length)
        return Response.json({ error: { message: "No.", ...fields } }, { status });
      return /Sum up|Which order/.test(text) && text.includes("A-7") ? "It is A-7." : "Noted.";
    });
    for (let n = 0; n < 5; n++) await chat.say(page);
    expect((await chat.say(`${page} Which order?`)).output).toBe("It is A-7.");
    expect(requests.some(isControl)).toBe(Object.keys(fields).length === 0);
  });

  test("outwaits twenty minutes of a rate limit that lets only small ones pass", async () => {
    // One other error among them does not add to their strikes.
    let refusals = 0;
    const { chat } = await openChat((text, minutes) =>
      text.length > page.length && minutes < 20
        ? refuse(++refusals === 20 ? 500 : 429)
        : `${/A-7/.exec(text)}`,
    );
    expect((await chat.say(page.repeat(3))).output).toBe("A-7");
    expect(refusals).toBeGreaterThan(40);
  });
});

test("an MCP tool that only reads and always gets 504 fails soon", async () => {
  const tools = [{ name: "find", inputSchema: {}, annotations: { readOnlyHint: true } }];
  const server = simulateMcpServer(
    () => undefined,
    (method, id) => {
      if (method === "tools/list") return Response.json({ jsonrpc: "2.0", id, result: { tools } });
      return method === "tools/call" ? refuse(504) : undefined;
    },
  );
  using _server = vi.spyOn(globalThis, "fetch").mockImplementation(server);
  const agents = [
    defineAgent({ name: "clerk", instructions: "Help.", tools: (turn) => turn.mcp(MCP_URL) }),
  ];
  const { chat, countMinutes } = await openChat(
    (text) => (text.includes("504") ? "Sorry." : { tool: "find" }),
    { agents },
  );
  expect((await chat.say("Find it.")).output).toBe("Sorry.");
  expect(countMinutes()).toBeLessThan(1);
});

test("a provider that gets whole items keeps their ids and its reasoning", () => {
  const providerOptions = { xai: { itemId: "rs_1" } };
  const prompt: Parameters<typeof inlineEarlierAnswers>[0]["prompt"] = [
    { role: "assistant", content: [{ type: "reasoning", text: "Pots.", providerOptions }] },
    { role: "user", content: [{ type: "text", text: "Another." }] },
  ];
  expect(inlineEarlierAnswers({ prompt })).toEqual(prompt);
});

test.each([
  ["are not named", {}, 2],
  ["are replaced if the author has asked for them", { store: true }, 3],
])("items that the provider has dropped %s", async (_what, openai, count) => {
  const bodies: string[] = [];
  const output = [
    {
      type: "web_search_call",
      id: "ws_1",
      status: "completed",
      action: { type: "search", query: "copper pots" },
    },
    {
      type: "message",
      id: "msg_1",
      role: "assistant",
      content: [{ type: "output_text", text: "Found.", annotations: [] }],
    },
  ];
  const fetch: typeof globalThis.fetch = async (_url, init) => {
    bodies.push(String(init?.body));
    return bodies.at(-1)?.includes("item_reference")
      ? refuse(404, "Item ws_1 not found.")
      : Response.json({ id: "r", output });
  };
  const provider = createOpenAI({ baseURL: "http://127.0.0.1/v1", apiKey: "simulated", fetch });
  const settings = { stream: false, providerOptions: { openai } };
  const agents = [
    defineAgent({
      name: "clerk",
      instructions: "Search.",
      settings,
      tools: { search: provider.tools.webSearch() },
    }),
  ];
  const chat = testConversation(defineTeam({ name: "desk", model: provider("gpt-4.1"), agents }));
  await chat.say("A pot.");
  expect((await chat.say("Another.")).output).toBe("Found.");
  expect([bodies.length, bodies.at(-1)]).toEqual([
    count,
    expect.stringMatching(/copper pots.*Found/),
  ]);
});
