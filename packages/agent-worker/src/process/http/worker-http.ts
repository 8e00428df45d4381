/**
 * The worker's HTTP server. It only serves `/metrics`, `/healthz` and `/readyz`. The metrics need the
 * API token. Probes can't send one, so the other two routes are open.
 */
import { hash, timingSafeEqual } from "node:crypto";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { TriadError } from "@triad/protocol";
import type { Registry } from "prom-client";

/** An `import` would also load Node's fetch, which costs a tenth of a second and 10 MB. */
const { createServer } = process.getBuiltinModule("node:http");

const LOOPBACK = /^(?:(?:::ffff:)?127\.|::1$)/;

export interface WorkerHttpSettings {
  readonly host: string;
  /** 0 chooses a free port. */
  readonly port: number;
  /** The bearer tokens that `/metrics` accepts. Without any, it is served only on loopback. */
  readonly tokens?: readonly string[];
}

export interface WorkerHttpOptions extends WorkerHttpSettings {
  readonly registry: Registry;
  /** The body of `/healthz` and `/readyz`. */
  health(): WorkerHealth;
}

export interface WorkerHealth {
  /** `ok` decides the status of `/healthz`. The other two fields decide that of `/readyz`. */
  readonly ok: boolean;
  readonly registered: boolean;
  readonly versionFails?: boolean;
}

export interface WorkerHttp {
  readonly url: string;
  close(): Promise<void>;
}

/** @throws TriadError TRIAD_PORT_TAKEN */
export async function serveWorkerHttp(options: WorkerHttpOptions): Promise<WorkerHttp> {
  let isOnLoopback = false;
  const server = createServer((request, response) => {
    const path = (request.url ?? "/").split("?")[0];
    if (request.method !== "GET" && request.method !== "HEAD")
      return refuse(response, "TRIAD_METHOD_NOT_ALLOWED");
    if (path === "/healthz" || path === "/readyz") {
      const health = options.health();
      const isReady = health.registered && health.versionFails !== true;
      return json(response, (path === "/healthz" ? health.ok : isReady) ? 200 : 503, health);
    }
    if (path !== "/metrics") return refuse(response, "TRIAD_ROUTE_NOT_FOUND");
    const { tokens = [] } = options;
    const isAllowed =
      tokens.length === 0 ? isOnLoopback : hasToken(request.headers.authorization, tokens);
    if (isAllowed) return void metrics(options.registry, response);
    refuse(response.setHeader("www-authenticate", "Bearer"), "TRIAD_UNAUTHORIZED");
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", (cause: NodeJS.ErrnoException) => {
      const taken = cause.code === "EADDRINUSE";
      const message = taken
        ? `port ${options.port} on ${options.host} is in use; choose another one with --http-port`
        : `cannot listen on ${options.host}:${options.port}: ${cause.message}`;
      reject(
        new TriadError(taken ? "TRIAD_PORT_TAKEN" : "TRIAD_CONFIG_INVALID", message, undefined, {
          cause,
        }),
      );
    });
    server.listen(options.port, options.host, () => resolve());
  });
  const { address, port } = server.address() as AddressInfo;
  isOnLoopback = LOOPBACK.test(address);
  const host = options.host.includes(":") ? `[${options.host}]` : options.host;
  return {
    url: `http://${host}:${port}`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** Compares digests, so that the time reveals neither a token nor its length. */
function hasToken(authorization: string | undefined, tokens: readonly string[]): boolean {
  const [, sent = ""] = /^Bearer +(\S+) *$/i.exec(authorization ?? "") ?? [];
  const digest = hash("sha256", sent, "buffer");
  return tokens.some((token) => timingSafeEqual(digest, hash("sha256", token, "buffer")));
}

async function metrics(registry: Registry, response: ServerResponse): Promise<void> {
  const text = await registry.metrics();
  response.writeHead(200, { "content-type": registry.contentType }).end(text);
}

function refuse(
  response: ServerResponse,
  code: "TRIAD_METHOD_NOT_ALLOWED" | "TRIAD_ROUTE_NOT_FOUND" | "TRIAD_UNAUTHORIZED",
): void {
  const error = new TriadError(code);
  json(response, error.status, { error: error.toBody() });
}

function json(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}
