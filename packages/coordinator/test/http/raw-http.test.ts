/** Errors below fastify: invalid HTTP, endless headers, refused uploads, a port in use. */
import { once } from "node:events";
import { connect } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { listen } from "../../src/api/http/server.ts";
import { expectError, type Harness, harness } from "./harness.ts";

let h: Harness;
let port: number;
beforeAll(async () => {
  h = harness();
  port = Number(new URL(await h.open()).port);
});
afterAll(() => h[Symbol.asyncDispose]());

interface RawAnswer {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

function parse(text: string): RawAnswer {
  const [head = "", body = ""] = text.split("\r\n\r\n", 2);
  const [statusLine = "", ...lines] = head.split("\r\n");
  const headers = Object.fromEntries(
    lines.map((line) => [
      line.split(":", 1)[0]?.toLowerCase() ?? "",
      line.slice(line.indexOf(":") + 1).trim(),
    ]),
  );
  return { statusCode: Number(statusLine.split(" ")[1]), headers, body };
}

/** Sends bytes and resolves with everything received until the server closes the connection. */
async function exchange(bytes: string): Promise<RawAnswer> {
  const socket = connect(port, "127.0.0.1");
  socket.setEncoding("utf8");
  let text = "";
  socket.on("data", (chunk: string) => {
    text += chunk;
  });
  socket.on("error", () => undefined);
  socket.write(bytes);
  await once(socket, "close");
  return parse(text);
}

test.each([
  ["text that is not HTTP", "hello\r\n\r\n"],
  ["a method that does not exist", "FROB /v1/tasks HTTP/1.1\r\nhost: localhost\r\n\r\n"],
  [
    "a request with two lengths",
    "POST /v1/tasks HTTP/1.1\r\nhost: localhost\r\ncontent-length: 3\r\ncontent-length: 4\r\n\r\nabc",
  ],
  [
    "a request with a length and chunks",
    "POST /v1/tasks HTTP/1.1\r\nhost: localhost\r\ncontent-length: 3\r\ntransfer-encoding: chunked\r\n\r\nabc",
  ],
  ["a header without a name", "GET /v1/cluster HTTP/1.1\r\n: x\r\n\r\n"],
  [
    "a path that is too long",
    `GET /v1/tasks/${"a".repeat(70_000)} HTTP/1.1\r\nhost: localhost\r\n\r\n`,
  ],
  [
    "an id that is too long for the router",
    `GET /v1/tasks/${"a".repeat(20_000)} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`,
  ],
  [
    "a header that is too long",
    `GET /v1/cluster HTTP/1.1\r\nhost: localhost\r\nx: ${"a".repeat(70_000)}\r\n\r\n`,
  ],
  ["a request without Host", "GET /v1/cluster HTTP/1.1\r\nconnection: close\r\n\r\n"],
])("%s gets a 400 with an error code", async (_, bytes) => {
  expectError(await exchange(bytes), "TRIAD_BAD_REQUEST");
});

test("methods that only Node knows get a 405, or a 404 on an unknown path", async () => {
  for (const method of ["PROPFIND", "TRACE", "M-SEARCH", "QUERY"]) {
    const known = await exchange(
      `${method} /v1/cluster HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`,
    );
    expectError(known, "TRIAD_METHOD_NOT_ALLOWED");
    expect(known.headers.allow).toBe("GET, HEAD");
    expectError(
      await exchange(`${method} /x HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`),
      "TRIAD_ROUTE_NOT_FOUND",
    );
  }
});

test("paths that only resemble a route get a 404", async () => {
  for (const path of ["//v1/cluster", "/v1//cluster", "/v1/cluster/..", "/v1/cluster;x=1"]) {
    const answer = await exchange(
      `GET ${path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`,
    );
    expect([path, answer.statusCode]).toEqual([path, 404]);
    expectError(answer, "TRIAD_ROUTE_NOT_FOUND");
  }
});

const UPLOAD_BYTES = 64 << 20;
const CHUNK = Buffer.alloc(64 * 1024, "z");

/**
 * Sends until everything is sent or the server closes the connection. Resolves with the answer and
 * the peak memory use.
 */
async function upload(
  head: string,
  frame: (chunk: Buffer) => Buffer,
): Promise<{ answer: RawAnswer; grownBytes: number }> {
  const socket = connect(port, "127.0.0.1");
  let text = "";
  let sent = 0;
  const before = process.memoryUsage().rss;
  let peak = before;
  const send = (): void => {
    let room = true;
    while (room && sent < UPLOAD_BYTES) {
      room = socket.write(frame(CHUNK));
      sent += CHUNK.length;
    }
    peak = Math.max(peak, process.memoryUsage().rss);
  };
  socket.on("data", (chunk) => {
    text += chunk;
  });
  socket.on("error", () => undefined);
  socket.on("drain", send);
  socket.write(head);
  send();
  // once() would reject on the EPIPE of a refused upload.
  await new Promise((resolve) => socket.once("close", resolve));
  return { answer: parse(text), grownBytes: peak - before };
}

test.each([
  ["of a known length", `content-length: ${UPLOAD_BYTES}`, (chunk: Buffer) => chunk],
  [
    "in chunks",
    "transfer-encoding: chunked",
    (chunk: Buffer) =>
      Buffer.concat([Buffer.from(`${chunk.length.toString(16)}\r\n`), chunk, Buffer.from("\r\n")]),
  ],
])(
  "an upload of 64 MiB %s gets a 413 and a closed connection, and is not held in memory",
  async (_, header, frame) => {
    // This route takes no large values.
    const head = `POST /v1/tasks/t-1/retry HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n${header}\r\n\r\n`;
    const { answer, grownBytes } = await upload(head, frame);
    expectError(answer, "TRIAD_BODY_TOO_LARGE");
    expect(answer.headers.connection).toBe("close");
    expect(grownBytes).toBeLessThan(UPLOAD_BYTES / 2);
    expect((await fetch(`http://127.0.0.1:${port}/healthz`)).status).toBe(200);
  },
);

test("an upload that never ends gets a 413, and its connection is closed after a while", async () => {
  const socket = connect(port, "127.0.0.1");
  socket.on("error", () => undefined);
  const closed = once(socket, "close");
  socket.write(
    `POST /v1/tasks HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: ${UPLOAD_BYTES}\r\n\r\nz`,
  );
  const [answer] = await once(socket, "data");
  expectError(parse(String(answer)), "TRIAD_BODY_TOO_LARGE");
  await closed;
});

test("a port in use and an address of another machine are reported with error codes", async () => {
  await using other = harness();
  await expect(listen(other.server, "127.0.0.1", port)).rejects.toMatchObject({
    code: "TRIAD_PORT_TAKEN",
    details: { port },
  });
  await using foreign = harness();
  await expect(listen(foreign.server, "192.0.2.1", 0)).rejects.toMatchObject({
    code: "TRIAD_CONFIG_INVALID",
  });
});
