/** The sessions that a conversation has with MCP servers. */
import { z } from "zod";
import { list, type Shape, text } from "../wire/schema-parts.ts";

/** A conversation remembers this many, the latest ones. */
export const MCP_SESSIONS_MAX = 16;
export const MCP_SESSION_LENGTH_MAX = 2_048;

const session = z.object({
  /** Digest of the conversation, the user and the server's address. */
  server: text(32),
  /** Digest of these and the credentials. */
  key: text(32),
  /**
   * What the worker needs to recognise the session, or to go on with it. Empty: the session is
   * lost, and the model has been told.
   */
  id: text(MCP_SESSION_LENGTH_MAX),
});
/** A session in which the conversation has called a tool. */
export interface McpSession extends Shape<typeof session> {}

export const mcpSessionsSchema = list(session, MCP_SESSIONS_MAX, 1);
