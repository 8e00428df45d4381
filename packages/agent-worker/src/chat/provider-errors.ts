/**
 * Records and restores the error of a model's provider. In a replay, the AI SDK must retry or fall
 * back just as it did in the first start. So the record keeps the fields that the SDK decides by,
 * and leaves out the request, which is large.
 */
import { TriadError } from "@triad/protocol";
import { classifyError } from "../effects/errors/unknown-outcome.ts";

const RESPONSE_LENGTH_KEPT = 800;
/** The first run has already waited through the backoff, so a replay retries at once. */
export const NO_BACKOFF: Readonly<Record<string, string>> = { "retry-after-ms": "0" };
const TEMPORARY = /^(?:408|429|5\d\d|server_error|api_error|rate_limit_\w+)$|overloaded/i;

/** An error within a stream is often the provider's plain JSON, without `isRetryable`. */
export function isTemporary(thrown: unknown): boolean {
  const outer = Object(thrown);
  if (typeof outer.isRetryable === "boolean") {
    return outer.isRetryable;
  }
  // Version 6 of the package `ai` passes on the raw error of a broken connection. A DOMException
  // comes from the caller's own abort or timeout.
  if (thrown instanceof Error) {
    return !(thrown instanceof DOMException) && classifyError(thrown) !== undefined;
  }
  const { type, code, statusCode } = Object(outer.error ?? outer);
  return [thrown, type, code, statusCode].some(
    (one) => typeof one !== "object" && TEMPORARY.test(String(one)),
  );
}

export function shrinkError(thrown: unknown): Error {
  if (thrown instanceof TriadError) {
    return thrown;
  }
  const error = Object(thrown);
  const { name = "Error", message = String(thrown), statusCode, isRetryable, responseBody } = error;
  // `APICallError.isInstance` and its like look for these symbols.
  const markers = Object.getOwnPropertySymbols(error).flatMap((one) => Symbol.keyFor(one) ?? []);
  return Object.assign(new Error(message), {
    name,
    markers,
    statusCode,
    isRetryable,
    responseBody: responseBody && String(responseBody).slice(0, RESPONSE_LENGTH_KEPT),
  });
}

export function restoreError(recorded: unknown): unknown {
  const error = Object(recorded);
  if (!Array.isArray(error.markers)) {
    return recorded;
  }
  for (const marker of error.markers) {
    error[Symbol.for(marker)] = true;
  }
  return Object.assign(error, { responseHeaders: NO_BACKOFF });
}
