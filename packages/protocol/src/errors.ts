/** The error class for all codes of error-table.ts. */
import { ERRORS } from "./error-table.ts";

export { ERRORS } from "./error-table.ts";

export type ErrorCode = keyof typeof ERRORS;

/** The form of an error in HTTP answers, logs and the command line. */
export interface ErrorBody {
  /** It stays the same in later releases, so programs can match it. */
  readonly code: ErrorCode;
  /** A text for people. Its wording can change. */
  readonly message: string;
  /** Whether the same request can succeed later. Repeat it with the same idempotency key. */
  readonly retryable: boolean;
  /** Only some codes have them, such as `bytesMax` with TRIAD_BODY_TOO_LARGE. */
  readonly details?: unknown;
}

/** An error with a stable code, a one-line message, and whether the request may be repeated. */
export class TriadError extends Error {
  /** Stays the same in later releases, unlike the message. */
  readonly code: ErrorCode;
  /** Further data, which depend on the code. */
  readonly details: unknown;

  constructor(code: ErrorCode, message?: string, details?: unknown, options?: { cause?: unknown }) {
    super(message ?? ERRORS[code].meaning, options);
    this.name = "TriadError";
    this.code = code;
    this.details = details;
  }

  /** The HTTP status for this code. */
  get status(): number {
    return ERRORS[this.code].status || 500;
  }

  /** Whether the same request may succeed later. */
  get retryable(): boolean {
    return ERRORS[this.code].retryable;
  }

  /**
   * Returns the error as plain data, as the HTTP API sends it.
   * @example
   * const error = new TriadError("TRIAD_BAD_REQUEST", "The order is missing.");
   * return Response.json({ error: error.toBody() }, { status: error.status });
   */
  toBody(): ErrorBody {
    const body = { code: this.code, message: this.message, retryable: this.retryable };
    return this.details === undefined ? body : { ...body, details: this.details };
  }
}

export function isErrorCode(code: unknown): code is ErrorCode {
  return typeof code === "string" && Object.hasOwn(ERRORS, code);
}

/**
 * Converts an error body (from HTTP or a log entry) back to an error. An unknown code becomes
 * TRIAD_INTERNAL, with the original code in `details`.
 */
export function errorFromBody(body: {
  code: string;
  message: string;
  details?: unknown;
}): TriadError {
  if (isErrorCode(body.code)) return new TriadError(body.code, body.message, body.details);
  return new TriadError("TRIAD_INTERNAL", body.message, { code: body.code, details: body.details });
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
