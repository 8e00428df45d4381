/**
 * The record of the sessions that a conversation has with MCP servers. It lets a later step
 * continue a session, or notice that the session was lost.
 */
import { z } from "zod";
import { list, type Shape, text } from "../wire/schema-parts.ts";

/** A conversation remembers only this many of its latest sessions. */
export const MCP_SESSIONS_MAX = 16;
export const MCP_SESSION_LENGTH_MAX = 2_048;

const session = z.object({
  /** Digest of the conversation, the user and the server's address. */
  server: text(32),
  /** Digest of the same three values and the credentials. */
  key: text(32),
  /**
   * What the worker needs to recognise or continue the session. Empty if the session is lost, and
   * the model has been told so.
   */
  id: text(MCP_SESSION_LENGTH_MAX),
});
/** A session in which the conversation has called a tool. */
export interface McpSession extends Shape<typeof session> {}

export const mcpSessionsSchema = list(session, MCP_SESSIONS_MAX, 1);
