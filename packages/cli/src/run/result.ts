/** The result of one line of the batch. */
import type { TaskView } from "@triad/client";
import type { TriadError } from "@triad/protocol/words";
import type { OwnId } from "./batch-file.ts";

export interface LineResult {
  readonly line: number;
  /** The user's own id, if the line has one. */
  readonly id?: OwnId;
  /** null: the cluster rejected the line, so there is no task. */
  readonly task: string | null;
  readonly conversation: string | null;
  /** The task's final status, or `refused`. */
  readonly status: string;
  readonly output: string | null;
  readonly error?: { readonly code: string; readonly message: string; readonly details?: unknown };
  /** Time from submission (in this start of the batch) to the end, as seen by the client. */
  readonly ms: number;
}

export function endedResult(
  line: number,
  id: OwnId | undefined,
  view: TaskView,
  ms: number,
): LineResult {
  return {
    line,
    ...(id === undefined ? {} : { id }),
    task: view.task,
    conversation: view.conversation,
    status: view.status,
    output: view.output ?? null,
    ...(view.error === undefined ? {} : { error: view.error }),
    ms: Math.round(ms),
  };
}

export function refusedResult(
  line: number,
  id: OwnId | undefined,
  conversation: string | undefined,
  error: TriadError,
  ms: number,
): LineResult {
  const { code, message, details } = error.toBody();
  return {
    line,
    ...(id === undefined ? {} : { id }),
    task: null,
    conversation: conversation ?? null,
    status: "refused",
    output: null,
    error: { code, message, ...(details === undefined ? {} : { details }) },
    ms: Math.round(ms),
  };
}

/** Parses a line of a results file; undefined if it is not a result. */
export function parseResult(text: string): Pick<LineResult, "line" | "status"> | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text.replace(/^\ufeff/, ""));
  } catch {
    return undefined;
  }
  if (typeof value !== "object" || value === null || !("line" in value) || !("status" in value))
    return undefined;
  const { line, status } = value;
  return typeof line === "number" &&
    Number.isInteger(line) &&
    line > 0 &&
    typeof status === "string"
    ? { line, status }
    : undefined;
}
