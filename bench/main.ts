/**
 * Runs a benchmark by name: `node bench/main.ts NAME …`. `path` measures the whole system. Every
 * other file in this folder measures one part or decision. Data goes to stdout, progress to stderr.
 * Exit codes: 1 failed, 2 wrong usage.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { PATH_HELP, type PathOptions, readOptions } from "./path/options.ts";
import { renderReport } from "./path/report.ts";
import { type PathResults, runPath } from "./path/run.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { progressLine } from "./shared/progress-line.ts";

const FAILED = 1;
const USAGE = 2;

const others = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(".ts") && file !== basename(import.meta.filename))
  .map((file) => basename(file, ".ts"))
  .sort();

const HELP = `bench NAME [options]; use --help after a name for its options

  path${others.map((name) => `\n  ${name}`).join("")}
`;

async function path(args: readonly string[]): Promise<number> {
  let options: PathOptions | undefined;
  try {
    options = readOptions(args);
  } catch (error) {
    process.stderr.write(
      `${error instanceof Error ? error.message : String(error)}\n\n${PATH_HELP}`,
    );
    return USAGE;
  }
  if (options === undefined) {
    process.stdout.write(PATH_HELP);
    return 0;
  }
  cleanUpAtExit();
  let results: PathResults;
  try {
    results = await runPath(options, ["bench path", ...args].join(" "), progressLine);
  } catch (error) {
    process.stderr.write(
      `\nbench path: ${error instanceof Error ? error.message : String(error)}\n`,
    );
    return FAILED;
  }
  if (process.stderr.isTTY) process.stderr.write("\r\x1b[K");
  if (options.json !== undefined)
    writeFileSync(options.json, `${JSON.stringify(results, undefined, 1)}\n`);
  process.stdout.write(renderReport(results));
  return 0;
}

/** Waits until the benchmark has cleaned up. The terminal sends SIGINT to both processes. */
async function other(name: string, args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [join(import.meta.dirname, `${name}.ts`), ...args], {
    stdio: "inherit",
  });
  process.on("SIGINT", () => undefined).on("SIGTERM", () => child.kill("SIGTERM"));
  await once(child, "exit");
  return child.exitCode ?? FAILED;
}

const [name, ...args] = process.argv.slice(2);
if (name === "path") process.exitCode = await path(args);
else if (name !== undefined && others.includes(name)) process.exitCode = await other(name, args);
else if (name === undefined || name === "--help" || name === "-h") process.stdout.write(HELP);
else {
  process.stderr.write(`unknown benchmark "${name}"\n\n${HELP}`);
  process.exitCode = USAGE;
}
