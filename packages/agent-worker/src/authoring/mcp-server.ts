export interface McpSessionOptions {
  /**
   * `conversation`: the session lasts over rounds and messages, and no other conversation shares
   * it. Default: `step`, so each round has a new one.
   */
  readonly scope?: "step" | "conversation";
  /**
   * With `conversation`: the session ends if no step has used it for this long. Default: 30
   * minutes.
   */
  readonly idleMs?: number;
}

interface ServerUrl extends McpSessionOptions {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
}

interface ServerCommand extends McpSessionOptions {
  readonly command: string;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

/**
 * An MCP server: its URL, or the command that starts it. The object forms add headers, arguments,
 * environment variables and a scope.
 */
export type McpServer = string | ServerUrl | ServerCommand;
