/**
 * Measures agents under real work, beside other products: `scripts/triad bench agents --help`. Exit
 * codes: 1 failed, 2 wrong usage, 130 interrupted.
 */
import { accessSync, constants, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { AGENTS_HELP, type AgentsOptions, readAgentsOptions } from "./agents/options.ts";
import { renderAgentsReport } from "./agents/report.ts";
import { runAgents } from "./agents/run.ts";
import { isPeer } from "./agents/trial.ts";
import { progressLine } from "./shared/progress-line.ts";

const args = process.argv.slice(2);
const interruption = new AbortController();

function complain(error: unknown): void {
  process.stderr.write(`bench agents: ${error instanceof Error ? error.message : String(error)}\n`);
}

async function measure(options: AgentsOptions): Promise<number> {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(signal, () => interruption.abort(new Error("interrupted")));
  try {
    if (process.platform !== "linux")
      throw new Error("this benchmark needs Linux, because it reads /proc");
    const results = await runAgents(
      options,
      ["bench agents", ...args].join(" "),
      interruption.signal,
      progressLine,
    );
    if (process.stderr.isTTY) progressLine("");
    process.stdout.write(renderAgentsReport(results));
    if (options.json !== undefined)
      writeFileSync(options.json, `${JSON.stringify(results, undefined, 1)}\n`);
    return results.series.some(({ system, failure }) => failure !== undefined && !isPeer(system))
      ? 1
      : 0;
  } catch (error) {
    if (process.stderr.isTTY) progressLine("");
    complain(error);
    return interruption.signal.aborted ? 130 : 1;
  }
}

try {
  const options = readAgentsOptions(args);
  if (options?.json !== undefined) accessSync(dirname(options.json), constants.W_OK);
  if (options === undefined) process.stdout.write(AGENTS_HELP);
  else process.exitCode = await measure(options);
} catch (error) {
  complain(error);
  process.stderr.write("See `bench agents --help`.\n");
  process.exitCode = 2;
}
