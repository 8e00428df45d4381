/**
 * Asks for a streamed answer through undici's dispatcher, which `fetch` uses too, and so through the same proxy. `fetch` would copy the prompt and pass both
 * directions through web streams. undici's `request` keeps each prompt in memory until the next full garbage collection.
 */
import { pipeline, Readable, type Transform } from "node:stream";
import { createBrotliDecompress, createUnzip } from "node:zlib";
import { type Dispatcher, getGlobalDispatcher } from "undici";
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

export async function lightPost(url: string, body: string, { headers: given, signal }: RequestInit): Promise<Answered> {
  signal?.throwIfAborted();
  const { origin, pathname, search } = new URL(url);
  const asked = { accept: "*/*", "accept-encoding": "identity", ...(given as Record<string, string>) };
  const answer = new IncomingAnswer(signal ?? undefined);
  getGlobalDispatcher().dispatch({ origin, path: pathname + search, method: "POST", headers: asked, body }, answer);
  const { status, headers } = await answer.head.promise;
  const unpack = UNPACKERS.get(headers.get("content-encoding")?.toLowerCase() ?? "");
  // The pipeline passes an error on to its last stream.
  const stream = (): Readable => (unpack === undefined ? answer.stream() : pipeline(answer.stream(), unpack(), () => undefined));
  return {
    ...{ status, headers },
    reader: () => (unpack === undefined ? answer : Readable.toWeb(stream()).getReader()),
    response: () => new Response(WITHOUT_BODY.has(status) ? null : stream(), { status, headers }),
  };
}

type Given<Method extends keyof Dispatcher.DispatchHandler> = Parameters<NonNullable<Dispatcher.DispatchHandler[Method]>>;

class IncomingAnswer implements Dispatcher.DispatchHandler, BytesReader {
  readonly head = Promise.withResolvers<Pick<Answered, "status" | "headers">>();
  private readonly signal: AbortSignal | undefined;
  private controller: Dispatcher.DispatchController | undefined;
  private unread: Buffer[] = [];
  private end: { readonly error?: unknown } | undefined;
  private wake: (() => void) | undefined;

  constructor(signal: AbortSignal | undefined) {
    this.signal = signal;
    signal?.addEventListener("abort", this);
  }

  /** The signal has fired. */
  handleEvent(): void {
    void this.cancel(this.signal?.reason);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.controller = controller;
    if (this.end !== undefined) controller.abort(this.end.error as Error);
  }

  onResponseStart(...[, status, headers]: Given<"onResponseStart">): void {
    if (status >= 200)
      this.head.resolve({ status, headers: new Headers(Object.entries(headers).map(([name, value]) => [name, String(value)])) });
  }

  onResponseData(...[, bytes]: Given<"onResponseData">): void {
    this.unread.push(bytes);
    this.wake?.();
  }

  onResponseEnd(): void {
    this.ended({});
  }

  onResponseError(...[, error]: Given<"onResponseError">): void {
    this.head.reject(new TypeError("fetch failed", { cause: error }));
    this.ended({ error });
  }

  async read(): ReturnType<BytesReader["read"]> {
    if (this.unread.length === 0 && this.end === undefined)
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    const { unread } = this;
    this.unread = [];
    if (unread.length > 0) return { value: unread.length === 1 ? unread[0] : Buffer.concat(unread) };
    if (this.end !== undefined && "error" in this.end) throw this.end.error;
    return { done: true };
  }

  async cancel(reason: unknown = new Error("the answer is no longer read")): Promise<void> {
    if (this.end !== undefined) return;
    this.head.reject(reason);
    this.ended({ error: reason });
    this.controller?.abort(reason as Error);
  }

  stream(): Readable {
    const stream: Readable = new Readable({
      read: () => void this.read().then(({ value }) => stream.push(value ?? null), stream.destroy.bind(stream)),
      destroy: (error, done) => void this.cancel(error ?? undefined).then(() => done(error)),
    });
    return stream;
  }

  private ended(end: { readonly error?: unknown }): void {
    this.end ??= end;
    this.signal?.removeEventListener("abort", this);
    this.wake?.();
  }
}
