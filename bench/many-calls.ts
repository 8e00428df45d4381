/**
 * Compares the processor time of a fan-out, a loop and an undo of called agents with that of ten
 * times as many calls, and the same for a step that asks a question after each ten effects:
 * `scripts/triad bench many-calls [--calls 100] [--repeats 3] [--parts fan-out,loop,questions,undo]`.
 * Runs on one coordinator and one worker. Checks no limits.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { TaskView } from "@triad/protocol";
import { TestCluster } from "@triad/testkit";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { cpuUs } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values } = parseArgs({
  options: {
    calls: { type: "string", default: "100" },
    repeats: { type: "string", default: "3" },
    parts: { type: "string", default: "fan-out,loop,questions,undo" },
  },
});
const FEW = Number(values.calls);
const MANY = 10 * FEW;

await using cluster = await TestCluster.start({
  team: join(import.meta.dirname, "teams", "many-calls.ts"),
  coordinators: 1,
  workers: 1,
});
const pids = cluster.processes();
const readCpuMs = (): number => pids.reduce((sum, pid) => sum + cpuUs(pid) / 1_000, 0);

async function answerUntilEnd(task: string): Promise<TaskView> {
  for (;;) {
    const path = `/v1/tasks/${task}`;
    const { json } = await cluster.ask("GET", `${path}?wait=5s&until=question`);
    const view = json as TaskView;
    if (view.endedAt !== undefined) return view;
    for (const { n, questionId } of view.waitingFor ?? [])
      await cluster.ask("POST", `${path}/effects/${n}`, { body: { answer: "yes", questionId } });
  }
}

async function measureCpuMs(to: string, calls: number): Promise<number> {
  process.stderr.write(`${to} of ${calls} calls\n`);
  const before = readCpuMs();
  const { task } = await cluster.submit({ to, input: `${calls}` });
  const { output, error } = await answerUntilEnd(task);
  const result = error?.message ?? output ?? "";
  if (!result.includes(to === "undo" ? "The trip is off." : "All are booked."))
    throw new Error(`${to} has ended with: ${result}`);
  return readCpuMs() - before;
}

const parts = values.parts.split(",");
await measureCpuMs(parts.at(-1) ?? "", MANY); // warms up
for (const to of parts) {
  const fewMs: number[] = [];
  const manyMs: number[] = [];
  for (let repeat = 0; repeat < Number(values.repeats); repeat++) {
    fewMs.push(await measureCpuMs(to, FEW));
    manyMs.push(await measureCpuMs(to, MANY));
  }
  const ratios = manyMs.map((ms, repeat) => ms / (fewMs[repeat] ?? Number.NaN));
  console.log(
    `${to}: ${medianAndRange(fewMs)} ms for ${FEW} calls, and ${medianAndRange(manyMs)} ms for ${MANY}: ${medianAndRange(ratios, 1)} times`,
  );
}
