/** Questions, cancels, tokens and files of MCP servers, with simulated models. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isAlive } from "@triad/testkit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { mcpLink } from "../../src/adapters/mcp/mcp-tools.ts";
import {
  type AgentOptions,
  defineAgent,
  defineTeam,
  defineTool,
  type Turn,
} from "../../src/index.ts";
import { type ScriptedAnswer, testConversation } from "../../src/testing.ts";
import { docx, paragraph } from "../support/documents.ts";
import { beginStream, McpHttpServer } from "../support/mcp-http-server.ts";

const PATIENT = { timeout: 60_000 };
const folder = mkdtempSync(join(tmpdir(), "triad-mcp-"));
afterAll(() => rmSync(folder, { recursive: true }));

function createCommand(startMs = 0) {
  const file = join(folder, randomUUID());
  writeFileSync(file, "");
  const args = [join(import.meta.dirname, "../fixtures/asking-server.ts"), file, String(startMs)];
  return {
    server: { command: process.execPath, args },
    readLog: () => readFileSync(file, "utf8").trim().split("\n"),
  };
}

async function startServer(): Promise<McpHttpServer> {
  const server = new McpHttpServer();
  await server.start();
  onTestFinished(() => server.stop());
  return server;
}

function createChat(fields: Partial<AgentOptions>, model: readonly ScriptedAnswer[]) {
  const agents = [
    defineAgent({ name: "desk", instructions: "Help.", ...fields }),
    defineAgent({ name: "lead", instructions: "Lead.", calls: ["desk"], ...fields }),
  ];
  return testConversation(defineTeam({ name: "t", model: "openai:any", agents }), {
    model,
  });
}

const CALL = { key: "", toolCallId: "1", messages: [], context: {} };
const DESK = { to: "desk" };
const LOOK = { calls: [{ name: "look", input: {} }] };
const bookBoth = (name: string) => ({
  calls: ["attic", "hall"].map((room) => ({ name, input: { room } })),
});

test("a command that starts slowly connects, and a cancel reaches it", async () => {
  const { server, readLog } = createCommand(1_200);
  const link = mcpLink(server);
  onTestFinished(() => link.close());
  const { heat } = link.tools(await link.definitions());
  const controller = new AbortController();
  const options = { ...CALL, abortSignal: controller.signal };
  const called = heat?.execute({ room: "hall" } as never, options);
  await expect.poll(readLog, PATIENT).toContain("heating");
  controller.abort();
  await expect(called).rejects.toThrow();
  await expect.poll(readLog, PATIENT).toContain("stopped");
});

describe.concurrent("the questions of two calls", () => {
  test.for([
    ["book", "conversation"],
    ["book_in_turn", "conversation"],
    ["book_in_turn", "step"],
  ] as const)(
    "of %s are asked once each, in a session for a %s",
    async ([name, scope], { expect }) => {
      const { server, readLog } = createCommand();
      const chat = createChat({ tools: (turn) => turn.mcp({ ...server, scope }) }, [
        bookBoth(name),
        "Done.",
      ]);
      expect((await chat.say("Book.", DESK)).question).toContain("attic");
      expect((await chat.answer("yes")).question).toContain("hall");
      expect(await chat.answer("no")).toMatchObject({ output: "Done." });
      expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toMatch(
        /attic: accept.*hall: decline/,
      );
      expect(readLog().filter((line) => line === "book attic")).toHaveLength(1);
    },
  );

  test("leave a call in doubt if its server ends meanwhile", async ({ expect }) => {
    const { server, readLog } = createCommand();
    const chat = createChat({ tools: (turn) => turn.mcp(server) }, [bookBoth("book_in_turn")]);
    await chat.say("Book.", DESK);
    const pid = Number(readLog()[0]);
    process.kill(pid, "SIGKILL");
    await expect.poll(() => isAlive(pid), PATIENT).toBe(false);
    expect((await chat.answer("yes")).question).toContain("tool:book_in_turn");
    expect(readLog().slice(1)).toEqual(["book attic"]);
  });
});

test("a call is in doubt if its server does not take the person's answer", async () => {
  const server = await startServer();
  server.tools = [{ name: "look" }];
  server.call = (response) => {
    const question = {
      jsonrpc: "2.0",
      id: 0,
      method: "elicitation/create",
      params: { message: "Sure?" },
    };
    beginStream(response).write(`data: ${JSON.stringify(question)}\n\n`);
    return undefined;
  };
  const chat = createChat({ tools: (turn) => turn.mcp(server.url) }, [LOOK]);
  await chat.say("Look.", DESK);
  server.first = (_incoming, response) => Boolean(response.writeHead(500).end());
  expect((await chat.answer("yes")).question).toContain("tool:look");
});

test("a call that is safe to repeat has an unknown outcome if its session ends with it", async () => {
  const server = await startServer();
  server.tools = [{ name: "look", annotations: { idempotentHint: true } }];
  server.call = (response) => {
    server.session = "2";
    return void beginStream(response).end();
  };
  const chat = createChat({ tools: (turn) => turn.mcp(server.url) }, [LOOK, "Done."]);
  await chat.say("Look.", DESK);
  expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain("outcome is unknown");
});

describe("a token", () => {
  async function startGuarded(getValid: () => string): Promise<McpHttpServer> {
    const server = await startServer();
    server.first = ({ method, headers }, response) => {
      if (method !== "POST" || headers.authorization === `Bearer ${getValid()}`) return false;
      response.writeHead(401).end(`${headers.authorization} has expired`);
      return true;
    };
    return server;
  }

  test("that comes with an answer keeps the session, and reaches the caller", async () => {
    let token = "morning";
    const server = await startGuarded(() => token);
    const confirm = defineTool({
      description: "Asks.",
      inputSchema: z.object({}),
      execute: (_input, { turn }) => turn.ask("Go on?", { inChat: true }),
    });
    const tools = async (turn: Turn) => {
      const { look } = await turn.mcp({
        url: server.url,
        token: () => turn.runtimeContext["token"],
      });
      return look === undefined ? {} : { look, confirm };
    };
    const chat = createChat({ tools }, [
      { calls: [{ name: "ask_desk", input: { input: "Look." } }] },
      ...[LOOK, { calls: [{ name: "confirm", input: {} }] }, LOOK, "Seen.", LOOK, "Done."],
    ]);
    await chat.say("Look.", { to: "lead", user: "ada", runtimeContext: { token } });
    token = "evening";
    expect(await chat.say("yes", { user: "ada", runtimeContext: { token } })).toMatchObject({
      output: "Done.",
    });
    const count = (method: string): number => server.asked.filter((one) => one === method).length;
    expect([count("initialize"), count("tools/call")]).toEqual([2, 3]);
  });

  test("is renewed once for calls that are refused together", async () => {
    let [valid, stored] = ["morning", "morning"];
    const renewed: string[] = [];
    const server = await startGuarded(() => valid);
    server.list = () => {
      valid = "evening";
      return { tools: server.tools };
    };
    const token = async ({ refused }: { refused: string | undefined }): Promise<string> => {
      if (refused === undefined) return stored;
      renewed.push(refused);
      await new Promise((resolve) => setTimeout(resolve, 50));
      stored = valid;
      return stored;
    };
    const calls = [1, 2, 3].map((n) => ({ name: "look", input: { n } }));
    const chat = createChat({ tools: (turn) => turn.mcp({ url: server.url, token }) }, [
      { calls },
      "Done.",
    ]);
    await chat.say("Look.", DESK);
    expect(renewed).toEqual(["morning"]);
    expect(server.asked.filter((method) => method === "tools/call")).toHaveLength(3);
  });

  test("that has expired during a call is renewed for its cancellation", async () => {
    let valid = "morning";
    const server = await startGuarded(() => valid);
    const link = mcpLink({
      url: server.url,
      token: ({ refused }) => (refused ? valid : "morning"),
    });
    const { look } = link.tools(await link.definitions());
    const controller = new AbortController();
    server.call = () => {
      valid = "evening";
      return void controller.abort();
    };
    const options = { ...CALL, abortSignal: controller.signal };
    await expect(look?.execute({} as never, options)).rejects.toThrow();
    await link.close();
    await expect.poll(() => server.asked, PATIENT).toContain("notifications/cancelled");
  });

  test("is in no error", async () => {
    let token = "valid";
    const { url } = await startGuarded(() => "valid");
    const link = mcpLink({ url, token: () => token });
    onTestFinished(() => link.close());
    await link.definitions();
    token = "secret";
    await expect(link.definitions()).rejects.toThrow("Bearer *** has expired (HTTP 401)");
    token = "sec\nret";
    await expect(link.definitions()).rejects.toThrow("must return one line");
  });
});

test("a tool's document is stored, and enters the workspace beside a file of its name", async () => {
  const server = await startServer();
  const blob = docx(paragraph("Pay 4711.")).toString("base64");
  const content = [{ type: "resource", resource: { uri: "drive:///my%20bill.docx?v=2", blob } }];
  server.call = () => ({ content, structuredContent: { content } });
  const read = { calls: [{ name: "read_file", input: { name: "my bill.1.docx" } }] };
  const chat = createChat({ workspace: {}, tools: (turn) => turn.mcp(server.url) }, [
    LOOK,
    read,
    "Done.",
  ]);
  const { toolCalls } = await chat.say("Read.", { ...DESK, files: { "my bill.docx": "mine" } });
  expect(toolCalls).toMatchObject([{ result: { content } }, { result: { text: "Pay 4711.\n" } }]);
  const shown = JSON.stringify(chat.modelRequests[1]?.messages);
  expect(shown).toContain("my bill.1.docx");
  expect(shown).not.toContain(blob.slice(0, 40));
});

test("a server's tools can be deferred, and one with a long name or no schema costs no other", async () => {
  const server = await startServer();
  server.tools = [...server.tools, { name: `look_${"very_".repeat(20)}closely` }, { name: "pay" }];
  const search = { calls: [{ name: "tool_search", input: { query: "look" } }] };
  const chat = createChat({ tools: (turn) => turn.mcp({ url: server.url, deferLoading: true }) }, [
    search,
    LOOK,
    "Done.",
  ]);
  expect(await chat.say("Look.", DESK)).toMatchObject({ output: "Done." });
  expect(
    chat.modelRequests.slice(0, 2).map(({ tools = [] }) => tools.map(({ name }) => name)),
  ).toEqual([
    ["tool_search"],
    ["tool_search", "look", expect.stringMatching(/^look_\w{47}closely$/)],
  ]);
});
