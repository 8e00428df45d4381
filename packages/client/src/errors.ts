/**
 * Converts HTTP answers to typed errors, and decides which requests may be repeated. Also defines
 * the error of a task that did not complete.
 */
import { errorFromBody, isErrorCode, TriadError } from "@triad/protocol/words";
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

/** The error of a refused request, and whether the request may be repeated. */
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

function errorPart(
  body: unknown,
): { code: string; message: string; retryable?: unknown; details?: unknown } | undefined {
  if (typeof body !== "object" || body === null || !("error" in body)) return undefined;
  const { error } = body;
  if (typeof error !== "object" || error === null || !("code" in error) || !("message" in error))
    return undefined;
  const { code, message } = error;
  if (typeof code !== "string" || typeof message !== "string") return undefined;
  return {
    code,
    message,
    ...("retryable" in error ? { retryable: error.retryable } : {}),
    ...("details" in error ? { details: error.details } : {}),
  };
}

/**
 * Converts an answer with an error status. If it has no Triad error body, something else answered,
 * such as a proxy. Then 429 and 5xx may be repeated, because the proxy may stand in for a
 * coordinator that is down. Other statuses are final.
 */
export function refusalOf(status: number, headers: Headers, text: string, url: string): Refusal {
  // The routes of chat pages send a plain text.
  const code = headers.get("triad-error-code");
  const isPassing = status === 503 || code === "TRIAD_OVERLOADED";
  const plain = code === null ? undefined : { code, message: text, retryable: isPassing };
  const body = errorPart(parsed(text)) ?? plain;
  const byStatus = status === 429 || (status >= 500 && status !== 501);
  if (body === undefined) {
    const message = `${url} answered ${status} without a Triad error; is a coordinator at that address?`;
    return {
      error: new TriadError("TRIAD_CLUSTER_UNREACHABLE", message, { status }),
      retryable: byStatus,
      ...retryAfterOf(headers),
    };
  }
  const retryable =
    typeof body.retryable === "boolean"
      ? body.retryable
      : isErrorCode(body.code)
        ? errorFromBody(body).retryable
        : byStatus;
  return { error: errorFromBody(body), retryable, ...retryAfterOf(headers) };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // not JSON: the caller reports it
  }
}
