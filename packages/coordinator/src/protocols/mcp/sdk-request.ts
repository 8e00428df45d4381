/**
 * Prepares a request for the official MCP SDK. The SDK rejects a request that lacks a header or a
 * field that the specification requires. Unless the server is strict, the missing parts are filled
 * in here. A request whose headers contradict its body is always rejected.
 */
import type { IncomingHttpHeaders } from "node:http";
import {
  CLIENT_CAPABILITIES_META_KEY as CAPABILITIES,
  CLIENT_INFO_META_KEY as CLIENT,
  SUPPORTED_PROTOCOL_VERSIONS,
  PROTOCOL_VERSION_META_KEY as VERSION,
} from "@modelcontextprotocol/server";
import { z } from "zod";
import { RpcError, type RpcRequest, readParams } from "../session/json-rpc.ts";

export interface SdkRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
}

const NEWEST = "2026-07-28";
const HEADERS_DIFFER = -32_020;
const PASSED = ["accept", "content-type", "mcp-protocol-version", "mcp-method", "mcp-name"];

const common = z.looseObject({
  name: z.string().optional(),
  _meta: z.looseObject({ [VERSION]: z.string().optional() }).default({}),
});

export function sdkRequest(
  given: IncomingHttpHeaders,
  body: unknown,
  rpc: RpcRequest,
  isStrict: boolean,
): SdkRequest {
  const headers = Object.fromEntries(
    PASSED.flatMap((name) => (given[name] === undefined ? [] : [[name, String(given[name])]])),
  );
  const { _meta: meta, ...params } = readParams(common, rpc.params);
  const mcpHeaders = {
    "mcp-protocol-version": meta[VERSION],
    "mcp-method": rpc.method,
    "mcp-name": params.name,
  };
  // A proxy may allow a request by these headers, so the body must say the same. The SDK checks
  // that only in the newest version.
  for (const [name, value] of Object.entries(mcpHeaders))
    if (value !== undefined && decoded(headers[name] ?? value) !== value)
      throw new RpcError(HEADERS_DIFFER, `The header ${name} differs from the body.`, 400);
  return isStrict
    ? { headers, body }
    : completed(rpc, params, meta, meta[VERSION] ?? headers["mcp-protocol-version"]);
}

function decoded(header: string): string {
  const [, base64] = /^=\?base64\?(.*)\?=$/.exec(header) ?? [];
  return base64 === undefined ? header : Buffer.from(base64, "base64").toString();
}

function completed(
  { id, method }: RpcRequest,
  params: Readonly<Record<string, unknown>>,
  meta: Readonly<Record<string, unknown>>,
  named?: string,
): SdkRequest {
  const { [VERSION]: _version, [CAPABILITIES]: can = {}, [CLIENT]: _client, ...others } = meta;
  const isOlder = named === undefined || SUPPORTED_PROTOCOL_VERSIONS.includes(named);
  const headers = {
    accept: "application/json, text/event-stream",
    "content-type": "application/json",
  };
  const request = (more: object, own: object = {}): SdkRequest => ({
    headers: { ...headers, ...own },
    body: { jsonrpc: "2.0", id, method, params: { ...params, ...more } },
  });
  // Only the older versions have these two methods, and only the newest has `server/discover`.
  if (method === "initialize")
    return request({
      protocolVersion: params["protocolVersion"] ?? "",
      capabilities: {},
      clientInfo: { name: "", version: "" },
    });
  if (method !== "server/discover" && (isOlder || (method === "ping" && named === NEWEST)))
    return request({ _meta: others });
  const version = isOlder ? NEWEST : named;
  const name =
    typeof params["name"] === "string"
      ? { "mcp-name": `=?base64?${Buffer.from(params["name"]).toString("base64")}?=` }
      : {};
  return request(
    { _meta: { ...others, [VERSION]: version, [CAPABILITIES]: can } },
    {
      "mcp-protocol-version": encodeURI(version.toWellFormed()),
      "mcp-method": encodeURI(method.toWellFormed()),
      ...name,
    },
  );
}
