/**
 * Runs large jobs on three coordinators, beside a light load of chats:
 * `scripts/triad bench jobs [--size 10000] [--inputs 20] [--repeats 1]`. Each job runs at a tenth of
 * the size, and at the size. Then that many inputs of 4 MB are submitted at once. It fails if a job
 * takes more than 15 times as long, an election happens, a chat fails, or a coordinator grows by more
 * than 250 MiB.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { StepDetailView, TaskView } from "@triad/protocol";
import { TestCluster } from "@triad/testkit";
import { CLUSTER_SIZE, IS_BRIEF, MISSED } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import type { HttpAnswer } from "./shared/load.ts";
import { anonymousMib, cpuUs } from "./shared/processes.ts";
import { median, medianAndRange } from "./shared/statistics.ts";

const RATIO_MAX = 15;
const GROWTH_MIB_MAX = 250;
const INPUT_BYTES = 4_000_000;
const CHAT_EVERY_MS = 200;

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values } = parseArgs({
  options: {
    size: { type: "string", default: "10000" },
    inputs: { type: "string", default: "20" },
    repeats: { type: "string", default: "1" },
  },
});
const large = Number(values.size);
const small = Math.ceil(large / 10);

await using cluster = await TestCluster.start({
  ...CLUSTER_SIZE,
  team: join(import.meta.dirname, "teams", "jobs.ts"),
});
const { term, coordinators } = await cluster.steady();

/**
 * All requests go to one coordinator, and none is repeated, so that a refusal shows. Only a brief
 * run repeats them, because it must pass on a machine that stalls.
 */
async function send<T = TaskView>(method: string, path: string, body?: object): Promise<T> {
  const { status, text } = IS_BRIEF
    ? await cluster.ask(method, path, { body, tryMs: 60_000 })
    : await sendOnce(method, path, body);
  if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`);
  return JSON.parse(text || "{}") as T;
}

async function sendOnce(method: string, path: string, body?: object): Promise<HttpAnswer> {
  const response = await fetch(cluster.info.http[0] + path, {
    method,
    ...(body && { headers: { "content-type": "application/json" }, body: JSON.stringify(body) }),
  });
  return { status: response.status, text: await response.text() };
}

/** Returns when the task has ended, or asks a person. */
async function follow({ task }: TaskView): Promise<TaskView> {
  for (;;) {
    const view = await send("GET", `/v1/tasks/${task}?wait=30s&until=question`);
    if (view.status !== "running") return view;
  }
}

const run = async (to: string, input: string): Promise<TaskView> =>
  follow(await send("POST", "/v1/tasks", { to, input }));

function checkOutput(view: TaskView, expected: string): TaskView {
  if (view.output === expected) return view;
  throw new Error(`task ${view.task} is ${view.status}: ${view.error?.message ?? view.output}`);
}

async function countEffects(task: string, after = 0): Promise<number> {
  const { effects = [], next } = await send<StepDetailView>(
    "GET",
    `/v1/tasks/${task}/steps/1?after=${after}`,
  );
  return effects.length + (next === undefined ? 0 : await countEffects(task, next));
}

interface Trial {
  readonly name: string;
  readonly size: number;
  readonly ms: number;
  readonly cpuMs: number;
}

const times: Trial[] = [];
const pids = cluster.processes();
const readCpuMs = (): number => pids.reduce((sum, pid) => sum + cpuUs(pid) / 1_000, 0);

async function runJobs(size: number): Promise<void> {
  const input = String(size);
  const measure = async <T>(name: string, work: () => Promise<T>): Promise<T> => {
    const sinceMs = performance.now();
    const cpuMsBefore = readCpuMs();
    const result = await work();
    const ms = performance.now() - sinceMs;
    times.push({ name, size, ms, cpuMs: readCpuMs() - cpuMsBefore });
    console.error(`${name}, ${size}: ${Math.round(ms)} ms, growth ${describeGrowth()} MiB`);
    return result;
  };
  const { task, conversation } = await measure("effects", () => run("indexer", input));
  const publish = async (): Promise<TaskView> =>
    follow(await send("POST", `/v1/tasks/${task}/effects/${size}`, { answer: "yes" }));
  checkOutput(await measure("replay", publish), input);
  const shown = await measure("view", () => countEffects(task));
  if (shown !== size) throw new Error(`the view has ${shown} of ${size} effects`);
  await measure("deletion", () => send("DELETE", `/v1/conversations/${conversation}`));
  checkOutput(await measure("parallel effects", () => run("parallel", input)), input);
  checkOutput(await measure("fan-out", () => run("lead", input)), input);
}

async function submitLargeInputs(): Promise<number> {
  const inputs = Array.from({ length: Number(values.inputs) }, () =>
    randomBytes(INPUT_BYTES / 2).toString("hex"),
  );
  const sinceMs = performance.now();
  for (const view of await Promise.all(inputs.map((input) => run("counter", input))))
    checkOutput(view, String(INPUT_BYTES));
  return performance.now() - sinceMs;
}

const chatMs: number[] = [];
let failedChats = 0;
let isOver = false;

async function chat(): Promise<void> {
  while (!isOver) {
    const sinceMs = performance.now();
    try {
      checkOutput(await run("chat", "Hello?"), "Hello.");
      chatMs.push(performance.now() - sinceMs);
    } catch (error) {
      failedChats++;
      console.error(error);
    }
    await sleep(CHAT_EVERY_MS);
  }
}

const memory = coordinators.map(({ pid }) => ({ pid, before: anonymousMib(pid), growth: 0 }));
using _sampler = setInterval(() => {
  for (const one of memory) one.growth = Math.max(one.growth, anonymousMib(one.pid) - one.before);
}, 50);
const describeGrowth = (): string => memory.map(({ growth }) => Math.round(growth)).join(", ");
const chatting = chat();
// The first run only warms up. Cold code would flatter the ratios.
await runJobs(small);
times.length = 0;
for (let repeat = 0; repeat < Number(values.repeats); repeat++) {
  await runJobs(small);
  await runJobs(large);
}

const inputsMs = await submitLargeInputs();
isOver = true;
await chatting;

function report(name: string, figures: string, isMet = true): void {
  console.log(`${name.padEnd(26)}${figures}${isMet ? "" : "   MISSED"}`);
  if (!isMet) process.exitCode = MISSED;
}

report("ms", `${small} → ${large}`);
for (const [name, trials] of Map.groupBy(times, (time) => time.name)) {
  const at = (size: number, figure: "ms" | "cpuMs" = "ms"): number[] =>
    trials.flatMap((one) => (one.size === size ? one[figure] : []));
  const ratio = median(at(large)) / median(at(small));
  const cpuRatio = median(at(large, "cpuMs")) / median(at(small, "cpuMs"));
  const isJob = name !== "view" && name !== "deletion";
  report(
    name,
    `${medianAndRange(at(small))} → ${medianAndRange(at(large))}, ${ratio.toFixed(1)} times (processor time: ${cpuRatio.toFixed(1)})`,
    !isJob || ratio <= RATIO_MAX,
  );
}
const elections = (await cluster.steady()).term - term;
report(`${values.inputs} inputs of 4 MB`, `${Math.round(inputsMs)} ms`);
report(
  "chats",
  `${chatMs.length} in ${medianAndRange(chatMs)} ms, ${failedChats} failed`,
  failedChats === 0,
);
report("elections", String(elections), elections === 0);
report(
  "growth of coordinators",
  `${describeGrowth()} MiB`,
  memory.every(({ growth }) => growth <= GROWTH_MIB_MAX),
);
