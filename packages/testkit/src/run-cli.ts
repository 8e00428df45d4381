/** Runs the command line as a child process with a time limit. Returns its exit code and output. */
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

export interface CliResult {
  /** null if a signal or the time limit ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunCliOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Main file of another installation's command line. */
  readonly main?: string;
}

const MAIN = fileURLToPath(new URL("../../cli/src/main.ts", import.meta.url));

/**
 * Runs `triad …` with this process's Node. Resolves when the process has ended and its output is
 * closed. At the time limit, the whole process group is killed: a detached child that kept the
 * pipes open would block the test for ever.
 */
export function runCli(
  args: readonly string[],
  { cwd, env, timeoutMs, main = MAIN }: RunCliOptions,
): Promise<CliResult> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [main, ...args], {
      cwd,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let stdout = "";
    let stderr = "";
    // As streams, because a character may be split between two chunks.
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    const timer = setTimeout(() => {
      stderr += `\n(not done after ${timeoutMs} ms)`;
      if (child.pid !== undefined) killGroup(child.pid);
      child.stdout.destroy();
      child.stderr.destroy();
    }, timeoutMs);
    child.once("error", (error) => {
      stderr += error.message;
    });
    child.once("close", (code) => {
      clearTimeout(timer);
      resolve({ code, stdout, stderr });
    });
  });
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, "SIGKILL");
  } catch (error) {
    // The group has already ended.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
