/**
 * Two ways to send a request to a model's endpoint. `sendByFetch` passes each token through web
 * streams, which costs more processor time than all else that Triad does with the token.
 * `sendDirectly` avoids them: it calls undici's `request` on the dispatcher of `fetch`. So both
 * ways have the same connections, proxy, certificates and errors.
 */
import { STATUS_CODES } from "node:http";
import { pipeline, type Readable, type Transform } from "node:stream";
import { finished } from "node:stream/promises";
import { createBrotliDecompress, createUnzip } from "node:zlib";
import type { Dispatcher } from "undici";
import { getDispatcher } from "./without-timeouts.ts";

export interface ResponseBody {
  /** Resolves at the body's end. */
  read(onChunk: (chunk: Uint8Array) => void): Promise<void>;
  cancel(reason: unknown): Promise<void> | void;
}

interface EndpointResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: Headers;
  readonly body: ResponseBody;
}

/** It follows no redirect. */
export type Transport = (...request: Parameters<typeof fetch>) => Promise<EndpointResponse>;

export const sendByFetch: Transport = async (input, init) => {
  const { status, statusText, headers, body } = await fetch(input, { ...init, redirect: "manual" });
  return { status, statusText, headers, body: fromWebStream(body ?? new Blob([]).stream()) };
};

export function fromWebStream(stream: ReadableStream<Uint8Array>): ResponseBody {
  const reader = stream.getReader();
  return {
    async read(onChunk) {
      for (let next = await reader.read(); !next.done; next = await reader.read())
        onChunk(next.value);
    },
    cancel: (reason) => reader.cancel(reason),
  };
}

const DECOMPRESSORS: ReadonlyMap<string | undefined, () => Transform> = new Map([
  ["gzip", createUnzip],
  ["x-gzip", createUnzip],
  ["deflate", createUnzip],
  ["br", createBrotliDecompress as () => Transform],
]);

/**
 * If a mock or a tracer has replaced `fetch`, it must see each call. A `fetch` that is not
 * recognised counts as replaced.
 */
const isFetchReplaced = (): boolean => !String(fetch).includes("internal/deps/undici");

export const sendDirectly: Transport = async (input, init) => {
  const dispatcher: Partial<Dispatcher> | undefined = getDispatcher();
  const { method = "GET", body: sent, signal = null } = init ?? {};
  const isPlain = typeof input === "string" && typeof sent === "string";
  if (!isPlain || dispatcher?.request === undefined || isFetchReplaced())
    return sendByFetch(input, init);

  // Throw the same errors as `fetch`, by which the AI SDK recognizes a broken connection.
  const failAs =
    (message: string) =>
    (cause: unknown): never => {
      throw signal?.aborted ? signal.reason : new TypeError(message, { cause });
    };
  const { origin, pathname, search } = new URL(input);
  const response = await dispatcher
    .request({
      origin,
      path: pathname + search,
      method,
      headers: {
        accept: "*/*",
        "accept-encoding": "gzip, br",
        ...Object.fromEntries(new Headers(init?.headers)),
      },
      body: sent,
      signal,
    })
    .catch(failAs("fetch failed"));

  const headers = new Headers();
  // Older versions of undici decode a header as UTF-8, and `Headers` takes only Latin-1.
  for (const [name, value] of Object.entries(response.headers))
    headers.set(name, String(value).replace(/[\u0100-\uffff]/g, "?"));
  const decompress = DECOMPRESSORS.get(headers.get("content-encoding")?.toLowerCase());
  // `pipeline` passes an error on to its last stream, so `end` gets it.
  const stream: Readable = decompress
    ? pipeline(response.body, decompress(), () => undefined)
    : response.body;
  const end = Promise.allSettled([finished(stream)]);
  const body: ResponseBody = {
    async read(onChunk) {
      stream.on("data", onChunk);
      const [result] = await end;
      if (result.status === "rejected") failAs("terminated")(result.reason);
    },
    cancel: () => void stream.destroy(),
  };
  const { statusCode: status, statusText = STATUS_CODES[status] ?? "" } = response;
  return { status, statusText, headers, body };
};
