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

const NEWEST_VERSION = "2026-07-28";
const HEADER_MISMATCH_CODE = -32_020;
const FORWARDED_HEADERS = [
  "accept",
  "content-type",
  "mcp-protocol-version",
  "mcp-method",
  "mcp-name",
];

const commonParamsSchema = z.looseObject({
  name: z.string().optional(),
  _meta: z.looseObject({ [VERSION]: z.string().optional() }).default({}),
});

export function sdkRequest(
  incomingHeaders: IncomingHttpHeaders,
  body: unknown,
  rpc: RpcRequest,
  isStrict: boolean,
): SdkRequest {
  const headers = Object.fromEntries(
    FORWARDED_HEADERS.flatMap((name) =>
      incomingHeaders[name] === undefined ? [] : [[name, String(incomingHeaders[name])]],
    ),
  );
  const { _meta: meta, ...params } = readParams(commonParamsSchema, rpc.params);
  const mcpHeaders = {
    "mcp-protocol-version": meta[VERSION],
    "mcp-method": rpc.method,
    "mcp-name": params.name,
  };
  // A proxy may allow a request by these headers, so the body must say the same. The SDK checks
  // that only in the newest version.
  for (const [name, value] of Object.entries(mcpHeaders))
    if (value !== undefined && decodeHeader(headers[name] ?? value) !== value)
      throw new RpcError(HEADER_MISMATCH_CODE, `The header ${name} differs from the body.`, 400);
  return isStrict
    ? { headers, body }
    : fillMissingFields(rpc, params, meta, meta[VERSION] ?? headers["mcp-protocol-version"]);
}

function decodeHeader(header: string): string {
  const [, base64] = /^=\?base64\?(.*)\?=$/.exec(header) ?? [];
  return base64 === undefined ? header : Buffer.from(base64, "base64").toString();
}

function fillMissingFields(
  { id, method }: RpcRequest,
  params: Readonly<Record<string, unknown>>,
  meta: Readonly<Record<string, unknown>>,
  requestedVersion?: string,
): SdkRequest {
  const {
    [VERSION]: _version,
    [CAPABILITIES]: capabilities = {},
    [CLIENT]: _client,
    ...otherMeta
  } = meta;
  const isOlder =
    requestedVersion === undefined || SUPPORTED_PROTOCOL_VERSIONS.includes(requestedVersion);
  const headers = {
    accept: "application/json, text/event-stream",
    "content-type": "application/json",
  };
  const request = (extraParams: object, extraHeaders: object = {}): SdkRequest => ({
    headers: { ...headers, ...extraHeaders },
    body: { jsonrpc: "2.0", id, method, params: { ...params, ...extraParams } },
  });
  // Only the older versions have these two methods, and only the newest has `server/discover`.
  if (method === "initialize")
    return request({
      protocolVersion: params["protocolVersion"] ?? "",
      capabilities: {},
      clientInfo: { name: "", version: "" },
    });
  if (
    method !== "server/discover" &&
    (isOlder || (method === "ping" && requestedVersion === NEWEST_VERSION))
  )
    return request({ _meta: otherMeta });
  const version = isOlder ? NEWEST_VERSION : requestedVersion;
  const name =
    typeof params["name"] === "string"
      ? { "mcp-name": `=?base64?${Buffer.from(params["name"]).toString("base64")}?=` }
      : {};
  return request(
    { _meta: { ...otherMeta, [VERSION]: version, [CAPABILITIES]: capabilities } },
    {
      "mcp-protocol-version": encodeURI(version.toWellFormed()),
      "mcp-method": encodeURI(method.toWellFormed()),
      ...name,
    },
  );
}
