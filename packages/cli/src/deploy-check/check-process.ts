/**
 * Runs the check of the waiting tasks in a separate process. The team's code may print, loop or end
 * its process, and none of that must reach the command that deploys.
 */
import { spawn } from "node:child_process";
import { errorFromBody, TriadError } from "@triad/protocol/words";
import { findContextKey } from "../cluster/context-key.ts";
import { ENTRY_FILE } from "../compile-cache.ts";
import { note } from "../terminal/output.ts";
import { type Say, throttleProgress, withProgress } from "../terminal/progress.ts";
import type { CheckReport } from "./check-report.ts";

/** The process reports every second. If it is silent for this long, some code blocks it. */
const BLOCKED_MS = 30_000;

export type CheckMessage =
  | { readonly kind: "progress"; readonly line: string }
  | { readonly kind: "done"; readonly report: CheckReport }
  | { readonly kind: "failed"; readonly error: Parameters<typeof errorFromBody>[0] };

export interface CheckTarget {
  /** The file with the new code. */
  readonly team: string;
  readonly urls: readonly string[];
  /** The data directory, which may have the encryption key of the tasks' `runtimeContext`. */
  readonly dataDir: string;
}

/** Shows its progress. @throws TriadError if the team can't be loaded or the cluster can't be read */
export function checkWaitingTasks(target: CheckTarget): Promise<CheckReport> {
  note(
    "The check runs no effect, asks no model and writes nothing. A step's own code outside of effects does run, on this machine.",
  );
  return withProgress("checking the waiting tasks", (say) =>
    runProcess(target, process.stderr.isTTY ? say : throttleProgress(say)),
  );
}

function runProcess({ team, urls, dataDir }: CheckTarget, say: Say): Promise<CheckReport> {
  const { promise, resolve, reject } = Promise.withResolvers<CheckReport>();
  const keyFile = findContextKey(dataDir);
  const child = spawn(process.execPath, [ENTRY_FILE, "check-waiting-tasks", team, ...urls], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    env: { ...process.env, ...(keyFile !== undefined && { TRIAD_CONTEXT_KEY_FILE: keyFile }) },
  });
  const fail = (what: string): void =>
    reject(new TriadError("TRIAD_TEAM_INVALID", `the check of ${team} ${what}`));
  const blocked = setTimeout(
    () => fail(`was blocked for ${BLOCKED_MS / 1_000} s, probably by an endless loop in its code`),
    BLOCKED_MS,
  );

  child.on("message", (message: CheckMessage) => {
    blocked.refresh();
    if (message.kind === "progress") say(message.line);
    else if (message.kind === "done") resolve(message.report);
    else if (message.kind === "failed") reject(errorFromBody(message.error));
  });
  child.once("error", reject);
  child.once("close", (code, signal) =>
    fail(`ended early (${signal ?? `exit code ${code}`}); its code may have ended the process`),
  );
  return promise.finally(() => {
    clearTimeout(blocked);
    child.kill("SIGKILL");
  });
}
