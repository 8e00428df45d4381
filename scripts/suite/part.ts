/**
 * One part of scripts/test: runs a tool to its end and counts its results.
 *
 * Invariant: a part that did not run, or whose counts can't be read, counts as failed.
 */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { constants, setPriority, tmpdir } from "node:os";
import { join } from "node:path";

/** Marks the processes of one run, so that Ctrl+C ends them all. */
export const RUN_VARIABLE = "TESTS_OF_RUN";

export interface PartResult {
  readonly name: string;
  readonly passed: number;
  readonly failed: number;
  readonly seconds: number;
}

export interface Counts {
  readonly passed: number;
  readonly failed: number;
}

export interface Part {
  readonly name: string;
  /** One line for --help. */
  readonly does: string;
  /** Downloads or builds what the part needs, while the parts before it run. */
  readonly prepare?: (root: string) => Promise<void>;
  /** Runs the part; `root` is the checkout. */
  run(root: string): Promise<Counts>;
  /**
   * The part runs beside the others. Only one such part runs at a time. With `whenIdle`, it gets only
   * the processor time that they leave, which suits a part that has no real timeouts.
   */
  readonly inBackground?: "always" | "whenIdle";
  /** The part belongs to `scripts/test slow`. */
  readonly isSlow?: true;
  /** The part runs only if it is named. */
  readonly onRequest?: true;
  /** Why the part is skipped on this machine; undefined if it runs. */
  leftOut?(root: string): string | undefined;
}

/**
 * Runs a command that shares this process's output. Resolves with its exit code, or null if it
 * could not start or a signal ended it.
 */
export function runCommand(
  command: string,
  args: readonly string[],
  cwd: string,
  environment: NodeJS.ProcessEnv = {},
): Promise<number | null> {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd,
      env: { ...process.env, ...environment },
      stdio: ["ignore", "inherit", "inherit"],
    });
    child.once("error", (error) => {
      process.stderr.write(`${command}: ${error.message}\n`);
      resolve(null);
    });
    child.once("exit", (code) => resolve(code));
  });
}

/** Runs a tool that counts as one check. */
export async function passOrFail(
  command: string,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Counts> {
  return (await runCommand(command, args, cwd, env)) === 0
    ? { passed: 1, failed: 0 }
    : { passed: 0, failed: 1 };
}

/** Runs `use` with a temporary folder and always removes it afterwards. */
export async function withScratch(use: (folder: string) => Promise<Counts>): Promise<Counts> {
  const folder = mkdtempSync(join(tmpdir(), "triad-test-"));
  try {
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Corrects a tool's counts by its exit code: a tool that exited with an error or ran nothing has at
 * least one failure.
 */
export function reconcile(counted: Counts, exitCode: number | null): Counts {
  const failedAtAll = exitCode !== 0 || counted.passed + counted.failed === 0;
  return failedAtAll && counted.failed === 0 ? { passed: counted.passed, failed: 1 } : counted;
}

/** The last line that main.ts prints. */
const TOTALS = /(\d+) passed, (\d+) failed\n$/;
const TOTALS_LENGTH_MAX = 100;

/** The process must lead a session of its own, and have started no other process yet. */
function lowerPriority(pid: number): void {
  const lowest = constants.priority.PRIORITY_LOW;
  setPriority(pid, lowest);
  // Linux may divide the time among sessions first, and each test cluster has its own. See sched(7).
  const session = `/proc/${pid}/autogroup`;
  try {
    if (existsSync(session)) writeFileSync(session, String(lowest));
  } catch (error) {
    process.stderr.write(`The part in the background may slow down the others: ${error}\n`);
  }
}

/** Runs a script that ends with the same line as main.ts, and passes its output to `write` as it arrives. */
export function runCountingScript(
  args: readonly string[],
  write: (text: string) => void,
  { env = process.env, whenIdle = false }: { env?: NodeJS.ProcessEnv; whenIdle?: boolean } = {},
): Promise<Counts> {
  const child = spawn(process.execPath, args, {
    env,
    detached: whenIdle,
    stdio: ["ignore", "pipe", "pipe"],
  });
  if (whenIdle && child.pid !== undefined) lowerPriority(child.pid);
  let outputEnd = "";
  child.stderr.setEncoding("utf8").on("data", write);
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    outputEnd = (outputEnd + text).slice(-TOTALS_LENGTH_MAX);
    write(text);
  });
  return new Promise((resolve) => {
    child.once("error", (error) => write(`${args.join(" ")}: ${error.message}\n`));
    child.once("close", (exitCode) => {
      const [, passed = 0, failed = 0] = TOTALS.exec(outputEnd) ?? [];
      resolve(reconcile({ passed: Number(passed), failed: Number(failed) }, exitCode));
    });
  });
}

/** Runs a part in its own process. */
export async function runInOwnProcess(
  { name, inBackground }: Part,
  write: (text: string) => void,
): Promise<PartResult> {
  const start = performance.now();
  const counts = await runCountingScript([join(import.meta.dirname, "main.ts"), name], write, {
    whenIdle: inBackground === "whenIdle",
  });
  return { name, ...counts, seconds: (performance.now() - start) / 1000 };
}

/** A row of the table of results. */
export function formatResult({ name, passed, failed, seconds }: PartResult): string {
  const counts = `${String(passed).padStart(6)} passed ${String(failed).padStart(4)} failed`;
  return `${name.padEnd(16)}${counts} ${seconds.toFixed(1).padStart(7)} s`;
}

export async function timed(part: Part, root: string): Promise<PartResult> {
  const start = performance.now();
  const counts = await part.run(root);
  return { name: part.name, ...counts, seconds: (performance.now() - start) / 1000 };
}
