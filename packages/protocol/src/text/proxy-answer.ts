/** Tells Triad's own HTTP errors from those of a proxy, and explains the latter. */

export interface ErrorPart {
  readonly code: string;
  readonly message: string;
  readonly retryable?: unknown;
  readonly details?: unknown;
}

/**
 * Returns the error in the body of a response, or undefined if Triad did not write that body. Some
 * gateways send JSON with the same fields, but their codes lack Triad's prefix.
 */
export function readErrorPart(text: string): ErrorPart | undefined {
  let error: Partial<Record<keyof ErrorPart, unknown>>;
  try {
    error = Object(Object(JSON.parse(text)).error);
  } catch {
    return undefined; // Not JSON, so not from Triad.
  }
  const { code, message } = error;
  const isOwn = typeof code === "string" && code.startsWith("TRIAD_");
  return isOwn && typeof message === "string" ? { ...error, code, message } : undefined;
}

/** The message for an error status that did not come from Triad. */
export function describeProxyAnswer(status: number, url?: string): string {
  const sender = `A proxy or another server${url === undefined ? "" : ` at ${url}`}`;
  return status >= 400 && status < 500
    ? `${sender} rejected the request with status ${status}. This response is not from Triad. Check the address, the proxy's access rules, and its size limits for headers, URLs and bodies.`
    : `${sender} responded with status ${status}. This response is not from Triad. Check that the proxy can reach a running coordinator.`;
}
