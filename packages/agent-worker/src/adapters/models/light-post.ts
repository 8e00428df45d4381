/**
 * Asks for a streamed answer with undici's `request`. `fetch` would copy the prompt and pass both directions through web streams, which costs processor time
 * in every round. Both use the same dispatcher, and so the same proxy.
 */
import { pipeline, type Readable, type Transform } from "node:stream";
import { createBrotliDecompress, createUnzip } from "node:zlib";
import { request } from "undici";
import type { BytesReader } from "./chat-stream.ts";

/** An answer whose body is not read yet. Only one of the two functions may be called. */
export interface Answered {
  readonly status: number;
  readonly headers: Headers;
  reader(): BytesReader | undefined;
  response(): Response;
}

/** Some gateways compress although they are asked not to. */
const UNPACKERS = new Map<string, () => Transform>([
  ["gzip", createUnzip],
  ["deflate", createUnzip],
  ["br", createBrotliDecompress],
]);
const WITHOUT_BODY: ReadonlySet<number> = new Set([204, 205, 304]);

/** Follows no redirect. @throws the errors of `fetch` */
export async function post(input: Parameters<typeof fetch>[0], init: RequestInit | undefined, isStream: boolean): Promise<Answered> {
  if (isStream && typeof input === "string" && typeof init?.body === "string" && isNodeFetch()) return lightPost(input, init.body, init);
  const response = await fetch(input, { ...init, redirect: "manual" });
  return { status: response.status, headers: response.headers, reader: () => response.body?.getReader(), response: () => response };
}

/** A test may have replaced `fetch` with a mock, and a tracer may have wrapped it. Then it gets every request. */
const isNodeFetch = (): boolean => Function.prototype.toString.call(fetch).includes("internal/deps/undici");

async function lightPost(url: string, text: string, init: RequestInit): Promise<Answered> {
  const { signal = null } = init;
  const asked = { accept: "*/*", "accept-encoding": "identity", ...(init.headers as Record<string, string>) };
  const answer = await request(url, { method: "POST", headers: asked, body: text, signal }).catch((cause: unknown) => {
    throw signal?.aborted === true ? signal.reason : new TypeError("fetch failed", { cause });
  });
  const { statusCode: status } = answer;
  const unpack = UNPACKERS.get(String(answer.headers["content-encoding"]).toLowerCase());
  // The pipeline passes an error on to its last stream.
  const body: Readable = unpack === undefined ? answer.body : pipeline(answer.body, unpack(), () => undefined);
  // Whoever reads the body gets its error. Without a listener, an error before the first read would end the thread.
  body.on("error", () => undefined);
  const headers = new Headers(Object.entries(answer.headers).map(([name, value]) => [name, String(value)]));
  const reader = (): BytesReader => {
    const pieces = body[Symbol.asyncIterator]();
    return { read: () => pieces.next(), cancel: async () => void body.destroy() };
  };
  return { status, headers, reader, response: () => new Response(WITHOUT_BODY.has(status) ? null : body, { status, headers }) };
}
