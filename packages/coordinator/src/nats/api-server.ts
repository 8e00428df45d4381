/**
 * Serves the client API over NATS. Requests on this coordinator's `api` subject go to its own HTTP
 * server through an in-memory connection, so routes, checks and errors are the same. Answers are
 * sent in pieces that the client acknowledges (api-answer.ts).
 *
 * - D1: Every process that may publish on this subject may use the API. NATS has its own
 *   credentials, and they allow more than the API does. A request without a key therefore carries
 *   this coordinator's own bearer token.
 * - D2: If the client reads nothing for STALLED_READER_MS, the request is aborted and its answer
 *   dropped.
 * - D3: No message may cause an exception in the NATS client's reader. That would end the reader,
 *   and this coordinator would receive nothing more.
 */
import type { IncomingMessage, Server } from "node:http";
import { duplexPair } from "node:stream";
import type { Subscription } from "@nats-io/transport-node";
import {
  type ApiAnswer,
  type ApiRequest,
  decodeMessage,
  encodeMessage,
  limits,
  type Message,
  type Subjects,
  TriadError,
} from "@triad/protocol";
import { pickOwnHeaders } from "@triad/protocol/internal";
import { toHttpResponse } from "../api/http/error-answers.ts";
import { HELD_REQUESTS_MAX, STALLED_READER_MS } from "../api/http/http-limits.ts";
import { type ApiHead, OutgoingAnswer } from "./api-answer.ts";
import type { NatsLink } from "./nats-link.ts";

/** An import would also load Node's fetch, which takes a tenth of a second and 10 MB. */
const { request: httpRequest } = process.getBuiltinModule("node:http");

export interface NatsApiServerOptions {
  readonly link: NatsLink;
  readonly subjects: Subjects;
  readonly self: string;
  readonly server: Server;
  readonly token?: string;
  readonly monotonicMs: () => number;
  readonly dropped: (reason: string, subject: string) => void;
  readonly warn: (message: string, details: object) => void;
}

/** How long unfinished answers may take after the HTTP server has closed. */
const DRAIN_MS = 2_000;

interface ProxiedRequest {
  readonly response: Promise<IncomingMessage>;
  abort(): void;
  /** Passes on the next piece of a long body. */
  write(bytes: Uint8Array): void;
}

interface OpenRequest {
  readonly answer: OutgoingAnswer;
  /** Aborts the HTTP request. */
  abort(): void;
  /** Passes on the next piece of a long body. */
  write(bytes: Uint8Array): void;
}

export class NatsApiServer {
  private readonly options: NatsApiServerOptions;
  private readonly openRequests = new Map<string, OpenRequest>();
  private subscription: Subscription | undefined;
  private timer: NodeJS.Timeout | undefined;
  private closing = false;
  private drained: (() => void) | undefined;

  private readonly defaultAuthorization: string | undefined;

  constructor(options: NatsApiServerOptions) {
    this.options = options;
    this.defaultAuthorization = options.token === undefined ? undefined : `Bearer ${options.token}`;
  }

  start(): void {
    const { link, subjects, self } = this.options;
    this.subscription = link.connection.subscribe(subjects.api(self), {
      callback: (error, { data, subject, reply }) => {
        if (error) return;
        try {
          const { message } = decodeMessage(data);
          if (message.kind === "apiRequest" && reply !== undefined && reply !== "")
            this.serve(message, reply);
          else if (message.kind === "apiFlow") this.handleFlowControl(message);
          else this.options.dropped("invalid", subject);
        } catch (cause) {
          this.options.dropped("invalid", subject); // See D3 above.
          if (!(cause instanceof TriadError))
            this.options.warn("a message to the API could not be handled", {
              error: String(cause),
            });
        }
      },
    });
    this.timer = setInterval(() => this.sendHeartbeats(), limits.API_BEAT_MS);
  }

  /**
   * Rejects new requests, so that clients try another coordinator at once. Running requests end
   * with the HTTP server, which must be closed next.
   */
  close(): void {
    this.closing = true;
  }

  /**
   * Call this after the HTTP server has closed. Waits up to DRAIN_MS for unfinished answers, then
   * aborts them.
   */
  async stop(): Promise<void> {
    if (this.openRequests.size > 0) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const drainTimer = setTimeout(resolve, DRAIN_MS);
      this.drained = resolve;
      await promise;
      clearTimeout(drainTimer);
    }
    clearInterval(this.timer);
    this.subscription?.unsubscribe();
    for (const [stream, open] of this.openRequests) this.end(stream, open);
  }

  private serve(request: ApiRequest, reply: string): void {
    const { monotonicMs, warn } = this.options;
    const answer = new OutgoingAnswer((piece) => this.publish(reply, piece), monotonicMs());
    if (this.openRequests.has(request.stream)) return; // A duplicate.
    const proxied = this.admit(request);
    if (proxied instanceof TriadError) {
      const { status, headers, body } = toHttpResponse(proxied);
      const head = {
        status,
        contentType: headers["content-type"] ?? "",
        retryAfter: headers["retry-after"] ?? "",
      };
      answer.send(monotonicMs(), { head, bytes: Buffer.from(body), last: true });
      return;
    }
    const open = { answer, abort: proxied.abort, write: proxied.write };
    this.openRequests.set(request.stream, open);
    pump(proxied.response, answer, monotonicMs)
      .catch((error: unknown) => {
        // If the client stopped reading, there is nothing to report. Otherwise the server broke off
        // the answer. The client then gets no more beats and asks another coordinator.
        if (this.openRequests.get(request.stream) === open)
          warn("an answer over NATS was interrupted", { path: request.path, error: String(error) });
      })
      .finally(() => this.end(request.stream, open));
  }

  /** Starts the request, or returns why not. */
  private admit(request: ApiRequest): ProxiedRequest | TriadError {
    if (this.closing)
      return new TriadError(
        "TRIAD_NOT_READY",
        "This coordinator is stopping. Repeat the request at another one.",
      );
    if (this.openRequests.size >= HELD_REQUESTS_MAX) {
      return new TriadError(
        "TRIAD_OVERLOADED",
        "Too many requests are open at this coordinator. Repeat this one later.",
      );
    }
    return this.proxyToHttp(request);
  }

  /** Sends the request to this coordinator's own HTTP server. */
  private proxyToHttp({
    method,
    path,
    accept,
    lastEventId,
    headers,
    body,
    bodyBytes = Buffer.byteLength(body),
    authorization = this.defaultAuthorization,
  }: ApiRequest): ProxiedRequest {
    const [clientSocket, serverSocket] = duplexPair();
    // If one side of the connection closes, close the other too.
    clientSocket.once("close", () => serverSocket.destroy());
    serverSocket.once("close", () => clientSocket.destroy());
    const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
    const request = httpRequest(
      {
        method,
        path,
        createConnection: () => {
          this.options.server.emit("connection", serverSocket);
          return clientSocket;
        },
        headers: {
          ...headers,
          host: "127.0.0.1",
          accept,
          ...(lastEventId === "" ? {} : { "last-event-id": lastEventId }),
          ...(bodyBytes === 0
            ? {}
            : { "content-type": "application/json", "content-length": bodyBytes }),
          ...(authorization === undefined ? {} : { authorization }), // See D1 above.
        },
      },
      resolve,
    );
    request.on("error", reject);
    let remainingBytes = bodyBytes;
    const write = (bytes: Uint8Array): void => {
      if (request.writableEnded || request.destroyed) return;
      const piece = bytes.subarray(0, remainingBytes);
      remainingBytes -= piece.length;
      if (remainingBytes > 0) request.write(piece);
      else request.end(piece);
    };
    write(Buffer.from(body));
    return { response: promise, write, abort: () => void request.destroy() };
  }

  private handleFlowControl({
    stream,
    taken,
    stop,
    body,
  }: Extract<Message, { kind: "apiFlow" }>): void {
    const open = this.openRequests.get(stream);
    if (open === undefined) return;
    if (stop) this.end(stream, open);
    else if (body !== undefined) open.write(body);
    else open.answer.took(taken, this.options.monotonicMs());
  }

  private sendHeartbeats(): void {
    const nowMs = this.options.monotonicMs();
    for (const [stream, open] of this.openRequests) {
      if (open.answer.stalledMs(nowMs) > STALLED_READER_MS)
        this.end(stream, open); // See D2 above.
      else open.answer.beat(nowMs);
    }
  }

  private end(stream: string, open: OpenRequest): void {
    if (this.openRequests.get(stream) !== open) return;
    this.openRequests.delete(stream);
    open.answer.stop();
    open.abort();
    if (this.openRequests.size === 0) this.drained?.();
  }

  private publish(reply: string, piece: ApiAnswer): void {
    const { link } = this.options;
    // If a piece is lost, the client notices the gap in the numbers and asks again.
    if (link.connected) link.connection.publish(reply, encodeMessage(piece));
  }
}

/**
 * Sends the response in pieces. The pieces of an event stream leave immediately. Otherwise one
 * piece is held back, so that a short answer fits one message.
 */
async function pump(
  pendingResponse: Promise<IncomingMessage>,
  answer: OutgoingAnswer,
  monotonicMs: () => number,
): Promise<void> {
  const response = await pendingResponse;
  const contentType = response.headers["content-type"] ?? "";
  let head: ApiHead | undefined = {
    status: response.statusCode ?? 500,
    contentType,
    retryAfter: response.headers["retry-after"] ?? "",
    headers: pickOwnHeaders(Object.entries(response.headers)),
  };
  const send = async (bytes: Uint8Array, last: boolean): Promise<boolean> => {
    if (!(await answer.room())) return false;
    answer.send(monotonicMs(), { head, bytes, last });
    head = undefined;
    return true;
  };
  const isStream = contentType.startsWith("text/event-stream");
  let bufferedPiece: Uint8Array = new Uint8Array(0);
  if (isStream && !(await send(bufferedPiece, false))) return;
  for await (const chunk of response) {
    for (const piece of slices(chunk as Buffer)) {
      const next = isStream ? piece : bufferedPiece;
      if (next.length > 0 && !(await send(next, false))) return;
      if (!isStream) bufferedPiece = piece;
    }
  }
  await send(bufferedPiece, true);
}

function* slices(bytes: Buffer): Generator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += limits.API_PIECE_BYTES_MAX)
    yield bytes.subarray(start, start + limits.API_PIECE_BYTES_MAX);
}
