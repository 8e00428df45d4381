/** Converts Triad's errors to the error format of OpenAI's API. */
import { type TaskError, TriadError } from "@triad/protocol";
import type { FastifyReply, FastifyRequest } from "fastify";
import { toHttpResponse, toPublicError } from "../../api/http/error-answers.ts";

interface OpenAiError {
  readonly error: {
    readonly message: string;
    readonly type: string;
    readonly param: string | null;
    readonly code: string;
  };
}

const TYPES: Readonly<Record<number, string>> = {
  401: "authentication_error",
  403: "permission_error",
  429: "rate_limit_error",
};
const getErrorType = (status: number): string =>
  TYPES[status] ?? (status >= 500 ? "server_error" : "invalid_request_error");

/** The task has failed. A retry would only repeat its work, so clients are told not to retry. */
export class TaskFailed extends Error {
  readonly body: OpenAiError;

  constructor({ code, message }: TaskError) {
    super(message);
    this.body = { error: { message, type: "task_error", param: null, code } };
  }
}
const TASK_FAILED = 422;

/** The error for a request field that is invalid or not supported. */
export function unfit(param: string, message: string): TriadError {
  return new TriadError("TRIAD_BAD_REQUEST", `${param}: ${message}`, [{ path: param, message }]);
}

export function toErrorBody(error: TriadError): OpenAiError {
  const { code, message, status, details } = error;
  const param = Array.isArray(details)
    ? String((details[0] as { readonly path?: unknown } | undefined)?.path ?? "")
    : "";
  return { error: { message, type: getErrorType(status), param: param || null, code } };
}

export function sendOpenAiError(
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
): void {
  if (error instanceof TaskFailed) {
    void reply.code(TASK_FAILED).header("x-should-retry", "false").send(error.body);
    return;
  }
  const publicError = toPublicError(error, request);
  const { status, headers } = toHttpResponse(publicError);
  void reply
    .code(status)
    .headers({ ...headers, "x-should-retry": String(publicError.retryable) })
    .send(JSON.stringify(toErrorBody(publicError)));
}
