/**
 * A connection to an MCP server that reconnects by itself. It is opened when it is first needed,
 * and again after the server has ended, restarted or forgotten the session.
 *
 * - M5: A request that the server did not take is sent once more over a new connection. The server
 *   may be unavailable for a moment in between.
 * - M6: Any other lost response becomes an error that tells the step's journal that the outcome is
 *   unknown. Then the tool's `onDoubt` decides.
 * - M10: A request for the list of tools serves as a probe of the server. No HTTP status proves
 *   that a call was not made, so a call that can't be repeated is sent only after a probe. Any
 *   other call is blamed for its failure if it keeps failing while its probes succeed.
 */

import { InsufficientScopeError, ProtocolError } from "@modelcontextprotocol/client";
import { withoutLogins } from "@triad/protocol";
import { nameService } from "@triad/protocol/internal";
import { z } from "zod";
import { isOverloadStatus } from "../../core/failures/classify.ts";
import { mayHaveHappened, neverArrived } from "../../effects/outcome/unknown-outcome.ts";
import { markOutage, markReached, readOutage } from "../../effects/retry/outages.ts";
import type { Sleep } from "../../ports.ts";
import { StepStorage } from "../../step-storage.ts";
import type { ServerCommand } from "./command-transport.ts";
import { mcpFetch, NO_ANSWER } from "./mcp-fetch.ts";
import { NotAsked, NotTaken, RateLimited, SessionLost, SessionOver } from "./not-taken.ts";
import { openCommand, openUrl, readStatus, type ServerUrl, type Session } from "./open-session.ts";
import type { RunningCalls } from "./running-calls.ts";
import type { ServerToken } from "./server-token.ts";

/** The backoffs between attempts to reach a server that has worked before. */
const BACKOFFS_MS = [250, 500, 1_000, 2_000, 4_000] as const;

/**
 * The statuses that reject the request itself. Any other status may come after the server has begun
 * its work.
 */
const REFUSALS: ReadonlySet<number> = new Set([
  400, 401, 402, 403, 404, 405, 406, 409, 410, 413, 414, 415, 422, 431,
]);
const PROBE_TIMEOUT_MS = 10_000;

interface Open {
  readonly session: Promise<Session>;
  ready?: Session;
}

interface Asker {
  readonly token: ServerToken | undefined;
  /** Given if the server has worked before, so that it is worth waiting for. */
  readonly sleep?: Sleep;
}

/** Steps that share a connection may have different tokens. */
const askers = new StepStorage<Asker>();

export class McpConnection {
  private readonly server: ServerUrl | ServerCommand;
  private readonly label: string;
  private readonly closing = new AbortController();
  private open: Open | undefined;
  /** All connections, also replaced ones, on which other requests may still wait for responses. */
  private readonly all = new Set<Open>();
  private readonly outlastsStep: boolean;
  /** The id of the session that the next connection goes on with. */
  private wanted: string | undefined;
  /** The id of the session that the server has last rejected. */
  private lost: string | undefined;
  /** For a call that has outlived its step, and for the end of the session. */
  private latestToken: ServerToken | undefined;

  constructor(server: ServerUrl | ServerCommand, label: string, outlastsStep = false) {
    this.outlastsStep = outlastsStep;
    this.server = server;
    this.label = label;
  }

  /** The conversation has this session, which another worker may have begun. */
  goOnWith(id: string): void {
    if (!("url" in this.server) || id === this.wanted) return;
    this.wanted = id;
    if (this.open?.ready?.id !== id) this.open = undefined;
  }

  /** The running calls of the session that is open now. */
  get calls(): RunningCalls | undefined {
    return this.open?.ready?.client.transport && this.open.ready.calls;
  }

  /** @throws the server's own errors, and errors by which the journal judges the call */
  request<T>(ask: (session: Session) => Promise<T>, asker: Asker): Promise<T> {
    this.latestToken = asker.token;
    return askers.run(asker, () => this.requestTwice(ask, asker));
  }

  private async requestTwice<T>(
    ask: (session: Session) => Promise<T>,
    { sleep }: Asker,
  ): Promise<T> {
    for (let isSecond = false; ; isSecond = true) {
      const open = await this.connected(sleep);
      try {
        const result = await ask(await open.session);
        if (this.service !== undefined) markReached(this.service);
        return result;
      } catch (error) {
        nameStatus(error);
        if (error instanceof RateLimited)
          throw this.problem("it took no request", error, "ECONNREFUSED");
        const isFinal = error instanceof NotAsked || error instanceof SessionLost;
        if (isFinal || isFromServer(error) || this.closing.signal.aborted) throw error;
        if (!neverArrived(error)) throw this.problem("the answer was lost", error, "ECONNRESET");
        if (this.open === open) this.open = undefined;
        // A server that was only unavailable may still have the session.
        if (error instanceof SessionOver) this.lost = open.ready?.id;
        else if (this.outlastsStep) this.wanted = open.ready?.id;
        if (isSecond) throw this.problem("it took no request", error, "ECONNREFUSED");
      }
    }
  }

  /**
   * Sends a probe after a failed call (rule M10). If the server lists its tools, the error is
   * marked as a strike: evidence that the call, and not the server, is at fault.
   */
  async probeAfter(
    error: Error & { readonly isOverload?: boolean },
    token: ServerToken | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const outage = readOutage(error);
    const session = this.open?.ready;
    // A rate limit may apply only to tool calls, so a probe would prove nothing.
    if (outage === undefined || session === undefined || neverArrived(error)) return;
    // If the probe fails too, the call's own error says why.
    const isAnswered = await askers.run({ token }, sendProbe, session, signal).catch(() => false);
    if (isAnswered)
      markOutage(error, { ...outage, strike: { isOverload: error.isOverload === true } });
  }

  async close(): Promise<void> {
    this.closing.abort(new Error("the step is over"));
    // What failed to open has been reported by the request that needed it.
    const opened = await Promise.allSettled([...this.all].map(({ session }) => session));
    const sessions = opened.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
    // Use this connection's own token, not that of the step that has evicted it from the pool.
    await askers.run({ token: this.latestToken }, () =>
      Promise.all(sessions.map((session) => session.close())),
    );
  }

  private async connected(sleep: Sleep | undefined): Promise<Open> {
    const { signal } = this.closing;
    for (let i = 0; ; i++) {
      const hasEnded = this.open?.ready !== undefined && this.calls === undefined;
      if (this.open === undefined || hasEnded) {
        this.open = this.connect();
        this.all.add(this.open);
      }
      const { open } = this;
      try {
        open.ready = await open.session;
        return open;
      } catch (error) {
        if (this.open === open) this.open = undefined;
        this.all.delete(open);
        nameStatus(error);
        const afterMs = sleep && neverArrived(error) ? BACKOFFS_MS[i] : undefined;
        // Nothing was asked yet, whatever has become of the connection.
        if (afterMs === undefined || signal.aborted)
          throw this.problem("there is no connection", error, "ECONNREFUSED");
        await sleep?.(afterMs, signal);
      }
    }
  }

  private connect(): Open {
    const { server } = this;
    const { signal } = this.closing;
    if (!("url" in server)) return { session: openCommand(server, signal) };
    const getToken = (): ServerToken | undefined => {
      const own = askers.getStore()?.token;
      return own?.isOver === false ? own : this.latestToken;
    };
    const fetch = mcpFetch(getToken, (request, error) => {
      const failure =
        error instanceof SessionOver
          ? new SessionLost({ hasBegun: true })
          : new Error(`the server did not take the person's answer: ${reasonOf(error)}`);
      open.ready?.calls.failAskers(request, failure);
    });
    const earlier = this.wanted === this.lost ? undefined : this.wanted;
    const open: Open = { session: openUrl(server, fetch, signal, earlier) };
    return open;
  }

  /** Says the innermost reason, which the client's and `fetch`'s own messages leave out. */
  private problem(what: string, error: unknown, code: "ECONNRESET" | "ECONNREFUSED"): Error {
    const problem = Object.assign(
      new Error(`MCP server ${this.label}: ${what}: ${withoutLogins(reasonOf(error))}`),
      { code, isDenied: isDenied(error), isOverload: isOverloadStatus(readStatus(error)) },
    );
    this.markIfUnavailable(problem, error);
    return problem;
  }

  /** A command that fails does not come back by itself, so it is no service. */
  private get service(): string | undefined {
    return "url" in this.server ? nameService(new URL(this.server.url).origin) : undefined;
  }

  private markIfUnavailable(error: Error, cause: unknown): void {
    const { service } = this;
    if (service !== undefined && isUnavailable(cause))
      markOutage(error, { kind: "mcp", services: [service] });
  }
}

/**
 * Probes the server (rule M10), and returns whether it has listed its tools. A server that is slow,
 * or responds with an error of its own, may still take a call.
 * @throws NotTaken if the server is down
 */
export async function sendProbe({ client }: Session, signal: AbortSignal): Promise<boolean> {
  try {
    await client.request({ method: "tools/list" }, z.unknown(), {
      signal,
      timeout: PROBE_TIMEOUT_MS,
    });
    return true;
  } catch (error) {
    if (signal.aborted) throw new NotAsked("the call was given up before it was sent");
    nameStatus(error);
    if (isUnavailable(error)) throw new NotTaken(reasonOf(error));
    return false;
  }
}

/** Whether the server has rejected the credentials. */
export function isDenied(error: unknown): boolean {
  if (error instanceof InsufficientScopeError) return true;
  return Object(error).isDenied === true || readStatus(error) === 401 || readStatus(error) === 403;
}

function isUnavailable(error: unknown): boolean {
  const status = readStatus(error) ?? 0;
  if (status >= 400) return !REFUSALS.has(status);
  if (error instanceof SessionOver) return false;
  const isUnanswered = error instanceof ProtocolError && error.code === NO_ANSWER;
  return isUnanswered || neverArrived(error) || mayHaveHappened(error);
}

/** Whether the server, or a gateway in front of it, has rejected the request. */
function isFromServer(error: unknown): boolean {
  if (error instanceof ProtocolError) return error.code !== NO_ANSWER;
  return isDenied(error) || REFUSALS.has(readStatus(error) ?? 0);
}

/** Adds the HTTP status to an error. The client's message has only the body, which may be empty. */
function nameStatus(error: unknown): void {
  const statusCode = readStatus(error);
  if (statusCode === undefined || !(error instanceof Error)) return;
  Object.assign(error, { statusCode });
  if (!error.message.includes(`HTTP ${statusCode}`)) error.message += ` (HTTP ${statusCode})`;
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const inner = error instanceof AggregateError ? error.errors[0] : error.cause;
  return inner instanceof Error ? reasonOf(inner) : error.message;
}
