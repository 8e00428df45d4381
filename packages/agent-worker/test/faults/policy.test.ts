/** The limits of waiting, and failures that don't pass. The services are simulated. */
import { TriadError } from "@triad/protocol";
import { streamText } from "ai";
import { describe, expect, test, vi } from "vitest";
import { z } from "zod";
import { classifyFailure, WEB_PAGE } from "../../src/core/failures/classify.ts";
import {
  type AgentOptions,
  defineAgent,
  defineTeam,
  defineTool,
  type TeamOptions,
  type Turn,
} from "../../src/index.ts";
import { runStep, testConversation } from "../../src/testing.ts";
import { clusterOf } from "../support/replays.ts";
import { virtualTime } from "../support/virtual-time.ts";
import {
  type ChatRequest,
  fail,
  MCP_URL,
  type Move,
  refuse,
  simulateMcpServer,
  simulateModel,
} from "./simulated-services.ts";

type Decide = (request: ChatRequest, n: number) => Move | Response | Promise<Response>;

/** Its models answer "Hello" at once, and all else as `decide` says. */
function openDesk(
  decide: Decide | readonly Decide[],
  team: Partial<TeamOptions> = {},
  agent: Partial<AgentOptions> = {},
) {
  const requests: ChatRequest[] = [];
  const deeds: string[] = [];
  const model = [decide].flat().map((answer) => ({
    withinMs: 100_000,
    model: simulateModel(crypto.randomUUID(), (request) =>
      request.messages.at(-1)?.content === "Hello"
        ? "Hi."
        : answer(request, requests.push(request)),
    ),
  }));
  const hold = defineTool({
    description: "Holds.",
    inputSchema: z.object({}),
    execute: () => deeds.push("hold"),
    undo: () => deeds.push("release"),
  });
  const clerk = defineAgent({
    name: "clerk",
    instructions: "Book.",
    tools: { hold },
    ...agent,
  } as AgentOptions);
  const defined = defineTeam({ name: "desk", model, agents: [clerk], ...team });
  const chat = testConversation(defined);
  const countMinutes = (): number => Math.round(clusterOf(chat).leader.skippedMs / 60_000);
  return { chat, team: defined, requests, deeds, countMinutes };
}

const NO_WAIT = { outageWaitMs: 0 };
const holdThenAway: Decide = (_request, n) => (n === 1 ? { tool: "hold" } : fail("unreachable"));

describe("a model that stays away", () => {
  test.each([
    ["an hour", {}, 60],
    ["as long as the team says", { outageWaitMs: 300_000 }, 5],
    ["only the attempts with `outageWaitMs: 0`", NO_WAIT, 0],
  ] as const)("is awaited for %s, and then the work is undone", async (_what, team, minutes) => {
    const { chat, deeds, countMinutes } = openDesk(holdThenAway, team);
    expect((await chat.say("A room.")).error?.message).toContain("ECONNREFUSED");
    expect([countMinutes(), deeds]).toEqual([minutes, ["hold", "release"]]);
  });

  test("is not awaited beyond the deadline", async () => {
    const { chat, deeds, countMinutes } = openDesk(holdThenAway);
    const { status } = await chat.say("A room.", { deadlineMs: 120_000 });
    expect([status, countMinutes(), deeds]).toEqual(["expired", 2, ["hold", "release"]]);
  });

  test("is awaited anew after a retry", async () => {
    const { chat, countMinutes } = openDesk(() => refuse(529), { outageWaitMs: 120_000 });
    await chat.say("A room.");
    expect([(await chat.retry()).status, countMinutes()]).toEqual(["failed", 4]);
  });

  test("is not awaited if the cluster has never reached it", async () => {
    const { chat, countMinutes } = openDesk(() => fail("unreachable"));
    expect([(await chat.say("A room.")).status, countMinutes()]).toEqual(["failed", 0]);
  });

  test("is not awaited if another agent can take over", async () => {
    const agents = [
      defineAgent({ name: "best", instructions: "Book.", capabilities: { rooms: 1 } }),
      defineAgent({
        name: "other",
        instructions: "Book.",
        capabilities: { rooms: 0.3 },
        model: simulateModel("other", () => "Booked."),
      }),
    ];
    const { chat, requests, countMinutes } = openDesk(() => refuse(529), {
      failover: true,
      agents,
    });
    const { output } = await chat.say("A room.", { requires: { rooms: 1 } });
    expect([output, requests.length > 0, countMinutes()]).toEqual(["Booked.", true, 0]);
  });

  test("gets its agent's step back if it returns before that of the replacement", async () => {
    const model = simulateModel("away for good", () => refuse(529));
    const agents = [
      defineAgent({ name: "best", instructions: "Book.", capabilities: { rooms: 1 } }),
      defineAgent({ name: "other", instructions: "Book.", capabilities: { rooms: 0.3 }, model }),
    ];
    const desk = openDesk(
      (): Move | Response => (desk.countMinutes() < 2 ? refuse(529) : "Booked."),
      { failover: true, agents },
    );
    const { agent, output, task } = await desk.chat.say("A room.", { requires: { rooms: 1 } });
    expect([agent, output]).toEqual(["best", "Booked."]);
    expect(desk.countMinutes()).toBeLessThan(4);
    expect(clusterOf(desk.chat).leader.state.journal(task, 1, 0)?.failures).toBe(1);
  });

  test("has its agent replaced at once by one with its skill", async () => {
    const model = simulateModel("other", () => "Booked.");
    const agents = [
      defineAgent({
        name: "best",
        instructions: "Book.",
        examples: ["I need a room."],
        retry: { attempts: 3 },
        capabilities: { rooms: 1 },
      }),
      defineAgent({
        name: "other",
        instructions: "Help.",
        examples: ["Is lunch ready?"],
        model,
        capabilities: { rooms: 0.3 },
      }),
    ];
    const { chat } = openDesk(() => refuse(529), { failover: true, agents });
    const { task } = await chat.say("I need a room.");
    expect(clusterOf(chat).leader.state.step(task, 1)).toMatchObject({
      agent: "other",
      attempt: 2,
      routing: { replaces: ["best"] },
    });
  });

  test("fails the single step of a test", async () => {
    const { error } = await runStep(openDesk(() => refuse(529)).team, "clerk", {
      input: "A room.",
    });
    expect(error?.code).toBe("TRIAD_MODEL_FAILED");
  });
});

test("a model is not asked before the time that it has named", async () => {
  const { chat, countMinutes } = openDesk((_request, n) =>
    n === 1 ? refuse(429, "Later.", { "retry-after": "600" }) : "Booked.",
  );
  expect([(await chat.say("A room.")).output, countMinutes()]).toEqual(["Booked.", 10]);
});

const generate = async (turn: Turn): Promise<string> =>
  (await turn.generate({ stream: true })).text;
const stream = async (turn: Turn): Promise<string> =>
  streamText({ model: turn.model(), messages: turn.messages() }).text;

describe.each([
  ["turn.generate", generate],
  ["streamText", stream],
])("a hand-written step with %s", (_what, ask) => {
  const step = async (turn: Turn) =>
    turn.finish({ output: `${await ask(turn).catch(() => "Caught.")} ${turn.attempt}` });
  const files = { "letter.txt": "Dear desk" };
  const hasLetter = (request: ChatRequest): boolean =>
    JSON.stringify(request).includes("Dear desk");

  test("notices nothing of an outage", async () => {
    const { chat } = openDesk((_request, n) => (n <= 40 ? refuse(503) : "Booked."), undefined, {
      step,
    });
    expect((await chat.say("A room.")).output).toBe("Booked. 1");
  });

  test.each([
    [2, "true 1"],
    [99, "false 1"],
  ])("gets one answer if its file is refused %i times", async (times, output) => {
    const { chat } = openDesk(
      (request, n) => (hasLetter(request) && n <= times ? refuse(400) : String(hasLetter(request))),
      NO_WAIT,
      { step },
    );
    expect((await chat.say("Read.", { files })).output).toBe(output);
  });
});

test.each([
  [401, "Wrong key."],
  [400, "Your credit balance is too low."],
  [429, "Request too large: too many tokens."],
])("the lasting refusal %i %j takes at most eight requests", async (status, words) => {
  const { chat, requests } = openDesk(() => refuse(status, words), NO_WAIT);
  for (let n = 0; n < 6; n++) await chat.say("Hello");
  const { error } = await chat.say("Read.", {
    files: { "a.txt": "a", "b.txt": "b", "c.txt": "c" },
  });
  expect(error?.message).toContain(words);
  expect(requests.length).toBeLessThanOrEqual(8);
});

describe("a team that waits for no outage", () => {
  test("a spare without a key does not end the wait for the first model", async () => {
    const { chat } = openDesk(
      [(_request, n) => (n < 6 ? refuse(503) : "Booked."), () => refuse(401)],
      NO_WAIT,
    );
    expect((await chat.say("A room.")).output).toBe("Booked.");
  });

  test("a stream that falls silent goes to the spare", async () => {
    await openDesk(() => "The modules are loaded.").chat.say("Hello");
    using _time = virtualTime();
    const { chat } = openDesk([() => fail("stalls", true), () => "The spare."], NO_WAIT, {
      timeoutMs: 2_000,
    });
    expect((await chat.say("A room.")).output).toBe("The spare.");
  });

  test.each([
    [503, "completed"],
    [401, "failed"],
  ])("after the status %i for a list of tools, a task is %s", async (status, end) => {
    let isFailing = false;
    using _server = vi.spyOn(globalThis, "fetch").mockImplementation(
      simulateMcpServer(
        () => undefined,
        () => (isFailing ? refuse(status) : undefined),
      ),
    );
    const { chat } = openDesk(() => "Booked.", NO_WAIT, {
      tools: (turn) => turn.mcp(MCP_URL),
    });
    await chat.say("Hello");
    isFailing = true;
    expect((await chat.say("A room.")).status).toBe(end);
  });
});

test("an MCP call whose answer was lost is not made again without a person", async () => {
  using _server = vi.spyOn(globalThis, "fetch").mockImplementation(
    simulateMcpServer(
      () => undefined,
      (method) => (method === "tools/call" ? fail("breaks") : undefined),
    ),
  );
  const { chat } = openDesk(() => ({ tool: "crm_note" }), undefined, {
    tools: (turn) => turn.mcp(MCP_URL),
  });
  expect(await chat.say("Note it.")).toMatchObject({ status: "waiting", toolCalls: [{}] });
});

test.each([
  [
    429,
    "Request too large for m on tokens per min (TPM): Limit 30000, Requested 31000.",
    "tooLong",
  ],
  [429, "Rate limit reached on tokens per min: Limit 30,000, Used 0, Requested 31,000.", "tooLong"],
  [429, "Rate limit reached on tokens per min: Limit 30000, Used 29000, Requested 2000.", "away"],
  [429, "Too many tokens, please wait.", "away"],
  [500, "The request exceeds the context size.", "tooLong"],
  [408, "Timed out.", "interrupted"],
])("the status %i with %j is %s", (status, words, kind) => {
  expect(
    classifyFailure(new TriadError("TRIAD_MODEL_FAILED", words, { status, retryable: true }))?.kind,
  ).toBe(kind);
});

test("a web page is an outage only if the task may wait for the service", () => {
  const error = new TriadError("TRIAD_MODEL_FAILED", WEB_PAGE, { retryable: false });
  expect(classifyFailure(error, true)?.kind).toBe("away");
  expect(classifyFailure(error, false)?.kind).toBe("lasting");
});
