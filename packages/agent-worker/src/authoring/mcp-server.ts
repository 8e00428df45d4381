/** The types that describe an MCP server for `turn.mcp`. */
import type { Json } from "@triad/protocol";

export interface McpSessionOptions {
  /**
   * `conversation`: the session lasts over rounds and messages, and no other conversation, user or
   * subagent shares it. Different `headers` or a different `env` open another one. `step`: each
   * round has a new one. Default: `conversation`.
   */
  readonly scope?: "step" | "conversation";
  /**
   * With `conversation`: the session ends if no step has used it for this long. Default: 30
   * minutes.
   */
  readonly idleMs?: number;
  /** The model gets a tool only after it has found it with a search. Default: false. */
  readonly deferLoading?: boolean;
}

/**
 * Returns a bearer token, or undefined for none. `refused` is set if the server has just answered
 * that token with 401. Of such calls, the cluster runs one at a time for each user and server.
 */
export type McpToken = (request: {
  readonly refused: string | undefined;
}) => Json | undefined | PromiseLike<Json | undefined>;

export interface ServerUrl extends McpSessionOptions {
  /**
   * The server's address. A password in it is sent as basic authentication. Only redirects to the
   * same host are followed.
   */
  readonly url: string;
  /** Headers that are sent with each request. Default: none. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Asked before each request. It is never recorded, and a new token keeps the user's session. If
   * the server keeps rejecting it, the model gets that error for a call, and a request for the list
   * of tools fails the attempt. Default: none.
   */
  readonly token?: McpToken;
}

export interface ServerCommand extends McpSessionOptions {
  /**
   * The program that serves MCP on its standard input and output. Each session has its own process,
   * which ends with the session or the worker, together with all that it has started.
   */
  readonly command: string;
  /** Its arguments. Default: none. */
  readonly args?: readonly string[];
  /** More environment variables for it. Default: none. */
  readonly env?: Readonly<Record<string, string>>;
  /** Its working directory. Default: the worker's. */
  readonly cwd?: string;
}

/**
 * An MCP server: its URL, or the command that starts it. The object forms add headers, arguments,
 * environment variables and a scope.
 */
export type McpServer = string | ServerUrl | ServerCommand;
