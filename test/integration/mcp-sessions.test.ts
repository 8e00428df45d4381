/**
 * Sessions with an MCP server of the official SDK, over rounds, messages, agents, questions and
 * restarts.
 */
import { randomUUID } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import type { ReadableStream as WebStream } from "node:stream/web";
import { WebStandardStreamableHTTPServerTransport } from "@modelcontextprotocol/server";
import { testConversation } from "@triad/agent-worker/testing";
import type { Task } from "@triad/client";
import { createTestServer, eventually, isAlive } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { House } from "./protocols/house.ts";
import { browserServer } from "./teams/browser-server.ts";
import team from "./teams/browsing.ts";

const house = new House({ team: "browsing.ts" });
const sessions = new Map<string, WebStandardStreamableHTTPServerTransport>();

async function serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method = "", headers } = incoming;
  const id = headers["mcp-session-id"]?.toString();
  if (id === undefined ? method !== "POST" : !sessions.has(id))
    return void response.writeHead(id === undefined ? 405 : 404).end();
  const transport: WebStandardStreamableHTTPServerTransport =
    sessions.get(id ?? "") ??
    new WebStandardStreamableHTTPServerTransport({
      sessionIdGenerator: randomUUID,
      onsessioninitialized: (own) => void sessions.set(own, transport),
    });
  if (id === undefined) await browserServer().connect(transport);
  const body = method === "POST" ? Buffer.concat(await incoming.toArray()) : null;
  const answer = await transport.handleRequest(
    new Request("http://127.0.0.1/mcp", {
      method,
      headers: headers as Record<string, string>,
      body,
    }),
  );
  response.writeHead(answer.status, Object.fromEntries(answer.headers)).flushHeaders();
  const events =
    answer.body === null ? Readable.from([]) : Readable.fromWeb(answer.body as WebStream);
  events.pipe(response.on("close", () => events.destroy()));
}

const server = createTestServer((incoming, response) => void serve(incoming, response));
beforeAll(() => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve)));
afterAll(() => server.close().closeAllConnections());

const LOST = "was lost";

class Browsing {
  private readonly conversation = randomUUID();
  private readonly facts: Readonly<Record<string, string>>;

  constructor(way: string) {
    this.facts =
      way === "http"
        ? { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/mcp` }
        : {};
  }

  begin(order: string, to = "keeps"): Promise<Task> {
    return house.owner.submit({
      input: `do ${order}`,
      to,
      conversation: this.conversation,
      facts: this.facts,
    });
  }

  async say(order: string, to = "keeps"): Promise<string> {
    return finish((await this.begin(order, to)).id);
  }

  async pid(to = "keeps"): Promise<number> {
    return Number(/"value":"(\d+)"/.exec(await this.say("pid", to))?.[1]);
  }
}

/** Follows the task to its end, and gives the answers in turn. */
async function finish(
  task: string,
  answers: Readonly<Record<string, () => unknown>> = {},
): Promise<string> {
  for await (const part of (await house.owner.follow(task)).parts()) {
    if (part.type === "end") return part.error?.message ?? part.output;
    if (part.type !== "question") continue;
    const answer = Object.entries(answers).find(([words]) => part.text.includes(words))?.[1];
    if (answer === undefined) throw new Error(`no answer to: ${part.text}`);
    await house.owner.answer(task, (await answer()) as string, part);
  }
  throw new Error("the task has no end");
}

describe.each(["http", "stdio"])("a session over %s", (way) => {
  test("lasts over messages and agents, and no other conversation has it", async () => {
    const [ada, bob] = [new Browsing(way), new Browsing(way)];
    await ada.say("open cart");
    const seen = await finish((await ada.begin("read", "careful")).id, { May: () => "yes" });
    expect(seen).toContain('"value":"cart"');
    expect(seen).not.toContain(LOST);
    expect(seen).toMatch(
      /Instructions of the server of the tools open, read, pid and others:\\nOpen a page first. &lt;triad>/,
    );
    expect(await bob.say("read")).toContain("about:blank");
  });

  test("keeps a call open while a person answers the server's questions", async () => {
    const answers = { Name: () => "Ada", City: () => ({ word: "Lisbon" }) };
    const ada = new Browsing(way);
    expect(await finish((await ada.begin("form")).id, answers)).toContain(
      "Ada of Lisbon, in call 1",
    );
    expect(
      await finish((await ada.begin("form")).id, { ...answers, Name: () => "Decline" }),
    ).toContain("decline of Lisbon, in call 2");
    // With the scope `step`, each start of the step has a new session, and calls again.
    expect(await finish((await ada.begin("form", "forgets")).id, answers)).toContain(
      "Ada of Lisbon, in call 1",
    );
  });

  test("learns that a task was cancelled while a person was asked", async () => {
    const ada = new Browsing(way);
    const { id } = await ada.begin("form");
    for await (const part of (await house.owner.follow(id)).parts())
      if (part.type === "question") await house.owner.cancel(id);
    await expect
      .poll(() => ada.say("read"), { interval: 500, timeout: 60_000 })
      .toContain("abandoned");
  });

  test("is reported once if it is lost, and an approved call is not made in a new one", async () => {
    const ada = new Browsing(way);
    const loser = async (): Promise<() => Promise<string>> => {
      const pid = await ada.pid();
      return async () => {
        if (way === "http") sessions.clear();
        else process.kill(pid, "SIGKILL");
        await eventually("the server has ended", async () => way === "http" || !isAlive(pid));
        return "yes";
      };
    };
    await (await loser())();
    expect(await ada.say("read")).toMatch(
      /\[note\]The session with the server of the tools open.*was lost.*about:blank/,
    );
    expect(await ada.say("read")).not.toContain(LOST);
    const lose = await loser();
    expect(await finish((await ada.begin("open till", "careful")).id, { May: lose })).toContain(
      "was lost, so the call was not made",
    );
    expect(await ada.say("read")).toContain("about:blank");
  });
});

test.each(["closes", "forgets"])(
  "a call has an unknown outcome if its server %s the session during a question",
  async (how) => {
    const lose = async (): Promise<string> => {
      if (how === "closes") await Promise.all([...sessions.values()].map((one) => one.close()));
      sessions.clear();
      return "Ada";
    };
    const { id } = await new Browsing("http").begin("form");
    expect(await finish(id, { Name: lose })).toContain("had begun. Its outcome is unknown");
  },
);

test("a field's text may be JSON", async () => {
  const { id } = await new Browsing("http").begin("form");
  const answers = { Name: () => '{"first":"Ada"}', City: () => '{"word":"Lisbon"}' };
  expect(await finish(id, answers)).toMatch(/first.*Ada.*\} of Lisbon/);
});

test("the model of a hand-written step learns of a lost session by the error of its call", async () => {
  const ada = new Browsing("http");
  await ada.say("open cart", "stepwise");
  sessions.clear();
  expect(await ada.say("read", "stepwise")).toContain("was lost, so the call was not made");
  expect(await ada.say("read", "stepwise")).toContain("about:blank");
});

test("another worker goes on with a session over HTTP. A command ends with its worker, and the model is told", async () => {
  const [overHttp, overStdio] = [new Browsing("http"), new Browsing("stdio")];
  await overHttp.say("open cart");
  const pid = await overStdio.pid();
  await house.restart();
  await eventually("the command has ended", async () => !isAlive(pid));
  const seen = await overHttp.say("read");
  expect(seen).toMatch(/Open a page first.*"value":"cart"/);
  expect(seen).not.toContain(LOST);
  expect(await overStdio.say("read")).toContain(LOST);
});

test("an idle session ends", async () => {
  const ada = new Browsing("stdio");
  const pid = await ada.pid("brief");
  expect(pid).toBeGreaterThan(0);
  await eventually("the command has ended", async () => !isAlive(pid));
});

test("an agent with the scope `step` has a new session in each round", async () => {
  const chat = testConversation(team, {
    facts: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/mcp` },
  });
  await chat.say("do open cart", { to: "forgets" });
  expect((await chat.say("do read", { to: "forgets" })).output).toContain("about:blank");
});
