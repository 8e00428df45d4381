import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { type Answered, lightPost } from "../src/adapters/models/light-post.ts";

/** Posts to a server, and returns when the server has the request. */
async function exchange(
  signal: AbortSignal | null = null,
): Promise<{ readonly answer: Promise<Answered>; readonly response: ServerResponse }> {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const answer = lightPost(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, "{}", { signal });
  const [, response] = (await once(server, "request")) as [unknown, ServerResponse];
  return { answer, response };
}

test("an abort before the answer ends the request with its reason", async () => {
  const controller = new AbortController();
  const { answer, response } = await exchange(controller.signal);
  controller.abort(new Error("stopped"));
  await Promise.all([expect(answer).rejects.toThrow("stopped"), once(response, "close")]);
});

test("an abort within the answer ends a read that waits", async () => {
  const controller = new AbortController();
  const { answer, response } = await exchange(controller.signal);
  response.flushHeaders();
  const read = (await answer).reader()?.read();
  controller.abort(new Error("stopped"));
  await Promise.all([expect(read).rejects.toThrow("stopped"), once(response, "close")]);
});

test.each(["identity", "gzip"])("a reader that gives up closes the connection: %s", async (encoding) => {
  const { answer, response } = await exchange();
  response.writeHead(200, { "content-encoding": encoding }).flushHeaders();
  await (await answer).reader()?.cancel(undefined);
  await once(response, "close");
  expect(response.writableEnded).toBe(false);
});

test.each(["identity", "gzip"])("a connection that breaks is an error, also before the first read: %s", async (encoding) => {
  const { answer, response } = await exchange();
  response.writeHead(200, { "content-encoding": encoding }).write(gzipSync("half of an answer").subarray(0, 12));
  const body = (await answer).response();
  await once(response.destroy(), "close");
  await expect(body.text()).rejects.toThrow("other side closed");
});
