/** An HTTP write that a replay sends again is named in a warning. The services are simulated. */
import { request } from "node:http";
import { MockEmbeddingModelV4, MockLanguageModelV4 } from "ai/test";
import { defineAgent, defineTeam, defineTool, type Turn } from "triad";
import { runStep, testConversation } from "triad/testing";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { RequestWatch } from "../../packages/agent-worker/src/effects/observe/request-watch.ts";
import { UnrecordedWrites } from "../../packages/agent-worker/src/effects/observe/unrecorded-writes.ts";
import { StepScope } from "../../packages/agent-worker/src/step-storage.ts";
import { McpHttpServer } from "../../packages/agent-worker/test/support/mcp-http-server.ts";
import { runJob } from "./failing-calls.ts";
import { HttpBank } from "./http-bank.ts";

type Work = (turn: Turn, bank: HttpBank, key: string) => Promise<unknown>;

const book: Work = (_turn, bank) => bank.pay("", "/book");
const naming = (label: string): unknown[] => [expect.stringContaining(`the request ${label} is`)];

/** Returns the warnings of a step that does the work, and then asks twice. */
async function runInStep(work: Work, bank: HttpBank, agent: object = {}): Promise<unknown> {
  const { chat } = await runJob(async (turn) => {
    await work(turn, bank, "");
    return [await turn.ask("Which menu?"), await turn.ask("Which wine?")];
  }, agent);
  await chat.answer("fish");
  expect((await chat.answer("white")).status).toBe("completed");
  return chat.warnings;
}

/** The same for a tool that a model calls. */
async function runInTool(work: Work, bank: HttpBank, options = {}, team = {}): Promise<unknown> {
  const order = defineTool({
    description: "Books a table.",
    inputSchema: z.object({}),
    async execute(_input, { turn, key }) {
      await work(turn, bank, key);
      return [await turn.ask("Which menu?"), await turn.ask("Which wine?")];
    },
    ...options,
  });
  const agents = [defineAgent({ name: "desk", instructions: "Book.", tools: { order } })];
  const chat = testConversation(
    defineTeam({ name: "inn", model: "openai:simulated", agents, ...team }),
    { model: [{ calls: [{ name: "order" }] }, "Done."] },
  );
  await chat.say("Book.");
  await chat.answer("fish");
  expect((await chat.answer("white")).status).toBe("completed");
  return chat.warnings;
}

it.each<[string, (bank: HttpBank) => Promise<unknown>]>([
  ["a step", (bank) => runInStep(book, bank)],
  ["a tool", (bank) => runInTool(book, bank)],
  ["a tool with `effect: false`", (bank) => runInTool(book, bank, { effect: false })],
])("a write of %s is named once", async (_, run) => {
  const bank = await HttpBank.start();
  expect(await run(bank)).toEqual(naming(`POST 127.0.0.1:${bank.port}/book`));
});

it("`runStep` names a request of `node:http`, without its query and a secret in its path", async () => {
  const bank = await HttpBank.start();
  const clerk = defineAgent({
    name: "clerk",
    async step(turn) {
      const url = `${bank.url}/hooks/${"s".repeat(24)}?token=secret`;
      await new Promise((resolve) => request(url, { method: "PUT" }, resolve).end());
      await turn.sleep("1h");
      return turn.finish();
    },
  });
  const team = defineTeam({ name: "inn", agents: [clerk] });
  const { warnings } = await runStep(team, "clerk", { input: "Book." });
  expect(warnings).toEqual(naming("PUT 127.0.0.1/hooks/…"));
});

it("a thread names a request once, whatever ids its path has", async () => {
  const bank = await HttpBank.start();
  RequestWatch.follow();
  const writes = new UnrecordedWrites();
  const counts: number[] = [];
  for (const path of ["/orders/1/book", "/orders/2/book", "/orders/2/cancel"]) {
    const scope = new StepScope({});
    await scope.run(() => bank.pay("", path));
    counts.push(writes.takeWarnings(scope, "clerk").length);
  }
  expect(counts).toEqual([1, 0, 1]);
});

it.each<[string, (bank: HttpBank) => Promise<unknown>]>([
  ["a GET", (bank) => runInStep(() => fetch(bank.url), bank)],
  [
    "a write in an effect",
    (bank) => runInStep((turn) => turn.effect("book", {}, () => bank.pay("")), bank),
  ],
  ["a tool's write with its key", (bank) => runInTool((_turn, _bank, key) => bank.pay(key), bank)],
  ["a POST of a `readOnly` tool", (bank) => runInTool(book, bank, { readOnly: true })],
  [
    "a write that no wait follows",
    async (bank) => (await runJob(() => bank.pay(""))).chat.warnings,
  ],
])("%s is not named", async (_, run) => {
  expect(await run(await HttpBank.start())).toEqual([]);
});

it("the requests of models are not named", async () => {
  const bank = await HttpBank.start();
  const model = new MockLanguageModelV4({
    async doGenerate() {
      await bank.pay("chat", "/chat");
      return {
        content: [{ type: "text", text: "Hello." }],
        finishReason: { unified: "stop", raw: "stop" },
        usage: {
          inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
        warnings: [],
      };
    },
  });
  const embedder = new MockEmbeddingModelV4({
    maxEmbeddingsPerCall: 64,
    async doEmbed({ values }) {
      await bank.pay("embeddings", "/embeddings");
      return { embeddings: values.map(() => [1, 0]), warnings: [] };
    },
  });
  const find = defineTool({
    description: "Finds a table.",
    inputSchema: z.object({}),
    execute: async (_input, { turn }) => [await turn.recall("table"), await turn.ask("This one?")],
  });
  const clerk = defineAgent({
    name: "clerk",
    model,
    settings: { stream: false },
    async step(turn) {
      await turn.generate({ prompt: turn.input });
      await turn.tools({ find }).find.execute({}, { toolCallId: "c1", messages: [] } as never);
      return turn.finish();
    },
  });
  const team = defineTeam({ name: "inn", embedding: { model: embedder }, agents: [clerk] });
  const chat = testConversation(team);
  expect((await chat.say("A table, please.")).status).toBe("waiting");
  expect([bank.payments, chat.warnings]).toEqual([["/chat", "/embeddings"], []]);
});

it("the requests to an MCP server are not named", async () => {
  const server = new McpHttpServer();
  await server.start();
  onTestFinished(() => server.stop());
  const { status, chat } = await runJob(async (turn) => {
    const { look } = turn.tools(await turn.mcp(server.url));
    await look?.execute({}, { toolCallId: "c1", messages: [] } as never);
    return turn.ask("Go on?");
  });
  expect([status, server.asked.includes("tools/call"), chat.warnings]).toEqual([
    "waiting",
    true,
    [],
  ]);
});
