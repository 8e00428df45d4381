/**
 * Counts the work of a round, an answer and a start in the package's bundles, and compares it with the
 * budget in counts/budget.ts: `scripts/triad bench counts [--functions]`. Exits with 1 if a count is
 * above its limit. `--functions` adds the calls of each function, to compare two commits.
 *
 * One task runs at a time, with a simulated model. A stall can only add work, such as a command that
 * is sent again. So each count is the least of several tasks. Linux only.
 */
import { randomUUID } from "node:crypto";
import { realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";
import { freePorts } from "@triad/testkit";
import { FINAL_ANSWER, ParallelTasks } from "./agents/scripts.ts";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { sampleAnswers, sampleChatAgent } from "./counts/answers.ts";
import { BUDGET, type Counts } from "./counts/budget.ts";
import { writeBundledProject } from "./counts/bundled-project.ts";
import { countCalls } from "./counts/calls.ts";
import { CountedSystem, type Sample } from "./counts/counted-system.ts";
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
const stage = { port, project: folder, modelUrl: await model.listen(port + 1) };
const system = new CountedSystem(stage, "start-whole");
await system.start();

async function runTask(): Promise<void> {
  const script = new ParallelTasks(1, ROUNDS);
  model.script = (request) => script.reply(request);
  const order = { to: "coder", conversation: randomUUID(), input: script.inputs.join() };
  const { output } = await (await system.triad.nextClient().submit(order)).result();
  if (output !== FINAL_ANSWER) throw new Error(`the answer is wrong: ${output}`);
}

// Its reports include the start.
const first = await system.sample(runTask);
const samples: Sample[] = [];
for (let n = 1; n <= TASKS; n++) samples.push(await system.sample(runTask));
const answers = await sampleAnswers(system, model);
await system.stop();

const chatSystem = new CountedSystem(stage, "start-chat");
await chatSystem.start();
const chatAnswers = await sampleChatAgent(chatSystem, model);
await chatSystem.stop();

function countLeast(some: readonly Sample[], count: (sample: Sample) => number): number {
  const least = Math.min(...some.map(count));
  if (!(least > 0)) throw new Error(`nothing was counted by ${count}`);
  return least;
}

const countForRound = (count: (sample: Sample) => number): number =>
  Math.round(countLeast(samples, count) / ROUNDS);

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
  "bytes of log, for an answer": countLeast(answers, ({ logBytes }) => logBytes),
  "bytes of log, for a chat agent's answer with a tool": countLeast(
    chatAnswers.first,
    ({ logBytes }) => logBytes,
  ),
  "bytes dispatched, for a chat agent's 100th message": countLeast(
    chatAnswers.late,
    ({ main }) => main.dispatchedBytes,
  ),
  "own files loaded, by both threads": files.length,
  "files of libraries loaded, by both threads": first.main.libraryFiles + first.step.libraryFiles,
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
