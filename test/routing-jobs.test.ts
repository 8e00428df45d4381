/** A job is a declared skill, on each way to an agent. The models are simulated. */
import {
  type AgentOptions,
  defineTeam,
  defineTool,
  manifestOf,
  type TeamOptions,
} from "@triad/agent-worker";
import { replayTask, testConversation } from "@triad/agent-worker/testing";
import { ROUTING_AGENT } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { teamWarnings } from "../packages/agent-worker/src/authoring/team-warnings.ts";
import { clusterOf, EXACT, recorded } from "../packages/agent-worker/test/support/replays.ts";

type Options = Omit<TeamOptions, "name">;

const description = "Handles invoices and refunds.";
const createAgent = (name: string, more: Partial<AgentOptions> = {}): AgentOptions => ({
  name,
  instructions: "Be brief.",
  ...more,
});
const createBilling = (more: Partial<AgentOptions> = {}): AgentOptions[] => [
  createAgent("main", {
    description,
    capabilities: { billing: 0.9 },
    retry: { attempts: 4 },
    ...more,
  }),
  createAgent("spare", {
    description,
    capabilities: { billing: 0.7 },
    retry: { attempts: 1 },
    ...more,
  }),
];
const SHIPPING = createAgent("shipping", { description: "Tracks parcels." });
const TRIAGE = createAgent("triage", { handoffs: ["billing"] });
const REFUND = "I want a refund of my invoice.";
const PARCEL = "Where is my parcel?";

const defineShop = (options: Options) =>
  defineTeam({ name: "shop", model: "openai:simulated", ...options });

/** @param calls by agent: the tool that it calls first in each message */
function openShop(options: Options, calls: Readonly<Record<string, string>> = {}) {
  const broken = new Set<string>();
  const asked = new Set<string>();
  const chat = testConversation(defineShop({ failover: true, ...options }), {
    model(_request, { agent }) {
      const name = asked.has(agent) ? undefined : calls[agent];
      asked.add(agent);
      if (name !== undefined) return { calls: [{ name, input: { input: "Refund it." } }] };
      if (broken.has(agent)) throw new Error("the model is retired");
      return agent === ROUTING_AGENT ? "main" : `Done by ${agent}.`;
    },
  });
  const say = async (...message: Parameters<typeof chat.say>): Promise<string> => {
    asked.clear();
    const { status } = await chat.say(...message);
    return `${[...asked].join(" > ")}: ${status}`;
  };
  return { chat, broken, say };
}

const TO_BILLING = { triage: "transfer_to_billing" };
const WAYS: readonly [string, Options, Record<string, string>, string][] = [
  ["a text", { agents: [...createBilling(), SHIPPING] }, {}, REFUND],
  ["the entry", { entry: "billing", agents: [...createBilling(), SHIPPING] }, {}, PARCEL],
  [
    "a guarded entry",
    { entry: "billing", guardrails: [() => undefined], agents: createBilling() },
    {},
    PARCEL,
  ],
  ["a hand-off", { entry: "triage", agents: [TRIAGE, ...createBilling()] }, TO_BILLING, PARCEL],
  [
    "a hand-off to internal agents",
    { entry: "triage", agents: [TRIAGE, ...createBilling({ internal: true })] },
    TO_BILLING,
    PARCEL,
  ],
  [
    "a call",
    {
      entry: "triage",
      agents: [createAgent("triage", { calls: ["billing"] }), ...createBilling()],
    },
    { triage: "ask_billing" },
    PARCEL,
  ],
  [
    "a transfer",
    { routing: { transfers: true }, agents: [...createBilling(), SHIPPING] },
    { shipping: "transfer_to_main" },
    PARCEL,
  ],
  [
    "the routing model",
    {
      routing: { model: "openai:simulated", modelBelow: 1 },
      agents: [...createBilling(), SHIPPING],
    },
    {},
    PARCEL,
  ],
];

it.each(WAYS)(
  "after %s, failover and then the matrix avoid a broken agent",
  async (_way, options, calls, text) => {
    const { chat, broken, say } = openShop(options, calls);
    expect(await say(text)).toMatch(/main: completed$/);
    broken.add("main");
    const paths: string[] = [];
    for (let n = 0; n < 5; n++) {
      chat.beginAnother();
      paths.push(await say(text));
    }
    expect(paths[0]).toMatch(/main > spare: completed$/);
    expect(paths[4]).toMatch(/(?<!main > )spare: completed$/);
  },
);

describe("a hand-off or a call to a skill", () => {
  it.each([
    ["handoffs", "transfer_to_billing"],
    ["calls", "ask_billing"],
  ])("never goes to the agent whose `%s` name it, not even by failover", async (field, tool) => {
    const best = createAgent("triage", { capabilities: { billing: 1 }, [field]: ["billing"] });
    const { chat, broken, say } = openShop(
      { entry: "triage", agents: [best, ...createBilling()] },
      { triage: tool },
    );
    broken.add("main");
    expect(await say(REFUND)).toBe("triage > main > spare: completed");
    expect(chat.modelRequests[0]?.tools?.[0]?.description).toContain(description);
  });

  it("tells the chosen agent that it is meant", async () => {
    const { chat, say } = openShop(
      { entry: "triage", agents: [TRIAGE, ...createBilling()] },
      TO_BILLING,
    );
    await say(REFUND);
    expect(JSON.stringify(chat.modelRequests.at(-1))).toContain("You are billing.");
  });

  it("lets a subagent remember the earlier calls of its skill", async () => {
    const agents = [createAgent("triage", { calls: ["billing"] }), ...createBilling()];
    const { chat, say } = openShop({ entry: "triage", agents }, { triage: "ask_billing" });
    await say(REFUND);
    await say("And the other one.");
    expect(JSON.stringify(chat.modelRequests.at(-2))).toContain("Your earlier work");
  });

  const ownTool = defineTool({
    description: "Asks billing.",
    inputSchema: z.object({ input: z.string() }),
    effect: false,
    execute: async ({ input }, { turn }) =>
      (await turn.call({ requires: { billing: 1 } }, { input })).output,
  });
  it.each<[Partial<AgentOptions>, string | undefined]>([
    [{ calls: ["billing"] }, undefined],
    [{ tools: { ask_billing: ownTool } }, "ask_billing"],
  ])("is recorded within a tool only if the author has written that (%#)", async (fields, tool) => {
    const agents = [createAgent("triage", fields), ...createBilling()];
    const { chat, say } = openShop({ entry: "triage", agents }, { triage: "ask_billing" });
    await say(REFUND);
    const calls = clusterOf(chat)
      .leader.state.effects("task-1", 1, 0)
      .filter(({ call }) => call);
    expect(calls.map(({ inTool }) => inTool?.name)).toEqual([tool]);
  });

  it("holds for a message that steers the task just then", async () => {
    const team = defineShop({
      entry: "triage",
      agents: [TRIAGE, ...createBilling({ internal: true })],
    });
    let steering: Promise<unknown> | undefined;
    const chat = testConversation(team, {
      model(_request, { agent }) {
        if (agent !== "triage") return "Done.";
        steering ??= chat.say("Invoice 7.", { whenBusy: "steer" });
        return { calls: [{ name: "transfer_to_billing" }] };
      },
    });
    await chat.say(REFUND);
    expect(await steering).toMatchObject({ status: "completed", agents: ["main"] });
    const past = await recorded(chat, "task-2");
    expect(await replayTask(team, past)).toMatchObject(EXACT);
  });

  it.each<[Options, string]>([
    [{ agents: [TRIAGE, SHIPPING] }, "no agent has such a skill"],
    [{ agents: [{ ...TRIAGE, capabilities: { billing: 1 } }] }, "can't hand off to itself"],
    [{ entry: "billing", agents: [TRIAGE, ...createBilling({ internal: true })] }, "is internal"],
  ])("is checked when the team is defined (%#)", (options, problem) => {
    expect(() => defineShop(options)).toThrow(problem);
  });
});

describe("failover", () => {
  const createTool = (readOnly: boolean) =>
    defineTool({ description: "Acts.", inputSchema: z.object({}), readOnly, execute: () => "ok" });

  it.each([
    [true, "main > spare: completed"],
    [false, "main: failed"],
  ])("moves a running chat only if its agent has just read (%s)", async (readOnly, path) => {
    const agents = [
      ...createBilling({ handoffs: ["shipping"], tools: { act: createTool(readOnly) } }),
      SHIPPING,
    ];
    const { broken, say } = openShop({ agents }, { main: "act" });
    await say(REFUND);
    broken.add("main");
    expect(await say(PARCEL)).toBe(path);
  });

  it.each<[string, Partial<AgentOptions>]>([
    ["no skill", {}],
    ["only some of the skills", { capabilities: { billing: 0.1 } }],
    ["all skills, but is internal", { capabilities: { billing: 1, law: 1 }, internal: true }],
  ])("takes no agent that has %s", async (_what, other) => {
    const main = createAgent("main", {
      description,
      capabilities: { billing: 1, law: 1 },
      tools: { act: createTool(true) },
    });
    const agents = [main, { ...SHIPPING, name: "other", ...other }, SHIPPING];
    const { broken, say } = openShop({ agents }, { main: "act" });
    broken.add("main");
    expect(await say(REFUND)).toBe("main: failed");
  });

  it("takes the best agent by the matrix, and not by what is declared", async () => {
    const third = createAgent("third", { description, capabilities: { billing: 0.6 } });
    const { chat, broken, say } = openShop({ agents: [...createBilling(), third] });
    broken.add("main").add("spare");
    for (let n = 0; n < 4; n++) expect(await say(REFUND, { to: "spare" })).toBe("spare: failed");
    chat.beginAnother();
    expect(await say(REFUND)).toBe("main > third: completed");
  });
});

describe("a text", () => {
  async function findJobs(agents: Options["agents"], texts: readonly string[]): Promise<string[]> {
    const { chat, say } = openShop({ agents });
    const paths: string[] = [];
    for (const text of texts) {
      chat.beginAnother();
      paths.push((await say(text)).replace(": completed", "").replace("spare", "main"));
    }
    return paths;
  }

  it("finds the same job, however many agents have it", async () => {
    const texts = ["I was charged twice.", "Please send me my invoice.", "It never came.", PARCEL];
    const alone = await findJobs([createBilling()[0]!, SHIPPING], texts);
    expect(await findJobs([...createBilling(), SHIPPING], texts)).toEqual(alone);
    expect(new Set(alone)).toEqual(new Set(["main", "shipping"]));
  });

  it("stays with its job, however often that fails", async () => {
    const { chat, broken, say } = openShop({ agents: [createBilling()[0]!, SHIPPING] });
    broken.add("main");
    for (let n = 0; n < 6; n++) {
      chat.beginAnother();
      expect(await say("I want my money back.")).toBe("main: failed");
    }
  });

  it("is compared with the instructions of agents that share only a description", async () => {
    const subjects = {
      a: "You refund invoices.",
      b: "You reset passwords.",
      c: "You book flights.",
    };
    const agents = Object.entries(subjects).map(([name, instructions]) =>
      createAgent(name, { description: "Helps customers.", instructions }),
    );
    const texts = ["I need a flight to Rome.", "I forgot my password.", REFUND, PARCEL];
    expect(await findJobs([...agents, SHIPPING], texts)).toEqual(["c", "b", "a", "shipping"]);
  });
});

it.each([
  [6, "spare"],
  [0, "main"],
])("with `ratingWeight: %i`, bad ratings leave the work with %s", async (ratingWeight, agent) => {
  const { chat, broken, say } = openShop({
    ratingWeight,
    entry: "billing",
    agents: createBilling(),
  });
  broken.add("spare");
  await say(REFUND, { to: "spare" });
  broken.clear();
  for (let n = 0; n < 8; n++) {
    await say(REFUND, { to: "main", user: `user ${n}` });
    chat.feedback({ quality: 0 });
    chat.beginAnother();
  }
  expect(await say(REFUND)).toBe(`${agent}: completed`);
});

it.each<[Options, RegExp]>([
  [{ failover: true, agents: [TRIAGE, ...createBilling(), SHIPPING] }, /^$/],
  [{ agents: createBilling({ capabilities: {} }) }, /can't tell these agents apart.*main, spare/],
  [{ failover: true, agents: [createBilling()[0]!, SHIPPING] }, /`failover` can reach nobody/],
  [
    { failover: true, agents: [createBilling()[0]!, createBilling({ internal: true })[1]!] },
    /can reach nobody/,
  ],
  [{ failover: true, entry: "main", agents: createBilling() }, /Name its skill "billing"/],
  [
    { agents: [TRIAGE, { ...SHIPPING, name: "billing" }, ...createBilling()] },
    /don't reach the agent "billing"/,
  ],
])("the start warns of jobs that don't work as they seem to (%#)", (options, warning) => {
  expect(teamWarnings(manifestOf(defineShop(options))).join("\n")).toMatch(warning);
});

it("a request with a skill in `to` is told of `requires`", async () => {
  const chat = testConversation(defineShop({ agents: createBilling() }), { model: [] });
  await expect(chat.say(REFUND, { to: "billing" })).rejects.toThrow("name it in `requires`");
});

it.each(["billing", "main", "spare"])(
  "the stand-in of %s answers a call of the skill",
  async (name) => {
    const agents = [createAgent("desk", { calls: ["billing"] }), ...createBilling()];
    const chat = testConversation(defineShop({ entry: "desk", agents }), {
      calls: { [name]: "Nothing is really paid." },
      model: [{ calls: [{ name: "ask_billing", input: { input: "Pay." } }] }, "Done."],
    });
    await chat.say(REFUND);
    expect(chat.modelRequests.map(({ agent }) => agent)).toEqual(["desk", "desk"]);
    expect(JSON.stringify(chat.modelRequests[1]?.messages)).toContain("Nothing is really paid.");
  },
);
