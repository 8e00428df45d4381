/** Code does not get a cut-off text or a spent tool loop as a success. */
import type { ModelAnswer } from "@triad/protocol";
import { stepCountIs } from "ai";
import { defineAgent, defineTeam, defineTool, type GenerateOptions, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { afterEach, describe, expect, test, vi } from "vitest";
import { z } from "zod";
import type { ModelRequest } from "../../packages/agent-worker/src/model.ts";
import { WaitChecks } from "../../packages/agent-worker/src/tools/waits/wait-checks.ts";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

afterEach(() => vi.restoreAllMocks());

const HALF = "The tenant pays";
const CUT = { text: HALF, cutShort: "length" } as const;
const tools = {
  send: defineTool({
    description: "Sends an invoice.",
    inputSchema: z.object({ n: z.number() }),
    execute: ({ n }) => n,
  }),
};
let invoices = 0;
const sendForEver = ({ toolsOver }: ModelRequest) =>
  toolsOver
    ? { text: HALF }
    : { text: "", calls: [{ id: "c", name: "send", input: { n: ++invoices } }] };

type Answer = (request: ModelRequest) => Omit<ModelAnswer, "tokensIn" | "tokensOut">;

const createModel = (answer: Answer) =>
  fakeModel("m", async (request) => ({ ...answer(request), tokensIn: 1, tokensOut: 1 }));

describe("turn.generate", () => {
  async function generate(options: GenerateOptions, model: Answer) {
    const job = defineAgent({
      name: "job",
      settings: { outputTokensMax: 9 },
      async step(turn) {
        const { text, cutShort, roundsSpent } = await turn.generate(options);
        return turn.finish({ output: `${text} ${cutShort ?? roundsSpent}` });
      },
    });
    const team = defineTeam({ name: "shop", model: "openai:m", agents: [job] });
    const cluster = new SmallCluster(team, async () => createModel(model));
    cluster.open("t", "Go.");
    await cluster.settle("t");
    return cluster.task("t");
  }

  test.each<[string, GenerateOptions, Answer, object]>([
    ["a cut-off text", { roundsMax: 2 }, () => CUT, { cutShort: "length" }],
    [
      "a filtered text",
      { outputTokensMax: 9 },
      () => ({ text: HALF, cutShort: "filter" }),
      { cutShort: "filter" },
    ],
    ["a spent loop", { tools, outputTokensMax: 9 }, sendForEver, { roundsSpent: true }],
  ])("throws for %s", async (_what, options, model, details) => {
    expect((await generate(options, model)).error).toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      details: { ...details, answer: HALF },
    });
  });

  test("returns the text so far at a limit that the call has set", async () => {
    expect((await generate({ outputTokensMax: 9 }, () => CUT)).output).toBe(`${HALF} length`);
    expect((await generate({ tools, roundsMax: 3 }, sendForEver)).output).toBe(`${HALF} true`);
  });

  test("returns it to a waiting step that an earlier release has let continue", async () => {
    const step = async (turn: Turn) => {
      const { text } = await turn.generate();
      return turn.finish({ output: `${text} ${await turn.ask("Publish?")}` });
    };
    const model = vi.fn(() => CUT);
    const cluster = new SmallCluster(teamOf(["job"], step), async () => createModel(model));
    const released = vi.spyOn(WaitChecks.prototype, "failsHere").mockReturnValue(false);
    cluster.open("t", "Go.");
    await cluster.settle("t");

    released.mockRestore();
    cluster.versionOf = () => "0002";
    for (const question of cluster.questions()) cluster.answer(question, '"yes"');
    await cluster.settle("t");
    expect(cluster.task("t").output).toBe(`${HALF} yes`);
    expect(model).toHaveBeenCalledOnce();
  });
});

describe("an agent with instructions", () => {
  const lead = defineAgent({
    name: "lead",
    step: async (turn) =>
      turn.finish({ output: (await turn.call("clerk", { input: "Go." })).output }),
  });
  const createTeam = (options: object = {}) => {
    const clerk = defineAgent({ name: "clerk", instructions: "Help.", tools, ...options });
    return defineTeam({ name: "shop", model: "openai:m", agents: [clerk, lead] });
  };
  const sendSame = ({ toolsOver }: ModelRequest) =>
    toolsOver ? { text: HALF } : { text: "", calls: [{ id: "c", name: "send", input: { n: 1 } }] };

  describe.each<[string, object, Answer]>([
    ["was cut off", {}, () => CUT],
    ["has used all its rounds", { roundsMax: 3 }, sendForEver],
    ["made no progress", {}, sendSame],
  ])("whose model %s", (reason, options, model) => {
    test("answers a user in a chat", async () => {
      const chat = testConversation(createTeam(options), { model });
      expect((await chat.say("Go.", { to: "clerk" })).output).toBe(HALF);
    });

    test("fails as a subagent", async () => {
      const chat = testConversation(createTeam(options), { model });
      expect((await chat.say("Go.", { to: "lead" })).error?.message).toContain(reason);
    });

    test("fails outside a chat", async () => {
      const cluster = new SmallCluster(createTeam(options), async () => createModel(model));
      cluster.apply({
        type: "OpenTask",
        task: "t",
        conversation: "c",
        requestDigest: "",
        input: "Go.",
        to: "clerk",
        isStandalone: true,
        facts: {},
        observations: [],
        strategy: { kind: "single" },
        maxTransitions: 9,
        assign: [],
      });
      await cluster.settle("t");
      expect(cluster.task("t").error?.message).toContain(reason);
    });
  });

  test("answers its caller when `stopWhen` ends the loop", async () => {
    const chat = testConversation(createTeam({ stopWhen: stepCountIs(2) }), { model: sendForEver });
    expect((await chat.say("Go.", { to: "lead" })).output).toBe(HALF);
  });
});
