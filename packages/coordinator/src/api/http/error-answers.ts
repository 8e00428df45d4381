/**
 * Converts anything thrown to the API's one error format:
 * `{error: {code, message, retryable, details?}}` with the status from the table of errors. Only
 * this file sends errors to clients.
 *
 * - A stack never leaves the process. Unexpected errors are logged in full and answered as
 *   TRIAD_INTERNAL.
 * - Every 429 and every 5xx except 501 has `retryable: true`. A code without an HTTP status (one
 *   that ends tasks, not requests) is therefore answered as TRIAD_INTERNAL too, with the code in
 *   `details`.
 */
import { ERRORS, nameIn, TriadError } from "@triad/protocol";
import type { FastifyError, FastifyReply, FastifyRequest } from "fastify";
import { BODY_ENCODINGS, bodyTooLarge } from "./body-bytes.ts";
import { LINGER_BYTES_MAX, LINGER_MS, RETRY_AFTER_SECONDS } from "./http-limits.ts";

interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Converts fastify's own errors by their codes. */
function fromFastify(error: FastifyError, bytesMax: number): TriadError | undefined {
  switch (error.code) {
    case "FST_ERR_CTP_BODY_TOO_LARGE":
      return bodyTooLarge(bytesMax);
    case "FST_ERR_CTP_INVALID_MEDIA_TYPE":
      return new TriadError("TRIAD_UNSUPPORTED_MEDIA_TYPE");
    case "FST_ERR_CTP_INVALID_JSON_BODY":
    case "FST_ERR_CTP_EMPTY_JSON_BODY":
      return new TriadError(
        "TRIAD_MALFORMED_JSON",
        "The body is not JSON, or has a forbidden key (`__proto__` or `constructor.prototype`).",
      );
    case "FST_ERR_BAD_URL":
      return new TriadError(
        "TRIAD_BAD_REQUEST",
        "The path is not a valid URL: its percent-encoding or UTF-8 is invalid.",
      );
    default:
      if (error.statusCode === undefined || error.statusCode < 400 || error.statusCode >= 500)
        return undefined;
      return new TriadError("TRIAD_BAD_REQUEST", "The request is not valid HTTP for this route.", {
        reason: error.code,
      });
  }
}

/** The error to show to the client, or undefined if it is an internal one. */
function toExpectedError(error: unknown, request: FastifyRequest): TriadError | undefined {
  if (error instanceof TriadError) return ERRORS[error.code].status > 0 ? error : undefined;
  return error instanceof Error
    ? fromFastify(error as FastifyError, request.routeOptions.bodyLimit)
    : undefined;
}

function toInternalError(error: unknown): TriadError {
  return error instanceof TriadError
    ? new TriadError("TRIAD_INTERNAL", error.message, { code: error.code })
    : new TriadError(
        "TRIAD_INTERNAL",
        "Internal error. See the coordinator's log. The request may be repeated.",
      );
}

/**
 * Messages end up in terminals and logs, so they must stay on one line even if they quote user
 * input.
 */
function oneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\u2028\u2029]+/gu, " ");
}

/**
 * The value of Retry-After. The error for a tenant's or a user's limit says when that limit resets.
 */
function secondsToWait({ code, details }: TriadError): number {
  const { retryAt = 0 } = (
    code === "TRIAD_SPACE_LIMIT" || code === "TRIAD_USER_LIMIT" ? (details ?? {}) : {}
  ) as {
    readonly retryAt?: number;
  };
  return Math.max(RETRY_AFTER_SECONDS, Math.ceil((retryAt - Date.now()) / 1_000));
}

export function toHttpResponse(error: TriadError): HttpResponse {
  const headers: Record<string, string> = { "content-type": "application/json; charset=utf-8" };
  if (error.status === 429 || error.status === 503)
    headers["retry-after"] = String(secondsToWait(error));
  if (error.status === 415) headers["accept-encoding"] = BODY_ENCODINGS;
  if (error.status === 401) headers["www-authenticate"] = "Bearer";
  return {
    status: error.status,
    headers,
    body: JSON.stringify({ error: { ...error.toBody(), message: oneLine(error.message) } }),
  };
}

/** What the client is told. Anything unexpected is logged. */
export function toPublicError(error: unknown, request: FastifyRequest): TriadError {
  const expectedError = toExpectedError(error, request);
  if (expectedError === undefined)
    request.log.error(
      { err: error, method: request.method, url: request.url },
      "request failed unexpectedly",
    );
  return expectedError ?? toInternalError(error);
}

/** Fastify's error handler. */
export function sendError(error: unknown, request: FastifyRequest, reply: FastifyReply): void {
  const publicError = withoutOtherSpace(toPublicError(error, request), request);
  const response = toHttpResponse(publicError);
  if (publicError.code === "TRIAD_BODY_TOO_LARGE" && !request.raw.readableEnded)
    refuseUpload(request, reply, response);
  else void reply.code(response.status).headers(response.headers).send(response.body);
}

/**
 * Removes the id from a "not found" message if it looks like another tenant's. For a key of the
 * tenant acme, `chat@globex` becomes `chat@globex@acme`, and quoting that would suggest that the
 * other tenant had been searched.
 */
function withoutOtherSpace(error: TriadError, { params }: FastifyRequest): TriadError {
  const id =
    typeof params === "object" && params !== null && "id" in params ? String(params.id) : "";
  return error.code.endsWith("_NOT_FOUND") && nameIn(id).includes("@")
    ? new TriadError(error.code)
    : error;
}

/**
 * Answers while the client is still uploading. Closing immediately would reset the connection, and
 * the client might see the reset before the answer. So the rest of the upload is read and dropped,
 * up to a limit of time and bytes, and then the connection is closed.
 */
function refuseUpload(request: FastifyRequest, reply: FastifyReply, response: HttpResponse): void {
  reply.hijack();
  const length = Buffer.byteLength(response.body);
  reply.raw.writeHead(response.status, {
    ...response.headers,
    "content-length": length,
    connection: "close",
  });
  reply.raw.write(response.body);
  const upload = request.raw;
  let dropped = 0;
  const drop = (chunk: Buffer): void => {
    dropped += chunk.length;
    if (dropped > LINGER_BYTES_MAX) upload.pause();
  };
  const close = (): void => {
    clearTimeout(timer);
    upload.off("data", drop).off("end", close).off("close", close);
    reply.raw.end();
  };
  const timer = setTimeout(close, LINGER_MS);
  upload.on("data", drop).once("end", close).once("close", close).resume();
}
