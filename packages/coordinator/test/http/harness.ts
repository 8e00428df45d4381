/**
 * A server with the fake coordinator, its log in memory, and the check that every error answer must
 * pass.
 */
import { randomBytes } from "node:crypto";
import { ERRORS, errorFromBody, FEATURE_LEVEL, isErrorCode } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import { pino } from "pino";
import { expect } from "vitest";
import { AccessApi } from "../../src/api/access/access-api.ts";
import { Guard } from "../../src/api/access/guard.ts";
import { createHttpServer, type HttpServerOptions, listen } from "../../src/api/http/server.ts";
import { createMetrics, type Metrics } from "../../src/api/metrics/metrics.ts";
import type { Commands } from "../../src/api/requests/commands.ts";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import { ObservedState } from "../api/observed-state.ts";
import { FakeCoordinator } from "./fake-coordinator.ts";
import { FakeObserver } from "./fake-observer.ts";

export interface Harness extends AsyncDisposable {
  readonly server: FastifyInstance;
  readonly api: FakeCoordinator;
  readonly observer: FakeObserver;
  readonly metrics: Metrics;
  /** Parsed log lines. */
  readonly logged: {
    readonly level: number;
    readonly msg: string;
    readonly outcome?: string;
    readonly err?: { readonly message: string };
  }[];
  /** Opens a socket on a free port and returns its URL. */
  open(): Promise<string>;
}

interface HarnessOptions extends Partial<HttpServerOptions> {
  readonly level?: string;
  readonly token?: string;
}

/** Keys and spaces are real, on a state in memory. */
function accessInMemory(token: string | undefined): Pick<HttpServerOptions, "access" | "guard"> {
  const state = new ObservedState();
  const clock = { wallMs: Date.now };
  const write: Commands["write"] = async (command) => {
    const result = state.one(command, Date.now());
    if (result.outcome === "ok" || result.outcome === "duplicate") return result;
    throw errorFromBody({ code: result.code ?? "", message: result.message ?? "" });
  };
  const reads = { current: async () => undefined };
  return {
    access: new AccessApi({
      replica: { level: FEATURE_LEVEL, index: new LiveIndex() },
      state,
      clock,
      randomBytes,
      reads,
      commands: { write },
    }),
    guard: new Guard({
      ...(token === undefined ? {} : { token }),
      state,
      clock,
      hasLeader: () => true,
    }),
  };
}

export function harness(options: HarnessOptions = {}): Harness {
  const { level = "debug", token, ...rest } = options;
  const api = new FakeCoordinator();
  const observer = new FakeObserver();
  const metrics = createMetrics();
  const logged: Harness["logged"] = [];
  const log = pino({ level }, { write: (line: string) => void logged.push(JSON.parse(line)) });
  const server = createHttpServer({
    ...accessInMemory(token),
    commands: api,
    reads: api,
    observer,
    metrics,
    log,
    ...rest,
  });
  return {
    server,
    api,
    observer,
    metrics,
    logged,
    open: () => listen(server, "127.0.0.1", 0),
    async [Symbol.asyncDispose]() {
      await server.close();
      metrics.close();
    },
  };
}

interface HttpResponse {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/**
 * Checks that the answer has the API's error format with the table's status and `retryable`.
 * Returns its code, message and details.
 */
export function expectError(
  answer: HttpResponse,
  code?: string,
): { readonly code: string; readonly message: string; readonly details?: unknown } {
  const { error, ...others } = JSON.parse(answer.body);
  expect(others).toEqual({});
  if (code !== undefined)
    expect(`${error.code}: ${error.message}`).toMatch(new RegExp(`^${code}: `));
  if (!isErrorCode(error.code)) throw new Error(`not a code of the table: ${error.code}`);
  const entry = ERRORS[error.code as keyof typeof ERRORS];
  expect([answer.statusCode, error.retryable]).toEqual([entry.status, entry.retryable]);
  expect(
    Object.keys(error).filter((key) => !["code", "message", "retryable", "details"].includes(key)),
  ).toEqual([]);
  expect(error.message).toMatch(/^[^\n]+$/);
  expect(answer.body).not.toMatch(/\bat .+:\d+:\d+|\.ts:\d+|node_modules/);
  expect(String(answer.headers["content-type"])).toMatch(/^application\/json/);
  if (answer.statusCode === 429) expect(Number(answer.headers["retry-after"])).toBeGreaterThan(0);
  return error;
}
