/** The errors of A2A. */
import { RPC, RpcError } from "../session/json-rpc.ts";

export const A2A = {
  noTask: -32_001,
  hasEnded: -32_002,
  noPush: -32_003,
  unsupported: -32_004,
  content: -32_005,
  version: -32_009,
} as const;

export const noPush = (): RpcError =>
  new RpcError(A2A.noPush, "Push notifications are not supported. The cluster can send webhooks.");

const REASONS: Readonly<Record<number, string>> = {
  [A2A.noTask]: "TASK_NOT_FOUND",
  [A2A.hasEnded]: "TASK_NOT_CANCELABLE",
  [A2A.noPush]: "PUSH_NOTIFICATION_NOT_SUPPORTED",
  [A2A.unsupported]: "UNSUPPORTED_OPERATION",
  [A2A.content]: "CONTENT_TYPE_NOT_SUPPORTED",
  [A2A.version]: "VERSION_NOT_SUPPORTED",
  [RPC.request]: "INVALID_REQUEST",
  [RPC.method]: "METHOD_NOT_FOUND",
  [RPC.params]: "INVALID_PARAMS",
  [RPC.internal]: "INTERNAL_ERROR",
};

/**
 * The `data` of a JSON-RPC error. Undefined if A2A has no name for the error, as for a wrong key.
 */
export function errorInfo(code: number): readonly object[] | undefined {
  const reason = REASONS[code];
  return reason === undefined
    ? undefined
    : [{ "@type": "type.googleapis.com/google.rpc.ErrorInfo", reason, domain: "a2a-protocol.org" }];
}
