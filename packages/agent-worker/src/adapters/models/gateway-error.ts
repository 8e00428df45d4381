/**
 * The AI SDK's gateway wraps each failed request in an error class of its own. This restores the
 * `APICallError` that other providers throw, so that the status and `Retry-After` are not lost.
 */
import { APICallError } from "ai";

/** `GatewayError.isInstance` looks for this marker, but the package `ai` does not export that class. */
const GATEWAY_MARKER = Symbol.for("vercel.ai.gateway.error");

interface GatewayError extends Error {
  readonly statusCode: number;
}

const isGatewayError = (error: unknown): error is GatewayError =>
  error instanceof Error && GATEWAY_MARKER in error;

/** Any other error is returned as it is. */
export function unwrapGatewayError(error: unknown): unknown {
  if (!isGatewayError(error)) return error;

  const { message, statusCode, cause } = error;
  if (APICallError.isInstance(cause)) {
    return new APICallError({ ...cause, message, cause: cause.cause });
  }
  // If no request was sent, the gateway reports a missing key as 401, and anything else as a 500.
  if (statusCode >= 500) return error;
  return new APICallError({ message, url: "", requestBodyValues: undefined, statusCode });
}
