/**
 * Measures the way from starting `triad dev` to the first answer of a simulated model, and the
 * memory of its process at that point: `scripts/triad bench first-answer [RUNS [PROJECT…]]`.
 * A PROJECT is a folder in which npm has installed Triad, and they take turns. Without one, the
 * checkout's sources run, which start more slowly. Each run begins with an empty folder. A run
 * before them fills the compile cache. `--json FILE` writes the figures of each run.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { TriadClient } from "@triad/client";
import { messageOf } from "@triad/protocol";
import { freePorts } from "@triad/testkit";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { checkProject, prepareTriad, type TriadFiles } from "./agents/triad-files.ts";
import { urlOf } from "./path/one-process.ts";
import { IS_BRIEF } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { anonymousMib, cpuUs, rssMib } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();

const RUNS = 7;
const FIGURES = [
  "first answer, ms",
  "processor ms",
  "memory, MiB",
  "anonymous memory, MiB",
] as const;
type Start = Readonly<Record<(typeof FIGURES)[number], number>>;

async function measureStart({ main, team }: TriadFiles, modelUrl: string): Promise<Start> {
  const folder = mkdtempSync(join(tmpdir(), "triad bench "));
  const args = ["dev", team, "--http", String(await freePorts(1)), "--data-dir", folder];
  const startedMs = performance.now();
  const child = spawn(process.execPath, [main, ...args], {
    env: { ...process.env, BENCH_MODEL_URL: modelUrl },
    stdio: ["ignore", "pipe", "ignore"],
  });
  const ended = once(child, "close");
  try {
    const client = await TriadClient.connect({ url: await urlOf(child.stdout) });
    child.stdout.resume(); // discard the line that it prints for each task
    await (await client.submit({ to: "support", input: "Hello" })).result();
    const { pid = 0 } = child;
    return {
      "first answer, ms": performance.now() - startedMs,
      "processor ms": cpuUs(pid) / 1_000,
      "memory, MiB": rssMib(pid),
      "anonymous memory, MiB": anonymousMib(pid),
    };
  } finally {
    child.kill("SIGTERM");
    await ended;
  }
}

let runs: number;
let json: string | undefined;
let projects: readonly string[];
try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { json: { type: "string" } },
  });
  json = values.json;
  runs = Number(positionals[0] ?? RUNS);
  if (!Number.isInteger(runs) || runs < 1)
    throw new Error(`RUNS is the number of runs, at least 1 (default ${RUNS})`);
  projects = positionals.slice(1).map(checkProject);
} catch (error) {
  process.stderr.write(`bench first-answer [RUNS [PROJECT…]]: ${messageOf(error)}\n`);
  process.exit(2);
}

using model = new SimulatedModel();
const modelUrl = await model.listen(await freePorts(1));
const series = (projects.length > 0 ? projects : [undefined]).map((project) => ({
  project,
  files: prepareTriad(project, tmpdir()),
  starts: [] as Start[],
}));
if (!IS_BRIEF) for (const { files } of series) await measureStart(files, modelUrl);
for (let run = 0; run < runs; run++)
  for (const { files, starts } of series) starts.push(await measureStart(files, modelUrl));

if (json !== undefined) {
  const results = { series: series.map(({ project, starts }) => ({ project, starts })) };
  writeFileSync(json, `${JSON.stringify(results, undefined, 1)}\n`);
}

const firstStarts = series[0]?.starts ?? [];
for (const { project, starts } of series) {
  if (project !== undefined) console.log(`\n${project}`);
  for (const name of FIGURES) {
    const values = starts.map((start) => start[name]);
    const ratios = values.map((value, run) => value / (firstStarts[run]?.[name] ?? Number.NaN));
    const compared = starts === firstStarts ? "" : `, ${medianAndRange(ratios, 2)} of the first`;
    console.log(`${name}: ${medianAndRange(values)}${compared}`);
  }
}
