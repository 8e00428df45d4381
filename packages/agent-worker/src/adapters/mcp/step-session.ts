/**
 * One step's use of a session that belongs to its conversation. The log has the session in which
 * the conversation has called tools. If the connection has another one, that session is lost, and
 * the model must learn of it before it acts.
 */
import { hash } from "node:crypto";
import { MCP_SESSION_LENGTH_MAX, type McpSession } from "@triad/protocol";
import type { McpServer } from "../../authoring/mcp-server.ts";
import type { McpUser } from "../../ports.ts";
import { type Lasting, LastingSessions } from "./lasting-sessions.ts";
import { McpConnection } from "./mcp-connection.ts";

export const IDLE_MS_DEFAULT: number = 30 * 60_000;

const digestOf = (value: unknown): string =>
  hash("sha256", JSON.stringify(value), "base64url").slice(0, 32);
const sorted = (fields: object = {}): unknown =>
  Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1));

type Server = Exclude<McpServer, string>;

/** What steps must agree on to share a connection. A token may change, so its user counts. */
export function identifyServer(server: Server, { dispatch }: McpUser): unknown {
  if (!("url" in server)) return [server.command, server.args, server.cwd, sorted(server.env)];
  const owner = server.token === undefined ? [] : [dispatch.user ?? [dispatch.conversation]];
  return [server.url, sorted(server.headers), ...owner];
}

export class StepSession {
  readonly connection: McpConnection;
  /** The session that the model believes in. It has other credentials if these have changed. */
  known: McpSession | undefined;
  private readonly names: Omit<McpSession, "id">;
  private readonly lasting: Lasting;
  private readonly user: McpUser;
  private readonly label: string;
  private readonly isCommand: boolean;

  constructor(server: Server, label: string, user: McpUser) {
    const { conversation, user: person = "", sessions = [] } = user.dispatch;
    const names = {
      server: digestOf([conversation, person, label]),
      key: digestOf([conversation, identifyServer(server, user)]),
    };
    const same = sessions.find(({ key }) => key === names.key);
    this.known = same ?? sessions.find((one) => one.server === names.server);
    const connect = (): McpConnection => new McpConnection(server, label, true);
    this.lasting = LastingSessions.of(user.cluster).take(
      names.key,
      "url" in server ? "url" : "command",
      connect,
    );
    this.connection = this.lasting.connection;
    if (same !== undefined) this.connection.goOnWith(same.id);
    this.names = names;
    this.user = user;
    this.label = label;
    this.isCommand = !("url" in server);
  }

  /** A command in which no tool was called has no state, so it needs no process of its own. */
  get needsNoProcess(): boolean {
    return this.isCommand && this.lasting.isUsed !== true;
  }

  /**
   * Whether the session that the model believed in is gone. If so, the log forgets it, because the
   * model is told now.
   */
  takeLoss(believed: McpSession | undefined, id: string): boolean {
    if (believed === undefined || believed.id === id) return false;
    if (this.known === believed) {
      this.user.note({ ...believed, id: "" });
      this.known = undefined;
    }
    return true;
  }

  /** A tool is called in this session. An empty id is that of a server without sessions. */
  use(id: string): void {
    this.lasting.isUsed = true;
    if (
      id === "" ||
      id.length > MCP_SESSION_LENGTH_MAX ||
      (this.known?.id === id && this.lasting.noted === id)
    )
      return;
    this.known = { ...this.names, id };
    this.lasting.noted = id;
    this.user.note(this.known);
  }

  end(idleMs: number = IDLE_MS_DEFAULT): void {
    const keepMs = this.needsNoProcess ? 0 : idleMs;
    LastingSessions.of(this.user.cluster).giveBack(
      this.names.key,
      keepMs,
      this.label,
      this.user.warn,
    );
  }
}
