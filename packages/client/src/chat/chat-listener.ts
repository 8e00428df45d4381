/**
 * The handler of chat-handler.ts for servers with Node's own requests, such as Express and Fastify.
 */
import { type ChatHandlerOptions, chatHandler } from "./chat-handler.ts";

/**
 * What this needs of Node's IncomingMessage. Express adds `originalUrl` and, if it has parsed the
 * body, `body`.
 */
export interface IncomingRequest extends AsyncIterable<Uint8Array> {
  /** Default: `GET`. */
  readonly method?: string | undefined;
  /** The path with its query. Default: `/`. */
  readonly url?: string | undefined;
  /** The path before a router has removed its prefix. It wins over `url`. */
  readonly originalUrl?: string;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** What a middleware has read: bytes, a text or parsed JSON. Without it, the stream is read. */
  readonly body?: unknown;
}

/** What this needs of Node's ServerResponse. */
export interface OutgoingResponse {
  /** Is called once, before the first piece. */
  writeHead(status: number, headers: Record<string, string>): unknown;
  /** If it returns false, the next piece waits for `drain`. */
  write(piece: Uint8Array): boolean;
  /** Is called only after a whole answer. */
  end(): unknown;
  /** Is called in place of `end` if the answer breaks off. */
  destroy(error: Error): unknown;
  /** `close` aborts the request to the coordinator. */
  once(event: "close" | "drain", listener: () => void): unknown;
}

/**
 * Like {@link chatHandler}, for servers with the requests of Node, such as Express.
 * @example
 * app.use("/api/chat", chatListener({ url: "http://127.0.0.1:7070" }));
 */
export function chatListener(
  options: ChatHandlerOptions,
): (incoming: IncomingRequest, outgoing: OutgoingResponse) => Promise<void> {
  const handle = chatHandler(options);
  return async (incoming, outgoing) => {
    const disconnect = new AbortController();
    outgoing.once("close", () => disconnect.abort());
    let wake = (): void => undefined;
    disconnect.signal.addEventListener("abort", () => wake());
    try {
      const response = await handle(toFetchRequest(incoming, disconnect.signal)).catch(
        (error: unknown) => {
          disconnect.signal.throwIfAborted();
          // The server's own function has thrown, and no framework sees that.
          console.error(error);
          return new Response("The server has failed.", { status: 500 });
        },
      );
      outgoing.writeHead(response.status, Object.fromEntries(response.headers));
      for await (const piece of response.body ?? []) {
        if (outgoing.write(piece) || disconnect.signal.aborted) continue;
        await new Promise<void>((resolve) => {
          wake = resolve;
          outgoing.once("drain", resolve);
        });
      }
      outgoing.end();
    } catch (error) {
      // The browser has disconnected, or the coordinator has failed. A rejection would end a server
      // that does not await its listeners.
      outgoing.destroy(error as Error);
    }
  };
}

function toFetchRequest(incoming: IncomingRequest, signal: AbortSignal): Request {
  const { method = "GET", headers, originalUrl, url = "/" } = incoming;
  const pairs = Object.entries(headers).flatMap(([name, value]) =>
    [value ?? []].flat().map((one): [string, string] => [name, one]),
  );
  const init = { method, headers: pairs, signal };
  const address = new URL(originalUrl ?? url, "http://localhost");
  return new Request(
    address,
    method === "GET" || method === "HEAD"
      ? init
      : ({ ...init, body: toRequestBody(incoming), duplex: "half" } as RequestInit),
  );
}

/** Returns bytes, because a string would get a content type that the browser did not send. */
function toRequestBody(incoming: IncomingRequest): Uint8Array | AsyncIterable<Uint8Array> {
  const { body } = incoming;
  if (body === undefined || body === null) return incoming;
  // Express has an empty object for a request without a body.
  if (incoming.headers["content-type"] === undefined) return new Uint8Array();
  return body instanceof Uint8Array
    ? body
    : new TextEncoder().encode(typeof body === "string" ? body : JSON.stringify(body));
}
