/**
 * Converts what a step threw to the form in the log, and decides whether the error is terminal. An
 * error is terminal if every attempt would hit it again. Any other error uses up one attempt.
 */
import {
  type ErrorCode,
  type FailureCause,
  isErrorCode,
  isJson,
  type Json,
  limits,
  type TaskError,
} from "@triad/protocol";
import { blamesCustomer } from "@triad/protocol/internal";
import { isNonRetryable } from "../../authoring/non-retryable-error.ts";
import { isOwnFrame } from "../../own-files.ts";

export interface StepFailure {
  readonly cause: FailureCause;
  readonly terminal: boolean;
  readonly error: TaskError;
}

/** Short enough for a log line and an HTTP response. */
export const MESSAGE_LENGTH_MAX = 2048;
/** For a stack with its causes. */
const STACK_LENGTH_MAX = 8192;
/** Nested causes: under `fetch failed`, a refused connection is two levels deep. */
const CAUSES_MAX = 5;
/**
 * For an error's details as JSON. Longer details are left out, because the failure itself must
 * always fit the log.
 */
const DETAILS_LENGTH_MAX = 4096;

const TERMINAL: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  "TRIAD_SIGNAL_LATE",
  "TRIAD_FACT_CONFLICT",
  "TRIAD_INPUT_INVALID",
  "TRIAD_BODY_TOO_LARGE",
  "TRIAD_BODY_INVALID",
  "TRIAD_STEP_INVALID",
  "TRIAD_OUTPUT_INVALID",
  "TRIAD_VIEW_BUDGET",
  "TRIAD_MESSAGE_TOO_LARGE",
  "TRIAD_SLOT_MISSING",
  "TRIAD_SLOT_TYPE",
  "TRIAD_TEMPLATE_INVALID",
  "TRIAD_MODEL_UNKNOWN",
  "TRIAD_MODEL_NOT_INSTALLED",
  "TRIAD_BUDGET_EXCEEDED",
  "TRIAD_PRICE_MISSING",
  "TRIAD_REPLAY_MISS",
  "TRIAD_NOT_AVAILABLE",
  "TRIAD_AGENT_UNKNOWN",
  "TRIAD_EFFECT_MISMATCH",
  "TRIAD_EFFECTS_TOO_MANY",
  "TRIAD_EFFECTS_TOO_LARGE",
]);

/** Errors of the step's result, rather than of its code. */
const INVALID: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  "TRIAD_BODY_TOO_LARGE",
  "TRIAD_BODY_INVALID",
  "TRIAD_STEP_INVALID",
  "TRIAD_CHOICE_INVALID",
]);

export function toStepFailure(thrown: unknown): StepFailure {
  try {
    return readFailure(thrown);
  } catch {
    // A getter or a proxy threw when the error was read. The step has failed, but its thread must
    // survive.
    const message = "the step threw something that cannot be read";
    return {
      cause: "threw",
      terminal: false,
      error: { code: "TRIAD_STEP_FAILED", message, details: { message } },
    };
  }
}

function readFailure(thrown: unknown): StepFailure {
  const code = readErrorCode(thrown);
  const message = readErrorMessage(thrown);
  if (code === undefined) {
    const terminal = isNonRetryable(thrown);
    const error = {
      code: "TRIAD_STEP_FAILED",
      message: appendCauses(message, thrown),
      details: {
        message,
        ...(terminal && { isNonRetryable: true }),
        ...(isCausedByCustomer(thrown, CAUSES_MAX) && { isCustomersFault: true }),
      },
    };
    return { cause: "threw", terminal, error };
  }
  const details = readErrorDetails(thrown);
  const terminal =
    TERMINAL.has(code) || (code === "TRIAD_MODEL_FAILED" && saysNotRetryable(details));
  const error: TaskError = details === undefined ? { code, message } : { code, message, details };
  return { cause: INVALID.has(code) ? "invalid" : "threw", terminal, error };
}

/** Searches the causes too, because a step or a framework may have wrapped the model's error. */
function isCausedByCustomer(error: unknown, depth: number): boolean {
  if (!(error instanceof Error) || depth === 0) return false;
  return (
    ("details" in error && blamesCustomer(error)) || isCausedByCustomer(error.cause, depth - 1)
  );
}

/**
 * The stack of an agent's error with its causes, for the worker's log. Undefined if there is no
 * stack, and for Triad's own errors, whose messages say what to do.
 */
export function readStack(thrown: unknown): string | undefined {
  try {
    if (readErrorCode(thrown) !== undefined) return undefined;
    const stacks: string[] = [];
    for (
      let error = thrown;
      error instanceof Error && stacks.length < CAUSES_MAX;
      error = error.cause
    ) {
      stacks.push(keepAuthorFrames(error.stack ?? `${error.name}: ${error.message}`));
    }
    return stacks.length === 0 ? undefined : stacks.join("\ncaused by ").slice(0, STACK_LENGTH_MAX);
  } catch {
    // As in toStepFailure: the error can't be read.
    return undefined;
  }
}

/** The frames above the runner belong to the agent. Those below are the same for every step. */
function keepAuthorFrames(stack: string): string {
  const lines = stack.split("\n");
  const runner = lines.findIndex((line) => line.includes("at StepRunner.") && isOwnFrame(line));
  return (runner === -1 ? lines : lines.slice(0, runner))
    .filter((line) => !isOwnFrame(line) && !line.includes("(node:internal/"))
    .join("\n");
}

/** Recognizes Triad's errors by their code, because a team may use its own copy of this package. */
function readErrorCode(thrown: unknown): ErrorCode | undefined {
  if (typeof thrown !== "object" || thrown === null || !("code" in thrown)) return undefined;
  return isErrorCode(thrown.code) ? thrown.code : undefined;
}

function readErrorMessage(thrown: unknown): string {
  const text = thrown instanceof Error ? String(thrown.message) : describe(thrown);
  return (text === "" ? "the step threw an error without a message" : text).slice(
    0,
    MESSAGE_LENGTH_MAX,
  );
}

/** "fetch failed" says nothing without its cause. */
function appendCauses(message: string, thrown: unknown): string {
  const parts = [message];
  for (
    let error = thrown;
    error instanceof Error && parts.length <= CAUSES_MAX;
    error = error.cause
  ) {
    const causes = error instanceof AggregateError ? error.errors : [error.cause];
    for (const one of causes.slice(0, CAUSES_MAX)) {
      const errorText =
        one instanceof Error || typeof one === "string" ? readErrorMessage(one) : "";
      if (errorText !== "" && !parts.some((part) => part.includes(errorText)))
        parts.push(errorText);
    }
  }
  return parts.join(": ").slice(0, MESSAGE_LENGTH_MAX);
}

function describe(thrown: unknown): string {
  if (
    typeof thrown === "object" &&
    thrown !== null &&
    "message" in thrown &&
    typeof thrown.message === "string"
  )
    return thrown.message;
  if (isJson(thrown)) return typeof thrown === "string" ? thrown : JSON.stringify(thrown);
  return `the step threw ${typeof thrown === "object" ? "an object" : `a value of type ${typeof thrown}`}`;
}

function readErrorDetails(thrown: unknown): Json | undefined {
  if (typeof thrown !== "object" || thrown === null || !("details" in thrown)) return undefined;
  const { details } = thrown;
  if (!isJson(details)) return undefined;
  const text = JSON.stringify(details);
  return text.length > DETAILS_LENGTH_MAX ? undefined : (JSON.parse(text) as Json);
}

function saysNotRetryable(details: Json | undefined): boolean {
  return (
    typeof details === "object" &&
    details !== null &&
    "retryable" in details &&
    details.retryable === false
  );
}

/** Returns only the frames of the stack, because the error's message may quote the call's input. */
export function readFrames(thrown: unknown): { readonly stack?: string } {
  const frames = readStack(thrown)?.match(/^\s+at .+$/gm);
  return frames
    ? { stack: frames.join("\n").slice(0, limits.STACK_LENGTH_MAX).toWellFormed() }
    : {};
}
