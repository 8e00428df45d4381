/**
 * Watches the HTTP requests of one try of a call, through Node's diagnostics channels. Clients wrap
 * their errors in many ways, so only the requests show whether a payment may have gone through.
 * It sees `fetch`, undici, `node:http` and `node:http2`, and the clients that are built on them.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ClientRequest, IncomingMessage } from "node:http";
import type { ClientHttp2Stream } from "node:http2";
import { WRITE_LENGTH_MAX, WRITES_KEPT, type WritingRequest } from "@triad/protocol/internal";

const READING_METHODS: ReadonlySet<string> = new Set([
  "GET",
  "HEAD",
  "OPTIONS",
  "TRACE",
  "CONNECT",
]);
/** A long part of a path may be a secret, as in the address of a webhook. */
const LONG_SEGMENT = /[^/]{20,}/g;

interface Exchange {
  /** Such as `POST api.bank.example/refunds`. */
  readonly label: string;
  readonly key: string;
  hasKey: boolean;
  hasLeft: boolean;
  status?: number;
  end?: "whole" | "broken";
  /** Reads what no channel reports. It is removed when the request has closed. */
  refresh?: (() => void) | undefined;
}

/** By the client's own object for the request. */
const exchanges = new WeakMap<object, Exchange>();
const watches = new AsyncLocalStorage<RequestWatch>();
let isSubscribed = false;

export class RequestWatch {
  private readonly key: string;
  private readonly writes: Exchange[] = [];
  private isOpen = true;

  /** @param key the call's idempotency key */
  constructor(key: string) {
    this.key = key;
    if (isSubscribed) return;
    isSubscribed = true;
    watchUndici();
    watchHttp();
    watchHttp2();
  }

  run<T>(call: () => T): T {
    return watches.run(this, call);
  }

  /** Undefined if the request does not count. */
  add(request: object, method: string, host: string, path: string): Exchange | undefined {
    if (!this.isOpen || READING_METHODS.has(method)) return undefined;
    const shownPath = path.replace(/\?.*/s, "").replace(LONG_SEGMENT, "…");
    const label = `${method} ${host}${shownPath}`.slice(0, WRITE_LENGTH_MAX).toWellFormed();
    const exchange = { label, key: this.key, hasKey: false, hasLeft: false };
    this.writes.push(exchange);
    exchanges.set(request, exchange);
    return exchange;
  }

  /** A timer that the call has started keeps its context, and may send requests for ever. */
  close(): { readonly requests: WritingRequest[]; readonly successes: string[] } {
    this.isOpen = false;
    const writes = this.writes.splice(0);
    for (const write of writes) write.refresh?.();
    const successes = writes.filter(({ status }) => status !== undefined && status < 400);
    return {
      requests: writes.map((write) => ({ answer: readAnswer(write), hasKey: write.hasKey })),
      successes: [...new Set(successes.map(({ label }) => label))].slice(0, WRITES_KEPT),
    };
  }
}

function readAnswer({ hasLeft, status, end }: Exchange): WritingRequest["answer"] {
  // A request that still waits for its connection may leave after the error.
  if (status === undefined) return !hasLeft && end === "broken" ? "unsent" : "unanswered";
  // Most code throws at an error's status, and never reads its body.
  return end === "whole" || (end === undefined && status >= 400) ? status : "unanswered";
}

function noteHeaders(exchange: Exchange, headers: readonly unknown[]): void {
  exchange.hasKey ||= headers.some((value) => String(value).includes(exchange.key));
}

const findWatch = (): RequestWatch | undefined => watches.getStore();

interface UndiciMessage {
  readonly request: { method: string; origin: unknown; path: string; headers: unknown };
  readonly response: { readonly statusCode: number };
}

function watchUndici(): void {
  subscribe("undici:request:create", (message) => {
    const { request } = message as UndiciMessage;
    const watch = findWatch();
    if (watch === undefined) return;
    const host = URL.parse(String(request.origin))?.host ?? "";
    const exchange = watch.add(request, request.method, host, request.path);
    if (exchange !== undefined) noteHeaders(exchange, [request.headers]);
  });
  const update = (channel: string, read: (message: UndiciMessage) => Partial<Exchange>): void =>
    subscribe(channel, (message) => {
      const exchange = exchanges.get((message as UndiciMessage).request);
      if (exchange !== undefined && exchange.end === undefined)
        Object.assign(exchange, read(message as UndiciMessage));
    });
  update("undici:client:sendHeaders", () => ({ hasLeft: true }));
  update("undici:request:bodySent", () => ({ hasLeft: true }));
  update("undici:request:headers", ({ response }) => ({ status: response.statusCode }));
  update("undici:request:trailers", () => ({ end: "whole" }));
  update("undici:request:error", () => ({ end: "broken" }));
}

interface HttpMessage {
  readonly request: ClientRequest;
  readonly response: IncomingMessage;
}

function watchHttp(): void {
  const responses = new WeakMap<ClientRequest, IncomingMessage>();
  const failed = new WeakSet<ClientRequest>();
  subscribe("http.client.request.created", (message) => {
    const { request } = message as HttpMessage;
    const exchange = findWatch()?.add(request, request.method, request.host, request.path);
    if (exchange === undefined) return;
    const leave = (): void => {
      exchange.hasLeft = true;
    };
    request.once("socket", (socket) => {
      if (socket.connecting)
        socket.once("encrypted" in socket ? "secureConnect" : "connect", leave);
      else if (!socket.destroyed) leave();
    });
    refreshUntilClose(exchange, request, () => {
      noteHeaders(exchange, Object.values(request.getHeaders()));
      const response = responses.get(request);
      if (response?.statusCode !== undefined) exchange.status = response.statusCode;
      if (response?.complete) exchange.end = "whole";
      else if (request.destroyed || failed.has(request)) exchange.end = "broken";
    });
  });
  // A listener for `response` or `error` would change what Node does with them.
  subscribe("http.client.response.finish", (message) => {
    const { request, response } = message as HttpMessage;
    if (exchanges.has(request)) responses.set(request, response);
  });
  subscribe("http.client.request.error", (message) => failed.add((message as HttpMessage).request));
}

interface Http2Message {
  readonly stream: ClientHttp2Stream;
  readonly headers: Readonly<Record<string, unknown>>;
}

function watchHttp2(): void {
  subscribe("http2.client.stream.created", (message) => {
    const { stream, headers } = message as Http2Message;
    const { ":method": method = "GET", ":authority": host = "", ":path": path = "" } = headers;
    const exchange = findWatch()?.add(stream, String(method), String(host), String(path));
    if (exchange === undefined) return;
    noteHeaders(exchange, Object.values(headers));
    stream.once("response", (answer) => {
      exchange.status = Number(answer[":status"]);
    });
    refreshUntilClose(exchange, stream, () => {
      exchange.hasLeft = stream.id !== undefined;
      const hasEnded = stream.closed || stream.readableEnded || stream.endAfterHeaders;
      if (hasEnded || stream.destroyed) exchange.end = stream.rstCode ? "broken" : "whole";
    });
  });
}

/** A long call must not keep all its requests in memory. */
function refreshUntilClose(
  exchange: Exchange,
  request: Pick<NodeJS.EventEmitter, "once">,
  refresh: () => void,
): void {
  exchange.refresh = refresh;
  request.once("close", () => {
    refresh();
    exchange.refresh = undefined;
  });
}
