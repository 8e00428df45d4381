/**
 * Observes the HTTP requests that tools and effects send. When such a call throws, its requests
 * show whether it may have written something, and so whether a retry is safe (request-watch.ts).
 *
 * It uses Node's diagnostics channels, so it sees `fetch`, undici, `node:http` and `node:http2`,
 * and the clients that are built on them.
 */
import { subscribe } from "node:diagnostics_channel";
import type { ClientRequest, IncomingMessage } from "node:http";
import type { ClientHttp2Stream } from "node:http2";
import { WRITE_LENGTH_MAX, type WritingRequest } from "@triad/protocol/internal";

const READING_METHODS: ReadonlySet<string> = new Set([
  "GET",
  "HEAD",
  "OPTIONS",
  "TRACE",
  "CONNECT",
]);
/** A long part of a path may be a secret, as in the address of a webhook. */
const LONG_SEGMENT = /[^/]{20,}/g;

/** A counter that orders the starts of requests, their responses and the errors of calls. */
export let logicalTime = 0;

export const nextLogicalTime = (): number => ++logicalTime;

/** An HTTP request, and what is known of its response so far. Its times are logical times. */
export class Exchange {
  readonly begunAt: number = nextLogicalTime();
  readonly isWrite: boolean;
  /** When the status arrived, or the request broke. */
  answeredAt: number | undefined;
  /** A header contains an idempotency key of the call, so the service can recognize a retry. */
  hasKey = false;
  /** The request has left this process, at least in part. */
  wasSent = false;
  status: number | undefined;
  /**
   * Whether the response is complete, or the connection broke. Undefined until one of these
   * happens.
   */
  end: "whole" | "broken" | undefined;
  error: unknown;
  /** The response's `Retry-After`. */
  retryAfter: string | undefined;
  /**
   * Polls the state that no diagnostics channel reports. It is removed when the request has closed.
   */
  refresh: (() => void) | undefined;
  private readonly target: Target;
  private readonly keys: readonly string[];

  /** @param keys the idempotency keys to look for in its headers */
  constructor(target: Target, keys: readonly string[]) {
    this.target = target;
    this.keys = keys;
    this.isWrite = !READING_METHODS.has(target.method);
  }

  get isPostOrPatch(): boolean {
    return this.target.method === "POST" || this.target.method === "PATCH";
  }

  /** Such as `POST api.bank.example/refunds`. */
  get label(): string {
    const { method, host, path } = this.target;
    const shownPath = path.replace(/\?.*/s, "").replace(LONG_SEGMENT, "…");
    return `${method} ${host}${shownPath}`.slice(0, WRITE_LENGTH_MAX).toWellFormed();
  }

  /** The response's status, or `unsent` if the request never left, or else `unanswered`. */
  get answer(): WritingRequest["answer"] {
    this.refresh?.();
    const { wasSent, status, end } = this;
    // A request that still waits for its connection may leave after the error.
    if (status === undefined) return !wasSent && end === "broken" ? "unsent" : "unanswered";
    // A 200 with an incomplete body has given the code no result, so it counts as unanswered. An
    // error status counts without its body, because most code throws and never reads that.
    return end === "whole" || (end === undefined && status >= 400) ? status : "unanswered";
  }

  /** Whether the response may still arrive. */
  get isOpen(): boolean {
    return this.answer === "unanswered" && this.end === undefined;
  }

  noteHeaders(headers: readonly unknown[]): void {
    this.hasKey ||= this.keys.some((key) => headers.some((value) => String(value).includes(key)));
  }

  noteResponse(status: number | undefined, retryAfter: unknown): void {
    this.answeredAt = nextLogicalTime();
    this.status = status;
    this.retryAfter = retryAfter?.toString();
  }

  noteBreak(error?: unknown): void {
    this.error ??= error;
    if (this.end === "broken") return;
    this.answeredAt = nextLogicalTime();
    this.end = "broken";
  }
}

export interface Target {
  readonly method: string;
  readonly host: string;
  readonly path: string;
}

/**
 * Called in the async context of a new request. Returns undefined if the request is to be ignored.
 */
type Begin = (target: Target) => Exchange | undefined;

/** The keys are the HTTP clients' own request objects. */
const exchanges = new WeakMap<object, Exchange>();

/** Subscribes to the channels of all three clients. Call this only once in a thread. */
export function followRequests(begin: Begin): void {
  followUndici(begin);
  followHttp(begin);
  followHttp2(begin);
}

interface UndiciMessage {
  readonly request: { method: string; origin: unknown; path: string; headers: unknown };
  readonly response: { readonly statusCode: number; readonly headers: unknown };
  readonly error: unknown;
}

function followUndici(begin: Begin): void {
  subscribe("undici:request:create", (message) => {
    const { request } = message as UndiciMessage;
    const host = URL.parse(String(request.origin))?.host ?? "";
    const exchange = begin({ method: request.method, host, path: request.path });
    if (exchange === undefined) return;
    exchanges.set(request, exchange);
    exchange.noteHeaders([request.headers]);
  });
  const on = (channel: string, update: (open: Exchange, message: UndiciMessage) => void): void =>
    subscribe(channel, (message) => {
      const exchange = exchanges.get((message as UndiciMessage).request);
      if (exchange !== undefined && exchange.end === undefined)
        update(exchange, message as UndiciMessage);
    });
  on("undici:client:sendHeaders", (open) => Object.assign(open, { wasSent: true }));
  on("undici:request:bodySent", (open) => Object.assign(open, { wasSent: true }));
  on("undici:request:headers", (open, { response: { statusCode, headers } }) =>
    open.noteResponse(statusCode, statusCode < 400 ? undefined : findRetryAfter(headers)),
  );
  on("undici:request:trailers", (open) => Object.assign(open, { end: "whole" }));
  on("undici:request:error", (open, { error }) => open.noteBreak(error));
}

/** Undici has an object for HTTP/2, and otherwise a list of names and values in turn. */
function findRetryAfter(headers: unknown): unknown {
  if (!Array.isArray(headers)) return Object(headers)["retry-after"];
  return headers.find(
    (_value, i) => i % 2 === 1 && String(headers[i - 1]).toLowerCase() === "retry-after",
  );
}

interface HttpMessage {
  readonly request: ClientRequest;
  readonly response: IncomingMessage;
  readonly error: unknown;
}

function followHttp(begin: Begin): void {
  const responses = new WeakMap<ClientRequest, IncomingMessage>();
  subscribe("http.client.request.created", (message) => {
    const { request } = message as HttpMessage;
    const exchange = begin({ method: request.method, host: request.host, path: request.path });
    if (exchange === undefined) return;
    exchanges.set(request, exchange);
    const markSent = (): void => {
      exchange.wasSent = true;
    };
    request.once("socket", (socket) => {
      if (socket.connecting)
        socket.once("encrypted" in socket ? "secureConnect" : "connect", markSent);
      else if (!socket.destroyed) markSent();
    });
    refreshUntilClose(exchange, request, () => {
      exchange.noteHeaders(Object.values(request.getHeaders()));
      if (responses.get(request)?.complete) exchange.end = "whole";
      else if (request.destroyed) exchange.noteBreak();
    });
  });
  // A listener for `response` or `error` would change what Node does with them.
  subscribe("http.client.response.finish", (message) => {
    const { request, response } = message as HttpMessage;
    if (exchanges.has(request)) responses.set(request, response);
    exchanges.get(request)?.noteResponse(response.statusCode, response.headers["retry-after"]);
  });
  subscribe("http.client.request.error", (message) => {
    const { request, error } = message as HttpMessage;
    exchanges.get(request)?.noteBreak(error);
  });
}

interface Http2Message {
  readonly stream: ClientHttp2Stream;
  readonly headers: Readonly<Record<string, unknown>>;
}

function followHttp2(begin: Begin): void {
  subscribe("http2.client.stream.created", (message) => {
    const { stream, headers } = message as Http2Message;
    const { ":method": method = "GET", ":authority": host = "", ":path": path = "" } = headers;
    const exchange = begin({ method: String(method), host: String(host), path: String(path) });
    if (exchange === undefined) return;
    exchange.noteHeaders(Object.values(headers));
    stream.once("response", (answer) => {
      exchange.noteResponse(Number(answer[":status"]), answer["retry-after"]);
    });
    refreshUntilClose(exchange, stream, () => {
      exchange.wasSent = stream.id !== undefined;
      const hasEnded = stream.closed || stream.readableEnded || stream.endAfterHeaders;
      if (!hasEnded && !stream.destroyed) return;
      if (stream.rstCode) exchange.noteBreak(stream.errored);
      else exchange.end = "whole";
    });
  });
}

/**
 * `refresh` refers to the request, so it is removed at the close. A long call would otherwise keep
 * all its requests in memory.
 */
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
