/** Runs the command line in a separate process, like scripts/triad, and returns its output. */
import { spawn } from "node:child_process";
import { join } from "node:path";

export const ENTRY: string = join(import.meta.dirname, "..", "src", "main.ts");

export interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Removes the caller's own Triad settings, which would affect the test. */
export function cleanEnvironment(
  more: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const kept = Object.entries(process.env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !entry[0].startsWith("TRIAD_"),
  );
  return { ...Object.fromEntries(kept), ...more };
}

export function runTriad(
  args: readonly string[],
  options: {
    readonly cwd?: string;
    readonly env?: Readonly<Record<string, string>>;
    readonly onStderr?: () => void;
  } = {},
): Promise<Ran> {
  const child = spawn(process.execPath, [ENTRY, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env: cleanEnvironment(options.env),
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
  });
  let out = "";
  let err = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    out += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    err += text;
    options.onStderr?.();
  });
  // "close" is emitted only when no process holds the pipes any more. A process that was left
  // behind would block a script, and so it blocks the test too.
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => resolve({ code, out, err }));
  });
}
