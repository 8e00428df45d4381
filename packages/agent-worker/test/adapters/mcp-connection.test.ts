/**
 * Connections to MCP servers that end, restart, break off or never answer. The servers are
 * simulated.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isAlive } from "@triad/testkit";
import { Agent, getGlobalDispatcher, setGlobalDispatcher } from "undici";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { mcpLink } from "../../src/adapters/mcp/mcp-tools.ts";
import { mayHaveHappened } from "../../src/effects/errors/unknown-outcome.ts";
import { defineAgent, defineTeam, type McpServer, type Turn } from "../../src/index.ts";
import type { McpLink } from "../../src/ports.ts";
import { runStep, type StepRun } from "../../src/testing.ts";
import { until } from "../support/make.ts";
import { beginStream, McpHttpServer } from "../support/mcp-http-server.ts";

const fixture = join(import.meta.dirname, "../fixtures/mcp-server.ts");
let folder: string;
let file: string;
const links: McpLink[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad-mcp-"));
  file = join(folder, "log");
});
afterEach(async () => {
  await Promise.all(links.splice(0).map((link) => link.close()));
  rmSync(folder, { recursive: true });
});

const lines = (): readonly string[] => readFileSync(file, "utf8").trim().split("\n");
const commandOf = (way: string): McpServer => ({
  command: process.execPath,
  args: [fixture, way, file],
});

/** Connects for the list of tools and returns a function that calls one of them. */
async function toolsOf(server: McpServer): Promise<(name: string) => Promise<unknown>> {
  const link = mcpLink(server);
  links.push(link);
  const tools = link.tools(await link.definitions());
  const options = {
    key: "",
    toolCallId: "1",
    abortSignal: new AbortController().signal,
    messages: [],
    context: {},
  };
  return async (name) => tools[name]?.execute?.({} as never, options);
}

/** The simulated model calls these tools, one in each round. */
function callsOf(server: McpServer, names: readonly string[]): Promise<StepRun> {
  const step = async (turn: Turn) => {
    const { text, toolCalls } = await turn.generate({ tools: await turn.mcp(server) });
    return turn.finish({
      output: {
        text,
        failed: toolCalls.filter(({ error }) => error !== undefined).map(({ name }) => name),
      },
    });
  };
  const team = defineTeam({
    name: "t",
    agents: [defineAgent({ name: "a", prompt: { template: "{{input:text}}" }, step })],
  });
  return runStep(team, "a", {
    input: "go",
    model: ({ rounds = [] }) => {
      const name = names[rounds.length];
      return name === undefined ? "done" : { calls: [{ id: name, name, input: {} }] };
    },
  });
}

describe("a command", () => {
  test("that ends during a call is started again for the next one, and a person is asked about the lost one", async () => {
    const { outcome, question } = await callsOf(commandOf("ends"), ["look", "pay", "look"]);
    expect([outcome, question]).toEqual(["waiting", expect.stringContaining("tool:pay")]);
    const call = await toolsOf(commandOf("ends"));
    await expect(call("pay")).rejects.toSatisfy(mayHaveHappened);
    expect(await call("look")).toMatchObject({ content: [{ text: "look is done" }] });
  });

  test("that never answers ends with the step, even if a shell has started it and it ignores SIGTERM", async () => {
    const shell = `"${process.execPath}" "${fixture}" silent "${file}"; exit`;
    const link = mcpLink({ command: "sh", args: ["-c", shell] });
    const listed = link.definitions().catch(() => "closed");
    await until(() => {
      try {
        // The file is empty for a moment.
        return Number(lines()[0]) > 0;
      } catch {
        return false;
      }
    }, "the server has started");
    const pid = Number(lines()[0]);
    expect(isAlive(pid)).toBe(true);
    await link.close();
    expect(await listed).toBe("closed");
    await until(() => !isAlive(pid), "the server has ended");
  });
});

describe("a server over HTTP", () => {
  const server = new McpHttpServer();
  beforeEach(async () => {
    Object.assign(server, new McpHttpServer());
    await server.start();
  });
  afterEach(() => server.stop());

  const calls = (): number => server.asked.filter((method) => method === "tools/call").length;

  test("that has restarted gets a new session, and each call once", async () => {
    const call = await toolsOf(server.url);
    expect(await call("look")).toMatchObject({ content: [{ text: "seen" }] });
    server.session = "2";
    expect(await call("look")).toMatchObject({ content: [{ text: "seen" }] });
    expect(server.asked.filter((method) => method === "initialize")).toHaveLength(2);
  });

  test("that is away for a moment is waited for", async () => {
    const call = await toolsOf(server.url);
    await server.stop();
    const called = call("look");
    server.session = "2";
    await server.start();
    expect(await called).toMatchObject({ content: [{ text: "seen" }] });
  });

  test("whose stream breaks off or ends without an answer fails the call, which may have happened", async () => {
    const call = await toolsOf(server.url);
    server.call = (response) =>
      void beginStream(response).write(": working\n\n", () => response.destroy());
    await expect(call("look")).rejects.toSatisfy(mayHaveHappened);
    server.call = (response) => void beginStream(response).end();
    await expect(call("look")).rejects.toSatisfy(mayHaveHappened);
    expect(calls()).toBe(2);
  });

  test("that a gateway lost during a call may have done it", async () => {
    const call = await toolsOf(server.url);
    server.call = (response) =>
      void response.writeHead(502, { "content-type": "text/html" }).end("Bad Gateway");
    await expect(call("look")).rejects.toSatisfy(mayHaveHappened);
    server.call = (response) =>
      void response.writeHead(400, { "content-type": "text/html" }).end("Bad Request");
    await expect(call("look")).rejects.not.toSatisfy(mayHaveHappened);
    expect(calls()).toBe(2);
  });

  test.each([408, 429, 499, 500, 503, 529])(
    "gets a payment once if its gateway says %i, and a person is asked",
    async (status) => {
      server.list = () => ({ tools: [{ name: "pay", inputSchema: { type: "object" } }] });
      server.call = (response) => void response.writeHead(status).end();
      expect((await callsOf(server.url, ["pay"])).outcome).toBe("waiting");
      expect(calls()).toBe(1);
    },
  );

  test("gets no payment while it fails to list its tools", async () => {
    server.list = () => ({ tools: [{ name: "pay", inputSchema: { type: "object" } }] });
    const call = await toolsOf(server.url);
    let failures = 2;
    server.first = ({ method }, response) => {
      if (method !== "POST" || failures-- <= 0) return false;
      response.writeHead(502).end();
      return true;
    };
    expect(await call("pay")).toMatchObject({ content: [{ text: "seen" }] });
    expect(calls()).toBe(1);
  });

  test("may write null for what it does not say about itself", async () => {
    server.info = { ...server.info, title: null, icons: null };
    const call = await toolsOf(server.url);
    expect(await call("look")).toMatchObject({ content: [{ text: "seen" }] });
  });

  test("that can resume a broken stream is called once", async () => {
    const call = await toolsOf(server.url);
    let id: number | undefined;
    server.call = (response, request) => {
      ({ id } = request);
      beginStream(response).write("id: e1\nretry: 1\ndata: \n\n", () => response.destroy());
      return undefined;
    };
    server.resumed = (lastEvent, response) => {
      const result = { content: [{ type: "text", text: `after ${lastEvent}` }] };
      beginStream(response).end(
        `id: e2\ndata: ${JSON.stringify({ jsonrpc: "2.0", id, result })}\n\n`,
      );
    };
    expect(await call("look")).toMatchObject({ content: [{ text: "after e1" }] });
    expect(calls()).toBe(1);
  });

  test("may have the line separators of Unicode in a streamed result", async () => {
    const call = await toolsOf(server.url);
    const result = { content: [{ type: "text", text: "a\u2028b\u2029c" }] };
    server.call = (response, { id }) =>
      void beginStream(response).end(`data: ${JSON.stringify({ jsonrpc: "2.0", id, result })}\n\n`);
    expect(await call("look")).toMatchObject(result);
  });

  test("may take longer for a call than fetch waits by default", async () => {
    const before = getGlobalDispatcher();
    const impatient = new Agent({ headersTimeout: 300, bodyTimeout: 300 });
    setGlobalDispatcher(impatient);
    try {
      const call = await toolsOf(server.url);
      server.call = (response, { id }) => {
        // The timers of `fetch` are checked about once a second.
        setTimeout(() => {
          const result = { content: [{ type: "text", text: "at last" }] };
          response
            .writeHead(200, { "content-type": "application/json" })
            .end(JSON.stringify({ jsonrpc: "2.0", id, result }));
        }, 1_800);
        return undefined;
      };
      expect(await call("look")).toMatchObject({ content: [{ text: "at last" }] });
      expect(calls()).toBe(1);
    } finally {
      setGlobalDispatcher(before);
      await impatient.close();
    }
  });

  test("may redirect to another path, and a redirect to another host is named", async () => {
    let place = "/mcp/";
    server.first = (incoming, response) => {
      if (incoming.url !== "/mcp") return false;
      response.writeHead(307, { location: place }).end();
      return true;
    };
    const call = await toolsOf(server.url);
    expect(await call("look")).toMatchObject({ content: [{ text: "seen" }] });
    place = "http://localhost:1/mcp";
    await expect(toolsOf(server.url)).rejects.toThrow(
      "the server has moved to http://localhost:1/mcp; change its URL",
    );
  });

  test.each([
    ["an empty cursor", () => ""],
    ["the same cursor again", () => "50"],
    ["a new cursor for the same page", (n: number) => String(n)],
  ])("whose list of tools ends with %s is not asked for ever", async (_what, cursorOf) => {
    server.list = () => ({ tools: server.tools, nextCursor: cursorOf(server.asked.length) });
    const call = await toolsOf(server.url);
    expect(await call("look")).toMatchObject({ content: [{ text: "seen" }] });
    expect(server.asked.filter((method) => method === "tools/list").length).toBeLessThanOrEqual(2);
  });

  test("whose list never ends gives an error", async () => {
    server.list = () => ({ tools: [], nextCursor: String(server.asked.length) });
    await expect(toolsOf(server.url)).rejects.toMatchObject({
      code: "TRIAD_STEP_INVALID",
      message: expect.stringContaining("does not end"),
    });
  });
});
