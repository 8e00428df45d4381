/**
 * A connection to an MCP server that mends itself. It is made when it is first needed, and made anew after the server has ended, restarted or forgotten the
 * session.
 *
 * - M5: A request that the server did not take is made once more over a new connection. The server may be away for a moment meanwhile.
 * - M6: Every other lost answer is an error that tells the step's journal that the call may have happened. Then the tool's `onDoubt` decides.
 */

import { setTimeout as pause } from "node:timers/promises";
import { createMCPClient, type MCPClient, MCPClientError } from "@ai-sdk/mcp";
import { loginOf, withoutLogins } from "@triad/protocol";
import { neverArrived } from "../../effects/uncertain-outcome.ts";
import { CommandTransport, type ServerCommand } from "./command-transport.ts";
import { mcpFetch, NO_ANSWER } from "./mcp-fetch.ts";

export interface ServerUrl {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Pauses between attempts to reach a server that has worked before. */
const PAUSES_MS = [250, 500, 1_000, 2_000, 4_000] as const;

interface Open {
  readonly client: Promise<MCPClient>;
  readonly isOver: () => boolean;
}

export class McpConnection {
  private readonly server: ServerUrl | ServerCommand;
  private readonly label: string;
  private readonly closing = new AbortController();
  private open: Open | undefined;
  /** Also those that were replaced: other requests may still wait for answers there. */
  private readonly clients: Promise<MCPClient>[] = [];

  constructor(server: ServerUrl | ServerCommand, label: string) {
    this.server = server;
    this.label = label;
  }

  /** @param isKnown the server has worked before, so it is worth waiting for. @throws the server's own errors, and errors by which the journal judges the call */
  async request<T>(ask: (client: MCPClient) => Promise<T>, isKnown: boolean): Promise<T> {
    for (let isSecond = false; ; isSecond = true) {
      const open = await this.connected(isKnown);
      try {
        return await ask(await open.client);
      } catch (error) {
        if (isFromServer(error) || this.closing.signal.aborted) throw error;
        if (!neverArrived(error)) throw this.problem("the answer was lost", error, "ECONNRESET");
        if (this.open === open) this.open = undefined;
        if (isSecond) throw this.problem("it took no request", error, "ECONNREFUSED");
      }
    }
  }

  async close(): Promise<void> {
    this.closing.abort(new Error("the step is over"));
    // What failed to open has been reported by the request that needed it.
    const opened = await Promise.allSettled(this.clients);
    await Promise.all(opened.map((client) => (client.status === "fulfilled" ? client.value.close() : undefined)));
  }

  private async connected(isKnown: boolean): Promise<Open> {
    const { signal } = this.closing;
    for (let i = 0; ; i++) {
      if (this.open?.isOver() !== false) {
        this.open = this.connect();
        this.clients.push(this.open.client);
      }
      const { open } = this;
      try {
        await open.client;
        return open;
      } catch (error) {
        if (this.open === open) this.open = undefined;
        const afterMs = isKnown && neverArrived(error) ? PAUSES_MS[i] : undefined;
        // Nothing was asked yet, whatever has become of the connection.
        if (afterMs === undefined || signal.aborted) throw this.problem("there is no connection", error, "ECONNREFUSED");
        await pause(afterMs, undefined, { signal });
      }
    }
  }

  private connect(): Open {
    const { server, closing } = this;
    const initializationOptions = { signal: closing.signal };
    if ("url" in server) {
      const { url, headers: login } = loginOf(new URL(server.url));
      const isNamed = Object.keys(server.headers ?? {}).some((name) => name.toLowerCase() === "authorization");
      const transport = { type: "http", url, headers: { ...(isNamed ? {} : login), ...server.headers }, fetch: mcpFetch() } as const;
      return { client: createMCPClient({ transport, initializationOptions }), isOver: () => false };
    }
    const transport = new CommandTransport(server);
    let isReady = false;
    const client = createMCPClient({ transport, initializationOptions }).finally(() => {
      isReady = true;
    });
    return { client, isOver: () => isReady && transport.isOver };
  }

  /** Says the innermost reason, which the client's and `fetch`'s own messages leave out. */
  private problem(what: string, error: unknown, code: "ECONNRESET" | "ECONNREFUSED"): Error {
    return Object.assign(new Error(`MCP server ${this.label}: ${what}: ${withoutLogins(reasonOf(error))}`), { code });
  }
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
