/** Tools of an MCP server, through the AI SDK's client. Connects on the first request: for the list of tools, or for a tool call. */
import type { ListToolsResult } from "@ai-sdk/mcp";
import { shownAddress, TriadError, withoutLogins } from "@triad/protocol";
import { jsonSchema } from "ai";
import type { McpServer, Tool, ToolCallOptions } from "../../authoring/turn.ts";
import type { McpLink } from "../../ports.ts";
import { McpConnection } from "./mcp-connection.ts";
import { type Called, outputOf, textOf } from "./mcp-output.ts";

type Definition = ListToolsResult["tools"][number];

/** No server has so many pages of tools. Its list does not end. */
const PAGES_MAX = 100;

/** @throws TriadError TRIAD_STEP_INVALID */
export function mcpLink(given: McpServer): McpLink {
  const server = typeof given === "string" ? readServer(given) : given;
  const label = labelOf(server);
  // The label is recorded and must stay as it is. The arguments of a command may contain an address.
  const shown = withoutLogins(label);
  const connection = new McpConnection(server, shown);
  return {
    label,
    definitions: () => toolsOf(connection, shown),
    tools: (definitions) =>
      Object.fromEntries((definitions as readonly Definition[]).map((definition) => [definition.name, toolOf(definition, connection)])),
    close: () => connection.close(),
  };
}

function labelOf(server: Exclude<McpServer, string>): string {
  if ("url" in server) {
    if (!/^https?:/.test(server.url) || !URL.canParse(server.url))
      throw invalid(`"${shownAddress(server.url)}" is not an http:// or https:// URL`);
    const { origin, pathname } = new URL(server.url);
    return origin + pathname;
  }
  const { command, args = [] } = server;
  if (typeof command !== "string" || command === "") throw invalid("pass a URL or a command");
  return [command, ...args].join(" ");
}

function readServer(text: string): Exclude<McpServer, string> {
  if (/^https?:\/\//.test(text)) return { url: text };
  // Splits like a shell: quotes keep words together.
  const words = text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? [];
  const [command = "", ...args] = words.map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, "$1$2"));
  return { command, args };
}

/** All pages of the list. Some servers name a next page after their last one: an empty one, or the same again. */
async function toolsOf(connection: McpConnection, label: string): Promise<readonly Definition[]> {
  const tools = new Map<string, Definition>();
  let cursor: string | undefined;
  for (let page = 0; page < PAGES_MAX; page++) {
    const params = cursor === undefined ? {} : { params: { cursor } };
    const { tools: more, nextCursor } = await connection.request((client) => client.listTools(params), false);
    const isRepeated = more.length > 0 && more.every(({ name }) => tools.has(name));
    for (const definition of more) tools.set(definition.name, definition);
    if (isRepeated || nextCursor === undefined || nextCursor === "" || nextCursor === cursor) return [...tools.values()];
    cursor = nextCursor;
  }
  throw new TriadError("TRIAD_STEP_INVALID", `turn.mcp: the list of tools of ${label} does not end: it has more than ${PAGES_MAX} pages`);
}

/** MCP servers take no idempotency key. If the outcome of a call is unknown, it is repeated only if the server declares that to be safe. */
function toolOf(definition: Definition, connection: McpConnection): Tool {
  const { name, description = "", inputSchema, annotations } = definition;
  const isHarmless = annotations?.readOnlyHint === true || annotations?.idempotentHint === true;
  return {
    description,
    inputSchema: jsonSchema({ ...inputSchema, properties: inputSchema.properties ?? {} } as Parameters<typeof jsonSchema>[0]),
    onDoubt: isHarmless ? "sameKey" : "ask",
    ...(annotations?.readOnlyHint === true ? { readOnly: true } : {}),
    execute: async (input: never, { abortSignal, toolCallId }: ToolCallOptions) => {
      const result = (await connection.request(async (client) => {
        const tool = client.toolsFromDefinitions({ tools: [definition] })[name];
        return tool?.execute(input, { abortSignal, toolCallId, messages: [], context: {} });
      }, true)) as Called;
      if (result.isError === true) throw new Error(textOf(result) || `the tool "${name}" failed`);
      return result;
    },
    toModelOutput: ({ output }: { readonly output: Called }) => outputOf(output),
  };
}

const invalid = (message: string): TriadError => new TriadError("TRIAD_STEP_INVALID", `turn.mcp: ${message}`);
