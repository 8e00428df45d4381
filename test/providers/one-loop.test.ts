/** One table of scenarios, with a simulated Claude, for each caller of the loop. */
import { defineAgent, defineTeam, defineTool, type Turn } from "@triad/agent-worker";
import { testConversation } from "@triad/agent-worker/testing";
import { hasToolCall, isStepCount } from "ai";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { type Body, claude, type Move } from "./simulated-providers.ts";

const CALLERS = ["an agent", "a member", "turn.generate"] as const;
type Caller = (typeof CALLERS)[number];
const ENSEMBLE = {
  strategy: { kind: "ensemble", agents: 1, aggregate: "majority" },
  requires: { help: 1 },
} as const;

interface Setup {
  readonly moves: readonly Move[];
  readonly agent?: object;
  readonly tool?: object;
  readonly output?: z.ZodType;
  readonly roundsMax?: number;
  readonly team?: object;
}
interface Scenario extends Setup {
  readonly name: string;
  readonly expected: object;
  /** What `turn.generate` has done differently since its first release. */
  readonly generated?: object;
}

function start(caller: Caller, { moves, agent, tool, output, roundsMax = 8, team = {} }: Setup) {
  const bodies: Body[] = [];
  const refusals: string[] = [];
  const provider = claude({
    move: (body) => moves[bodies.push(body) - 1] ?? { text: "Done." },
    refused: (why) => void refusals.push(why),
  });
  const refund = defineTool({
    description: "Pays back.",
    inputSchema: z.object({}),
    execute(_input, { facts }) {
      facts["paid"] = true;
      return "PAID";
    },
    ...tool,
  });
  const step = async (turn: Turn) =>
    turn.finish({
      output: (await turn.generate({ roundsMax, ...(output && { schema: output }) })).text,
    });
  const clerk = defineAgent({
    name: "clerk",
    instructions: "Help.",
    capabilities: { help: 1 },
    tools: { refund },
    ...(caller === "turn.generate" ? { step } : { roundsMax, ...(output && { output }) }),
    ...agent,
  });
  const chat = testConversation(
    defineTeam({
      name: "shop",
      model: provider("claude-sonnet-4-5"),
      agents: [clerk],
      ...team,
    }),
  );
  const run = async () => {
    let reply = await chat.say("Hello.", caller === "a member" ? ENSEMBLE : {});
    while (reply.status === "waiting") reply = await chat.answer("yes");
    expect(refusals).toEqual([]);
    return {
      output: reply.error?.code ?? reply.output,
      refunds: chat.toolCalls.length,
      requests: bodies.length,
      last: JSON.stringify(bodies.at(-1)),
    };
  };
  return { chat, run };
}

const REFUND: Move = { calls: [{ name: "refund" }] };
const has = (text: string): unknown => expect.stringContaining(text);
const HIDDEN: Setup = { moves: [REFUND], agent: { prepareStep: () => ({ activeTools: [] }) } };
const { webSearch_20250305: webSearch } = claude({
  move: () => ({}),
  refused: expect.unreachable,
}).tools;

/** Those with `agent` need fields that a hand-written step can't have. */
const SCENARIOS: readonly Scenario[] = [
  { name: "a tool", moves: [REFUND], expected: { output: "Done.", refunds: 1, last: has("PAID") } },
  {
    name: "two approvals",
    moves: [REFUND, REFUND],
    tool: { needsApproval: true },
    expected: { output: "Done.", refunds: 2, requests: 3 },
  },
  {
    name: "a tool that throws",
    moves: [REFUND],
    tool: { execute: () => Promise.reject(new Error("no money")) },
    expected: { output: "Done.", last: has("no money") },
  },
  {
    name: "an unknown tool",
    moves: [{ calls: [{ name: "steal" }] }],
    expected: { output: "Done.", refunds: 0 },
  },
  {
    name: "an answer that does not fit",
    moves: [{ text: "7" }, { text: '{"n":7}' }],
    output: z.object({ n: z.number() }),
    expected: { output: '{"n":7}', last: has("does not fit") },
  },
  {
    name: "the last round",
    moves: [REFUND, { ...REFUND, text: "Enough." }],
    roundsMax: 2,
    expected: { output: "Enough.", refunds: 1 },
  },
  { name: "silence at first", moves: [{}], expected: { output: "Done.", requests: 2 } },
  {
    name: "silence after a tool",
    moves: [REFUND, {}],
    expected: { output: "Done.", refunds: 1 },
    generated: { output: "" },
  },
  {
    name: "the cache",
    moves: [],
    expected: { last: has("cache_control") },
    generated: { last: expect.not.stringContaining("cache_control") },
  },
  {
    name: "a provider's tool that pauses",
    moves: [{ search: "open", isPaused: true }],
    agent: { tools: { web_search: webSearch() } },
    expected: { output: "Done.", requests: 2, last: has("web_search_20250305") },
  },
  { name: "a hidden tool", ...HIDDEN, expected: { output: "Done.", refunds: 0 } },
  {
    name: "a fact of a tool",
    moves: [REFUND],
    agent: { prepareStep: ({ facts }: Turn) => ({ maxOutputTokens: facts["paid"] ? 777 : 555 }) },
    expected: { last: has('"max_tokens":777') },
  },
  {
    name: "a stop on a tool",
    moves: [REFUND],
    agent: { stopWhen: [isStepCount(1), hasToolCall("refund")] },
    expected: { output: "PAID", requests: 1 },
  },
  {
    name: "a limit of steps",
    moves: [REFUND, REFUND, { ...REFUND, text: "Enough." }],
    agent: { stopWhen: isStepCount(2) },
    expected: { output: "Enough.", refunds: 2 },
  },
];

describe.each(CALLERS)("%s", (caller) => {
  const isGenerate = caller === "turn.generate";
  it.each(SCENARIOS.filter(({ agent }) => !isGenerate || agent === undefined))(
    "handles $name",
    async (scenario) => {
      expect(await start(caller, scenario).run()).toMatchObject({
        ...scenario.expected,
        ...(isGenerate && scenario.generated),
      });
    },
  );

  it("repeats no recorded call after a crash", async () => {
    let calls = 0;
    const execute = (): unknown =>
      ++calls === 2 ? new Promise(() => clusterOf(chat).lose()) : "PAID";
    const { chat, run } = start(caller, { moves: [REFUND, REFUND], tool: { execute } });
    expect(await run()).toMatchObject({ output: "Done.", requests: 3, refunds: 3 });
  });

  it("undoes the calls of all rounds", async () => {
    let undone = 0;
    let asked = 0;
    const { chat } = start(caller, {
      moves: [REFUND, REFUND, REFUND],
      tool: { needsApproval: () => ++asked === 3, undo: () => ++undone },
    });
    await chat.say("Hello.", caller === "a member" ? ENSEMBLE : {});
    await chat.cancel();
    expect(undone).toBe(2);
  });
});

describe("a member", () => {
  it("sums up its own rounds, and commits none of them", async () => {
    let pages = 0;
    const read = defineTool({
      description: "Reads.",
      inputSchema: z.object({}),
      execute: () => `page ${++pages} `.repeat(150),
    });
    const agents = [
      defineAgent({
        name: "clerk",
        instructions: "Read.",
        capabilities: { help: 1 },
        contextTokens: 2_000,
        tools: { read },
      }),
    ];
    const chat = testConversation(defineTeam({ name: "shop", model: "openai:simulated", agents }), {
      model: ({ toolsOver }) =>
        toolsOver || pages === 10 ? "I have read." : { calls: [{ name: "read" }] },
    });
    expect(await chat.say("Read all.", ENSEMBLE)).toMatchObject({ output: "I have read." });
    expect(pages).toBe(10);
    expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toMatch(
      /A summary of.*Read all.*page 10/,
    );
    expect(chat.transcript.map(({ type }) => type)).not.toContain("round");
  });

  it("ends a step that began at feature level 4 as it began", async () => {
    let isLevel4 = true;
    const refund = defineTool({
      description: "Pays back.",
      inputSchema: z.object({}),
      needsApproval: true,
      execute: () => "PAID",
    });
    const tools = async (turn: Turn) => {
      // A member of that level made its rounds so. Each approval suspends the step in this call.
      if (isLevel4) await turn.generate({ tools: { refund }, roundsMax: 8 });
      return { refund };
    };
    const { chat } = start("a member", {
      moves: [REFUND, REFUND],
      agent: { tools },
    });
    await chat.say("Hello.", ENSEMBLE);
    await chat.answer("yes");
    isLevel4 = false;
    expect(await chat.answer("yes")).toMatchObject({ output: "Done.", toolCalls: { length: 2 } });
    expect(chat.modelRequests.map(({ cache }) => cache)).toEqual([undefined, undefined, undefined]);
  });
});
