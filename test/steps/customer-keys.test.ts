/** A task that brings a customer's API key is never paid with the operator's. */
import { APICallError, simulateStreamingMiddleware, wrapLanguageModel } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { type AgentOptions, defineAgent, defineTeam, type RuntimeContext } from "triad";
import { testConversation } from "triad/testing";
import { beforeEach, describe, expect, test } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/** A model that answers with its name, or fails with this HTTP status. */
const createModel = (modelId: string, statusCode?: number) =>
  wrapLanguageModel({
    middleware: simulateStreamingMiddleware(),
    model: new MockLanguageModelV4({
      modelId,
      async doGenerate() {
        if (statusCode !== undefined)
          throw new APICallError({ message: "no", url: "", requestBodyValues: {}, statusCode });
        return {
          content: [{ type: "text", text: modelId }],
          finishReason: { unified: "stop", raw: "stop" },
          usage: {
            inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
            outputTokens: { total: 1, text: 1, reasoning: 0 },
          },
          warnings: [],
        };
      },
    }),
  });

const byKey =
  (statusCode?: number) =>
  ({ runtimeContext }: { readonly runtimeContext: RuntimeContext }) =>
    runtimeContext["key"] === undefined
      ? { model: createModel("operator"), keyOwner: null }
      : { model: createModel("customer", statusCode), keyOwner: "ada" };
const WITH_KEY = { runtimeContext: { key: "k" } };

const createAgent = (name: string, options: object) =>
  defineAgent({ name, instructions: "Help.", ...options } as AgentOptions);

test("a variant's model answers only the requests that use the operator's key", async () => {
  const variants = { small: { model: createModel("variant") } };
  const agents = [createAgent("desk", { model: byKey(), variants })];
  const chat = testConversation(defineTeam({ name: "shop", agents }), { variant: "small" });
  expect((await chat.say("Hello", WITH_KEY)).output).toBe("customer");
  expect((await chat.say("Hello")).output).toBe("variant");
});

describe.each([
  ["rejects the request", 400],
  ["is down", 503],
])("if a customer's model %s", (_what, statusCode) => {
  const ask = (usual: object, spare: object) => {
    const agents = [
      createAgent("usual", { capabilities: { help: 0.99 }, outageWaitMs: 1_000, ...usual }),
      createAgent("spare", { capabilities: { help: 0.3 }, ...spare }),
    ];
    const team = defineTeam({ name: "shop", failover: true, agents });
    return testConversation(team).say("Hello", { ...WITH_KEY, requires: { help: 1 } });
  };

  describe.each([
    ["`model`", { model: byKey(statusCode) }],
    ["`prepareStep`", { model: createModel("operator"), prepareStep: byKey(statusCode) }],
  ])("and %s has chosen it", (_how, usual) => {
    test("no agent with a fixed model takes over", async () => {
      expect(await ask(usual, { model: createModel("operator") })).toMatchObject({
        agent: "usual",
        status: "failed",
      });
    });

    test("an agent with a `model` function takes over", async () => {
      expect(await ask(usual, { model: byKey() })).toMatchObject({
        agent: "spare",
        output: "customer",
      });
    });
  });
});

test("a retry needs the `runtimeContext` that its task had", async () => {
  const agents = [createAgent("desk", { model: byKey(400) })];
  const chat = testConversation(defineTeam({ name: "shop", agents }));
  expect((await chat.say("Hello", WITH_KEY)).status).toBe("failed");
  await expect(chat.retry()).rejects.toMatchObject({
    code: "TRIAD_TASK_NOT_RETRYABLE",
    message: expect.stringContaining("without its `runtimeContext`"),
  });
});
