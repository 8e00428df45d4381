/**
 * Tools of an MCP server, through the official client. Connects on the first request: for the list
 * of tools, or for a tool call.
 */
import { hash } from "node:crypto";
import type { Client, Tool as Definition } from "@modelcontextprotocol/client";
import { cutWithMark, shownAddress, TriadError, withoutLogins } from "@triad/protocol";
import { escapeNoteTagsInJson } from "@triad/protocol/internal";
import { jsonSchema } from "ai";
import { z } from "zod";
import type { McpServer, Tool, ToolCallOptions } from "../../authoring/turn.ts";
import { markServerCall } from "../../effects/retry/outages.ts";
import { sleepOnTimer } from "../../effects/timeouts/pause-step.ts";
import type { McpLink, McpUser, SessionInfo } from "../../ports.ts";
import { assertNotRounded } from "../../tools/rounded-numbers.ts";
import { hasAnswerForServer } from "../../tools/server-question.ts";
import { followsServerQuestion, repeatsCall, resumesCall } from "../../tools/tool-question.ts";
import { listOrUseLast, shareFirstList, type ToolList } from "./last-lists.ts";
import { type McpConnection, sendProbe } from "./mcp-connection.ts";
import { type McpToolResult, markFiles, outputOf, textOf } from "./mcp-output.ts";
import { SessionLost } from "./not-taken.ts";
import { NO_TIMEOUT_MS, type Session } from "./open-session.ts";
import { identifyServer } from "./server-identity.ts";
import { ServerToken } from "./server-token.ts";
import { holdForStep, identifyStep } from "./step-connection.ts";
import { StepSession } from "./step-session.ts";

type Server = Exclude<McpServer, string>;

/** Looser than the client's own schemas, so that one odd tool or part does not fail all others. */
const pageSchema = z.object({
  tools: z.array(z.looseObject({ name: z.string(), inputSchema: z.looseObject({}).default({}) })),
  nextCursor: z.string().nullish(),
});
const resultSchema = z.looseObject({
  content: z.array(z.looseObject({ type: z.string() })).optional(),
  isError: z.boolean().nullable().default(false),
});

/** No server has so many pages of tools. Its list does not end. */
const PAGES_MAX = 100;
export const INSTRUCTIONS_LENGTH_MAX = 16_000;
const IDLE_MS_MAX = 7 * 24 * 3_600_000;
/**
 * The field of the first tool's `_meta` that holds the SessionInfo. Storing them there keeps the
 * recorded list readable for the previous release.
 */
const SESSION_INFO_KEY = "triad/news";

/** The state of one step's use of one server. */
interface Link {
  readonly connection: McpConnection;
  readonly label: string;
  /**
   * The session that lasts for the whole conversation. Undefined if the session ends with the step.
   */
  readonly lasting: StepSession | undefined;
  /** The step that uses the server, and not a person. */
  readonly user: McpUser | undefined;
  readonly token: ServerToken | undefined;
  readonly server: Server;
  /** The keys of the calls that this start of the step has tried. */
  readonly tried: Set<string>;
}

/** @throws TriadError TRIAD_STEP_INVALID */
export function mcpLink(config: McpServer, user?: McpUser): McpLink {
  const server = typeof config === "string" ? parseServer(config) : config;
  const { scope = user?.defaultScope ?? "conversation", idleMs } = server;
  if (scope !== "step" && scope !== "conversation")
    throw invalid('`scope` must be "step" or "conversation"');
  if (idleMs !== undefined && !(Number.isInteger(idleMs) && idleMs > 0 && idleMs <= IDLE_MS_MAX))
    throw invalid(`\`idleMs\` must be a whole number from 1 to ${IDLE_MS_MAX}`);
  const label = buildLabel(server);
  // The label is recorded and must stay as it is. The arguments of a command may contain an
  // address.
  const redactedLabel = withoutLogins(label);
  const token = createToken(server, label, user);
  const lasting =
    scope === "conversation" && user !== undefined
      ? new StepSession(server, redactedLabel, user)
      : undefined;
  const lease = lasting ?? holdForStep(server, redactedLabel, user);
  const link: Link = {
    connection: lease.connection,
    label: redactedLabel,
    lasting,
    user,
    token,
    server,
    tried: new Set(),
  };
  const asDefinitions = (definitions: unknown): readonly Definition[] =>
    definitions as readonly Definition[];
  return {
    label,
    definitions: () => loadDefinitions(link),
    tools: (definitions) =>
      Object.fromEntries(
        asDefinitions(definitions).map((definition) => [
          definition.name,
          createTool(definition, link),
        ]),
      ),
    news: (definitions) => asDefinitions(definitions)[0]?._meta?.[SESSION_INFO_KEY] ?? {},
    async close() {
      token?.end();
      await lease.end(idleMs);
    },
  };
}

function createToken(
  server: Server,
  label: string,
  user: McpUser | undefined,
): ServerToken | undefined {
  if (!("token" in server) || server.token === undefined) return undefined;
  if (!("url" in server))
    throw invalid("`token` needs a `url`; give a command its secrets in `env`");
  if (typeof server.token !== "function")
    throw invalid("`token` must be a function that returns the token");
  const key = `token ${hash("sha256", JSON.stringify([label, user?.dispatch.user]))}`;
  return new ServerToken({ ask: server.token, lock: async () => user?.lock(key) });
}

/**
 * Lists the server's tools. The server's instructions and the loss of a session are piggybacked on
 * the first tool, where `news` reads them.
 */
async function loadDefinitions(link: Link): Promise<readonly Definition[]> {
  const { server, lasting, user } = link;
  const isBeforeFirstCall = lasting?.isUnusedProcess === true && lasting.recorded === undefined;
  const list = (): Promise<ToolList> =>
    isBeforeFirstCall && user !== undefined
      ? shareFirstList(identifyServer(server, user), user, () => fetchToolList(link))
      : fetchToolList(link);
  const toolList = await (user === undefined
    ? list()
    : listOrUseLast(identifyServer(server, user), user, list));
  const { tools, sessionId } = toolList;
  const [first, ...others] = tools;
  if (first === undefined) return [];
  const instructions =
    toolList.instructions && cutWithMark(toolList.instructions.trim(), INSTRUCTIONS_LENGTH_MAX);
  const isLost =
    user?.reportsLostSession === true &&
    sessionId !== undefined &&
    lasting?.detectLoss(lasting.recorded, sessionId) === true;
  const sessionInfo: SessionInfo = {
    ...(instructions && { instructions }),
    ...(isLost && { isLost }),
  };
  // A server can't write this field itself.
  if (Object.keys(sessionInfo).length === 0 && first._meta?.[SESSION_INFO_KEY] === undefined)
    return tools;
  return [{ ...first, _meta: { ...first._meta, [SESSION_INFO_KEY]: sessionInfo } }, ...others];
}

function buildLabel(server: Exclude<McpServer, string>): string {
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

function parseServer(text: string): Exclude<McpServer, string> {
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
async function fetchToolList({ connection, label, token }: Link): Promise<ToolList> {
  const tools = new Map<string, Definition>();
  let cursor: string | undefined;
  for (let page = 0; page < PAGES_MAX; page++) {
    const params = cursor === undefined ? {} : { params: { cursor } };
    const list = async (session: Session) =>
      [
        session,
        await session.client.request({ method: "tools/list", ...params }, pageSchema, {
          timeout: NO_TIMEOUT_MS,
        }),
      ] as const;
    const [session, { tools: pageTools, nextCursor }] = await connection.request(list, { token });
    const isRepeated = pageTools.length > 0 && pageTools.every(({ name }) => tools.has(name));
    for (const definition of pageTools) tools.set(definition.name, definition as Definition);
    if (isRepeated || !nextCursor || nextCursor === cursor)
      return {
        tools: [...tools.values()],
        instructions: session.instructions,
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
function createTool(definition: Definition, link: Link): Tool {
  // A model reads the descriptions of the tool and of its arguments.
  const { description, inputSchema, annotations } = escapeNoteTagsInJson(definition);
  return {
    description: description ?? "",
    inputSchema: jsonSchema({
      ...inputSchema,
      type: "object",
      properties: inputSchema.properties ?? {},
    } as Parameters<typeof jsonSchema>[0]),
    onDoubt: isSafeToRepeat(definition) ? "sameKey" : "ask",
    ...(annotations?.readOnlyHint === true ? { readOnly: true } : {}),
    ...(link.server.deferLoading === true && { deferLoading: true }),
    execute: markServerCall((input: never, options: ToolCallOptions) =>
      callTool(definition, input, options, link),
    ),
    toModelOutput: ({ output }: { readonly output: McpToolResult }) => outputOf(output),
  };
}

const isSafeToRepeat = ({ annotations }: Definition): boolean =>
  annotations?.readOnlyHint === true || annotations?.idempotentHint === true;

async function callTool(
  definition: Definition,
  input: Record<string, unknown>,
  options: ToolCallOptions,
  { connection, label, lasting, user, token, tried, server }: Link,
): Promise<McpToolResult> {
  assertNotRounded(input);
  const key = `${options.key} ${options.toolCallId} ${definition.name}`;
  // The call was left running while a person answered the server's question, but this connection
  // does not have it. ECONNRESET tells the journal that its outcome is unknown.
  if (resumesCall() && !isSafeToRepeat(definition) && connection.calls?.has(key) !== true) {
    const message = `MCP server ${label}: the answer was lost while a person was asked`;
    throw Object.assign(new Error(message), { code: "ECONNRESET" });
  }
  // Taken now, so that all calls of one round fail if the session is lost.
  const expectedSession = lasting?.recorded;
  // An idempotent call is repeated although it may have changed something.
  const { idempotentHint = false, readOnlyHint = false } = definition.annotations ?? {};
  const isRepeat = repeatsCall() || tried.has(key);
  const hasBegun = followsServerQuestion() || (isRepeat && idempotentHint && !readOnlyHint);
  const call = async (session: Session): Promise<McpToolResult> => {
    const { client, id, calls } = session;
    if (lasting?.detectLoss(expectedSession, id) === true) throw new SessionLost({ hasBegun });
    if ("url" in server && !isSafeToRepeat(definition) && !calls.has(key))
      await sendProbe(session, options.abortSignal);
    lasting?.recordToolCall(id);
    tried.add(key);
    return calls.run({
      key,
      step: user === undefined ? "" : identifyStep(user),
      signal: options.abortSignal,
      begin: (signal) => sendCall(client, definition, input, signal),
      hasTaskEnded: async () => user?.hasTaskEnded() ?? false,
      hasAnswer: hasAnswerForServer,
      ask: async (question) => user?.ask(question) ?? { action: "cancel" },
    });
  };
  const result = markFiles(
    await connection
      .request(call, { token, sleep: user?.sleep ?? sleepOnTimer })
      .catch(async (error) => {
        if (isSafeToRepeat(definition))
          await connection.probeAfter(error, token, options.abortSignal);
        throw error;
      }),
  );
  if (result.isError === true)
    throw new Error(textOf(result) || `the tool "${definition.name}" failed`);
  return result;
}

async function sendCall(
  client: Client,
  { name, inputSchema }: Definition,
  input: Record<string, unknown>,
  signal: AbortSignal,
): Promise<McpToolResult> {
  const params = { name, arguments: input };
  const options = { signal, timeout: NO_TIMEOUT_MS };
  if (client.getProtocolEra() !== "modern")
    return (await client.request(
      { method: "tools/call", params },
      resultSchema,
      options,
    )) as McpToolResult;
  // This also sends the arguments that the server wants as headers. It gets no `outputSchema`,
  // because a call whose result does not fit has still been made.
  const result = await client.callTool(params, {
    ...options,
    toolDefinition: { name, inputSchema },
  });
  return { isError: false, ...result } as McpToolResult;
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.mcp: ${message}`);
