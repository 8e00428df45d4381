/**
 * Allows certain web pages to read answers (CORS): pages served by the cluster's own coordinators,
 * and those that the operator names in TRIAD_HTTP_ORIGINS. The page at `/` switches to another
 * coordinator when its own is gone, and to a browser that is another origin.
 *
 * An origin is allowed only if its whole text (scheme, host, port) is in that list. There is no
 * wildcard.
 */
import { TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import { ADVICE } from "./origin-check.ts";
import { quoted } from "./problems.ts";

const LOOPBACK_NAMES = ["127.0.0.1", "localhost", "[::1]"] as const;
const EXPOSED = "retry-after, mcp-session-id, www-authenticate, triad-error-code";
/** How long a browser may cache the answer to a preflight request, in seconds. */
const PREFLIGHT_SECONDS = 600;

/**
 * The origins of these addresses. A loopback address also gets the other names of loopback, because
 * people type `localhost`.
 */
export function originsOf(addresses: readonly string[]): readonly string[] {
  const origins = new Set<string>();
  for (const address of addresses) {
    if (!URL.canParse(address)) continue;
    const url = new URL(address);
    origins.add(url.origin);
    if (!(LOOPBACK_NAMES as readonly string[]).includes(url.hostname)) continue;
    for (const name of LOOPBACK_NAMES)
      origins.add(`${url.protocol}//${name}${url.port === "" ? "" : `:${url.port}`}`);
  }
  return [...origins];
}

/**
 * Answers preflight requests and adds the CORS headers for pages of the current `origins`. A page
 * from elsewhere gets an error message that its developer finds in the browser's network log.
 */
export function allowOrigins(server: FastifyInstance, origins: () => readonly string[]): void {
  server.addHook("onRequest", async (request, reply) => {
    const { origin } = request.headers;
    if (origin === undefined) return;
    const isQuestion =
      request.method === "OPTIONS" &&
      request.headers["access-control-request-method"] !== undefined;
    if (!origins().includes(origin)) {
      if (!isQuestion) return;
      const message = `A page from ${quoted(origin)} must not send requests here. ${ADVICE}`;
      throw new TriadError("TRIAD_ORIGIN_REFUSED", message);
    }
    const headers = {
      "access-control-allow-origin": origin,
      vary: "Origin",
      "access-control-expose-headers": EXPOSED,
    };
    reply.headers(headers);
    // An event stream writes its headers without fastify.
    for (const [name, value] of Object.entries(headers)) reply.raw.setHeader(name, value);
    if (!isQuestion) return;
    reply.headers({
      "access-control-allow-methods": "GET, POST, PATCH, DELETE",
      "access-control-allow-headers":
        "authorization, content-encoding, content-type, idempotency-key, last-event-id, triad-chat, triad-history, triad-user, triad-purpose, " +
        "a2a-version, mcp-method, mcp-name, mcp-protocol-version, mcp-session-id, traceparent, tracestate",
      "access-control-max-age": String(PREFLIGHT_SECONDS),
    });
    return reply.code(204).send();
  });
}
