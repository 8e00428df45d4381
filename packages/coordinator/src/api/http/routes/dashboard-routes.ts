/**
 * Serves the dashboard (the page at `/`) and its static files. They need no token, because they
 * contain no data. The dashboard itself asks for the token.
 *
 * Its content security policy lets it load and run only its own files. It may send requests only to
 * the cluster's coordinators and to the sign-in provider.
 */
import { TriadError } from "@triad/protocol";
import type { FastifyInstance, FastifyReply } from "fastify";
import { errorAnswers, textAnswer } from "../error-schema.ts";
import { sendFile } from "../static-files.ts";

export interface DashboardOptions {
  /** The folder of the built page. */
  readonly folder: string;
  /** The folder with results of experiments (index.json and pictures). It may be missing. */
  readonly experimentsFolder: string;
  /** The origins of the cluster's current coordinators. */
  readonly origins: readonly string[];
}

const SECURITY_HEADERS = {
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
  "cross-origin-opener-policy": "same-origin",
} as const;
/** The names of assets contain a hash of their content. */
const CACHE_IMMUTABLE = "public, max-age=31536000, immutable";
/** Cached, but checked each time. */
const CACHE_REVALIDATE = "no-cache";

/** @param signIn origins that the page asks for a token when somebody signs in */
export function contentSecurityPolicy(
  origins: readonly string[],
  signIn: readonly string[] = [],
): string {
  // A content security policy can't contain IPv6 addresses. In that case the page only talks to its
  // own coordinator.
  const others = origins.filter((origin) => !origin.includes("[")).join(" ");
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    `img-src 'self' data: blob: ${others}`,
    `connect-src 'self' ${[others, ...signIn].join(" ").trim()}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ]
    .map((directive) => directive.trim())
    .join("; ");
}

const ASSET_FILES = /^[\w-]+\.(?:js|css)$/;
/** Only the index and the pictures of experiments are served. The raw data may be large. */
const EXPERIMENT_FILES = /^(?:index\.json|[\w.-]+\.svg)$/;
/** An opened picture may load and run nothing. */
const PICTURE_POLICY = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

export function registerDashboardRoutes(
  server: FastifyInstance,
  options: DashboardOptions | undefined,
  signIn: { readonly origins: readonly string[] } | undefined,
): void {
  const page = options && { root: options.folder, isBuilt: true };
  const experiments = options && { root: options.experimentsFolder, isBuilt: false };

  server.get("/", {
    config: { open: true },
    schema: {
      tags: ["operations"],
      operationId: "getDashboard",
      summary:
        "The dashboard: health, tasks, conversations, agents, a form to try the team, and experiments.",
      security: [],
      response: {
        200: textAnswer("The dashboard.", "text/html"),
        ...errorAnswers("TRIAD_NOT_AVAILABLE"),
      },
    },
    handler: async (request, reply) => {
      const policy = contentSecurityPolicy(options?.origins ?? [], signIn?.origins);
      reply.headers({
        ...SECURITY_HEADERS,
        "content-security-policy": policy,
        "cache-control": CACHE_REVALIDATE,
      });
      if (page && (await sendFile(page, "index.html", request, reply))) return reply;
      throw new TriadError(
        "TRIAD_NOT_AVAILABLE",
        "The dashboard is not built in this checkout; run scripts/bootstrap.",
        { route: "GET /" },
      );
    },
  });

  server.get<{ Params: { name: string } }>("/assets/:name", {
    config: { open: true },
    schema: { hide: true },
    handler: async (request, reply) => {
      reply.headers({ ...SECURITY_HEADERS, "cache-control": CACHE_IMMUTABLE });
      // After an upgrade, a page opened before may ask another coordinator for a file that no
      // longer exists.
      const { name } = request.params;
      if (!(page && ASSET_FILES.test(name) && (await sendFile(page, name, request, reply))))
        throw fileNotFound(reply, request.url);
      return reply;
    },
  });

  server.get<{ Params: { name: string } }>("/experiments/:name", {
    config: { open: true },
    schema: { hide: true },
    handler: async (request, reply) => {
      reply.headers({
        ...SECURITY_HEADERS,
        "content-security-policy": PICTURE_POLICY,
        "cache-control": CACHE_REVALIDATE,
      });
      const { name } = request.params;
      const isServed = experiments !== undefined && EXPERIMENT_FILES.test(name);
      if (!(isServed && (await sendFile(experiments, name, request, reply))))
        throw fileNotFound(reply, request.url);
      return reply;
    },
  });
}

function fileNotFound(reply: FastifyReply, url: string): TriadError {
  reply.removeHeader("cache-control");
  return new TriadError("TRIAD_ROUTE_NOT_FOUND", `There is no file ${url.slice(0, 100)}.`);
}
