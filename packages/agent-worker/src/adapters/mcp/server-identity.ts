/** Decides when two uses of an MCP server are the same, so that they may share a connection. */
import type { McpServer } from "../../authoring/mcp-server.ts";
import type { McpUser } from "../../ports.ts";

/**
 * Returns a JSON value with the server's address and credentials. A `token` may be refreshed at any
 * time, so it is represented by its owner: the task's user, or else the conversation.
 */
export function identifyServer(server: Exclude<McpServer, string>, { dispatch }: McpUser): unknown {
  if (!("url" in server)) return [server.command, server.args, server.cwd, sortEntries(server.env)];
  const tokenOwner = server.token === undefined ? [] : [dispatch.user ?? [dispatch.conversation]];
  return [server.url, sortEntries(server.headers), ...tokenOwner];
}

function sortEntries(fields: object = {}): unknown {
  return Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1));
}
