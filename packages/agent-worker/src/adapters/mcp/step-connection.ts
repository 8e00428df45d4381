/**
 * The connection of a session that belongs to one step. It ends with each start of the step, unless
 * a call still runs while a person is asked. Then the next start goes on with it.
 */
import type { McpServer } from "../../authoring/mcp-server.ts";
import type { McpUser } from "../../ports.ts";
import { McpConnection } from "./mcp-connection.ts";
import { IDLE_MS_DEFAULT, PersistentSessions } from "./persistent-sessions.ts";
import { identifyServer } from "./server-identity.ts";

export interface HeldConnection {
  readonly connection: McpConnection;
  end(idleMs?: number): void | Promise<void>;
}

export const identifyStep = ({ dispatch: { task, step, member } }: McpUser): string =>
  `${task} ${step} ${member}`;

export function holdForStep(
  server: Exclude<McpServer, string>,
  label: string,
  user: McpUser | undefined,
): HeldConnection {
  const fresh = new McpConnection(server, label);
  if (user === undefined) return { connection: fresh, end: () => fresh.close() };
  const sessions = PersistentSessions.of(user.cluster);
  const key = JSON.stringify([identifyStep(user), identifyServer(server, user)]);
  const connection = sessions.reclaim(key) ?? fresh;
  const end = async (idleMs = IDLE_MS_DEFAULT): Promise<void> => {
    if (connection.calls?.mustStayOpen !== true) return connection.close();
    const replaced = sessions.reclaim(key);
    sessions.take(key, "url" in server ? "url" : "command", () => connection);
    sessions.giveBack(key, idleMs, label, user.warn);
    await replaced?.close();
  };
  return { connection, end };
}
