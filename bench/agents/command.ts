/** What `bench agents`, `bench effects` and `bench actors` share: signals, output and exit codes. */
import { accessSync, constants, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "@triad/protocol";
import { progressLine } from "../shared/progress-line.ts";
import type { AgentsOptions } from "./options.ts";
import { type AgentsResults, runAgents } from "./run.ts";
import { isPeer } from "./trial.ts";

export interface BenchCommand {
  readonly name: string;
  readonly help: string;
  /** Returns undefined if help was requested. Throws if the arguments are invalid. */
  readOptions(args: readonly string[]): AgentsOptions | undefined;
  render(results: AgentsResults): string;
}

function complain({ name }: BenchCommand, error: unknown): void {
  process.stderr.write(`bench ${name}: ${messageOf(error)}\n`);
}

async function measure(
  command: BenchCommand,
  options: AgentsOptions,
  args: readonly string[],
): Promise<number> {
  const interruption = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(signal, () => interruption.abort(new Error("interrupted")));
  try {
    if (process.platform !== "linux")
      throw new Error("this benchmark needs Linux, because it reads /proc");
    const results = await runAgents(
      options,
      ["bench", command.name, ...args].join(" "),
      interruption.signal,
      progressLine,
    );
    if (process.stderr.isTTY) progressLine("");
    process.stdout.write(command.render(results));
    if (options.json !== undefined)
      writeFileSync(options.json, `${JSON.stringify(results, undefined, 1)}\n`);
    return results.series.some(({ system, failure }) => failure !== undefined && !isPeer(system))
      ? 1
      : 0;
  } catch (error) {
    if (process.stderr.isTTY) progressLine("");
    complain(command, error);
    return interruption.signal.aborted ? 130 : 1;
  }
}

/** Returns the exit code: 1 failed, 2 wrong usage, 130 interrupted. */
export async function runCommand(command: BenchCommand, args: readonly string[]): Promise<number> {
  let options: AgentsOptions | undefined;
  try {
    options = command.readOptions(args);
    if (options?.json !== undefined) accessSync(dirname(options.json), constants.W_OK);
  } catch (error) {
    complain(command, error);
    process.stderr.write(`See \`bench ${command.name} --help\`.\n`);
    return 2;
  }
  if (options !== undefined) return measure(command, options, args);
  process.stdout.write(command.help);
  return 0;
}
