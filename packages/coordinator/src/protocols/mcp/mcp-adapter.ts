/**
 * The team as an MCP server. It keeps nothing between requests, so every coordinator can take every request. Clients of 2026-07-28 name their version and what they can do in
 * each request. Older ones begin with `initialize`.
 */
import type { IncomingHttpHeaders } from "node:http";
import { z } from "zod";
import type { AdapterCall, ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { noMethod, RpcError, readParams, readRpc, resultOf, rpcErrors } from "../session/json-rpc.ts";
import { dataLine, sendEvents } from "../session/send-events.ts";
import { Session } from "../session/session.ts";
import { beginCall, type ToolRun } from "./tool-calls.ts";
import { listTools } from "./tools.ts";

const NEWEST = "2026-07-28";
const OLDER: readonly string[] = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];
const HEADERS_DIFFER = -32_020;
const VERSION_UNKNOWN = -32_022;
const VERSION = "io.modelcontextprotocol/protocolVersion";
const CAPABILITIES = "io.modelcontextprotocol/clientCapabilities";

const SERVER = { name: "triad", version: "1.0.0" };
const OFFER = { capabilities: { tools: {} } };
/** The list depends on the key and changes with a deployment. */
const NOT_CACHED = { ttlMs: 0, cacheScope: "private" };

const common = z.object({
  protocolVersion: z.string().optional(),
  name: z.string().optional(),
  _meta: z
    .object({
      progressToken: z.union([z.string(), z.number()]).optional(),
      [VERSION]: z.string().optional(),
      [CAPABILITIES]: z.object({ elicitation: z.looseObject({}).optional() }).optional(),
    })
    .default({}),
});

export function mcpAdapter(ports: AdapterPorts): ProtocolAdapter {
  return { operations: { callMcp: (call) => serve(call, new Session(ports, call.request.caller)) }, sendError: rpcErrors() };
}

async function serve(call: AdapterCall, session: Session): Promise<unknown> {
  const { body, headers } = call.request;
  const rpc = readRpc(body);
  if (rpc.id === undefined) return call.reply.code(202).send();
  const { protocolVersion = "", name, _meta: meta } = readParams(common, rpc.params);
  checkHeaders(headers, { "mcp-protocol-version": meta[VERSION], "mcp-method": rpc.method, "mcp-name": name });
  const isNewest = rpc.method !== "initialize" && checked(meta[VERSION] ?? headers["mcp-protocol-version"]) === NEWEST;
  const answer = (result: object): object =>
    resultOf(rpc, isNewest ? { resultType: "complete", ...result, _meta: { "io.modelcontextprotocol/serverInfo": SERVER } } : result);
  switch (rpc.method) {
    case "initialize":
      return answer({ protocolVersion: OLDER.includes(protocolVersion) ? protocolVersion : OLDER[0], serverInfo: SERVER, ...OFFER });
    case "server/discover":
      return answer({ supportedVersions: [NEWEST, ...OLDER], ...OFFER, ...NOT_CACHED });
    case "ping":
      return answer({});
    case "tools/list":
      await session.ports.reads.current();
      return answer({ tools: listTools(session), ...NOT_CACHED });
    case "tools/call": {
      const { elicitation: can } = meta[CAPABILITIES] ?? {};
      const hasForms = can !== undefined && ("form" in can || !("url" in can));
      const run = await beginCall(session, rpc.params, {
        hasForms,
        signal: call.signal,
        hasLeft: call.hasLeft,
        key: headers["idempotency-key"]?.toString(),
      });
      return sendEvents(call, lines(run, meta.progressToken, answer));
    }
    default:
      throw noMethod(rpc.method, isNewest ? 404 : 200);
  }
}

function checked(requested: unknown = OLDER[0]): unknown {
  const supported = [NEWEST, ...OLDER];
  if (supported.includes(String(requested))) return requested;
  throw new RpcError(VERSION_UNKNOWN, `This server speaks the versions ${supported.join(", ")}.`, 400, { supported, requested });
}

/** A proxy may allow a request by these headers, so the body must say the same. */
function checkHeaders(headers: IncomingHttpHeaders, inBody: Readonly<Record<string, string | undefined>>): void {
  for (const [header, value] of Object.entries(inBody))
    if (value !== undefined && (headers[header] ?? value) !== value)
      throw new RpcError(HEADERS_DIFFER, `The header ${header} differs from the body.`, 400);
}

async function* lines(run: ToolRun, progressToken: unknown, answer: (result: object) => object): AsyncGenerator<string, void> {
  let progress = 0;
  for await (const message of run) {
    if (typeof message !== "string") yield dataLine(answer(message));
    else if (progressToken !== undefined)
      yield dataLine({ jsonrpc: "2.0", method: "notifications/progress", params: { progressToken, progress: ++progress, message } });
  }
}
