/**
 * Runs an experiment: `node research/experiments/main.ts NAME`, or `scripts/triad experiment NAME`.
 * Prints tables and a summary to stdout, progress to stderr. Exit codes: 0 done; 1 failed, or a
 * check does not hold; 2 wrong usage; 130 stopped by Ctrl-C (the same command resumes).
 */
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { UsageError } from "../shared/usage-error.ts";
import type { Experiment, Profile } from "./harness/experiment.ts";
import { experimentByName, experimentNames } from "./harness/registry.ts";
import { renderForTerminal } from "./harness/render.ts";
import { type RunOptions, runExperiment, withoutPlace } from "./harness/run-experiment.ts";

const FAILED = 1;
const USAGE = 2;
const STOPPED = 130;
const SEEDS_MAX = 1_000;
const FOLDER_DEFAULT = join(import.meta.dirname, "..", "..", ".triad", "experiments");

const COMMON = {
  help: { type: "boolean", short: "h" },
  quick: { type: "boolean", default: false },
  full: { type: "boolean", default: false },
  seeds: { type: "string" },
  out: { type: "string" },
  json: { type: "boolean", default: false },
  fresh: { type: "boolean", default: false },
} as const;

async function general(): Promise<string> {
  const lines = await Promise.all(
    experimentNames().map(
      async (name) => `  ${name.padEnd(10)} ${(await experimentByName(name)).asks}`,
    ),
  );
  return `experiment NAME [options]; use --help after a name for its options\n\n${lines.join("\n")}\n`;
}

function helpOf(experiment: Experiment): string {
  const own = Object.entries(experiment.flags ?? {}).map(
    ([name, flag]) => `  --${name} `.padEnd(16) + flag.help,
  );
  return `experiment ${experiment.name} [options]: ${experiment.title}

${experiment.asks}
The paper: ${experiment.paperSays}

  --quick       a short test run of 30 seconds or less
  --full        the largest useful run; the default takes up to five minutes on two cores
  --seeds N     independent repetitions, default ${experiment.seeds.default}; with a larger N, earlier results are kept and completed
  --out DIR     folder for raw rows, summary and picture; default .triad/experiments in the checkout
  --json        print the summary as JSON
  --fresh       delete the rows of earlier runs in DIR first
${own.join("\n")}${own.length > 0 ? "\n" : ""}`;
}

interface Asked extends Omit<RunOptions, "signal"> {
  readonly json: boolean;
}

/** Returns undefined if help was requested. Throws if the arguments are invalid. */
function readOptions(experiment: Experiment, args: readonly string[]): Asked | undefined {
  const own = Object.fromEntries(
    Object.entries(experiment.flags ?? {}).map(([name, { help: _, ...flag }]) => [name, flag]),
  );
  const { values: parsed } = parseArgs({ args: [...args], options: { ...own, ...COMMON } });
  const values: Readonly<Record<string, string | boolean | undefined>> = parsed;
  if (values["help"] === true) return undefined;
  if (values["quick"] === true && values["full"] === true)
    throw new Error("--quick and --full can't be combined");
  const profile: Profile =
    values["quick"] === true ? "quick" : values["full"] === true ? "full" : "default";
  const seeds = values["seeds"] === undefined ? experiment.seeds[profile] : Number(values["seeds"]);
  if (!(Number.isInteger(seeds) && seeds >= 1 && seeds <= SEEDS_MAX)) {
    throw new Error(
      `--seeds must be a whole number from 1 to ${SEEDS_MAX}, not "${values["seeds"]}"`,
    );
  }
  const folder = resolve(typeof values["out"] === "string" ? values["out"] : FOLDER_DEFAULT);
  const flags = Object.fromEntries(Object.keys(own).map((name) => [name, values[name]]));
  // Leaves out options that do not affect the result.
  const shown = args.filter(
    (arg, i) =>
      !["--out", "--json", "--fresh"].includes(arg) &&
      args[i - 1] !== "--out" &&
      !arg.startsWith("--out="),
  );
  const command = ["scripts/triad experiment", experiment.name, ...shown.map(withoutPlace)].join(
    " ",
  );
  return {
    profile,
    seeds,
    folder,
    command,
    flags,
    json: values["json"] === true,
    fresh: values["fresh"] === true,
  };
}

async function run(experiment: Experiment, asked: Asked): Promise<number> {
  const stopping = new AbortController();
  const stop = (): void => stopping.abort(new Error("stopped"));
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, stop);
  mkdirSync(asked.folder, { recursive: true });
  const outcome = await runExperiment(experiment, { ...asked, signal: stopping.signal });
  if (outcome.kind === "stopped") {
    process.stderr.write(
      `experiment ${experiment.name}: stopped with ${outcome.left} cells left; run the same command again to continue\n`,
    );
    return STOPPED;
  }
  const { result } = outcome.finished;
  process.stdout.write(
    asked.json ? `${JSON.stringify(result, undefined, 1)}\n` : renderForTerminal(result),
  );
  process.stderr.write(
    `written: ${asked.folder}/${experiment.name}.{json,svg} and ${result.raw}\n`,
  );
  const broken = result.summary.checks.filter(({ holds }) => !holds);
  for (const { what, expected, measured } of broken) {
    process.stderr.write(
      `experiment ${experiment.name}: "${what}" does not hold: ${measured}, expected ${expected}\n`,
    );
  }
  return broken.length === 0 ? 0 : FAILED;
}

async function main([name, ...args]: readonly string[]): Promise<number> {
  if (name === undefined || name === "--help" || name === "-h") {
    process.stdout.write(await general());
    return name === undefined ? USAGE : 0;
  }
  if (!experimentNames().includes(name)) {
    process.stderr.write(`unknown experiment "${name}"\n\n${await general()}`);
    return USAGE;
  }
  const experiment = await experimentByName(name);
  let asked: Asked | undefined;
  try {
    asked = readOptions(experiment, args);
  } catch (error) {
    process.stderr.write(
      `${error instanceof Error ? error.message : String(error)}\n\n${helpOf(experiment)}`,
    );
    return USAGE;
  }
  if (asked === undefined) {
    process.stdout.write(helpOf(experiment));
    return 0;
  }
  return run(experiment, asked);
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  const isUsage = error instanceof UsageError;
  process.stderr.write(
    `${isUsage ? "error TRIAD_USAGE" : "experiment"}: ${error instanceof Error ? error.message : String(error)}\n`,
  );
  process.exitCode = isUsage ? USAGE : FAILED;
}
