/**
 * Converts HTTP answers to typed errors, and decides which requests may be repeated. Also defines
 * the error of a task that did not complete.
 */
import {
  describeProxyAnswer,
  errorFromBody,
  isErrorCode,
  readErrorPart,
  TriadError,
} from "@triad/protocol/words";
import type { TaskView } from "./types.ts";

/** Thrown if a task ended without completing. `task` holds all its committed steps. */
export class TaskFailedError extends TriadError {
  /** The task as it ended. Its `status` is `failed`, `cancelled` or `expired`. */
  readonly task: TaskView;

  constructor(task: TaskView) {
    const error = errorFromBody(task.error ?? endedWithoutError(task));
    super(error.code, error.message, error.details);
    this.name = "TaskFailedError";
    this.task = task;
  }
}

function endedWithoutError(task: TaskView): { code: string; message: string } {
  switch (task.status) {
    case "cancelled":
      return { code: "TRIAD_CANCELLED", message: `Task ${task.task} was cancelled.` };
    case "expired":
      return {
        code: "TRIAD_DEADLINE",
        message: `The deadline of task ${task.task} passed before it ended.`,
      };
    default:
      return { code: "TRIAD_STEP_FAILED", message: `Task ${task.task} ended as ${task.status}.` };
  }
}

/** The error of a rejected request, and whether the request may be retried. */
export interface Refusal {
  readonly error: TriadError;
  readonly retryable: boolean;
  /** The wait that the coordinator asked for, with status 429. */
  readonly retryAfterMs?: number;
}

export function retryAfterOf(headers: Headers): { retryAfterMs?: number } {
  const seconds = Number(headers.get("retry-after") ?? Number.NaN);
  return Number.isFinite(seconds) && seconds >= 0 ? { retryAfterMs: seconds * 1_000 } : {};
}

/**
 * Converts a response with an error status. If it has no Triad error body, something else has
 * responded, such as a proxy. Then 429 and 5xx may be retried, because the proxy may be responding
 * for a coordinator that is down. Other statuses are final.
 */
export function refusalOf(status: number, headers: Headers, text: string, url: string): Refusal {
  // The chat routes send a plain text, with the error's code in a header.
  const code = headers.get("triad-error-code");
  const isTransient = status === 503 || code === "TRIAD_OVERLOADED";
  const plainTextError =
    code === null ? undefined : { code, message: text, retryable: isTransient };
  const body = readErrorPart(text) ?? plainTextError;
  const isRetryableStatus = status === 429 || (status >= 500 && status !== 501);
  if (body === undefined) {
    const message = describeProxyAnswer(status, url);
    return {
      error: new TriadError("TRIAD_CLUSTER_UNREACHABLE", message, { status }),
      retryable: isRetryableStatus,
      ...retryAfterOf(headers),
    };
  }
  const retryable =
    typeof body.retryable === "boolean"
      ? body.retryable
      : isErrorCode(body.code)
        ? errorFromBody(body).retryable
        : isRetryableStatus;
  return { error: errorFromBody(body), retryable, ...retryAfterOf(headers) };
}
