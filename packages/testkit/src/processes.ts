/**
 * Checks and signals processes by pid. A mark in their environment finds the processes of a test,
 * even those that a crashed supervisor left behind. Processes are never ended by name.
 */
import { readdirSync, readFileSync } from "node:fs";
import { eventually } from "./eventually.ts";

/** Inherited by every process that a test starts, and by its children. */
export const MARK_VARIABLE = "TRIAD_TESTKIT_RUN";

/**
 * Whether the process is running. A zombie is not, once its last thread has ended: until then, it
 * keeps its files and ports.
 */
export function isAlive(pid: number | null | undefined): boolean {
  // 0 and negative numbers mean process groups, perhaps our own.
  if (pid === null || pid === undefined || pid <= 0) return false;
  try {
    process.kill(pid, 0);
  } catch {
    return false;
  }
  const status = readProc(pid, "status") ?? "";
  return !(/^State:\s+Z/m.test(status) && /^Threads:\s+1$/m.test(status));
}

/** Sends a signal. Returns false if the process is gone. */
export function strike(pid: number, signal: NodeJS.Signals): boolean {
  if (pid <= 0) return false;
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** Reads a file of /proc. Undefined if it does not exist or can't be read. */
function readProc(pid: number, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return undefined;
  }
}

/**
 * Running processes with this mark in the variable, except this one. Works only on Linux, where
 * environments can be read.
 */
export function marked(mark: string, name: string = MARK_VARIABLE): readonly number[] {
  let entries: readonly string[];
  try {
    entries = readdirSync("/proc");
  } catch {
    return [];
  }
  const variable = `${name}=${mark}`;
  return entries
    .filter((entry) => /^\d+$/.test(entry))
    .map(Number)
    .filter(
      (pid) =>
        pid !== process.pid &&
        (readProc(pid, "environ") ?? "").split("\0").includes(variable) &&
        isAlive(pid),
    );
}

/**
 * Kills the processes with this mark, and waits for their end. A dying process loses its mark
 * first, and its files and ports later.
 */
export async function killMarked(mark: string): Promise<void> {
  const killed = new Set<number>();
  await eventually("all processes are gone", () => {
    const left = marked(mark);
    for (const pid of left) if (strike(pid, "SIGKILL")) killed.add(pid);
    for (const pid of killed) if (!isAlive(pid)) killed.delete(pid);
    return left.length === 0 && killed.size === 0;
  });
}

/** The process's command line, for messages. */
export function commandOf(pid: number): string {
  return (readProc(pid, "cmdline") ?? "?").replaceAll("\0", " ").slice(0, 120);
}

/**
 * The current environment with the mark, but without TRIAD_… variables, which could affect the
 * test.
 */
export function markedEnvironment(
  mark: string,
  extra: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const inherited = Object.entries(process.env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !entry[0].startsWith("TRIAD_"),
  );
  // On Debian, nats-server is in /usr/sbin, which may be missing in PATH.
  const path = `${process.env["PATH"] ?? ""}:/usr/sbin:/usr/local/bin:/opt/homebrew/bin`;
  return { ...Object.fromEntries(inherited), PATH: path, ...extra, [MARK_VARIABLE]: mark };
}
