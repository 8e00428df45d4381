/**
 * A connection to an MCP server that mends itself. It is made when it is first needed, and made
 * anew after the server has ended, restarted or forgotten the session.
 *
 * - M5: A request that the server did not take is made once more over a new connection. The server
 *   may be away for a moment meanwhile.
 * - M6: Every other lost answer is an error that tells the step's journal that the call may have
 *   happened. Then the tool's `onDoubt` decides.
 * - M7: The id of a session over HTTP has what another worker needs to go on with it. A command's
 *   session ends with its process.
 */

import { randomUUID } from "node:crypto";
import {
  createMCPClient,
  ElicitationRequestSchema,
  type MCPClient,
  type MCPClientConfig,
  MCPClientError,
} from "@ai-sdk/mcp";
import { loginOf, parsedJson, withoutLogins } from "@triad/protocol";
import { markOutage, markReached, nameService } from "../../effects/outages.ts";
import { mayHaveHappened, neverArrived } from "../../effects/uncertain-outcome.ts";
import type { Sleep } from "../../ports.ts";
import { CommandTransport, type ServerCommand } from "./command-transport.ts";
import { mcpFetch, NO_ANSWER } from "./mcp-fetch.ts";
import { SessionOver } from "./not-taken.ts";
import { RunningCalls } from "./running-calls.ts";

export interface ServerUrl {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Pauses between attempts to reach a server that has worked before. */
const PAUSES_MS = [250, 500, 1_000, 2_000, 4_000] as const;

const AWAY_STATUSES: ReadonlySet<number> = new Set([429, 500, 502, 503, 504]);

export interface Session {
  readonly client: MCPClient;
  /** Follows M7. Empty if the server has no sessions. */
  readonly id: string;
  readonly calls: RunningCalls;
}

interface Open {
  readonly session: Promise<Session>;
  readonly isOver: () => boolean;
  id?: string;
}

/** Thrown by a request itself, before it has asked the server anything. */
export class NotAsked extends Error {}

export class McpConnection {
  private readonly server: ServerUrl | ServerCommand;
  private readonly label: string;
  private readonly closing = new AbortController();
  private open: Open | undefined;
  /** Also those that were replaced: other requests may still wait for answers there. */
  private readonly all = new Set<Open>();
  private readonly outlastsStep: boolean;
  /** The id of the session that the next connection goes on with. */
  private wanted: string | undefined;
  /** The id of the session that the server has last refused. */
  private lost: string | undefined;

  constructor(server: ServerUrl | ServerCommand, label: string, outlastsStep = false) {
    this.outlastsStep = outlastsStep;
    this.server = server;
    this.label = label;
  }

  /** The conversation has this session, which another worker may have begun. */
  goOnWith(id: string): void {
    if (!("url" in this.server) || id === this.wanted) return;
    this.wanted = id;
    if (this.open?.id !== id) this.open = undefined;
  }

  /**
   * @param sleep given if the server has worked before, so that it is worth waiting for
   * @throws the server's own errors, and errors by which the journal judges the call
   */
  async request<T>(ask: (session: Session) => Promise<T>, sleep?: Sleep): Promise<T> {
    for (let isSecond = false; ; isSecond = true) {
      const open = await this.connected(sleep);
      try {
        const result = await ask(await open.session);
        if (this.service !== undefined) markReached(this.service);
        return result;
      } catch (error) {
        // After the status 500, a tool may have done half of its work.
        if (isFromServer(error) && readStatus(error) !== 500)
          this.markIfAway(error as Error, error);
        if (error instanceof NotAsked || isFromServer(error) || this.closing.signal.aborted)
          throw error;
        if (!neverArrived(error)) throw this.problem("the answer was lost", error, "ECONNRESET");
        if (this.open === open) this.open = undefined;
        // A server that was only away may still have the session.
        if (error instanceof SessionOver) this.lost = open.id;
        else if (this.outlastsStep) this.wanted = open.id;
        if (isSecond) throw this.problem("it took no request", error, "ECONNREFUSED");
      }
    }
  }

  async close(): Promise<void> {
    this.closing.abort(new Error("the step is over"));
    // What failed to open has been reported by the request that needed it.
    const opened = await Promise.allSettled([...this.all].map(({ session }) => session));
    await Promise.all(
      opened.map((one) => (one.status === "fulfilled" ? one.value.client.close() : undefined)),
    );
  }

  private async connected(sleep: Sleep | undefined): Promise<Open> {
    const { signal } = this.closing;
    for (let i = 0; ; i++) {
      if (this.open?.isOver() !== false) {
        this.open = this.connect();
        this.all.add(this.open);
      }
      const { open } = this;
      try {
        open.id = (await open.session).id;
        return open;
      } catch (error) {
        if (this.open === open) this.open = undefined;
        this.all.delete(open);
        const afterMs = sleep && neverArrived(error) ? PAUSES_MS[i] : undefined;
        // Nothing was asked yet, whatever has become of the connection.
        if (afterMs === undefined || signal.aborted)
          throw this.problem("there is no connection", error, "ECONNREFUSED");
        await sleep?.(afterMs, signal);
      }
    }
  }

  private connect(): Open {
    const { server } = this;
    if ("url" in server)
      return {
        session: this.overHttp(server, this.wanted === this.lost ? undefined : this.wanted),
        isOver: () => false,
      };
    const transport = new CommandTransport(server, this.outlastsStep);
    let isReady = false;
    const session = this.begin({ transport }, () => randomUUID()).finally(() => {
      isReady = true;
    });
    return { session, isOver: () => isReady && transport.isOver };
  }

  /** Follows M7. @param earlier the id of the session to go on with */
  private async overHttp(server: ServerUrl, earlier?: string): Promise<Session> {
    const { url, headers: login } = loginOf(new URL(server.url));
    const isNamed = Object.keys(server.headers ?? {}).some(
      (name) => name.toLowerCase() === "authorization",
    );
    const transport = {
      type: "http",
      url,
      headers: { ...(isNamed ? {} : login), ...server.headers },
      fetch: mcpFetch(),
    } as const;
    const [initialSessionId, protocolVersion = "", hasInstructions] = (parsedJson(earlier ?? "") ??
      []) as [string?, string?, boolean?];
    if (earlier === undefined || initialSessionId === undefined) {
      let own: string | undefined;
      const idOf = ({ initializeResult, instructions }: MCPClient): string =>
        own === undefined
          ? ""
          : JSON.stringify([own, initializeResult.protocolVersion, instructions !== undefined]);
      return this.begin(
        { transport: { ...transport, onSessionIdChange: (id) => (own ??= id) } },
        idOf,
      );
    }
    // A server gives its instructions only at the beginning of a session.
    const fresh = hasInstructions === true ? (await this.overHttp(server)).client : undefined;
    await fresh?.close();
    const least = { capabilities: { tools: {} }, serverInfo: { name: "", version: "" } };
    const initialInitializeResult = { ...(fresh?.initializeResult ?? least), protocolVersion };
    return this.begin(
      {
        transport: { ...transport, initialSessionId, initialProtocolVersion: protocolVersion },
        initialInitializeResult,
      },
      () => earlier,
    );
  }

  private async begin(
    config: Pick<MCPClientConfig, "transport" | "initialInitializeResult">,
    idOf: (client: MCPClient) => string,
  ): Promise<Session> {
    const client = await createMCPClient({
      ...config,
      capabilities: { elicitation: {} },
      initializationOptions: { signal: this.closing.signal },
    });
    const calls = new RunningCalls();
    client.onElicitationRequest(ElicitationRequestSchema, ({ params }) => calls.elicit(params));
    return { client, id: idOf(client), calls };
  }

  /** Says the innermost reason, which the client's and `fetch`'s own messages leave out. */
  private problem(what: string, error: unknown, code: "ECONNRESET" | "ECONNREFUSED"): Error {
    const problem = Object.assign(
      new Error(`MCP server ${this.label}: ${what}: ${withoutLogins(reasonOf(error))}`),
      { code, isDenied: isDenied(error) },
    );
    this.markIfAway(problem, error);
    return problem;
  }

  /** A command that fails does not come back by itself, so it is no service. */
  private get service(): string | undefined {
    return "url" in this.server ? nameService(new URL(this.server.url).origin) : undefined;
  }

  private markIfAway(error: Error, cause: unknown): void {
    const { service } = this;
    if (service !== undefined && isAway(cause))
      markOutage(error, { kind: "mcp", services: [service] });
  }
}

const readStatus = (error: unknown): number | undefined =>
  MCPClientError.isInstance(error) ? error.statusCode : undefined;

/** Whether the server has refused the credentials. */
export function isDenied(error: unknown): boolean {
  return Object(error).isDenied === true || readStatus(error) === 401 || readStatus(error) === 403;
}

function isAway(error: unknown): boolean {
  const status = readStatus(error) ?? 0;
  if (status >= 400) return AWAY_STATUSES.has(status);
  if (error instanceof SessionOver) return false;
  const isUnanswered = MCPClientError.isInstance(error) && error.code === NO_ANSWER;
  return isUnanswered || neverArrived(error) || mayHaveHappened(error);
}

/** Whether the server, or a gateway before it, has answered the request. */
function isFromServer(error: unknown): boolean {
  if (!MCPClientError.isInstance(error)) return false;
  return error.code === undefined ? (error.statusCode ?? 0) >= 400 : error.code !== NO_ANSWER;
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const inner = error instanceof AggregateError ? error.errors[0] : error.cause;
  return inner instanceof Error ? reasonOf(inner) : error.message;
}
