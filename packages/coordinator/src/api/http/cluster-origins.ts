/**
 * Allows certain web pages to read answers (CORS): pages served by the cluster's own coordinators,
 * and those that the operator names in TRIAD_HTTP_ORIGINS. The page at `/` switches to another
 * coordinator when its own is gone, and to a browser that is another origin.
 *
 * An origin is allowed only if its whole text (scheme, host, port) is in that list. There is no
 * wildcard.
 */
import cors, { type FastifyCorsOptions } from "@fastify/cors";
import { TriadError } from "@triad/protocol";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { ADVICE } from "./origin-check.ts";
import { quoted } from "./problems.ts";

const LOOPBACK_NAMES = ["127.0.0.1", "localhost", "[::1]"] as const;
const EXPOSED = "retry-after, mcp-session-id, www-authenticate, triad-error-code, triad-leader";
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
  // A browser sends no key with a preflight request.
  server.addHook("onRoute", (route) => {
    if (route.method === "OPTIONS") route.config = { ...route.config, open: true };
  });
  server.register(cors, {
    delegator: async (request: FastifyRequest) => chooseOptions(request, origins),
  });
  // An event stream writes its headers without fastify.
  server.addHook("onRequest", async (request, reply) => {
    if (request.headers.origin === undefined) return;
    for (const [name, value] of Object.entries(reply.getHeaders()))
      if (value !== undefined) reply.raw.setHeader(name, value);
  });
}

/** An allowed page may send any header. @throws TriadError TRIAD_ORIGIN_REFUSED */
function chooseOptions(
  { method, headers }: FastifyRequest,
  origins: () => readonly string[],
): FastifyCorsOptions {
  const { origin } = headers;
  if (origin === undefined) return { origin: false };
  const isPreflight =
    method === "OPTIONS" && headers["access-control-request-method"] !== undefined;
  const isAllowed = origins().includes(origin);
  if (isPreflight && !isAllowed)
    throw new TriadError(
      "TRIAD_ORIGIN_REFUSED",
      `A page from ${quoted(origin)} must not send requests here. ${ADVICE}`,
    );
  return {
    origin: isAllowed,
    preflight: isPreflight,
    methods: "GET, POST, PATCH, DELETE",
    exposedHeaders: EXPOSED,
    maxAge: PREFLIGHT_SECONDS,
  };
}
