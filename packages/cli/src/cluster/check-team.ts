/**
 * Loads a team in a separate process, because it is user code and may do anything, and returns the
 * loaded code.
 */

import { spawn } from "node:child_process";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { isErrorCode, TriadError } from "@triad/protocol/words";
import { TEAM_WARNING } from "../commands/cluster/check-team.ts";
import { ENTRY_FILE } from "../compile-cache.ts";
import { readLoadTimeoutMs } from "../settings/load-timeout.ts";
import { note } from "../terminal/output.ts";
import type { StoredTeamVersion } from "./kept-versions.ts";

/** Enough for the line that says what is wrong. */
const TEAM_ERROR_CHARACTERS_MAX = 8_192;

/**
 * Prints the team's warnings, and returns the version with its code, as it is stored for restarts
 * and rollbacks.
 * @param workerVariables the names of the workers' variables, if these differ from this process's
 * @throws TriadError with what is wrong with the team.
 */
export async function checkTeam(
  team: string,
  workerVariables?: readonly string[],
): Promise<StoredTeamVersion> {
  const { warnings, ...kept } = await loadTeamInChildProcess(team, workerVariables);
  for (const line of warnings) note(line);
  return kept;
}

/** @throws TriadError with what is wrong with the team. */
export async function loadTeamInChildProcess(
  team: string,
  workerVariables?: readonly string[],
): Promise<StoredTeamVersion & { readonly warnings: readonly string[] }> {
  const flags = workerVariables ? ["--worker-variables", workerVariables.join(",")] : [];
  const child = spawn(process.execPath, [ENTRY_FILE, "check-team", team, ...flags], {
    stdio: ["ignore", "ignore", "pipe", "pipe"],
    timeout: readLoadTimeoutMs(),
    killSignal: "SIGKILL",
  });
  let stderr = "";
  child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
    if (stderr.length < TEAM_ERROR_CHARACTERS_MAX) stderr += chunk;
  });
  // The child sends its result on descriptor 3, because the team's code may print to stdout.
  const resultText = text(child.stdio[3] as Readable);
  const ended = new Promise<void>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, killedBy) =>
      code === 0 ? resolve() : reject(teamError(team, stderr, killedBy)),
    );
  });
  const [resultJson] = await Promise.all([resultText, ended]);
  const warnings = stderr.split("\n").filter((line) => line.startsWith(TEAM_WARNING));
  const { version, code } = JSON.parse(resultJson) as Omit<StoredTeamVersion, "team">;
  return { team, version, code, warnings };
}

function teamError(team: string, stderr: string, killedBy: NodeJS.Signals | null): TriadError {
  if (killedBy !== null)
    return new TriadError(
      "TRIAD_TEAM_INVALID",
      `${team} did not load within ${readLoadTimeoutMs() / 1_000} s; to allow more time, raise TRIAD_LOAD_TIMEOUT_MS`,
    );
  const [, code, message] = /^error (TRIAD_[A-Z_]+): (.*)$/m.exec(stderr) ?? [];
  if (code !== undefined && message !== undefined && isErrorCode(code))
    return new TriadError(code, message);
  const last = stderr.trim().split("\n").at(-1) ?? "";
  return new TriadError(
    "TRIAD_TEAM_INVALID",
    `${team} can't be loaded${last === "" ? " (no error message)" : `: ${last}`}`,
  );
}
