/** One table for both ways to a model's endpoint. Node's `fetch` is the judge of the direct one. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer, type RequestListener, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import {
  Agent,
  type Dispatcher,
  getGlobalDispatcher,
  ProxyAgent,
  setGlobalDispatcher,
} from "undici";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { ORIGINAL_FETCH } from "../../../../test/original-fetch.ts";
import { createEndpointFetch } from "../../src/adapters/models/endpoint-fetch.ts";
import { sendByFetch, sendDirectly } from "../../src/adapters/models/transports.ts";

const EVENT = 'data: {"choices":[{"delta":{"content":"Grüße"},"finish_reason":null}]}\n\n';
const STREAM = { "content-type": "text/event-stream" };
const BODY = '{"stream":true}';

const answer: RequestListener = (_request, response) => response.writeHead(200, STREAM).end(EVENT);

async function listen(server: Server, scheme = "http"): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const serve = (listener: RequestListener): Promise<string> => listen(createServer(listener));

function useDispatcher(dispatcher: Dispatcher): void {
  const before = getGlobalDispatcher();
  setGlobalDispatcher(dispatcher);
  onTestFinished(() => {
    setGlobalDispatcher(before);
    return dispatcher.destroy();
  });
}

beforeEach(() => {
  vi.stubGlobal("fetch", ORIGINAL_FETCH);
  return () => void vi.unstubAllGlobals();
});

describe.each([
  ["by fetch", sendByFetch],
  ["directly", sendDirectly],
])("a request that is sent %s", (_way, send) => {
  const post = (url: string, signal: AbortSignal | null = null): Promise<Response> =>
    createEndpointFetch(send)(url, {
      method: "POST",
      headers: { "x-key": "k" },
      body: BODY,
      signal,
    });
  const read = async (url: string): Promise<string> => (await post(url)).text();

  /** The first event has arrived, and the server has not ended. */
  async function openStream(signal?: AbortSignal) {
    const opened = Promise.withResolvers<ServerResponse>();
    const url = await serve((_request, response) => {
      response.writeHead(200, STREAM).write(EVENT);
      opened.resolve(response);
    });
    const reader = (await post(url, signal)).body!.getReader();
    expect(Buffer.from((await reader.read()).value ?? []).toString()).toBe(EVENT);
    return { reader, response: await opened.promise };
  }

  it("arrives whole, and by its own way", async () => {
    const seen: unknown[] = [];
    const url = await serve(async (request, response) => {
      const { headers } = request;
      seen.push(request.url, headers["x-key"], await text(request), "sec-fetch-mode" in headers);
      answer(request, response);
    });
    expect(await read(`${url}/v1?version=2`)).toBe(EVENT);
    expect(seen).toEqual(["/v1?version=2", "k", BODY, send === sendByFetch]);
  });

  it("trusts an own authority only when the program does", async () => {
    const flags =
      "req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    const pem = execFileSync("openssl", flags.split(" "), { stdio: "pipe" });
    const url = await listen(createTlsServer({ key: pem, cert: pem }, answer), "https");
    await expect(read(url)).rejects.toMatchObject({
      message: "fetch failed",
      cause: { code: "DEPTH_ZERO_SELF_SIGNED_CERT" },
    });
    useDispatcher(new Agent({ connect: { ca: pem } }));
    expect(await read(url)).toBe(EVENT);
  });

  it("passes the program's proxy", async () => {
    const url = await serve(answer);
    let tunnels = 0;
    const proxy = createServer().on("connect", (_request, socket) => {
      tunnels++;
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      socket.pipe(connect(Number(new URL(url).port), "127.0.0.1")).pipe(socket);
    });
    useDispatcher(new ProxyAgent({ uri: await listen(proxy), proxyTunnel: true }));
    expect([await read(url), tunnels]).toEqual([EVENT, 1]);
  });

  it("passes a replaced fetch", async () => {
    using spy = vi.spyOn(globalThis, "fetch");
    expect(await read(await serve(answer))).toBe(EVENT);
    expect(spy).toHaveBeenCalledOnce();
  });

  it.each([
    ["gzip", gzipSync],
    ["deflate", deflateSync],
    ["br", brotliCompressSync],
  ])("reads %s", async (encoding, compress) => {
    const url = await serve((_request, response) =>
      response.writeHead(200, { ...STREAM, "content-encoding": encoding }).end(compress(EVENT)),
    );
    expect(await read(url)).toBe(EVENT);
  });

  it("follows a 307, and reports a 302", async () => {
    const location = await serve(answer);
    const url = await serve((request, response) =>
      response.writeHead(Number(request.url?.slice(1)), { location }).end("Moved."),
    );
    expect(await read(`${url}/307`)).toBe(EVENT);
    await expect(read(`${url}/302`)).rejects.toThrow(`has moved to ${location}`);
  });

  it("keeps the status, the headers and the words of a refusal", async () => {
    const url = await serve((_request, response) =>
      response.writeHead(429, { "retry-after": "7" }).end("Slow down."),
    );
    const refusal = await post(url);
    expect(refusal).toMatchObject({ status: 429, statusText: "Too Many Requests" });
    expect([refusal.headers.get("retry-after"), await refusal.text()]).toEqual(["7", "Slow down."]);
  });

  it("connects anew after the server has closed an idle connection", async () => {
    const server = createServer(answer);
    const [url, connected] = [await listen(server), once(server, "connection")];
    await read(url);
    const [socket] = await connected;
    await once(socket.end(), "close");
    expect(await read(url)).toBe(EVENT);
  });

  it("fails when its stream is cut", async () => {
    const { reader, response } = await openStream();
    response.destroy();
    await expect(reader.read()).rejects.toMatchObject({
      message: "terminated",
      cause: { code: "UND_ERR_SOCKET" },
    });
  });

  it("closes its connection at an abort, and throws the reason", async () => {
    const [stop, reason] = [new AbortController(), new Error("Stopped.")];
    const { reader, response } = await openStream(stop.signal);
    const closed = once(response, "close");
    stop.abort(reason);
    await expect(reader.read()).rejects.toBe(reason);
    await closed;
  });

  it("closes its connection when its reader cancels", async () => {
    const { reader, response } = await openStream();
    await Promise.all([once(response, "close"), reader.cancel()]);
    expect(response.writableFinished).toBe(false);
  });
});
