/**
 * Event streams and held requests over real sockets: resuming, aborting, a slow reader, a failing
 * source, and a server that closes.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { expect, test } from "vitest";
import { formatEvent } from "../../src/api/http/event-stream.ts";
import type { TaskStreamEvent } from "../../src/api/views/tasks/task-event-view.ts";
import { expectError, type Harness, harness } from "./harness.ts";

const accepted: TaskStreamEvent = { id: 1, event: "accepted", data: { task: "t-1" } };
const delta: TaskStreamEvent = { event: "delta", data: { text: "line 1\nline 2" } };
const completed: TaskStreamEvent = { id: 2, event: "completed", data: { output: "ü" } };

/** Reads raw bytes, so that it can stop reading and see how the connection ended. */
class RawReader {
  readonly socket: Socket;
  text = "";
  #listeners: (() => void)[] = [];

  constructor(url: string, path: string, headers: Readonly<Record<string, string>> = {}) {
    const { port, hostname } = new URL(url);
    this.socket = connect(Number(port), hostname);
    this.socket.setEncoding("utf8");
    this.socket.on("error", () => undefined);
    this.socket.on("data", (chunk: string) => {
      this.text += chunk;
      for (const listener of this.#listeners.splice(0)) listener();
    });
    const lines = Object.entries({ host: "localhost", ...headers }).map(
      ([name, value]) => `${name}: ${value}\r\n`,
    );
    this.socket.write(`GET ${path} HTTP/1.1\r\n${lines.join("")}\r\n`);
  }

  /** Resolves once the received text contains `part`. */
  async until(part: string): Promise<void> {
    while (!this.text.includes(part)) {
      if (this.socket.closed) throw new Error(`closed before ${part}: ${this.text}`);
      await new Promise<void>((resolve) => {
        this.#listeners.push(resolve);
        this.socket.once("close", () => resolve());
      });
    }
  }

  async closed(): Promise<void> {
    if (!this.socket.closed) await once(this.socket, "close");
  }

  /** Only a clean end has the terminating chunk. */
  get endedCleanly(): boolean {
    return this.text.endsWith("0\r\n\r\n");
  }
}

async function streaming(
  options: Parameters<typeof harness>[0],
  headers: Readonly<Record<string, string>> = {},
) {
  const h = harness(options);
  h.api.addTask("t-1");
  const url = await h.open();
  const feeding = h.api.nextFeed();
  const reader = new RawReader(url, "/v1/tasks/t-1/events", headers);
  const feed = await feeding;
  return {
    h,
    url,
    reader,
    feed,
    [Symbol.asyncDispose]: () => (h as Harness)[Symbol.asyncDispose](),
  };
}

const aborted = (signal: AbortSignal) =>
  signal.aborted ? Promise.resolve() : once(signal, "abort");

test("an event is written as id, event name and one line of data, and a live event has no id", () => {
  expect(formatEvent(accepted)).toBe('id: 1\nevent: accepted\ndata: {"task":"t-1"}\n\n');
  expect(formatEvent(delta)).toBe('event: delta\ndata: {"text":"line 1\\nline 2"}\n\n');
});

test("an event stream delivers events as they come, and ends cleanly after the last one", async () => {
  await using s = await streaming({});
  await s.reader.until("\r\n\r\n");
  expect(s.reader.text).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
  expect(s.reader.text).toMatch(/content-type: text\/event-stream/i);
  s.feed.push(accepted);
  await s.reader.until(formatEvent(accepted));
  s.feed.push(delta, completed);
  await s.reader.until(formatEvent(completed));
  s.feed.end();
  await s.reader.closed();
  expect(s.reader.endedCleanly).toBe(true);
  expect(s.feed.returned).toBe(true);
});

test("a reader that asks for keep-alive can use its connection again", async () => {
  await using s = await streaming({}, { connection: "keep-alive" });
  s.feed.end();
  await s.reader.until("\r\n0\r\n\r\n");
  s.reader.socket.write("GET /v1/cluster HTTP/1.1\r\nhost: localhost\r\n\r\n");
  await s.reader.until('"triad-a"');
  expect(s.reader.text.match(/HTTP\/1\.1 200/g)).toHaveLength(2);
});

test("a server that closes does not wait for the connection of a stream with keep-alive", async () => {
  const s = await streaming({}, { connection: "keep-alive" });
  await s.reader.until("\r\n\r\n");
  await s[Symbol.asyncDispose]();
  await s.reader.closed();
  expect(s.reader.endedCleanly).toBe(true);
});

test("fetch can read an event stream, and Last-Event-ID sets where it begins", async () => {
  await using h = harness();
  h.api.addTask("t-1");
  const url = await h.open();
  for (const [header, afterId] of [
    [undefined, 0],
    ["", 0],
    ["7", 7],
  ] as const) {
    const feeding = h.api.nextFeed();
    const response = fetch(
      `${url}/v1/tasks/t-1/events`,
      header === undefined ? {} : { headers: { "last-event-id": header } },
    );
    const feed = await feeding;
    expect(feed.afterId).toBe(afterId);
    feed.push(completed);
    feed.end();
    expect(await (await response).text()).toBe(formatEvent(completed));
  }
});

test("a silent event stream sends keep-alive comments", async () => {
  await using s = await streaming({ timing: { keepAliveMs: 5 } });
  await s.reader.until(": keep-alive\n\n");
  s.feed.end();
  await s.reader.closed();
  expect(s.reader.endedCleanly).toBe(true);
});

test("a client that leaves an event stream aborts its source and frees its place", async () => {
  await using s = await streaming({ heldRequestsMax: 1 });
  expectError(await s.h.server.inject("/v1/tasks/t-1/events"), "TRIAD_OVERLOADED");
  expectError(await s.h.server.inject("/v1/tasks/t-1?wait=1s"), "TRIAD_OVERLOADED");
  s.reader.socket.destroy();
  await aborted(s.feed.signal);
  const feeding = s.h.api.nextFeed();
  const again = s.h.server.inject("/v1/tasks/t-1/events");
  (await feeding).end();
  expect((await again).statusCode).toBe(200);
});

test("an event stream whose source fails has no clean end, and the error is logged", async () => {
  await using s = await streaming({});
  s.feed.push(accepted);
  await s.reader.until(formatEvent(accepted));
  s.feed.fail(new Error("lost the log"));
  await s.reader.closed();
  expect(s.reader.endedCleanly).toBe(false);
  expect(s.h.logged.find(({ level }) => level === 50)?.err?.message).toBe("lost the log");
});

const big: TaskStreamEvent = { event: "delta", data: "x".repeat(64 * 1024) };
const EVENTS = 1_000;

test("a slow reader gets all events, and the server does not read far ahead of it", async () => {
  await using s = await streaming({});
  await s.reader.until("\r\n\r\n");
  s.reader.socket.pause();
  s.feed.push(...Array.from({ length: EVENTS }, () => big), completed);
  // 64 MB are available. The kernel's two buffers take a few of them, and then the server stops
  // reading from the feed.
  let pulled = -1;
  while (pulled !== s.feed.pulled) {
    pulled = s.feed.pulled;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  expect(pulled).toBeLessThan(EVENTS / 2);
  s.reader.socket.resume();
  s.feed.end();
  await s.reader.closed();
  expect(s.reader.text.split("event: delta\n").length - 1).toBe(EVENTS);
  expect(s.reader.endedCleanly).toBe(true);
});

test("an event stream is closed if its reader takes no data, and so is its source", async () => {
  await using s = await streaming({ timing: { stalledReaderMs: 50 } });
  await s.reader.until("\r\n\r\n");
  s.reader.socket.pause();
  s.feed.push(...Array.from({ length: EVENTS }, () => big));
  const outcome = () => s.h.logged.find(({ msg }) => msg === "event stream closed");
  while (!outcome()) await new Promise((resolve) => setTimeout(resolve, 5));
  expect([outcome(), s.feed.returned]).toMatchObject([{ outcome: "stalled" }, true]);
  s.reader.socket.resume();
  await s.reader.closed();
  expect(s.reader.endedCleanly).toBe(false);
  expect(s.feed.pulled).toBeLessThan(EVENTS / 2);
});

test("closing the server ends event streams cleanly, and answers held requests with the current state", async () => {
  const h = harness();
  h.api.addTask("t-1");
  const url = await h.open();
  const feeding = h.api.nextFeed();
  const reader = new RawReader(url, "/v1/tasks/t-1/events");
  const feed = await feeding;
  feed.push(accepted);
  await reader.until(formatEvent(accepted));
  const waiting = h.api.nextWaiter();
  const held = fetch(`${url}/v1/tasks/t-1?wait=60s`);
  await waiting;
  const closing = h[Symbol.asyncDispose]();
  const answer = await held;
  expect([answer.status, answer.headers.get("connection"), (await answer.json()).status]).toEqual([
    200,
    "close",
    "running",
  ]);
  await reader.closed();
  expect(reader.endedCleanly).toBe(true);
  await closing;
});

test("a request that is incomplete when the server starts to close gets a retryable 503", async () => {
  const h = harness();
  const accepting = once(h.server.server, "connection");
  const reader = new RawReader(await h.open(), "/v1/cluster", { "x-and": "more" });
  await reader.until('"triad-a"');
  const [accepted] = (await accepting) as [Socket];
  const before = accepted.bytesRead;
  // Half a request keeps the connection from counting as idle. The other half comes too late.
  reader.socket.write("GET /v1/cluster HTTP/1.1\r\nhost: localhost\r\n");
  while (accepted.bytesRead === before) await new Promise((resolve) => setImmediate(resolve));
  reader.text = "";
  const closing = h[Symbol.asyncDispose]();
  reader.socket.write("\r\n");
  await reader.closed();
  const [head = "", body = ""] = reader.text.split("\r\n\r\n");
  expect(head).toMatch(/^connection: close$/im);
  const headers = { "content-type": /^content-type: (.*)$/im.exec(head)?.[1] };
  expectError({ statusCode: Number(head.split(" ")[1]), headers, body }, "TRIAD_NOT_READY");
  await closing;
});

test("a client that disconnects from a held request frees its place", async () => {
  await using h = harness({ heldRequestsMax: 1 });
  h.api.addTask("t-1");
  const url = await h.open();
  const waiting = h.api.nextWaiter();
  const reader = new RawReader(url, "/v1/tasks/t-1?wait=60s");
  await waiting;
  reader.socket.destroy();
  const signal = h.api.waiters[0]?.signal;
  if (signal) await aborted(signal);
  const next = h.api.nextWaiter();
  const answer = h.server.inject("/v1/tasks/t-1?wait=1s");
  await next;
  h.api.waiters.at(-1)?.end();
  expect((await answer).statusCode).toBe(200);
});

test("a stream ends soon after its key was revoked, and others go on", async () => {
  await using h = harness({ token: "the-owners", timing: { recheckMs: 20 } });
  const headers = { authorization: "Bearer the-owners" };
  const made = await h.server.inject({
    method: "POST",
    url: "/v1/keys",
    headers,
    payload: { name: "web", can: ["read"] },
  });
  const url = await h.open();
  const revoked = new RawReader(url, "/v1/events", {
    authorization: `Bearer ${made.json().secret}`,
  });
  const owners = new RawReader(url, "/v1/events", headers);
  await Promise.all([revoked.until("event: hello"), owners.until("event: hello")]);
  await h.server.inject({ method: "DELETE", url: "/v1/keys/web", headers });
  await revoked.closed();
  h.observer.tell({ event: "tasks", data: { tasks: [], more: true } });
  await owners.until("event: tasks");
});

test("one space can't take all waiting requests, and one whose key is revoked does not get its task", async () => {
  await using h = harness({ token: "the-owners", heldRequestsMax: 1, timing: { recheckMs: 20 } });
  const headers = { authorization: "Bearer the-owners" };
  const url = await h.open();
  const waiterOf = async (space: string): Promise<() => Promise<Response>> => {
    const made = await h.server.inject({
      method: "POST",
      url: "/v1/keys",
      headers,
      payload: { name: "web", space, can: ["read"] },
    });
    h.api.addTask(`t@${space}`);
    return () =>
      fetch(`${url}/v1/tasks/t?wait=60s`, {
        headers: { authorization: `Bearer ${made.json().secret}` },
      });
  };
  const [acme, globex] = [await waiterOf("acme"), await waiterOf("globex")];
  const first = acme();
  await h.api.nextWaiter();
  expect((await acme()).status).toBe(429);
  const other = globex();
  await h.api.nextWaiter();
  await h.server.inject({ method: "DELETE", url: "/v1/keys/web@acme", headers });
  expect((await first).status).toBe(401);
  h.api.waiters.at(-1)?.end();
  expect((await other).status).toBe(200);
});
