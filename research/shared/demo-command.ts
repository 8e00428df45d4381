/**
 * The common part of every team's demo command: flags with a list of all problems, a cluster that
 * Ctrl-C also stops, and errors in one line. Exit codes: 2 wrong usage, 1 failed, 130 stopped.
 */
import { TriadError } from "@triad/protocol";
import { DemoCluster } from "./demo-cluster.ts";
import { UsageError } from "./usage-error.ts";

const STOPPED = 130;

export type ParsedFlags<Flags> =
  | { readonly flags: Flags }
  | { readonly help: true }
  | { readonly problems: readonly string[] };

/** Parses a flag as a whole number from 1 to `most`. Adds an invalid value to the problems. */
export function wholeNumber(
  text: string | undefined,
  name: string,
  most: number,
  problems: string[],
): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= 1 && value <= most) return value;
  problems.push(`--${name} must be a whole number from 1 to ${most}, not "${text}"`);
  return undefined;
}

export interface DemoCommand<Flags extends { readonly keep: boolean }> {
  readonly help: string;
  parse(argv: readonly string[]): ParsedFlags<Flags>;
  /**
   * Checks all requirements before anything is created that would have to be removed again.
   * @throws UsageError
   * @returns a function that runs the demo in a new folder and returns the exit code
   */
  prepare(flags: Flags): (folder: string) => Promise<number>;
}

/** Runs the demo with this process's arguments and sets the exit code. */
export async function runCommand<Flags extends { readonly keep: boolean }>(
  command: DemoCommand<Flags>,
): Promise<void> {
  try {
    process.exitCode = await outcomeOf(command, process.argv.slice(2));
  } catch (error) {
    const usage = error instanceof UsageError;
    const code =
      error instanceof TriadError ? error.code : usage ? "TRIAD_USAGE" : "TRIAD_UP_FAILED";
    const text =
      error instanceof Error
        ? (error as { stderr?: string }).stderr?.trim() || error.message
        : String(error);
    process.stderr.write(`error ${code}: ${text}\n`);
    process.exitCode = usage ? 2 : 1;
  }
}

async function outcomeOf<Flags extends { readonly keep: boolean }>(
  command: DemoCommand<Flags>,
  argv: readonly string[],
): Promise<number> {
  const parsed = command.parse(argv);
  if ("help" in parsed) {
    process.stdout.write(`${command.help}\n`);
    return 0;
  }
  if ("problems" in parsed) {
    for (const problem of parsed.problems) process.stderr.write(`error TRIAD_USAGE: ${problem}\n`);
    return 2;
  }
  const { flags } = parsed;
  const run = command.prepare(flags);
  const folder = DemoCluster.makeFolder();
  stopAtSignals(folder);
  try {
    return await run(folder);
  } finally {
    if (!flags.keep) {
      await DemoCluster.stop(folder);
      DemoCluster.removeFolder(folder);
    }
  }
}

function stopAtSignals(folder: string): void {
  const stopEarly = (): void => {
    process.stderr.write("\nstopping the cluster\n");
    DemoCluster.stop(folder).then(
      () => {
        DemoCluster.removeFolder(folder);
        process.exit(STOPPED);
      },
      () => process.exit(STOPPED),
    );
  };
  process.once("SIGINT", stopEarly);
  process.once("SIGTERM", stopEarly);
}

/** Prints the addresses of a cluster that keeps running, and how to stop it. */
export function sayKept({ info }: DemoCluster): void {
  process.stderr.write(
    `the cluster is still running: ${info.http.join(" ")}; stop it with: scripts/triad down --data-dir "${info.dataDir}"\n`,
  );
}
