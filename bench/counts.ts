/**
 * Counts the work of a round and of a start in the package's bundles, and compares it with the
 * budget in counts/budget.ts: `scripts/triad bench counts [--functions]`. Exits with 1 if a count is
 * above its limit. `--functions` adds the calls of each function, to compare two commits.
 *
 * One task runs at a time, with a simulated model that does not stream. A stall can only add work,
 * such as a command that is sent again. So each count is the least of several tasks. Linux only.
 */
import { randomUUID } from "node:crypto";
import { existsSync, globSync, readFileSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { eventually, freePorts } from "@triad/testkit";
import { FINAL_ANSWER, ParallelTasks } from "./agents/scripts.ts";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { TriadSystem } from "./agents/triad-system.ts";
import { BUDGET, type Counts } from "./counts/budget.ts";
import { writeBundledProject } from "./counts/bundled-project.ts";
import { countCalls } from "./counts/calls.ts";
import type { Report } from "./counts/probe.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";

const TASKS = 5;
const ROUNDS = 20;
const LOOP =
  /^agent-worker\/src\/(?:loop|models|tools|effects|adapters\/models)\/|^protocol\/src\/conversation\//;
const RULES = /\/rules\/state\/(?:tasks|conversations)\//;

exitWithHelpIfAsked(import.meta.filename);
const { values } = parseArgs({ options: { functions: { type: "boolean" } } });
cleanUpAtExit();

const folder = realpathSync(tmpdir());
await writeBundledProject(folder);
using model = new SimulatedModel();
const port = await freePorts(2);
const place = { folder, port, project: folder, peers: "", modelUrl: await model.listen(port + 1) };
const system = new TriadSystem(place, "start-whole");
Object.assign(process.env, {
  NODE_OPTIONS: `--import=${new URL("./counts/probe.ts", import.meta.url).href}`,
  // V8 does not count functions that come from the compile cache.
  NODE_DISABLE_COMPILE_CACHE: "1",
  COUNTS_FOLDER: folder,
  TRIAD_THREADS: "1",
});
await system.start();
const client = system.nextClient();

interface Sample {
  readonly main: Report;
  readonly step: Report;
  readonly logBytes: number;
}

async function readReport(name: string): Promise<Report> {
  const file = join(folder, `${name}.json`);
  await eventually(`the report ${name} is written`, () => existsSync(file));
  return JSON.parse(readFileSync(file, "utf8")) as Report;
}

/** The files of the log end with zeros, which are room for later entries. */
function readLogBytes(): number {
  return globSync("data/**/wal-*.log", { cwd: folder })
    .map((file) => readFileSync(join(folder, file)).findLastIndex((byte) => byte !== 0) + 1)
    .reduce((all, bytes) => all + bytes, 0);
}

async function runTask(n: number): Promise<Sample> {
  const script = new ParallelTasks(1, ROUNDS);
  model.script = (request) => script.reply(request);
  const bytesBefore = readLogBytes();
  const order = { to: "coder", conversation: randomUUID(), input: script.inputs.join() };
  const { output } = await (await client.submit(order)).result();
  if (output !== FINAL_ANSWER) throw new Error(`the answer is wrong: ${output}`);
  const logBytes = readLogBytes() - bytesBefore;
  for (const pid of system.pids()) process.kill(pid, "SIGUSR2");
  return { main: await readReport(`${n}-main`), step: await readReport(`${n}-step`), logBytes };
}

// Its reports include the start.
const first = await runTask(0);
const samples: Sample[] = [];
for (let n = 1; n <= TASKS; n++) samples.push(await runTask(n));
await client.close();
await system.kill();

function countForRound(count: (sample: Sample) => number): number {
  const least = Math.min(...samples.map(count));
  if (!(least > 0)) throw new Error(`nothing was counted by ${count}`);
  return Math.round(least / ROUNDS);
}

const sum = (calls: ReadonlyMap<string, number>): number =>
  [...calls.values()].reduce((all, count) => all + count, 0);
const files = [...first.main.scripts, ...first.step.scripts].map(({ url }) => url);
const counts: Counts = {
  "calls in the loop, for a round": countForRound(({ step }) => sum(countCalls(step, LOOP))),
  "calls in the rules of tasks and conversations, for a round": countForRound(({ main }) =>
    sum(countCalls(main, RULES)),
  ),
  "bytes of log, for a round": countForRound(({ logBytes }) => logBytes),
  "bytes of JSON in the step's thread, for a round": countForRound(({ step }) => step.jsonBytes),
  "own files loaded, by both threads": files.length,
  // Each log begins at level 0.
  "files with old rules loaded": files.filter((url) => /\/frozen\/level-[1-9]/.test(url)).length,
};

console.log("| | count | limit |\n| --- | --- | --- |");
for (const [name, limit] of Object.entries(BUDGET)) {
  const count = counts[name as keyof Counts];
  console.log(`| ${name} | ${count} | ${limit}${count > limit ? ", EXCEEDED" : ""} |`);
  if (count > limit) process.exitCode = 1;
}
if (process.exitCode === 1)
  console.error("Remove the added work, or raise the limit in bench/counts/budget.ts and say why.");
if (values.functions === true) {
  const { main, step } = samples.at(-1) ?? first;
  for (const [name, calls] of [...countCalls(step, LOOP), ...countCalls(main, RULES)].sort())
    console.log(`${name} ${calls / ROUNDS}`);
}
