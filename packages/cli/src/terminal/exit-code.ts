/**
 * Exit codes, which are a public contract, and how errors are shown: one line on stderr, without a
 * stack if the user can fix the cause.
 */
import { inspect } from "node:util";
import { type ErrorCode, messageOf, TriadError } from "@triad/protocol/words";
import { translateFullDisk } from "../files/full-disk.ts";
import { note } from "./output.ts";

export const EXIT = { done: 0, failed: 1, usage: 2, unreachable: 3 } as const;
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

const BY_CODE: Partial<Record<ErrorCode, ExitCode>> = {
  TRIAD_USAGE: EXIT.usage,
  TRIAD_CONFIG_INVALID: EXIT.usage,
  TRIAD_TOKEN_REQUIRED: EXIT.usage,
  TRIAD_CLUSTER_UNREACHABLE: EXIT.unreachable,
};

/**
 * Exit code of a supervised process if a new start would fail for the same reason. The supervisor
 * then reports the failure at once and does not retry. A process started by hand uses the usual
 * exit codes. TRIAD_TEAM_VERSION is not among the reasons: workers of another team leave.
 */
export const EXIT_FINAL = 78;
const FINAL: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  "TRIAD_STORE_EMPTY",
  "TRIAD_STORE_CORRUPT",
  "TRIAD_STATE_DIVERGED",
  "TRIAD_COORDINATOR_REMOVED",
  "TRIAD_COORDINATOR_EXISTS",
  "TRIAD_COORDINATOR_NOT_FOUND",
  "TRIAD_MEMBERS_MAX",
  "TRIAD_DATA_DIR_FOREIGN",
  "TRIAD_TEAM_INVALID",
  "TRIAD_TEAM_HAS_TASKS",
  "TRIAD_TEAM_NOT_FOUND",
  "TRIAD_TEMPLATE_INVALID",
  "TRIAD_TEMPLATE_CONFLICT",
  "TRIAD_STEP_TOO_LARGE",
  "TRIAD_VERSION_FAILED",
  "TRIAD_USAGE",
  "TRIAD_CONFIG_INVALID",
  "TRIAD_TOKEN_REQUIRED",
]);

/** The exit code for a process that a supervisor started. */
export function supervisedExitCodeOf(error: unknown): number {
  return error instanceof TriadError && FINAL.has(error.code) ? EXIT_FINAL : EXIT.failed;
}

/**
 * Runs a command that may be supervised. If it is and fails with a final error, the error is
 * printed in one line and the exit code is EXIT_FINAL.
 */
export async function withFinalExit(
  supervised: boolean,
  run: () => Promise<number>,
): Promise<number> {
  if (!supervised) return run();
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof TriadError) || !FINAL.has(error.code)) throw error;
    note(errorLine(error));
    return EXIT_FINAL;
  }
}

export function exitCodeOf(error: unknown): ExitCode {
  return (error instanceof TriadError ? BY_CODE[error.code] : undefined) ?? EXIT.failed;
}

/**
 * `error TRIAD_…: message`, in one line. With TRIAD_DEBUG, the whole error with its stack follows.
 */
export function errorLine(thrown: unknown): string {
  const error = translateFullDisk(thrown);
  const [code, message] =
    error instanceof TriadError
      ? [error.code, error.message]
      : ["TRIAD_INTERNAL", messageOf(error)];
  const line = `error ${code}: ${message.replaceAll(/\s*\n\s*/g, "; ")}`;
  return process.env.TRIAD_DEBUG ? `${line}\n${inspect(error)}` : line;
}
