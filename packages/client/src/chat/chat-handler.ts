/**
 * Lets a web page chat with agents through a server of your own, which holds the API key. The
 * function turns a web-standard Request into a Response, so it fits Next.js, Hono, Bun and Deno as
 * it is, and Express and Fastify with a few lines. Its rules:
 *
 * - H1: A request goes to the next coordinator only if one did not respond in time, or said that
 *   another one can (chat-forwarder.ts). The coordinator recognises a repeated try.
 * - H2: The browser's own headers, such as its cookies, are not forwarded.
 * - H3: The browser decides only its chat's id, its messages, and which allowed agent gets them.
 * - H4: The routes of stored chats are forwarded only with `history: "stored"`.
 */
import { CHAT_BODY_BYTES_MAX, type DeclaredContext, TriadError } from "@triad/protocol/words";
import { baseUrls } from "../http-transport.ts";
import { queryOf } from "../path-part.ts";
import { takeBody } from "../take-body.ts";
import type { Fetch } from "../transport.ts";
import { addToMessage, type ChatAdditions } from "./chat-additions.ts";
import { allowedBody, TEAM } from "./chat-body.ts";
import { maskErrors } from "./chat-errors.ts";
import { ChatForwarder } from "./chat-forwarder.ts";
import { withFileIds } from "./chat-uploads.ts";

export interface ChatHandlerOptions extends ChatAdditions {
  /** The address of a coordinator, such as `http://127.0.0.1:7070`. Without it, set `urls`. */
  readonly url?: string;
  /**
   * The addresses of several coordinators. They take turns with chats, and one that fails is
   * skipped. Default: only `url`.
   */
  readonly urls?: readonly string[];
  /**
   * An API key with the permissions `submit` and `read`, or with `chat` if you set `user`. It also
   * needs `answer` if users are to answer questions that have neither `inChat` nor
   * `answeredBy: "user"`. Default: none.
   */
  readonly token?: string;
  /** The path under which your server serves the chat. Default: `/api/chat`. */
  readonly path?: string;
  /**
   * Says who sends a request, for example by its cookie. Each person then reaches only their own
   * chats, whatever the browser sends. Without a name, the request gets 401.
   */
  readonly user?: (request: Request) => string | undefined | Promise<string | undefined>;
  /**
   * The agents that the browser may choose with `body: { model: "AGENT" }`. The first one gets the
   * messages that name none, also after a hand-off. `"triad"` leaves the choice to the team. The
   * list does not restrict hand-offs or subagents. Default: `["triad"]`.
   */
  readonly agents?:
    | readonly string[]
    | ((request: Request) => readonly string[] | Promise<readonly string[]>);
  /**
   * `stored`: Triad keeps the chats. Only the last message of a request counts, and the handler
   * also lists, opens, changes and deletes a user's chats. Default: the browser sends the history
   * with each message.
   */
  readonly history?: "stored";
  /**
   * Secrets for the tools of a message or an answer, such as the user's token. The browser can't
   * set them. Default: none.
   */
  readonly runtimeContext?: (
    request: Request,
  ) => DeclaredContext<object> | undefined | Promise<DeclaredContext<object> | undefined>;
  /**
   * Returns the text that the browser gets for an error of a tool, of a task, or of a rejected
   * request. It is called again when a chat is opened. Default, also if it returns no text: "An
   * error occurred." for tools and tasks, and Triad's own message for a rejected request.
   */
  readonly onError?: (error: Error) => string | undefined;
  /** Sends the requests. Default: the global `fetch`. */
  readonly fetch?: Fetch;
}

const PATH = "/api/chat";
/** Only these routes are forwarded with the server's API key. */
const ROUTES = /^(?:\/[^/]+\/(?:stream|stop))?\/?$/;
/** The routes of stored chats, with their methods: `POST /completions` is another protocol's. */
const STORED_ROUTES = /^(?:(?:GET|PATCH|DELETE) \/[^/]+|GET \/[^/]+\/files\/[^/]+)\/?$/;
/**
 * The headers that are forwarded to the coordinator and back to the browser. Without
 * `x-accel-buffering`, nginx holds a streamed answer back until its end.
 */
const REQUEST_HEADERS = ["accept", "content-type", "last-event-id", "idempotency-key"];
const RESPONSE_HEADERS = [
  "content-type",
  "cache-control",
  "retry-after",
  "x-accel-buffering",
  "x-vercel-ai-ui-message-stream",
];
/** The headers that keep a browser from executing a downloaded file. */
const FILE_HEADERS = ["content-disposition", "content-security-policy", "x-content-type-options"];
const QUERY = ["after", "archived", "before", "limit", "since"];

/**
 * Makes the route for a chat UI with `useChat`. It turns a `Request` into a `Response`, so it fits
 * Next.js, Hono, Bun and Deno.
 * @example
 * export const POST = chatHandler({
 *   url: "http://127.0.0.1:7070",
 *   user: (request) => readUserId(request),
 * });
 */
export function chatHandler(options: ChatHandlerOptions): (request: Request) => Promise<Response> {
  const {
    url,
    urls = [],
    token,
    user,
    agents = [TEAM],
    path = PATH,
    fetch = globalThis.fetch,
  } = options;
  const addresses = baseUrls([...(url === undefined ? [] : [url]), ...urls]);
  const basePath = path.replace(/\/+$/, "");
  const isStored = options.history === "stored";
  if (options.history !== undefined && !isStored)
    throw new TriadError("TRIAD_BAD_REQUEST", '`history` must be "stored", or absent.');
  if (options.importChat !== undefined && !isStored)
    throw new TriadError("TRIAD_BAD_REQUEST", '`importChat` needs `history: "stored"`.');
  const callbacksMayReadBody =
    (options.facts ?? options.importChat ?? options.runtimeContext) !== undefined;
  const key = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const forwarder = new ChatForwarder(addresses, fetch);
  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    const route = pathname.slice(basePath.length);
    if (
      !pathname.startsWith(basePath) ||
      !(ROUTES.test(route) || (isStored && STORED_ROUTES.test(`${request.method} ${route}`)))
    )
      return new Response(`This handler serves ${basePath}, not ${pathname}.`, { status: 404 });
    const isRoot = route.length <= "/".length;
    if (isRoot && request.method !== "POST" && !(isStored && user !== undefined))
      return new Response('A list of chats needs the options `history: "stored"` and `user`.', {
        status: 405,
        headers: { allow: "POST" },
      }); // Follows H4.
    const headers = pickHeaders(request, REQUEST_HEADERS); // Follows H2.
    for (const header of isStored
      ? Object.entries({ "triad-history": "stored", "triad-chat-path": basePath })
      : [])
      headers.set(...header);
    if (key.authorization !== undefined) headers.set("authorization", key.authorization);
    const userId = await user?.(request);
    if (user !== undefined) {
      if (!userId) return new Response("Sign in to use this chat.", { status: 401 });
      headers.set("triad-user", encodeURIComponent(userId));
    }
    const { method, signal } = request;
    const allowedAgents = typeof agents === "function" ? [...(await agents(request))] : agents;
    const buffered = await readBody(callbacksMayReadBody ? request.clone() : request);
    if (buffered === undefined)
      return new Response(`The request has more than ${CHAT_BODY_BYTES_MAX} bytes.`, {
        status: 413,
      });
    const isMessage = method === "POST" && isRoot;
    const filteredBody = isMessage
      ? allowedBody(buffered.body, allowedAgents, isStored)
      : buffered.body; // Follows H3.
    if (filteredBody instanceof Response) return filteredBody;
    const identityHeaders = [...headers].filter(
      ([name]) => name === "authorization" || name === "triad-user",
    );
    const upload = (bytes: ArrayBuffer): Promise<Response> =>
      forwarder.send("/v1/files", {
        method,
        headers: Object.fromEntries(identityHeaders),
        signal,
        body: bytes,
      });
    const body =
      isMessage && filteredBody !== undefined
        ? await withFileIds(filteredBody, upload)
        : filteredBody;
    if (body instanceof Response) return body;
    const hasChat = async (id: string): Promise<boolean> => {
      const target = `/v1/chat/${encodeURIComponent(id.toWellFormed())}?limit=1`;
      const opened = await forwarder.send(target, {
        headers: Object.fromEntries(identityHeaders),
        signal,
      });
      await opened.body?.cancel();
      return opened.ok;
    };
    const extendedBody = isMessage
      ? await addToMessage(options, { request, user: userId, body, hasChat })
      : undefined;
    const context = isMessage ? await options.runtimeContext?.(request) : undefined;
    if (context !== undefined)
      headers.set("triad-runtime-context", encodeURIComponent(JSON.stringify(context)));
    const query = isStored
      ? queryOf(Object.fromEntries([...searchParams].filter(([name]) => QUERY.includes(name))))
      : "";
    const target = `/v1/chat${route}${query}`;
    const response = await (extendedBody === undefined
      ? forwarder.send(target, { method, headers, signal, ...(body && { body }) }, isMessage)
      : forwarder.send(
          "/v1/server-chat",
          { method, headers, signal, body: extendedBody },
          isMessage,
        ));
    const isFile = response.headers.has("content-disposition");
    const responseBody = isFile ? takeBody(response) : await maskErrors(response, options.onError);
    return new Response(responseBody, {
      status: response.status,
      headers: pickHeaders(response, [...RESPONSE_HEADERS, ...FILE_HEADERS]),
    });
  };
}

/**
 * Buffers the body, so that a retry can send it to another coordinator. Undefined if it is too
 * large.
 */
async function readBody({ body }: Request): Promise<{ readonly body?: ArrayBuffer } | undefined> {
  const pieces: Uint8Array<ArrayBuffer>[] = [];
  let bytes = 0;
  // Cancelling the body of a cloned request would wait for ever for the original's body.
  for await (const piece of body?.values({ preventCancel: true }) ?? []) {
    bytes += piece.length;
    if (bytes > CHAT_BODY_BYTES_MAX) return undefined;
    pieces.push(piece);
  }
  return bytes === 0 ? {} : { body: await new Blob(pieces).arrayBuffer() };
}

function pickHeaders({ headers }: Request | Response, names: readonly string[]): Headers {
  return new Headers(
    names.flatMap((name) => (headers.has(name) ? [[name, headers.get(name) ?? ""]] : [])) as [
      string,
      string,
    ][],
  );
}
