/**
 * Tools of an MCP server, through the AI SDK's client. Connects on the first request: for the list
 * of tools, or for a tool call.
 */
import type { ListToolsResult } from "@ai-sdk/mcp";
import { shownAddress, TriadError, withoutLogins } from "@triad/protocol";
import { jsonSchema } from "ai";
import type { McpServer, Tool, ToolCallOptions } from "../../authoring/turn.ts";
import { markServerCall } from "../../effects/outages.ts";
import { sleepOnTimer } from "../../effects/pause-step.ts";
import type { McpLink, McpUser, ServerNews } from "../../ports.ts";
import { listOrUseLast, type ToolList } from "./last-lists.ts";
import { McpConnection, NotAsked, type Session } from "./mcp-connection.ts";
import { type Called, outputOf, textOf } from "./mcp-output.ts";
import { StepSession } from "./step-session.ts";

type Definition = ListToolsResult["tools"][number];

/** No server has so many pages of tools. Its list does not end. */
const PAGES_MAX = 100;
const INSTRUCTIONS_LENGTH_MAX = 16_000;
const IDLE_MS_MAX = 7 * 24 * 3_600_000;
/**
 * The field of the first tool's `_meta` that has the ServerNews. So the recorded list is one that
 * the previous release can read.
 */
const NEWS = "triad/news";
const LOST =
  "The session with this tool's server was lost, so the call was not made. A new session has nothing of what it held, such as open pages or a login.";

interface Link {
  readonly connection: McpConnection;
  readonly label: string;
  /** Undefined if the session ends with the step. */
  readonly lasting: StepSession | undefined;
  readonly user: McpUser | undefined;
}

/** @throws TriadError TRIAD_STEP_INVALID */
export function mcpLink(given: McpServer, user?: McpUser): McpLink {
  const server = typeof given === "string" ? readServer(given) : given;
  const { scope = user?.defaultScope ?? "step", idleMs } = server;
  if (scope !== "step" && scope !== "conversation")
    throw invalid('`scope` must be "step" or "conversation"');
  if (idleMs !== undefined && !(Number.isInteger(idleMs) && idleMs > 0 && idleMs <= IDLE_MS_MAX))
    throw invalid(`\`idleMs\` must be a whole number from 1 to ${IDLE_MS_MAX}`);
  const label = labelOf(server);
  // The label is recorded and must stay as it is. The arguments of a command may contain an
  // address.
  const shown = withoutLogins(label);
  const lasting =
    scope === "conversation" && user !== undefined
      ? new StepSession(server, shown, user)
      : undefined;
  const link = {
    connection: lasting?.connection ?? new McpConnection(server, shown),
    label: shown,
    lasting,
    user,
  };
  const listed = (definitions: unknown): readonly Definition[] =>
    definitions as readonly Definition[];
  return {
    label,
    definitions: () => definitionsOf(server, link),
    tools: (definitions) =>
      Object.fromEntries(
        listed(definitions).map((definition) => [definition.name, toolOf(definition, link)]),
      ),
    news: (definitions) => listed(definitions)[0]?._meta?.[NEWS] ?? {},
    close: async () => (lasting === undefined ? link.connection.close() : lasting.end(idleMs)),
  };
}

async function definitionsOf(server: object, link: Link): Promise<readonly Definition[]> {
  const { lasting, user } = link;
  const list = (): Promise<ToolList> => toolsOf(link);
  const listed = await (user === undefined ? list() : listOrUseLast(server, user, list));
  const { tools, sessionId } = listed;
  const [first, ...others] = tools;
  if (first === undefined) return [];
  const instructions = listed.instructions?.trim().slice(0, INSTRUCTIONS_LENGTH_MAX).toWellFormed();
  const isLost =
    user?.tellsOfLoss === true &&
    sessionId !== undefined &&
    lasting?.takeLoss(lasting.known, sessionId) === true;
  const news: ServerNews = { ...(instructions && { instructions }), ...(isLost && { isLost }) };
  // A server can't write this field itself.
  if (Object.keys(news).length === 0 && first._meta?.[NEWS] === undefined) return tools;
  return [{ ...first, _meta: { ...first._meta, [NEWS]: news } }, ...others];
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
  const [command = "", ...args] = words.map((word) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'/g, "$1$2"),
  );
  return { command, args };
}

/**
 * All pages of the list. Some servers name a next page after their last one: an empty one, or the
 * same again.
 */
async function toolsOf({ connection, label }: Link): Promise<ToolList> {
  const tools = new Map<string, Definition>();
  let cursor: string | undefined;
  for (let page = 0; page < PAGES_MAX; page++) {
    const params = cursor === undefined ? {} : { params: { cursor } };
    const list = async (session: Session) =>
      [session, await session.client.listTools(params)] as const;
    const [session, { tools: more, nextCursor }] = await connection.request(list);
    const isRepeated = more.length > 0 && more.every(({ name }) => tools.has(name));
    for (const definition of more) tools.set(definition.name, definition);
    if (isRepeated || nextCursor === undefined || nextCursor === "" || nextCursor === cursor)
      return {
        tools: [...tools.values()],
        instructions: session.client.instructions,
        sessionId: session.id,
      };
    cursor = nextCursor;
  }
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `turn.mcp: the list of tools of ${label} does not end: it has more than ${PAGES_MAX} pages`,
  );
}

/**
 * MCP servers take no idempotency key. If the outcome of a call is unknown, it is repeated only if
 * the server declares that to be safe.
 */
function toolOf(definition: Definition, { connection, lasting, user }: Link): Tool {
  const { name, description = "", inputSchema, annotations } = definition;
  const isHarmless = annotations?.readOnlyHint === true || annotations?.idempotentHint === true;
  return {
    description,
    inputSchema: jsonSchema({
      ...inputSchema,
      properties: inputSchema.properties ?? {},
    } as Parameters<typeof jsonSchema>[0]),
    onDoubt: isHarmless ? "sameKey" : "ask",
    ...(annotations?.readOnlyHint === true ? { readOnly: true } : {}),
    execute: markServerCall(
      async (input: never, { abortSignal: signal, toolCallId, key }: ToolCallOptions) => {
        // Taken now, so that all calls of one round fail if the session is lost.
        const believed = lasting?.known;
        const result = await connection.request(({ client, id, calls }) => {
          if (lasting?.takeLoss(believed, id) === true) throw new NotAsked(LOST);
          lasting?.use(id);
          const tool = client.toolsFromDefinitions({ tools: [definition] })[name];
          return calls.run({
            key: `${key} ${toolCallId}`,
            signal,
            begin: async (abortSignal) =>
              (await tool?.execute(input, {
                abortSignal,
                toolCallId,
                messages: [],
                context: {},
              })) as Called,
            ask: async (question) => user?.ask(question) ?? { action: "cancel" },
          });
        }, user?.sleep ?? sleepOnTimer);
        if (result.isError === true) throw new Error(textOf(result) || `the tool "${name}" failed`);
        return result;
      },
    ),
    toModelOutput: ({ output }: { readonly output: Called }) => outputOf(output),
  };
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.mcp: ${message}`);
