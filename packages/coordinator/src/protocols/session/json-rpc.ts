/** JSON-RPC 2.0 over HTTP, which MCP and A2A both use. */
import type { ErrorCode } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import { z } from "zod";
import { validateBounded } from "../../api/http/body-bounds.ts";
import { toHttpResponse, toPublicError } from "../../api/http/error-answers.ts";
import { quoted } from "../../api/http/problems.ts";
import type { ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";

export const RPC = {
  parse: -32_700,
  request: -32_600,
  method: -32_601,
  params: -32_602,
  internal: -32_603,
  refused: -32_000,
} as const;

export class RpcError extends Error {
  readonly code: number;
  /** The status of the HTTP response. */
  readonly status: number;
  readonly data: unknown;

  constructor(code: number, message: string, status: number = 200, data?: unknown) {
    super(message);
    this.code = code;
    this.status = status;
    this.data = data;
  }
}

export interface RpcRequest {
  /** Absent in a notification. */
  readonly id?: string | number | undefined;
  readonly method: string;
  readonly params?: unknown;
}

const withId = z.object({ id: z.union([z.string(), z.number()]).optional() });
const rpcRequest = withId.extend({
  jsonrpc: z.literal("2.0"),
  method: z.string(),
  params: z.unknown().optional(),
});

export function readRpc(body: unknown): RpcRequest {
  const { data, error } = rpcRequest.safeParse(body);
  if (error !== undefined)
    throw new RpcError(
      RPC.request,
      `The body must be one request of JSON-RPC 2.0. ${findProblem(error, "body")}`,
      400,
    );
  return data;
}

export function readParams<T>(schema: z.ZodType<T>, params: unknown): T {
  const parsed = validateBounded(schema, params ?? {});
  if (!parsed.success) throw new RpcError(RPC.params, findProblem(parsed.error, "params"));
  return parsed.data;
}

const findProblem = ({ issues: [issue] }: z.ZodError, rootName: string): string =>
  `${issue?.path.join(".") || rootName}: ${issue?.message}.`;

export const createResult = ({ id }: RpcRequest, result: object): object => ({
  jsonrpc: "2.0",
  id: id ?? null,
  result,
});

export const noMethod = (method: string, status?: number): RpcError =>
  new RpcError(RPC.method, `There is no method ${quoted(method)}.`, status);

/**
 * These HTTP statuses mean that the request itself is wrong. Such an error is sent with the status
 * 200, because clients read a JSON-RPC error only from such a response.
 */
const WRONG_PARAMS: ReadonlySet<number> = new Set([400, 404, 409, 422]);

interface ProtocolErrorOptions {
  /** The protocol's numbers for Triad's codes. */
  readonly codes?: Readonly<Partial<Record<ErrorCode, number>>>;
  /** The `data` of an error with this number. */
  readonly dataOf?: (code: number) => unknown;
  /** The header WWW-Authenticate. */
  readonly challenge?: (request: FastifyRequest) => string;
}

/**
 * Creates the error handler of a JSON-RPC adapter. Errors about API keys, limits and the cluster
 * keep their HTTP status.
 */
export function rpcErrors({
  codes: protocolCodes = {},
  dataOf,
  challenge,
}: ProtocolErrorOptions): ProtocolAdapter["sendError"] {
  return (error, request, reply) => {
    const send = ({ status, code, message, data = dataOf?.(code) }: RpcError): void => {
      const body = {
        jsonrpc: "2.0",
        id: withId.safeParse(request.body).data?.id ?? null,
        error: { code, message, data },
      };
      void reply.code(status).type("application/json").send(JSON.stringify(body));
    };
    if (error instanceof RpcError) return send(error);
    const publicError = toPublicError(error, request);
    const { status, headers } = toHttpResponse(publicError);
    const message = `${publicError.code}: ${publicError.message}`;
    void reply.headers(headers);
    if (status === 401 && challenge !== undefined)
      void reply.header("www-authenticate", challenge(request));
    if (publicError.code === "TRIAD_MALFORMED_JSON")
      return send(new RpcError(RPC.parse, message, status));
    if (request.body !== undefined && WRONG_PARAMS.has(status))
      return send(new RpcError(protocolCodes[publicError.code] ?? RPC.params, message));
    return send(new RpcError(status >= 500 ? RPC.internal : RPC.refused, message, status));
  };
}
