/**
 * One step's use of an MCP session that lasts for a whole conversation (`scope: "conversation"`).
 *
 * A server may keep state in a session, such as the open pages of a browser, and the model relies
 * on that state. The session can be lost between two steps, for example when the server restarts.
 * The model must then be told before it acts. So the cluster records the id of the session in which
 * the conversation has called tools, and each step compares that id with the one of its connection.
 *
 * | recorded session       | event                                  | result                     |
 * | ---------------------- | -------------------------------------- | -------------------------- |
 * | none                   | a tool is called (`recordToolCall`)    | its session is recorded    |
 * | that of the connection | a tool is called                       | it stays                   |
 * | another one            | the two are compared (`detectLoss`)    | none; the model is told    |
 */
import { hash } from "node:crypto";
import { MCP_SESSION_LENGTH_MAX, type McpSession } from "@triad/protocol";
import type { McpServer } from "../../authoring/mcp-server.ts";
import type { McpUser } from "../../ports.ts";
import { McpConnection } from "./mcp-connection.ts";
import {
  IDLE_MS_DEFAULT,
  PersistentSessions,
  type PooledConnection,
} from "./persistent-sessions.ts";
import { identifyServer } from "./server-identity.ts";

export class StepSession {
  readonly connection: McpConnection;
  /**
   * The session whose state the model relies on. If the server's credentials have changed since it
   * was recorded, it can't be resumed, and `detectLoss` will report it as lost.
   */
  recorded: McpSession | undefined;
  /** The digests under which the cluster stores this conversation's session with the server. */
  private readonly digests: Omit<McpSession, "id">;
  private readonly pooled: PooledConnection;
  private readonly step: McpUser;
  private readonly label: string;
  /** Whether the server is a child process of this worker, or is reached over HTTP. */
  private readonly kind: "command" | "url";

  /**
   * Takes the conversation's connection from this thread's pool. Call `end` to return it.
   * @param label the server's address or command, without credentials
   */
  constructor(server: Exclude<McpServer, string>, label: string, step: McpUser) {
    const { conversation, user = "", sessions = [] } = step.dispatch;
    this.step = step;
    this.label = label;
    this.kind = "url" in server ? "url" : "command";
    this.digests = {
      server: computeDigest([conversation, user, label]),
      key: computeDigest([conversation, identifyServer(server, step)]),
    };

    const withSameCredentials = sessions.find(({ key }) => key === this.digests.key);
    this.recorded =
      withSameCredentials ?? sessions.find((session) => session.server === this.digests.server);

    const connect = (): McpConnection => new McpConnection(server, label, true);
    this.pooled = PersistentSessions.of(step.cluster).take(this.digests.key, this.kind, connect);
    this.connection = this.pooled.connection;
    if (withSameCredentials !== undefined) this.connection.goOnWith(withSameCredentials.id);
  }

  /**
   * Whether the server is a child process in which no tool has been called. It has no state then,
   * so the conversation does not need a process of its own yet.
   */
  get isUnusedProcess(): boolean {
    return this.kind === "command" && this.pooled.hasCalledTool !== true;
  }

  /**
   * Returns true if the expected session is lost, and the caller must then tell the model. The
   * recorded session is cleared, so that later steps do not report the same loss again.
   * @param expected the value of `recorded` when the caller began. Parallel tool calls each keep
   *   that value, so that all of them learn of the loss, and not only the first
   * @param currentId the id of the connection's session
   */
  detectLoss(expected: McpSession | undefined, currentId: string): boolean {
    if (expected === undefined || expected.id === currentId) return false;
    if (this.recorded === expected) {
      // An empty id removes the session from the conversation's record.
      this.step.note({ ...expected, id: "" });
      this.recorded = undefined;
    }
    return true;
  }

  /**
   * Call this before each tool call. It records the session together with the outcome of the call.
   * @param sessionId empty if the server has no sessions
   */
  recordToolCall(sessionId: string): void {
    this.pooled.hasCalledTool = true;
    if (sessionId === "" || sessionId.length > MCP_SESSION_LENGTH_MAX) return;
    // A session that another thread began is recorded once more, so that the cluster learns where
    // it is now, and sends the conversation's next steps to this worker.
    if (this.recorded?.id === sessionId && this.pooled.recordedId === sessionId) return;
    this.recorded = { ...this.digests, id: sessionId };
    this.pooled.recordedId = sessionId;
    this.step.note(this.recorded);
  }

  /** Returns the connection to the pool, which closes it if no step takes it within `idleMs`. */
  end(idleMs: number = IDLE_MS_DEFAULT): void {
    const keepMs = this.isUnusedProcess ? 0 : idleMs;
    const { cluster, warn } = this.step;
    PersistentSessions.of(cluster).giveBack(this.digests.key, keepMs, this.label, warn);
  }
}

function computeDigest(value: unknown): string {
  return hash("sha256", JSON.stringify(value), "base64url").slice(0, 32);
}
